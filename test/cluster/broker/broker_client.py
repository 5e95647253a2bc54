# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The clients of broker.test, on the distribution's Qpid Proton.

    broker_client.py CASE HOST...

A case is a function of this file.  It fails with an exception.
"""
import os
import socket
import struct
import sys
import time
from typing import Any, Callable

from proton import Data, Delivery, Described, Event, Message, Timeout, uint, ulong
from proton.handlers import MessagingHandler
from proton.reactor import AtMostOnce, Container, Copy
from proton.utils import BlockingConnection, BlockingReceiver, LinkDetached

PATIENCE = 20 + os.getloadavg()[0]
QUEUE_LIMIT = 3000      # as broker.test starts the brokers
DURABLE = os.environ.get("DURABLE") == "yes"


def connect(host: str) -> BlockingConnection:
    return BlockingConnection(host, timeout=PATIENCE)


def put(host: str, queue: str, *bodies: Any) -> None:
    connection = connect(host)
    sender = connection.create_sender(queue)
    for body in bodies:
        sender.send(Message(body=body, durable=DURABLE, priority=7))
    connection.close()


def expect(receiver: BlockingReceiver, body: Any, failures: int = 0) -> Delivery:
    message = receiver.receive()
    seen = (message.body, message.delivery_count, message.durable, message.priority)
    assert seen == (body, failures, DURABLE, 7), seen
    return receiver.fetcher.unsettled.pop() if receiver.fetcher.unsettled else None


def settle(delivery: Delivery, outcome: Any, failed: bool = False, here: bool = True) -> None:
    delivery.local.failed = failed
    delivery.local.undeliverable = not here
    delivery.update(outcome)
    delivery.settle()


def expect_empty(host: str, queue: str) -> None:
    """The broker answers a drain when it has nothing more for the link."""
    connection = connect(host)
    receiver = connection.create_receiver(queue, credit=0)
    receiver.link.drain(5)
    connection.wait(lambda: not receiver.link.draining())
    assert not receiver.fetcher.has_message
    connection.close()


def expect_error(name: str, action: Callable[[], Any]) -> None:
    try:
        action()
    except LinkDetached as error:
        assert error.condition == name, error
    else:
        raise AssertionError(f"no error {name}")


def outcomes(first: str, second: str) -> None:
    put(first, "outcomes", "a", "b", "c", "d")
    connection, other = connect(second), connect(first)
    receiver = connection.create_receiver("outcomes", credit=0)

    def answer(body: str, failures: int, outcome: Any, **details: bool) -> None:
        settle(expect(receiver, body, failures), outcome, **details)
        # Proton would send new credit before the outcome.
        connection.create_sender("outcomes").close()

    answer("a", 0, Delivery.RELEASED)
    answer("a", 0, Delivery.MODIFIED, failed=True)
    answer("a", 1, Delivery.MODIFIED)
    answer("a", 1, Delivery.ACCEPTED)
    answer("b", 0, Delivery.REJECTED)
    answer("c", 0, Delivery.MODIFIED, here=False)
    expect(receiver, "d")
    heir = other.create_receiver("outcomes", credit=0, options=AtMostOnce())
    expect(heir, "c")
    connection.close()
    expect(heir, "d", 1)
    other.close()
    expect_empty(second, "outcomes")


def bad_links(first: str, second: str) -> None:
    connection = connect(first)

    def refused(link: Any) -> None:
        connection.wait(lambda: link.state & link.REMOTE_CLOSED)

    expect_error("amqp:link:message-size-exceeded",
                 lambda: connection.create_sender("large").send(Message(body=bytes(20 << 20))))
    expect_error("amqp:invalid-field", lambda: refused(connection.create_sender("x" * 256)))
    expect_error("amqp:invalid-field", lambda: refused(connection.create_sender(None)))
    expect_error("amqp:not-implemented",
                 lambda: refused(connection.create_receiver("large", options=Copy())))
    with socket.create_connection((first, 5672), PATIENCE) as stranger:
        stranger.sendall(b"GET / HTTP/1.0\r\n\r\n")
        assert stranger.makefile("rb").read().startswith(b"AMQP")
    expect_empty(second, "large")
    put(first, "large", bytes(65000))
    settle(expect(connect(second).create_receiver("large"), bytes(65000)), Delivery.ACCEPTED)


def frame(code: int, *fields: Any, payload: bytes = b"") -> bytes:
    data = Data()
    data.put_object(Described(ulong(code), list(fields)))
    body = data.encode() + payload
    return struct.pack(">IBBH", 8 + len(body), 2, 0, 0) + body


def read_until(client: socket.socket, text: bytes) -> None:
    answer = b""
    while text not in answer:
        more = client.recv(4096)
        assert more, answer
        answer += more


def send_without_credit(host: str, queue: str) -> None:
    """Proton keeps the rules, so this client writes its own frames."""
    zero = uint(0)
    with socket.create_connection((host, 5672), PATIENCE) as client:
        client.sendall(
            b"AMQP\0\1\0\0" + frame(0x10, "rude") + frame(0x11, None, zero, uint(9), uint(9))
            + frame(0x12, "link", zero, False, None, None, None, Described(ulong(0x29), [queue]),
                    None, None, zero))
        read_until(client, b"link")
        client.sendall(frame(0x14, zero, zero, b"tag", zero, payload=Message(body="x").encode()))
        read_until(client, b"amqp:link:transfer-limit-exceeded")


def credit(first: str, second: str) -> None:
    connection = connect(first)
    link = connection.create_sender("full").link
    sent = [link.send(Message(body=i, durable=DURABLE, priority=7)) for i in range(QUEUE_LIMIT + 1)]
    connection.wait(lambda: sent[-2].settled)
    try:
        connection.wait(lambda: sent[-1].settled, timeout=0.3)
    except Timeout:
        pass
    assert [one.remote_state for one in sent] == [Delivery.ACCEPTED] * QUEUE_LIMIT + [0]
    send_without_credit(first, "full")
    other = connect(second)
    settle(expect(other.create_receiver("full", credit=0), 0), Delivery.ACCEPTED)
    other.close()
    connection.wait(lambda: sent[-1].remote_state == Delivery.ACCEPTED)


def memory(host: str) -> None:
    """Credit bounds each queue, and all queues together are bounded by rejection."""
    connection = connect(host)
    encoded = Message(body=bytes(65000)).encode()
    for queue in range(11):
        link = connection.create_sender(f"memory{queue}").link
        for _ in range(400):
            delivery = link.delivery(link.delivery_tag())
            link.stream(encoded)
            link.advance()
        connection.wait(lambda: delivery.settled)
        assert delivery.remote_state == (Delivery.ACCEPTED if queue < 10 else Delivery.REJECTED)
    assert delivery.remote.condition.name == "amqp:resource-limit-exceeded"


def full_queue(host: str) -> None:
    """Finds what `credit` has left, without taking it away."""
    connection = connect(host)
    receiver = connection.create_receiver("full", credit=QUEUE_LIMIT)
    assert [receiver.receive().body for _ in range(QUEUE_LIMIT)] == list(range(1, QUEUE_LIMIT + 1))
    connection.close()


def not_durable(host: str) -> None:
    connection = connect(host)
    delivery = connection.create_sender("frail").send(Message(durable=True), error_states=[])
    assert delivery.remote_state == Delivery.REJECTED
    assert delivery.remote.condition.name == "amqp:precondition-failed"
    link = connection.create_sender("frail", name="settled", options=AtMostOnce()).link
    link.send(Message(durable=True))
    expect_error("amqp:precondition-failed",
                 lambda: connection.wait(lambda: link.state & link.REMOTE_CLOSED))
    expect_empty(host, "frail")


def durable_put(host: str) -> None:
    put(host, "lasting", "kept")


def durable_get(host: str) -> None:
    expect(connect(host).create_receiver("lasting"), "kept")


def ttl(first: str, second: str) -> None:
    """The last message fits only when others have expired without a consumer."""
    sender = connect(first).create_sender("brief")
    for _ in range(QUEUE_LIMIT):
        sender.link.send(Message(body="stale", ttl=0.3))
    sender.send(Message(body="stale", ttl=0.01))
    sender.send(Message(body="fresh", ttl=600))
    time.sleep(0.35)
    message = connect(second).create_receiver("brief").receive()
    assert message.body == "fresh" and 500 < message.ttl < 600, message


def dynamic(first: str, second: str) -> None:
    receiver = connect(first).create_receiver(None, dynamic=True)
    put(second, receiver.remote_source.address, "reply")
    expect(receiver, "reply")


def serves(host: str) -> None:
    expect_empty(host, "nothing")


def refuses(host: str) -> None:
    with socket.create_connection((host, 5672), PATIENCE) as client:
        assert client.recv(1) == b""


class Failover(MessagingHandler):
    """Sends and receives all the time, and leaves reconnection to Proton.

    On the first broker it settles nothing, and what it receives there does not count.  So each
    message that this broker has accepted must come from another one.
    """

    def __init__(self, hosts: tuple[str, ...]) -> None:
        super().__init__(prefetch=100, auto_accept=False)
        self.hosts = hosts
        self.queue = f"failover-{time.monotonic_ns()}"
        self.connections = self.sent = self.accepted_later = 0
        self.accepted: set[int] = set()
        self.held: set[int] = set()
        self.arrived: dict[int, int] = {}
        self.is_done = False

    def on_start(self, event: Event) -> None:
        self.connection = event.container.connect(urls=list(self.hosts))
        self.sender = event.container.create_sender(self.connection, self.queue)
        event.container.create_receiver(self.connection, self.queue)
        self.deadline = time.monotonic() + PATIENCE
        event.container.schedule(0, self)

    def on_connection_opened(self, event: Event) -> None:
        self.connections += 1

    def on_timer_task(self, event: Event) -> None:
        for _ in range(min(self.sender.credit, 5) if self.accepted_later < 200 else 0):
            self.sent += 1
            self.sender.send(Message(body=self.sent), tag=str(self.sent))
        self.is_done = self.accepted_later >= 200 and self.accepted <= self.arrived.keys()
        if self.is_done or time.monotonic() > self.deadline:
            event.container.stop()
        event.container.schedule(0.005, self)

    def on_accepted(self, event: Event) -> None:
        self.accepted.add(int(event.delivery.tag))
        self.accepted_later += self.connections > 1

    def on_message(self, event: Event) -> None:
        if self.connections > 1:
            self.arrived[event.message.body] = event.message.delivery_count
            self.accept(event.delivery)
            return
        self.held.add(event.message.body)
        if len(self.held) == 100:
            print("# ready for the fault", flush=True)


def failover(*hosts: str) -> None:
    client = Failover(hosts)
    Container(client).run()
    missing = sorted(client.accepted - client.arrived.keys())
    print(f"# {client.sent} sent, {len(client.accepted)} accepted, {len(client.held)} unsettled"
          f" at the fault, {len(missing)} missing, {client.connections} connections")
    assert client.is_done and len(client.held) >= 100, missing[:10]
    assert all(client.arrived[number] > 0 for number in client.held & client.accepted)


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])

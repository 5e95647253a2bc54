# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Datagrams that test the ports of a cluster."""
import array
import errno
import select
import socket
import struct
import time
from contextlib import suppress

from .. import Failure
from ..common.probe import udp_socket

SO_ATTACH_FILTER = 26
TRAILER = b"\0prb"
# Classic BPF that accepts only packets with the trailer.
FILTER = ((0x80, 0, 0, 0),                                  # ld len
          (0x14, 0, 0, len(TRAILER)),                       # sub
          (0x07, 0, 0, 0),                                  # tax
          (0x40, 0, 0, 0),                                  # ld [x]
          (0x15, 0, 1, int.from_bytes(TRAILER, "big")),     # jeq
          (0x06, 0, 0, 0xffff),                             # ret
          (0x06, 0, 0, 0))                                  # ret


def _filter_attach(sock: socket.socket) -> None:
    """The traffic of a busy daemon would fill the buffer, and leave no room for a probe."""
    code = array.array("B", b"".join(struct.pack("HBBI", *each) for each in FILTER))
    sock.setsockopt(socket.SOL_SOCKET, SO_ATTACH_FILTER,
                    struct.pack("HP", len(FILTER), code.buffer_info()[0]))


def _raw_send(own: tuple[str, int], target: tuple[str, int], data: bytes) -> None:
    """Sends from a port that the daemon has.  Only IPv6 demands a checksum."""
    with udp_socket(own[0], socket.SOCK_RAW) as sock:
        if sock.family == socket.AF_INET6:
            sock.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_CHECKSUM, 6)
        sock.bind((own[0], 0))
        sock.sendto(struct.pack("!4H", own[1], target[1], 8 + len(data), 0) + data, (target[0], 0))


class Probes:
    """A firewall may pass only the daemon's source port, or only replies to what that has sent.

    So a probe that was lost is repeated from that port.  The first one comes from another, because
    a daemon warns of unreadable frames from the port of a node that is not a member.
    """

    def __init__(self) -> None:
        self.sockets: list[socket.socket] = []
        self.ports: dict[tuple[str, int], socket.socket | None] = {}    # None: the daemon has it
        self.sent: dict[str, tuple[str, str, int]] = {}                 # by the word

    def listen(self, address: str, port: int, senders: list[str], daemon_runs: bool) -> None:
        """Where the daemon has the port, raw sockets get copies of what passes the firewall."""
        sock = udp_socket(address)
        _filter_attach(sock)
        try:
            sock.bind((address, port))
            self.sockets.append(sock)
            self.ports[address, port] = sock
            return
        except OSError as error:
            sock.close()
            if error.errno != errno.EADDRINUSE or not daemon_runs:
                raise Failure(f"UDP port {port} of {address} cannot be used: "
                              f"{error.strerror}.") from None
        self.ports[address, port] = None
        for sender in senders:
            sock = udp_socket(address, socket.SOCK_RAW)
            self.sockets.append(sock)
            _filter_attach(sock)
            sock.bind((address, 0))
            with suppress(OSError):     # A missing route is reported as a path that fails.
                sock.connect((sender, 0))

    def _repeat(self, word: str) -> None:
        own, target, port = self.sent[word]
        ends = [end for end in self.ports if end[0] == own]
        for end in [(own, port)] if (own, port) in ends else ends:
            with suppress(OSError):
                if sock := self.ports[end]:
                    sock.sendto(word.encode() + TRAILER, (target, port))
                else:
                    _raw_send(end, (target, port), word.encode() + TRAILER)

    def exchange(self, sends: list[tuple[str, str, int, str]], awaited: list[str]) -> list[str]:
        """Sends each word, and returns the awaited words that came within a short time."""
        # An awaited word may pass only as a reply, so those that have arrived are repeated too.
        for word in self.sent if awaited else self.sent.keys() & {send[3] for send in sends}:
            self._repeat(word)
        for own, target, port, word in sends:
            self.sent[word] = own, target, port
            # A datagram that cannot be sent is reported as one that does not arrive.
            with suppress(OSError), udp_socket(own) as sock:
                sock.bind((own, 0))
                sock.sendto(word.encode() + TRAILER, (target, port))
        heard: set[str] = set()
        end = time.monotonic() + 0.3
        while len(heard) < len(awaited) and (left := end - time.monotonic()) > 0:
            for sock in select.select(self.sockets, [], [], left)[0]:
                with suppress(OSError):
                    data = sock.recv(0xffff, socket.MSG_DONTWAIT)
                    heard.update(word for word in awaited if word.encode() + TRAILER in data)
        return list(heard)

    def close(self) -> None:
        self.ports.clear()
        self.sent.clear()
        while self.sockets:
            self.sockets.pop().close()

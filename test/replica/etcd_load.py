# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""etcd_load.py ADDRESS SECONDS WINDOW BATCH: puts values of 64 bytes into the etcd at ADDRESS.

WINDOW calls are open at a time, and each is a transaction of BATCH puts, or a single put. The
program prints the acknowledged puts a second and the median time of a call in microseconds. It
writes the frames of gRPC itself, because a gRPC library would take processor time from etcd.
"""
import socket
import statistics
import struct
import sys
import time

DATA, HEADERS, RESET, SETTINGS, PING, GOAWAY, WINDOW_UPDATE = 0, 1, 3, 4, 6, 7, 8
END_STREAM = ACK = 1
END_HEADERS = 4


def frame(kind: int, flags: int, stream: int, body: bytes) -> bytes:
    return struct.pack(">IBI", len(body) << 8 | kind, flags, stream) + body


def field(number: int, value: bytes) -> bytes:
    """A field of a protocol buffer, of less than 128 bytes."""
    return bytes([number << 3 | 2, len(value)]) + value


def call_make(batch: int) -> tuple[bytes, bytes]:
    puts = [field(1, b"k%03d" % i) + field(2, b"v" * 64) for i in range(batch)]
    body = puts[0] if batch == 1 else b"".join(field(2, field(2, put)) for put in puts)
    path = b"/etcdserverpb.KV/" + (b"Put" if batch == 1 else b"Txn")
    headers = [(b":method", b"POST"), (b":scheme", b"http"), (b":path", path),
               (b":authority", b"etcd"), (b"content-type", b"application/grpc")]
    return (b"".join(bytes([0, len(name)]) + name + bytes([len(value)]) + value
                     for name, value in headers), struct.pack(">BI", 0, len(body)) + body)


def measure(address: str, seconds: float, window: int, batch: int) -> list[float]:
    headers, body = call_make(batch)
    link = socket.create_connection((address, 2379), timeout=10)
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    out = [b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", frame(SETTINGS, 0, 0, b""),
           frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", 2**31 - 2**17))]
    began: dict[int, float] = {}
    waits: list[float] = []
    credit, stream, received = 65535, 1, b""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        while len(began) < window and credit >= len(body):
            out += [frame(HEADERS, END_HEADERS, stream, headers),
                    frame(DATA, END_STREAM, stream, body)]
            began[stream] = time.monotonic()
            credit, stream = credit - len(body), stream + 2
        link.sendall(b"".join(out))
        out.clear()
        received += link.recv(1 << 20)
        at = 0
        while at + 9 <= len(received):
            word, flags, number = struct.unpack_from(">IBI", received, at)
            kind, payload = word & 255, received[at + 9:at + 9 + (word >> 8)]
            if len(payload) < word >> 8:
                break
            at += 9 + len(payload)
            if kind == DATA and number in began:
                waits.append(time.monotonic() - began.pop(number))
            elif kind == WINDOW_UPDATE and number == 0:
                credit += int.from_bytes(payload, "big")
            elif kind in (SETTINGS, PING) and not flags & ACK:
                out.append(frame(kind, ACK, 0, payload if kind == PING else b""))
            elif kind == GOAWAY or number in began and (kind == RESET or flags & END_STREAM):
                sys.exit(f"etcd has refused a call: {payload!r}")
        received = received[at:]
    return waits


def main() -> None:
    seconds, window, batch = float(sys.argv[2]), int(sys.argv[3]), int(sys.argv[4])
    waits = measure(sys.argv[1], seconds, window, batch)
    print(round(len(waits) * batch / seconds), round(statistics.median(waits) * 1e6))


if __name__ == "__main__":
    main()

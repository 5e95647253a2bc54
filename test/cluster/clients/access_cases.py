# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The cases of access.test.  Each runs as root on node 1, and acts as other users."""
import contextlib
import ctypes
import json
import os
import random
import struct
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Any, Callable, Iterator, NamedTuple

from corosync import Replica

OK, LIBRARY, TRY_AGAIN, ACCESS, NOT_EXIST = 1, 2, 6, 11, 12
OBSERVE, AGREED, DISPATCH_ALL, CAUSE_ACCESS = 0x20000, 2, 2, 1
FORMAT, ANSWER, STATUS, FAILED, SKIP, RESTART, READ, WRITE = 0x016c74636c706572, *range(1, 8)
HEAD = struct.Struct("<10Q")
REFUSED = 8     # the exit status of corosync -t
SECRET = b"the secret of the program"
CONF = Path(os.environ["CONF"])
DIRECTORY = CONF.with_name("uidgid.d")
# Some begin like others, and some have the characters of lists, files, notes and patterns.
NAMES = [b"q", b"qq", b"Q", b"q q", b'q": q', b"*", b"\\x71", b"#{,}'", "kö".encode(),
         b"\xff" * 120]
cpg, cmap = map(ctypes.CDLL, ("libcpg.so.4", "libcmap.so.4"))
ctypes.CDLL("libcorosync_replica.so.1")     # Other users may not reach the build directory.


class User(NamedTuple):
    uid: int
    gid: int

    def command(self, *words: Any) -> list[Any]:
        """The user must reach the programs, wherever the build directory is."""
        return ["setpriv", f"--reuid={self.uid}", f"--regid={self.gid}", "--clear-groups",
                "--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search",
                "--pdeathsig=KILL", *words]

    def tool(self, *words: Any) -> subprocess.CompletedProcess[bytes]:
        return subprocess.run(self.command(os.environ["TOOL"], *words), capture_output=True,
                              timeout=100)

    @contextlib.contextmanager
    def acting(self) -> Iterator[None]:
        """A connection belongs to the effective user and group that have opened it."""
        os.setegid(self.gid)
        os.seteuid(self.uid)
        try:
            yield
        finally:
            os.seteuid(0)
            os.setegid(0)


ROOT, MONITOR, SHOP = User(0, 0), User(60001, 60001), User(60002, 60002)
USERS = [User(uid, gid) for uid in (60003, 60004) for gid in (60003, 60004, 60005)]


def require(actual: object, expected: object, *context: object) -> None:
    if actual != expected:
        sys.exit(f"{actual!r} is not {expected!r}: {context}")


def until(what: str, test: Callable[[], object]) -> None:
    limit = time.monotonic() + 30
    while not test():
        require(time.monotonic() < limit, True, what)
        time.sleep(0.02)


def patiently(function: Callable[..., int], *arguments: object) -> int:
    codes = []
    until("the daemon decides",
          lambda: codes.append(function(*arguments)) or codes[-1] != TRY_AGAIN)
    return codes[-1]


def reload(text: str) -> None:
    DIRECTORY.mkdir(exist_ok=True)
    (DIRECTORY / "test").write_text(text)
    subprocess.run([os.environ["CFGTOOL"], "-R"], check=True, stdout=subprocess.DEVNULL,
                   timeout=100)


def section(user: User, *lines: str) -> str:
    return "\n".join(["uidgid {", f"uid: {user.uid}", *lines, "}\n"])


class Member:
    """A handle of libcpg, which keeps all messages that it gets."""
    Deliver = ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_void_p, ctypes.c_uint32,
                               ctypes.c_uint32, ctypes.c_void_p, ctypes.c_size_t)

    def __init__(self, user: User, flags: int = 0, old_call: bool = False) -> None:
        self.messages: list[bytes] = []
        self.handle = ctypes.c_uint64()
        self.deliver = self.Deliver(
            lambda *arguments: self.messages.append(ctypes.string_at(*arguments[4:])))
        address = ctypes.cast(self.deliver, ctypes.c_void_p).value
        with user.acting():
            self.error = (
                cpg.cpg_initialize(ctypes.byref(self.handle), struct.pack("PP", address, 0))
                if old_call else
                cpg.cpg_model_initialize(ctypes.byref(self.handle), 1,
                                         struct.pack("iPPPI0P", 1, address, 0, 0, flags), None))

    def join(self, group: bytes) -> int:
        return patiently(cpg.cpg_join, self.handle, struct.pack("I128s", len(group), group))

    def send(self, data: bytes) -> int:
        piece = ctypes.create_string_buffer(data, len(data))
        return patiently(cpg.cpg_mcast_joined, self.handle, AGREED,
                         struct.pack("PN", ctypes.addressof(piece), len(data)), 1)

    def send_zero_copy(self) -> int:
        buffer = ctypes.c_void_p()
        require(cpg.cpg_zcb_alloc(self.handle, ctypes.c_size_t(8), ctypes.byref(buffer)), OK)
        return patiently(cpg.cpg_zcb_mcast_joined, self.handle, AGREED, buffer, ctypes.c_size_t(8))

    def dispatch(self) -> int:
        return int(cpg.cpg_dispatch(self.handle, DISPATCH_ALL))

    def close(self) -> None:
        cpg.cpg_finalize(self.handle)


class Keys:
    def __init__(self, user: User) -> None:
        self.handle = ctypes.c_uint64()
        with user.acting():
            self.error = cmap.cmap_initialize(ctypes.byref(self.handle))

    def mark(self, name: bytes, kind: str = "begun") -> int:
        return int(cmap.cmap_set_uint32(self.handle, f"replica.{kind}.{name.hex()}".encode(), 7))

    def is_marked(self, name: bytes) -> bool:
        value = ctypes.c_uint8()
        require(patiently(cmap.cmap_get_uint8, self.handle, f"replica.begun.{name.hex()}".encode(),
                          ctypes.byref(value)), OK)
        return value.value != 0

    def set(self, key: str, value: bytes | int) -> int:
        function = cmap.cmap_set_uint8 if isinstance(value, int) else cmap.cmap_set_string
        return int(function(self.handle, key.encode(), value))

    def delete(self, key: str) -> int:
        return int(cmap.cmap_delete(self.handle, key.encode()))

    def close(self) -> None:
        cmap.cmap_finalize(self.handle)


@contextlib.contextmanager
def worker(user: User, name: str, *options: str) -> Iterator[Callable[[], str]]:
    """Yields a function that returns the output so far."""
    with tempfile.NamedTemporaryFile() as output:
        process = subprocess.Popen(user.command(os.environ["WORKER"], "-n", name, *options),
                                   stdout=output)
        try:
            yield Path(output.name).read_text
        finally:
            process.kill()
            process.wait()


def status_check(user: User) -> None:
    shown = user.tool("status", "--json")
    require([(replica["node"], replica["state"]) for group in json.loads(shown.stdout)["groups"]
             if group["name"] == "stock" for replica in group["replicas"]], [(2, "READY")], shown)


def case_monitor() -> None:
    reload(section(MONITOR))
    status_check(MONITOR)
    require(MONITOR.tool("wait", "stock", "--all", "--timeout=20").returncode, 0)
    require(MONITOR.tool("wait", "stock", "--timeout=0").returncode, 1)
    metrics = MONITOR.tool("status", "--metrics").stdout
    require(b'corosync_replicas_ready{group="stock"} 1' in metrics, True)
    backup = CONF.with_name("backup")
    require(ROOT.tool("backup", "stock", backup).returncode, 0)
    for words in (("backup", "stock", "-"), ("restore", "stock", backup, "--force"),
                  ("restart", "stock", "--force"), ("failed", "stock"), ("skip", "stock", "1")):
        done = MONITOR.tool(*words)
        require((done.returncode, done.stdout, b'"replicas" in uidgid' in done.stderr),
                (1, b"", True), done)
    require(SHOP.tool("status", "stock").returncode, 1)


def case_life() -> None:
    def acknowledged() -> int:
        lines = [line for line in said().split("\n")[:-1] if " progress " in line]
        return int(lines[-1].split()[4])

    reload(section(SHOP))
    with worker(SHOP, "my shop", "-c", "1", "-w", "1", "-p", "10000") as said:
        until("the replica names the cause", lambda: "uidgid" in said())
        time.sleep(0.5)
        reload(section(SHOP, r"replicas: my\x20shop late"))
        until("it serves", lambda: " ready " in said())
        require(SHOP.tool("backup", "my shop", "-").returncode, 0)
        connected = Keys(SHOP)
        require(connected.is_marked(b"late"), False)
        reload(section(SHOP))
        before = acknowledged()
        until("it serves on", lambda: acknowledged() > before + 10)
        require(SHOP.tool("wait", "my shop", "--timeout=20").returncode, 0)
        require(SHOP.tool("backup", "my shop", "-").returncode, 1)
        require((Keys(SHOP).mark(b"late"), connected.mark(b"late")), (ACCESS, OK))
    with SHOP.acting(), replica_open("stock", replicas=1) as replica:
        until("the status has the cause", lambda: replica.status.cause == CAUSE_ACCESS)


def replica_open(name: str, **options: Any) -> Replica:
    return Replica(name, apply=lambda _: None, snapshot=lambda: SECRET, restore=lambda _: None,
                   **options)


def question(kind: int, ticket: int, replica: int = 0, origin: int = 0) -> bytes:
    return HEAD.pack(FORMAT, kind, ticket, replica, origin, 0, 0, 0, 0, 0)


def observer_open() -> tuple[Member, int, int]:
    """Also returns what an order must name: the id of the replica, and its history."""
    def answers() -> list[bytes]:
        require(observer.dispatch(), OK)
        return [message for message in observer.messages if HEAD.unpack_from(message)[3] != 0]

    observer = Member(MONITOR, OBSERVE)
    require(observer.join(b"replctl:vault"), OK)
    require(observer.send(question(STATUS, 0)), OK)
    until("the replica answers", answers)
    return (observer, HEAD.unpack_from(answers()[0])[3],
            struct.unpack_from("<Q", answers()[0], HEAD.size + 8)[0])


def case_observer() -> None:
    reload(section(MONITOR))
    with worker(ROOT, "vault", "-q", "-c", "1"):
        require(ROOT.tool("wait", "vault", "--timeout=30").returncode, 0)
        observer, _, _ = observer_open()
        observer.messages.clear()
        require(ROOT.tool("backup", "vault", "-").returncode, 0)
        require(observer.dispatch(), OK)
        require({(len(each), HEAD.unpack_from(each)[1]) for each in observer.messages},
                {(HEAD.size, STATUS)})
        observer.close()
        listener = subprocess.Popen([sys.executable, __file__, "listener"], stdout=subprocess.PIPE)
        require(listener.stdout and os.read(listener.stdout.fileno(), 1), b"+")
        for kind, data in [*((kind, b"") for kind in (FAILED, SKIP, RESTART, READ, WRITE, 99)),
                           (ANSWER, SECRET), (STATUS, SECRET), (STATUS, bytes(2 << 20))]:
            observer, *address = observer_open()
            observer.send(question(kind, 99, *address) + data)
            until(f"the daemon refuses {kind}", lambda: observer.dispatch() != OK)
            observer.close()
        observer, *address = observer_open()
        require(observer.send(question(ANSWER, 98, *address)), OK)
        require(listener.communicate(timeout=60)[0],
                HEAD.pack(FORMAT, ANSWER, 98, 0, 0, NOT_EXIST, 0, 0, 0, 0))


def case_listener() -> None:
    """Prints the first messages in the group whose ticket is not 0."""
    def heard() -> list[bytes]:
        require(member.dispatch(), OK)
        return [each for each in member.messages if HEAD.unpack_from(each)[2] != 0]

    member = Member(ROOT)
    require(member.join(b"replctl:vault"), OK)
    os.write(1, b"+")
    until("a message arrives", heard)
    os.write(1, b"".join(heard()))


def case_reason() -> None:
    def fail(*_: object) -> None:
        raise KeyError(SECRET.decode())

    def shown(user: User, name: str) -> bytes:
        return user.tool("status", name, "--json").stdout

    reload(section(MONITOR) + section(SHOP, "replicas: warns stops"))
    with replica_open("warns", replicas=1, changed=fail):
        until("the owner sees the warning", lambda: SECRET in shown(SHOP, "warns"))
        require(json.loads(shown(MONITOR, "warns"))["groups"][0]["replicas"][0]["warning"], True)
        require(SECRET in shown(MONITOR, "warns"), False)
    with Replica("stops", apply=fail, snapshot=bytes, restore=len, replicas=1) as replica:
        replica.begin(SECRET, timeout=30)
        until("the replica stops", lambda: b"STOPPED" in shown(MONITOR, "stops"))
        require([b"Only users who may run" in shown(user, "stops") for user in (MONITOR, SHOP)],
                [True, False])
        require([SECRET in user.tool("failed", "stops").stdout for user in (MONITOR, SHOP)],
                [False, True])


def case_files() -> None:
    def check(text: str) -> subprocess.CompletedProcess[str]:
        (DIRECTORY / "test").write_text(text)
        return subprocess.run([os.environ["DAEMON"], "-t", "-c", CONF, "--run-dir",
                               os.environ["RUN_DIR"], "-i", os.environ["COROSYNC_INSTANCE"]],
                              capture_output=True, text=True, timeout=100)

    good = section(SHOP, r"replicas: a b\x20c", "gid: 7", "rights: change")
    reload(good)
    until("the copy is written", lambda: "the same settings" in check(good).stderr)
    require(check(good.replace(" a ", " ")).stderr.count("a -> (none) (reload)"), 2)
    for word in "*", "shop*", "a\\", "\\x0", "\\x00", "\\n", "n" * 121:
        done = check(section(SHOP, f"replicas: {word}"))
        require((done.returncode, "uidgid.replicas" in done.stderr), (REFUSED, True), done)
    require(check(section(SHOP, *["replicas: a b"] * 512)).returncode, 0)
    require(check(section(SHOP, *["replicas: a b"] * 513)).returncode, REFUSED)


def list_draw(draw: random.Random, names: list[bytes]) -> str:
    def spelled(byte: int) -> str:
        is_plain = chr(byte).isascii() and chr(byte).isalnum() and draw.random() < 0.8
        return chr(byte) if is_plain else draw.choice([f"\\x{byte:02x}", f"\\x{byte:02X}"])

    return draw.choice([" ", ", ", "\t"]).join("".join(map(spelled, name)) for name in names)


class Entries:
    """Draws entries for all places that can have them, and knows what they allow."""

    def __init__(self, draw: random.Random) -> None:
        self.rights: dict[tuple[str, int], int] = {}
        self.names: set[tuple[str, int, bytes]] = set()
        self.texts = {"conf": "", "test": "", "other": "", "test.bak": ""}
        self.keys: dict[str, bytes | int] = {}
        everybody = [(kind, number) for kind in ("uid", "gid") for number in (60003, 60004)]
        for _ in range(draw.randint(2, 5)):
            self._section_add(draw, draw.sample(everybody, draw.choice([0, 1, 1, 1, 2])))
        for kind, number in draw.sample([*everybody, ("gid", 60005)], 2):
            names = draw.sample([*NAMES, b"stock"], 3)
            self.keys[f"uidgid.replicas.{kind}.{number}"] = list_draw(draw, names).encode()
            rights = draw.choice([0, 1, 1, 1, 2])
            self.keys[f"uidgid.{kind}.{number}"] = rights
            self._allow([(kind, number)], rights, names)

    def _section_add(self, draw: random.Random, ids: list[tuple[str, int]]) -> None:
        lists = [draw.sample([*NAMES, b"stock"], draw.randint(0, 3))
                 for _ in range(draw.randint(0, 2))]
        rights = draw.choice([None] * 5 + ["connect", "connect", "change"])
        lines = [*(f"{kind}: {number}" for kind, number in ids),
                 *(f"replicas: {list_draw(draw, names)}{draw.choice(['', ' # q'])}"
                   for names in lists), *[f"rights: {rights}"] * bool(rights)]
        place = draw.choice([*self.texts])
        self.texts[place] += "\n".join(["uidgid {", *draw.sample(lines, len(lines)), "}\n"])
        if place != "test.bak":
            self._allow(ids, 2 if rights == "change" else 1, sum(lists, []))

    def _allow(self, ids: list[tuple[str, int]], rights: int, names: list[bytes]) -> None:
        for each in ids:
            self.rights[each] = max(self.rights.get(each, 0), rights)
            self.names |= {(*each, name) for name in names}

    def level(self, user: User) -> int:
        return max(self.rights.get(("uid", user.uid), 0), self.rights.get(("gid", user.gid), 0))

    def allows(self, user: User, name: bytes) -> bool:
        return self.level(user) == 2 or not self.names.isdisjoint(
            {("uid", user.uid, name), ("gid", user.gid, name)})

    @contextlib.contextmanager
    def applied(self) -> Iterator[None]:
        root, before = Keys(ROOT), CONF.read_text()
        CONF.write_text(before + self.texts["conf"])
        for name in "other", "test.bak":
            (DIRECTORY / name).write_text(self.texts[name])
        try:
            reload(self.texts["test"])
            for key, value in self.keys.items():
                require(root.set(key, value), OK, key)
            yield
        finally:
            CONF.write_text(before)
            for key in self.keys:
                root.delete(key)


def groups_check(draw: random.Random, user: User, name: bytes, expected: int) -> None:
    for prefix, flags in (b"replica:", 0), (b"replica:", OBSERVE), (b"replctl:", 0):
        member = Member(user, flags, old_call=not flags and draw.random() < 0.5)
        require(member.join(prefix + name), expected, user, prefix, name, flags)
        require((member.send(b"data"), member.send_zero_copy()),
                (OK, OK) if expected == OK else (NOT_EXIST, NOT_EXIST), user, prefix, name)
        member.close()


def keys_check(entries: Entries, user: User, name: bytes, expected: int) -> None:
    keys, root, may_change = Keys(user), Keys(ROOT), entries.level(user) == 2
    require(root.delete(f"replica.begun.{name.hex()}") in (OK, NOT_EXIST), True)
    require(keys.is_marked(name), False)
    require(keys.mark(name), expected, user, name)
    require(root.is_marked(name), expected == OK, user, name)
    require(keys.mark(name, "origin"), ACCESS)
    require(keys.mark(name, "ended"), expected, user, name)
    # The note of such a name is also one about the name "q".  The daemon limits the rate of notes.
    if not entries.allows(user, name.partition(b'": ')[0]) or expected == OK:
        require(keys.set("replica.note", b'Replicas "' + name + b'": A note.') != ACCESS,
                expected == OK, user, name)
    if not may_change:
        for key in (f"replica.begun.{name.hex()}0", f"replica.begun..{name.hex()}",
                    f"replica.begun.{name[:9].hex()}00", "replica.begun.FF" + "ff" * 119,
                    "replica.note", f"uidgid.replicas.uid.{user.uid}"):
            require(keys.set(key, name), ACCESS, user, key)
        require(keys.delete(f"replica.begun.{name.hex()}"), ACCESS)
    keys.close()
    root.close()


def case_generated(seed: str) -> None:
    draw = random.Random(seed)
    entries = Entries(draw)
    print(entries.texts, entries.keys)
    with entries.applied():
        for user in USERS:
            member = Member(user)
            require(member.error, OK if entries.level(user) else ACCESS, user)
            if member.error != OK:
                continue
            require(member.join(b"replicas"), OK)
            member.close()
            for name in NAMES:
                expected = OK if entries.allows(user, name) else ACCESS
                groups_check(draw, user, name, expected)
                keys_check(entries, user, name, expected)
            status_check(user)
            require(user.tool("backup", "stock", "-").returncode == 0,
                    entries.allows(user, b"stock"), user)


globals()[f"case_{sys.argv[1]}"](*sys.argv[2:])

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Runs generated command lines of each tool, and compares status, output and effects."""
import glob
import gzip
import os
import re
import shlex
import string
from collections.abc import Callable, Iterator

import machines
from cluster import KEY, Cluster, configuration, until, write
from commands import ENDLESS, OPTIONS, generate

Answers = dict[str, dict[str, str]]
FILES = {
    "good.conf": configuration(), "bad.conf": "totem {\n", "short": "abc\x01", "empty": "",
    "keys": "t.new u32 7\n# a comment\n\n^t.a\n^^t.b\nt.text str two words\n",
    "wrong.keys": "t.new u32\n^t.absent\nt.last u8 1\n",
    "first.keys": "^^t.\nt.a u32 1\nt.b str text\nt.bin bin short\n",
}
RELOADS = {
    "token: 5": configuration(totem="token: 5"), "an open section": "totem {\n",
    "no node list": configuration().partition("nodelist")[0],
    "another cipher": configuration().replace("aes256", "unknown"),
    "the same id twice": configuration().replace("nodeid: 2", "nodeid: 1"),
    "token: 4000": configuration(totem="token: 4000"),
}
SHOWING = ("-s", "-sb", "-n", "-s -i 1", "-n -i 1", "-s -i 10.77.0.1", "-sb -i 1", "-a 2")
# These parts of the output differ between two runs, or describe the product.
VARIABLE = (r"(?<=mtu: )\d+| *\d+(?=\t +\d+ \()|(?<=[,:f ])\d+(?=[,:f ]+[12]$)|\S*/etc(?=/)"
            r"|(?<=version[ :])(?s:.*)|^(Date|Ring ID):.*")


def options_find(cluster: Cluster, tool: str) -> set[str]:
    """Returns the options that getopt() accepts, and those that the help or the manual names."""
    def complaint(*arguments: str) -> str:
        return "".join(cluster.run(tool, *arguments)[1:])

    # The empty name is an abbreviation of all long options, so getopt_long() lists them.
    text = complaint("--=") + complaint("-h")
    for path in glob.glob(f"{cluster.product.top}/usr/share/man/man8/{tool}.8*"):
        with (gzip.open if path.endswith(".gz") else open)(path, "rt") as page:
            text += re.sub(".* install .*", "", page.read().replace("\\-", "-"))
    letters = [letter for letter in string.ascii_letters + string.digits
               if letter not in ENDLESS.get(tool, "")
               and f"invalid option -- '{letter}'" not in complaint(f"-{letter}")]
    return {*letters, *re.findall(r"(?<![-\w])--([a-z][-a-z]+)", text)}


class Session:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.answers: Answers = {}
        self.directory = cluster.first.root + "/var/tmp"

    def ask(self, state: str, tool: str, arguments: tuple[str, ...],
            effect: Callable[[], object] = str) -> None:
        status, output, _ = self.cluster.run(tool, *arguments)
        is_help = re.search(r"(?i)usage:|^options:", output, re.M)
        self.answers[f"{state}: {shlex.join([tool, *arguments])}"] = {
            "status": str(status), "effect": str(effect()),
            "output": "help" if is_help else re.sub(VARIABLE, "N", output, flags=re.M)}

    def files_reset(self) -> None:
        for entry in os.scandir(self.directory):
            machines.remove(entry.path)
        for name, text in FILES.items():
            write(f"{self.directory}/{name}", text)

    def keygen(self) -> None:
        def keys_written() -> list[str]:
            return [f"{os.path.basename(path)} {status.st_size} {status.st_mode:o}"
                    for path in sorted(glob.glob(f"{self.directory}/*") + glob.glob(f"{KEY}*"))
                    if (status := os.stat(path)).st_size != len(
                        FILES.get(os.path.basename(path), "?"))]

        os.rename(KEY, "/etc/key")
        for arguments in generate("corosync-keygen"):
            self.files_reset()
            machines.remove(KEY)
            self.ask("no key", "corosync-keygen", arguments, keys_written)
        self.cluster.run("corosync-keygen")
        self.ask("old key", "corosync-keygen", ("-s", "300"), keys_written)
        os.rename("/etc/key", KEY)

    def without_daemon(self) -> None:
        """The default file is missing, and -c comes with -t, so no daemon starts."""
        self.files_reset()
        for arguments in generate("corosync"):
            names_file = any(word.startswith("-c") for word in arguments)
            self.ask("no file", "corosync", ("-t", *arguments) if names_file else arguments)
        for tool, line in (("cfgtool", "-s"), ("cfgtool", "-R"), ("cfgtool", "-H"),
                           ("cfgtool", "-k 2"), ("cfgtool", "-a 2"), ("cfgtool", "-L"),
                           ("cfgtool", "-n"), ("cmapctl", ""), ("cpgtool", "")):
            self.ask("no daemon", f"corosync-{tool}", tuple(line.split()))

    def cmapctl(self) -> None:
        def own_keys() -> str:
            return self.cluster.run("corosync-cmapctl", "-b", "t.", "totem.version")[1]

        self.cluster.run("corosync-cmapctl", "-p", "first.keys")
        first = own_keys()
        # Without an operand the tool lists all keys, which test/answers compares.
        for arguments in generate("corosync-cmapctl"):
            if arguments not in ((), ("-b",), ("-q",)):
                self.ask("running", "corosync-cmapctl", arguments, own_keys)
                if list(self.answers.values())[-1]["effect"] != first:
                    self.cluster.run("corosync-cmapctl", "-p", "first.keys")

    def cpgtool(self) -> None:
        members = [self.cluster.client(node, "member") for node in self.cluster.nodes]
        assert until(lambda: self.cluster.run("corosync-cpgtool", "-d,")[1].count("surfaces") == 2)
        self.all_ask("running", "corosync-cpgtool")
        for member in members:
            member.communicate()

    def show(self, state: str) -> None:
        for line in SHOWING:
            self.ask(state, "corosync-cfgtool", tuple(line.split()))

    def links_await(self, count: int) -> None:
        """If the links never reach this state, the next answers show that."""
        until(lambda: self.cluster.run("corosync-cfgtool", "-s")[1].count("\tconnected") == count)

    def cfgtool(self) -> None:
        self.links_await(2)
        self.show("running")
        for arguments in generate("corosync-cfgtool"):
            if not any(re.match("-H|--sh", word) for word in arguments):
                self.ask("running", "corosync-cfgtool", arguments)
        self.cluster.link_set(1, works=False)
        self.links_await(1)
        self.show("failed link")
        self.cluster.link_set(1, works=True)

    def reloads(self) -> None:
        for name, text in RELOADS.items():
            with self.cluster.running(configuration(), self.cluster.nodes[:1]):
                write(machines.CONF, text)
                self.ask(name, "corosync-cfgtool", ("-R",), lambda: self.cluster.run(
                    "corosync-cmapctl", "-g", "runtime.config.totem.token")[1])

    def kill(self) -> None:
        self.ask("running", "corosync-cfgtool", ("-k", "2"),
                 lambda: until(lambda: self.cluster.has_members(1)))
        self.links_await(0)
        self.show("node 2 is down")
        self.ask("node 2 is down", "corosync-cfgtool", ("-k", "2"))

    def shutdowns(self) -> None:
        for line in "-H", "--shutdown", "--sh", "-H --force", "--force -H", "-s -H", "-k 1":
            with self.cluster.running(configuration(1), self.cluster.nodes[:1]):
                daemon = self.cluster.first.daemon
                self.ask("alone", "corosync-cfgtool", tuple(line.split()),
                         lambda: until(lambda: daemon.poll() is not None, 15))

    def blackbox(self) -> None:
        """The script corosync-blackbox has no options in Corosync 3, and sets this key."""
        dump = f"{self.cluster.first.root}/var/lib/corosync/fdata"
        self.ask("running", "corosync-cmapctl",
                 ("-s", "runtime.blackbox.dump_flight_data", "str", "1"),
                 lambda: until(lambda: os.path.lexists(dump), 15))

    def all_ask(self, state: str, tool: str) -> None:
        for arguments in generate(tool) if self.cluster.has(tool) else ():
            self.ask(state, tool, arguments)


def observe(cluster: Cluster) -> Answers:
    session = Session(cluster)
    session.keygen()
    session.without_daemon()
    for tool in filter(cluster.has, OPTIONS) if not cluster.product.is_ours else ():
        known = {word for option in OPTIONS[tool] for word in (option.letter, option.name)}
        session.answers[f"options of {tool}"] = {
            "unknown": " ".join(sorted(options_find(cluster, tool) - known))}
    with cluster.running(configuration(), cluster.nodes):
        session.files_reset()
        session.cmapctl()
        session.cpgtool()
        session.blackbox()
        session.ask("running", "corosync", ())
        session.cfgtool()
    with cluster.running(configuration(), cluster.nodes):
        session.files_reset()
        session.all_ask("running", "corosync-quorumtool")
        session.kill()
        session.all_ask("simulated", "corosync-vqsim")
    session.reloads()
    session.shutdowns()
    with cluster.running(configuration(1), cluster.nodes[:1]):
        session.show("alone")
    # The default build of Corosync 3.2 lacks udpu.
    text = re.sub("ring1_addr.*|crypto_.*|link_mode.*|interface {[^}]*}", "",
                  configuration(totem="transport: udpu"))
    text = text.replace("totem {", "totem {\ncrypto_cipher: none\ncrypto_hash: none")
    write(machines.CONF, text)
    if cluster.run("corosync", "-t")[0] == 0:
        with cluster.running(text, cluster.nodes):
            session.show("udpu")
    return session.answers


def judge(theirs: Answers, ours: Answers) -> Iterator[tuple[str, str]]:
    """The output of a command that fails is not compared."""
    for question, their in theirs.items():
        if "unknown" in their:
            yield question, their["unknown"] and f"commands.py lacks {their['unknown']}"
            continue
        our = ours.get(question, {"status": "not run"})
        fields = ("status", "effect", "output") if their["status"] == "0" else ("status", "effect")
        yield question, next((f"{field} {their[field]!r} there, {our[field]!r} here"
                              for field in fields if their[field] != our[field]), "")

#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""corosync-setup adds and removes nodes in files as people save them.  Run it in the build tree.

Settings.changed() fails unless the daemon reads exactly the wanted keys from the result.
"""
import io
import os
import re
import sys
import unittest
from argparse import ArgumentTypeError
from contextlib import redirect_stdout
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure, Places  # noqa: E402
from corosync_setup.agent.core import Agent  # noqa: E402
from corosync_setup.cluster import changes_show  # noqa: E402
from corosync_setup.commands.configure import assignment  # noqa: E402
from corosync_setup.common.edit import Text  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.settings import WAS_TWO_NODE, Node, Settings  # noqa: E402
from corosync_setup.steps.load import names_check  # noqa: E402

PLAIN = """\
# The cluster of the shop: nodelist { is below.
totem {
\tversion: 2
\tcluster_name: shop
\tconfig_version: 7
\tcrypto_cipher: aes256
}
nodelist {
\t# The first }
\tnode {
\t\tring0_addr: 192.0.2.11
\t\tname: one
\t\tnodeid: 1
\t}
\t# node {
\tnode {
\t\tring0_addr: 192.0.2.12
\t\tname: two
\t\tnodeid: 2
\t}
}
quorum {
\tprovider: corosync_votequorum
\texpected_votes: 2
\ttwo_node: 1
}
"""
ONE_LINE = """\
totem { version: 2; cluster_name: shop } # the name
nodelist { node { ring0_addr: 192.0.2.11 nodeid: 1 }; node { ring0_addr: 192.0.2.12; nodeid: 2 } }
quorum { two_node: 1; provider: corosync_votequorum }
"""
FILES = {
    "plain": PLAIN,
    "CRLF": PLAIN.replace("\n", "\r\n"),
    "byte order mark": "\ufeff" + PLAIN.partition("\n")[2],
    "Latin-1": PLAIN.replace("first", "f\udcfcnfte"),
    "no final newline": PLAIN.rstrip(),
    "blanks at the ends": PLAIN.replace("\n", " \t\n"),
    "no-break spaces": PLAIN.replace("\t", "\xa0\xa0"),
    "no indentation": PLAIN.replace("\t", ""),
    "pcs": PLAIN.replace("\t", "    ").replace("}\n", "}\n\n").replace("config_version: 7", ""),
    "braces on their own lines": re.sub(r"(?m)^(\t*)(\w+) \{", r"\1\2\n\1{", PLAIN),
    "braces after values": re.sub(r"(?m)(?<=\d)\n\t*\}", " }", PLAIN),
    "colons before braces": PLAIN.replace(" {\n", ": {\n"),
    "ids from addresses": re.sub(r"\t\tnodeid.*\n", "", PLAIN),
    "capitals": PLAIN.replace("nodelist", "NodeList").replace("config_v", "CONFIG_V"),
    "sections on one line": ONE_LINE,
}
THIRD = Node.make("three", 3, {0: "192.0.2.13"})


class Here:
    name = "here"
    agent = Agent(Places(os.getcwd(), "/nonexistent"), [])

    def call(self, request: str, text: str) -> str:
        return self.agent.parse(text)


def comments(text: str) -> list[str]:
    return re.findall("#[^\r\n]*", text)


class Edits(unittest.TestCase):
    def test_nodes_come_and_go(self) -> None:
        for form, text in FILES.items():
            with self.subTest(form):
                old = Settings(Here(), text)
                three = old.changed(THIRD, True, False)
                self.assertEqual(three.nodes, [*old.nodes, THIRD])
                self.assertNotIn("quorum.two_node", three.keys)
                two = three.changed(old.nodes[0], False, True)
                self.assertEqual(two.nodes, [old.nodes[1], THIRD])
                self.assertEqual(two.keys["quorum.two_node"], "1")
                self.assertEqual(comments(two.text), comments(text))

    def test_the_layout_stays(self) -> None:
        for form in "plain", "CRLF", "Latin-1", "no final newline":
            with self.subTest(form):
                three = Settings(Here(), FILES[form]).changed(THIRD, True, False)
                self.assertEqual(three.keys["quorum.expected_votes"], "3")
                self.assertEqual(three.changed(THIRD, False, True).text,
                                 FILES[form].replace("version: 7", "version: 9"))

    def test_keys_and_sections_come_and_go(self) -> None:
        keys = {"totem.token": "5000", "nodelist.node.0.ring1_addr": "198.51.100.1",
                "nodelist.node.1.ring1_addr": "198.51.100.2", "system.client_limit": "9",
                "totem.interface.1.knet_link_priority": "3", "totem.interface.1.mcastport": "5500",
                "logging.logger_subsys.CPG.debug": "on"}
        for form, text in FILES.items():
            with self.subTest(form):
                old = Settings(Here(), text)
                new = old.assigned(keys)
                self.assertLessEqual(keys.items(), new.all.items())
                self.assertIs(new.assigned(keys), new)
                back = new.assigned(dict.fromkeys([*keys, "totem.interface.1", "logging"]))
                self.assertEqual(back.all,
                                 {**old.all, "totem.config_version": str(old.version + 2)})
                self.assertEqual(comments(back.text), comments(text))

    def test_a_comment_behind_a_value_stays(self) -> None:
        text = PLAIN.replace("version: 7", "version: 7 # raise it\n\ttoken: 900\t# short")
        self.assertEqual(Settings(Here(), text).assigned({"totem.token": "800"}).text,
                         text.replace("900", "800").replace("n: 7", "n: 8"))
        named = Settings(Here(), PLAIN.replace("name: shop", "name: shop #1"))
        renamed = named.assigned({"totem.cluster_name": "a"})
        self.assertEqual(renamed.keys["totem.cluster_name"], "a")

    def test_the_comment_on_two_node_is_deleted_with_the_device(self) -> None:
        device = "device {\nmodel: net\nvotes: 1\nnet {\nhost: 192.0.2.9\n}\n}"
        text = PLAIN.replace("expected_votes: 2\n\ttwo_node: 1", device)
        pair = Settings(Here(), f"{text}{WAS_TWO_NODE}\n")
        self.assertIn(WAS_TWO_NODE, pair.changed(THIRD, True, False).text)
        single = pair.changed(pair.nodes[1], False, False)
        self.assertFalse(single.has_device)
        self.assertEqual(comments(single.text), comments(text))

    def test_a_refused_encoding_is_named(self) -> None:
        for encoding in "utf-16", "utf-16-le", "utf-16-be":
            text = PLAIN.encode(encoding).decode(errors="surrogateescape")
            with self.subTest(encoding):
                self.assertRaisesRegex(Failure, "UTF-16", Settings, Here(), text)
                self.assertRaisesRegex(Failure, "UTF-16", Text, text)
        self.assertRaisesRegex(Failure, "CR only", Settings, Here(), PLAIN.replace("\n", "\r"))

    def test_a_section_is_found_by_a_quoted_number(self) -> None:
        for number in '"1"', "\u201c1\u201d", "\xab\xa01\xa0\xbb # the second":
            section = f"version: 2\ninterface {{\nlinknumber: {number}\nmcastport: 5500\n}}"
            old = Settings(Here(), PLAIN.replace("version: 2", section))
            self.assertEqual(old.assigned({"totem.interface.1.mcastport": "5600"}).text,
                             old.text.replace("5500", "5600").replace("n: 7", "n: 8"))

    def test_a_value_sets_no_other_key(self) -> None:
        for value in "a; token: 99", "a token: 99", "a }", "{":
            with self.subTest(value), self.assertRaises(Failure):
                Settings(Here(), ONE_LINE).assigned({"totem.cluster_uuid": value})

    def test_set_does_not_lead_to_a_second_qnetd(self) -> None:
        for word in "host=192.0.2.9", "HOST=", "port=5404", "algorithm=lms":
            with self.subTest(word), self.assertRaisesRegex(ArgumentTypeError, "device"):
                assignment(f"quorum.device.net.{word}")
        self.assertEqual(assignment("quorum.device.timeout=9"), ("quorum.device.timeout", "9"))

    def test_a_node_without_a_name_keeps_its_first_address(self) -> None:
        nameless = Settings(Here(), PLAIN).assigned({"nodelist.node.0.name": None})
        named = nameless.assigned({"nodelist.node.0.name": "first"})
        change = {"nodelist.node.0.ring0_addr": "192.0.2.99"}
        names_check(named, named.assigned(change))
        with self.assertRaisesRegex(Failure, "without the key 'name'"):
            names_check(nameless, nameless.assigned(change))

    def test_a_dry_run_shows_no_secret(self) -> None:
        for line in "key: secret", "Key: secret", "key : secret", "totem { key\xa0: secret }":
            with self.subTest(line), redirect_stdout(io.StringIO()) as output:
                changes_show(Run(True), line, "keyfile: /etc/key")
                self.assertEqual(output.getvalue(), "    + keyfile: /etc/key\n")

    def test_a_key_in_one_file_is_a_difference(self) -> None:
        inline = Settings(Here(), PLAIN.replace("version: 2", "version: 2\nkey: " + "k" * 256))
        self.assertEqual(Settings(Here(), PLAIN).difference(inline), "totem.key")

    def test_a_value_that_the_daemon_ignores_stays(self) -> None:
        text = PLAIN.replace("votes: 2", "votes: two").replace("provider", "# provider")
        self.assertIn("votes: two", Settings(Here(), text).changed(THIRD, True, False).text)

    def test_a_name_that_the_file_cannot_hold_is_refused(self) -> None:
        with self.assertRaises(Failure):
            Settings.first(Here(), "shop }", [THIRD], False)


unittest.main()

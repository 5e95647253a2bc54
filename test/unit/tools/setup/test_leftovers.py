#!/usr/bin/env python3
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Which resources count as running on a node whose Pacemaker is down, and which commands refuse."""
import subprocess
import sys
import unittest
from pathlib import Path
from unittest.mock import MagicMock, patch

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[4] / "tools/setup"))
from corosync_setup import Failure  # noqa: E402
from corosync_setup.agent import leftovers as agent  # noqa: E402
from corosync_setup.common.checks import Check  # noqa: E402
from corosync_setup.options import Options  # noqa: E402
from corosync_setup.run import Run  # noqa: E402
from corosync_setup.services import leftovers  # noqa: E402
from corosync_setup.steps.final_leave import FinalLeave  # noqa: E402

STATUS = """<pacemaker-result><resources>
<resource id="switch" resource_agent="stonith:fence_x"/>
<resource id="far" resource_agent="ocf:pacemaker:remote"/>
<resource id="web" resource_agent="systemd:nginx"/>
<resource id="mail" resource_agent="service:no-such-script"/>
<clone><resource id="db" resource_agent="ocf:test:db"/>
<resource id="db" resource_agent="ocf:test:db"/></clone>
<bundle id="b"><replica><resource id="inner" resource_agent="ocf:test:db"/>
<resource id="b-ip-192.0.2.9" resource_agent="ocf:heartbeat:IPaddr2"/>
<resource id="b-podman-0" resource_agent="ocf:heartbeat:podman"/>
<resource id="b-0" resource_agent="ocf:pacemaker:remote"/></replica></bundle>
</resources></pacemaker-result>"""


class Agent(unittest.TestCase):
    def find(self, code="7", systemctl="inactive", ip="", podman="b-podman-01"):
        def run(seconds, program, *words, CIB_file):
            self.assertNotEqual(CIB_file, __file__)
            if code is None and program == "crm_resource":
                raise subprocess.TimeoutExpired(program, seconds)
            text = {"systemctl": systemctl, "ip": ip, "podman": podman,
                    "crm_resource": f'<r><agent-status code="{code}"/></r>'}[program]
            return subprocess.CompletedProcess(words, int(text is None), text, "Why.")

        with patch.multiple(agent, RUN_DIRECTORY="/", CIB_FILE=__file__, command_within=run,
                            status_xml=lambda CIB_file: STATUS), patch("shutil.which"):
            return agent.find()

    def test_each_kind_of_resource_is_asked(self):
        for answers, running in (
                ({}, []), ({"code": "5", "systemctl": "failed"}, []), ({"code": "0"}, ["db"]),
                ({"code": "8"}, ["db"]), ({"systemctl": "deactivating"}, ["web", "mail"]),
                ({"ip": "2: eth0"}, ["b-ip-192.0.2.9"]),
                ({"podman": "b-podman-0"}, ["b-podman-0"])):
            self.assertEqual(self.find(**answers), dict.fromkeys(running, ""))

    def test_no_error_counts_as_stopped(self):
        for answers, name in (({"code": "1"}, "db"), ({"code": "9"}, "db"), ({"code": None}, "db"),
                              ({"systemctl": None}, "web"), ({"podman": None}, "b-podman-0")):
            self.assertTrue(self.find(**answers)[name], answers)

    def test_only_a_pacemaker_that_has_run_can_leave_resources(self):
        unstarted = ["Dependency failed for pacemaker.service - Pacemaker.", "pacemaker.service: "
                     "Job pacemaker.service/start failed with result 'dependency'."]
        for log, directory, has_run in (
                ([], "/none", False), (unstarted, "/none", False), ([], "/", True),
                (["Started.", *unstarted], "/none", True),
                (unstarted * agent.LOG_LINES_MAX, "/none", True)):
            with patch.multiple(agent, RUN_DIRECTORY=directory, command=lambda program, *words: (
                    MagicMock(stdout="\n".join(log) if program == "journalctl" else "exit-code"))):
                self.assertEqual(agent.failed_units(), ["corosync", "pacemaker"] * has_run)
                if not has_run:
                    self.assertEqual(agent.find(), {})


class Commands(unittest.TestCase):
    def refusals(self, failed=(), found=None, state="inactive", reported=(), is_vacated=False,
                 accepted=()):
        """Returns the checks that refuse remove and stop."""
        def call(request):
            answer = {"leftovers": found or {}, "leftovers_failed_units": failed,
                      "pacemaker_state": state}[request]
            if isinstance(answer, Failure):
                raise answer
            return answer

        host, status = MagicMock(call=call), MagicMock(unmanaged=lambda node: reported)
        names = []
        for check, *rest in ((leftovers.removal_check, is_vacated),
                             (leftovers.stop_check, 3, status, Options(accepted=accepted))):
            try:
                names.append(check(host, *rest))
            except Failure as error:
                names.append(str(error).partition("--accept ")[2].split()[0])
        return names

    def test_the_refusals(self):
        failed, copy = str(Check.FAILED_SERVICE), str(Check.SECOND_COPY)
        for facts, expected in (
                ({}, [None, None]), ({"failed": ["corosync"]}, [failed, None]),
                ({"failed": ["pacemaker"], "is_vacated": True}, [failed, failed]),
                ({"failed": ["pacemaker"], "accepted": [Check.FAILED_SERVICE]}, [failed, None]),
                ({"found": {"db": ""}}, [failed, copy]),
                ({"found": {"db": "Why."}}, [failed, None]),
                ({"found": {"db": ""}, "accepted": [Check.SECOND_COPY]}, [failed, None]),
                ({"found": Failure("Why.")}, [failed, None]),
                ({"found": {"db": ""}, "state": "active"}, [None, None]),
                ({"found": {"db": ""}, "reported": ["db:0"]}, [failed, None]),
                ({"found": {"db": "Why."}, "is_vacated": True}, [None, None])):
            self.assertEqual(self.refusals(**facts), expected, facts)

    def test_remove_trusts_its_own_stop_only_if_pacemaker_had_settled(self):
        def prepare(is_settled):
            answers = {"pacemaker_state": "active", "pacemaker_is_settled": is_settled,
                       "leftovers": {"db": ""}, "leftovers_failed_units": []}
            host = MagicMock(call=answers.get, answer=lambda: answers["pacemaker_state"])
            plan = MagicMock(run=Run(False), options=Options(), **{
                "workload.resources": None, "present.members": [3]})
            with patch("corosync_setup.services.pacemaker.vacate",
                       lambda *_: answers.update(pacemaker_state="inactive")):
                FinalLeave({3: host}).prepare(plan)

        prepare(is_settled=True)
        self.assertRaisesRegex(Failure, "resources run there: db", prepare, is_settled=False)


unittest.main()

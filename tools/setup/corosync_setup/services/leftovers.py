# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Refuses to stop or remove a node on which resources may have outlived Pacemaker."""
from .. import Failure
from ..common.checks import Check, Refusal, offer
from ..host import Host, Unreachable
from ..options import Options
from . import pacemaker
from .resources import Resources

REMEDY = "Start Pacemaker there, or reboot that machine."


def _find(host: Host) -> dict[str, str]:
    if not pacemaker.has_ended(host):
        return {}
    try:
        found: dict[str, str] = host.call("leftovers")
    except Unreachable:
        raise
    except Failure as error:
        return {"the resources": str(error)}
    return found


def _unreported(found: dict[str, str], number: int, status: Resources | None) -> dict[str, str]:
    """Omits the resources that the other nodes report there, which the same check covers."""
    reported = status.unmanaged(status.names.get(str(number), "")) if status else []
    known = {name.partition(":")[0] for name in reported}
    return {name: state for name, state in found.items() if name.partition(":")[0] not in known}


def _running_text(host: Host, found: dict[str, str]) -> str:
    running = ", ".join(name for name, state in found.items() if not state)
    return running and f"Pacemaker is down on {host.name}, but resources run there: {running}."


def _failure_refuse(host: Host, unit: str, harm: str) -> None:
    raise Refusal(Check.FAILED_SERVICE,
                  f"{unit} has failed on {host.name}, so resources may still run there. {harm} "
                  f"{REMEDY} If nothing runs there, use {offer(Check.FAILED_SERVICE)}.")


def removal_check(host: Host, is_vacated: bool) -> None:
    """`is_vacated`: the command has stopped a Pacemaker that knew all resources of the node."""
    harm = "After the removal, Pacemaker could start a second copy on another node."
    for unit in host.call("leftovers_failed_units"):
        _failure_refuse(host, unit, harm)
    if is_vacated or not (found := _find(host)):
        return
    name = next(iter(found))
    text = _running_text(host, found) or (f"Pacemaker is down on {host.name}, and the state of "
                                          f"{name} there is unknown. {found[name]}")
    raise Refusal(Check.FAILED_SERVICE, f"{text} {harm} {REMEDY} If nothing runs there, use "
                  f"{offer(Check.FAILED_SERVICE)}.")


def member_check(host: Host, options: Options) -> None:
    """The subdaemons outlive pacemakerd, and do not leave cleanly when corosync stops."""
    if not options.accepts(Check.FAILED_SERVICE):
        if "pacemaker" in host.call("leftovers_failed_units"):
            _failure_refuse(host, "pacemaker", "The node could be fenced when corosync stops.")


def stop_check(host: Host, number: int, status: Resources | None, options: Options) -> None:
    """A stopped node can still be fenced, so an unknown state is no reason to refuse."""
    if not options.accepts(Check.FAILED_SERVICE):
        if "pacemaker" in host.call("leftovers_failed_units"):
            _failure_refuse(host, "pacemaker", "This command would not stop them.")
    if not options.accepts(Check.SECOND_COPY):
        if text := _running_text(host, _unreported(_find(host), number, status)):
            raise Refusal(Check.SECOND_COPY, f"{text} This command would not stop them, and "
                          "Pacemaker could start a second copy on another node. Start Pacemaker "
                          "there, and end any maintenance. To leave them running, use "
                          f"{offer(Check.SECOND_COPY)}.")

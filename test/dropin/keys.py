# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""The keys of Corosync 3's manual pages, and the values that are drawn for each.

The first value of a key is an ordinary one that differs from the default.  The reload uses it.
"""
import gzip
import re

# Every key also gets these.  None removes the key.
ANY = [None, "", "0", "*"]
LIMITS = ["1", "29", "30", "255", "256", "65535", "65536", "3600001", "2147483647", "4294967295",
          "4294967296", "-1"]
SWITCH = ["yes", "no", "on", "off", "1", "true", "YES", "maybe"]
PRIORITY = ["notice", "emerg", "alert", "crit", "err", "error", "warning", "warn", "info", "debug",
            "trace", "DEBUG", "none", "5"]


def number(usual, *unusual):
    spellings = [f"+{usual}", f"0{usual}", hex(usual), f"{usual}.5", f"{usual}ms", f'"{usual}"',
                 f"{usual} # comment"]
    return [str(usual), *map(str, unusual), *LIMITS, *spellings]


def flag():
    return ["1", "2", "255", "256", "-1", "yes", "01"]


def text(usual, *unusual):
    return [usual, *unusual, f'"{usual}"', f"{usual} # comment", "two words", "a:b", "x" * 254,
            "x" * 300, "caf\xe9", "{x", "x}"]


def address(usual, *unusual):
    return [usual, *unusual, "0.0.0.0", "::", "127.0.0.1", "localhost", "255.255.255.255",
            "224.0.0.1", "unknown.example", f"{usual}/24", f"[{usual}]", f"{usual}:5405"]


LOG_TARGETS = {
    "to_stderr": ["no", *SWITCH], "to_logfile": SWITCH, "to_syslog": ["no", *SWITCH],
    "logfile": text("/var/log/other.log", "/missing/c.log", "/var/log", "relative.log",
                    "/dev/null"),
    "logfile_priority": PRIORITY, "syslog_priority": PRIORITY, "syslog_level": PRIORITY,
    "syslog_facility": ["local4", "daemon", "local0", "local7", "user", "auth", "authpriv", "kern",
                        "security", "mark", "LOCAL4", "local8", "3"],
    "debug": ["on", "trace", *SWITCH],
}

SECTIONS = {
    "totem": {
        "version": number(2, 3), "clear_node_high_bit": SWITCH, "nodeid": number(1, 7),
        "crypto_model": ["openssl", "nss", "gcrypt", "none", "other"],
        "crypto_hash": ["sha512", "none", "md5", "sha1", "sha256", "sha384", "SHA256", "sha224"],
        "crypto_cipher": ["aes128", "none", "aes192", "aes256", "AES256", "3des", "aes-256-ctr",
                          "aes256-ctr", "rot13"],
        "secauth": ["on", *SWITCH],
        "keyfile": text("/etc/corosync/otherkey", "/missing/key", "/etc/corosync", "/dev/urandom"),
        "key": ["k" * 256, "short", "k" * 127, "k" * 128, "k" * 400, "k" * 4096, "k" * 4097],
        "link_mode": ["active", "passive", "rr", "none", "ACTIVE", "other"],
        "rrp_mode": ["passive", "active", "none", "other"],
        "netmtu": number(1400, 200, 575, 576, 8982, 9000),
        "transport": ["udpu", "knet", "udp", "UDPU", "sctp", "iba"],
        "cluster_name": text("other"), "config_version": number(9, 2 ** 63, 2 ** 64 - 1, 2 ** 64),
        "ip_version": ["ipv4", "ipv6", "ipv4-6", "ipv6-4", "IPV4", "4"],
        "token": number(5000, 100, 125, 126, 130, 300, 60000),
        "token_warning": number(50, 100, 101), "token_coefficient": number(125),
        "token_retransmit": number(300, 2999, 3000, 5000), "hold": number(100, 13, 3000, 5000),
        "token_retransmits_before_loss_const": number(10, 64, 65, 90, 100),
        "join": number(60, 1000, 3600, 5000), "send_join": number(80),
        "consensus": number(6000, 49, 50, 200), "merge": number(300, 5000),
        "downcheck": number(2000), "fail_recv_const": number(5000, 5),
        "seqno_unchanged_const": number(40), "heartbeat_failures_allowed": number(3),
        "max_network_delay": number(60), "window_size": number(300, 8192, 8193),
        "max_messages": number(20), "miss_count_const": number(7),
        "knet_pmtud_interval": number(60), "knet_mtu": number(1400, 575, 9000),
        "knet_compression_model": ["zlib", "none", "lz4", "other"],
        "knet_compression_threshold": number(200), "knet_compression_level": number(5),
        "block_unlisted_ips": ["no", *SWITCH], "cancel_token_hold_on_retransmit": SWITCH,
        "ip_dscp": number(8, "af11", "cs7", "ef", "EF", "none", 63, 64),
        "threads": number(2), "vsftype": ["none", "ykd"],
    },
    "totem.interface": {
        "linknumber": number(0, 7, 8), "ringnumber": number(0, 7, 8),
        "knet_link_priority": number(5), "knet_ping_interval": number(200),
        "knet_ping_timeout": number(2000), "knet_ping_precision": number(1024),
        "knet_pong_count": number(1, 5), "knet_transport": ["udp", "sctp", "UDP", "tcp"],
        "bindnetaddr": address("10.77.0.0", "10.77.0.1", "10.99.0.0", "fd77::", "eth0", "10.77"),
        "broadcast": SWITCH,
        "mcastaddr": address("239.255.1.2", "226.94.1.1", "10.77.0.255", "ff15::1"),
        "mcastport": number(5415, 2, 1023), "ttl": number(2),
    },
    "logging": {
        "timestamp": ["off", "hires", *SWITCH], "fileline": ["on", *SWITCH],
        "function_name": ["on", *SWITCH], "blackbox": ["off", *SWITCH], **LOG_TARGETS,
    },
    "logging.logger_subsys": {"subsys": text("CPG", "KNET", "cpg", "OTHER"), **LOG_TARGETS},
    "quorum": {
        "provider": ["corosync_votequorum", "corosync_ykd", "COROSYNC_VOTEQUORUM", "other"],
        "expected_votes": number(3, 2, 8), "votes": number(2), "two_node": flag(),
        "wait_for_all": flag(), "last_man_standing": flag(),
        "last_man_standing_window": number(20000), "auto_tie_breaker": flag(),
        "auto_tie_breaker_node": ["highest", "lowest", "2", "1 3 5", "2,1", "9", "n2"],
        "allow_downscale": flag(), "expected_votes_tracking": flag(),
    },
    "quorum.device": {
        "model": ["net", "other"], "votes": number(1, 2), "timeout": number(20000),
        "sync_timeout": number(40000), "master_wins": flag(),
    },
    # An edit of this section changes the last node, which does not run in a list of three.
    "nodelist.node": {
        "ring0_addr": address("10.77.0.9", "10.77.0.1", "n3", "10.77.9", "10.77.0.011", "fd77::9",
                              "172818441", "0x0a4d0009", "::ffff:10.77.0.9", "n3."),
        "ring1_addr": address("10.78.0.9", "10.77.0.9", "fd77::9"),
        "ring7_addr": ["10.78.0.9"], "ring8_addr": ["10.78.0.9"],
        "nodeid": number(9), "name": text("n9", "n1", "n3.example"), "quorum_votes": number(2),
    },
    "system": {
        "qb_ipc_type": ["socket", "native", "shm", "other"], "sched_rr": ["no", *SWITCH],
        "priority": ["max", "min", "-20", "19", "20", "-100", "high"],
        "move_to_root_cgroup": ["no", "auto", *SWITCH], "allow_knet_handle_fallback": SWITCH,
        "state_dir": text("/var/other", "/missing", "/var/tmp", "/etc/hosts", "var/other"),
    },
    "resources": {
        "watchdog_device": ["off", "/dev/watchdog", "/dev/null"], "watchdog_timeout": number(10),
    },
    "nozzle": {
        "name": ["noz0"], "ipaddr": ["192.168.9.0"], "ipprefix": ["24"],
        "macaddr": ["54:54:01:00:00:00"],
    },
    "uidgid": {
        "uid": ["nobody", "root", "65534", "+5", "0x10", "4294967294", "4294967295", "-1", "ghost"],
        "gid": ["nogroup", "root", "65534", "+5", "0x10", "4294967294", "4294967295", "-1",
                "ghost"],
    },
}

VALUES = {f"{section}.{key}": list(dict.fromkeys(values + ANY))
          for section, keys in SECTIONS.items() for key, values in keys.items()}


def related(section, names):
    return [f"{section}.{name}" for name in names.split()]


# The meaning of a key depends on the others of its group.
RELATED = [
    related("totem", "token token_coefficient token_retransmit hold "
            "token_retransmits_before_loss_const token_warning"),
    related("totem", "token token_coefficient consensus join send_join merge"),
    related("totem", "secauth crypto_cipher crypto_hash crypto_model key keyfile transport"),
    related("totem", "netmtu knet_mtu window_size max_messages transport"),
    related("totem", "transport ip_version link_mode rrp_mode cluster_name")
    + related("totem.interface", "linknumber bindnetaddr mcastaddr mcastport broadcast ttl"),
    related("totem.interface", "linknumber ringnumber mcastport knet_link_priority"),
    related("totem", "nodeid clear_node_high_bit ip_version transport")
    + related("nodelist.node", "nodeid name ring0_addr ring1_addr"),
    related("logging", "to_logfile logfile logfile_priority debug")
    + related("logging.logger_subsys", "subsys to_logfile logfile debug"),
    related("quorum", "expected_votes votes two_node wait_for_all last_man_standing "
            "auto_tie_breaker auto_tie_breaker_node allow_downscale")
    + ["nodelist.node.quorum_votes"],
    related("quorum", "provider expected_votes two_node auto_tie_breaker")
    + related("quorum.device", "model votes"),
    related("system", "sched_rr priority move_to_root_cgroup"),
]


def undrawn(root):
    """Returns the keys of the manual pages below `root` that have no values here."""
    def page(name):
        with gzip.open(f"{root}/usr/share/man/man5/{name}.5.gz", "rt") as file:
            return file.read()

    entries = re.findall(r"^\.TP\s+(\w+)(?: \(.*\))? *$", page("corosync.conf"), re.M)
    examples = re.findall(r"^ +(\w+): ", page("votequorum"), re.M)
    assert len(entries) > 50 and examples, "The manual pages have another layout."
    named = {name.replace("ringX", "ring0") for name in entries + examples}
    return sorted(named - {key.rpartition(".")[2] for key in VALUES})

# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
"""Two machines in namespaces, on which a daemon checks, starts and reloads the files of a case.

A file can name a watchdog device, and can ask for the root cgroup and for real-time priority.  The
machines therefore have their own /dev, see no cgroup file system, and cannot raise priorities.
"""
import contextlib
import glob
import ipaddress
import os
import re
import shutil
import socket
import struct
import subprocess
import time

CONF = "/etc/corosync/corosync.conf"
LIBRARIES = f"/usr/lib/{os.uname().machine}-linux-gnu"
PRIVATE = ("/run", "/var/lib/corosync", "/var/log", "/var/other", "/var/tmp", "/dev/shm")
TAME = ["setpriv", "--bounding-set", "-sys_nice,-sys_resource,-ipc_lock,-sys_admin,-mknod,"
        "-sys_module,-sys_boot,-sys_time,-sys_rawio"]
UNSHARE = ["unshare", "--net", "--mount", "--pid", "--uts", "--ipc", "--cgroup", "--fork",
           "--kill-child", "--mount-proc", "--propagation", "private"]
EPHEMERAL_PORTS = range(40000, 41000)
ETH_P_ALL = 3
SO_RCVBUFFORCE = 33

# The process that runs this has entered the namespaces of UNSHARE.  Its network is that of node 1.
PREPARE = r"""
set -e
mount -t tmpfs none /run
for top in etc usr var; do
    mkdir /run/$top /run/$top.work
    mount -t overlay -o lowerdir=/$top,upperdir=/run/$top,workdir=/run/$top.work none /$top
done
mkdir -p /run/dev/shm /usr/local/etc /etc/corosync /var/lib/corosync /var/other /var/tmp
for device in null zero full random urandom; do
    touch /run/dev/$device
    mount --bind /dev/$device /run/dev/$device
    # The host shares the inode.  Writes still work, but a program cannot change owner or mode.
    mount -o remount,bind,ro /run/dev/$device
done
ln -s /proc/self/fd /run/dev/fd
mount --rbind /run/dev /dev
mount -t sysfs -o ro none /sys
mount -o remount,bind,ro /
rm -rf /usr/local/etc/corosync /usr/local/var /etc/resolv.conf
ln -s /etc/corosync /usr/local/etc/corosync
ln -s /var /usr/local/var
echo 'hosts: files' > /etc/nsswitch.conf
echo 'multi on' > /etc/host.conf
"""

NODE = r"""
set -e
hostname n$1
ip link set lo up
for link in 0 1; do
    ip address add 10.7$((7 + link)).0.$1/24 broadcast + dev eth$link
    ip link set eth$link up
done
ip address add fd77::$1/64 dev eth0 nodad
ip route add default dev eth0
echo 40000 40999 > /proc/sys/net/ipv4/ip_local_port_range
mount --bind -o ro /proc/sys /proc/sys
[ ! -e /proc/sysrq-trigger ] || mount --bind /dev/null /proc/sysrq-trigger
shift
for directory; do mount -t tmpfs -o mode=755 none $directory; done
"""


class Product:
    """A daemon with its tools: an unpacked Corosync 3, or a build directory of this project."""

    def __init__(self, top):
        self.top = os.path.abspath(top)
        self.is_ours = not os.path.isdir(f"{top}/usr/sbin")
        self.environment = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL": "C",
                            "ASAN_OPTIONS": "detect_leaks=0"}
        self.loader = []
        if self.is_ours:
            libraries = self.environment["COROSYNC_ENGINE_DIR"] = f"{self.top}/.libs"
        else:
            libraries = self.top + LIBRARIES
            # The packages of another Debian release come with their own C library.
            loaders = glob.glob(f"{libraries}/ld-linux*.so.*")
            self.loader = [loaders[0], "--library-path", libraries] if loaders else []
        if not self.loader:
            self.environment["LD_LIBRARY_PATH"] = libraries

    def command(self, name):
        places = (".libs", ".") if self.is_ours else ("usr/sbin",)
        return [*self.loader, next(path for place in places
                                   if os.path.exists(path := f"{self.top}/{place}/{name}"))]


class Node:
    def __init__(self, number):
        self.number = number
        network = ["--net"] if number == 2 else []
        self.holder = subprocess.Popen(["unshare", "--mount", "--uts", *network, "sh", "-c",
                                        "echo; read line"], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE)
        self.holder.stdout.readline()
        # A case can name a relative log file, so programs start in a private directory.
        self.enter = ["nsenter", "-t", str(self.holder.pid), "--mount", "--uts", "--net",
                      "env", "-C", "/var/tmp"]
        self.root = f"/proc/{self.holder.pid}/root"
        self.log = f"/run/n{number}.log"
        self.daemon = None

    def prepare(self):
        subprocess.run([*self.enter, "sh", "-c", NODE, "sh", str(self.number), *PRIVATE],
                       check=True)

    def wipe(self):
        for directory in PRIVATE:
            os.chown(self.root + directory, 0, 0)
            os.chmod(self.root + directory, 0o1777 if "tmp" in directory else 0o755)
            for entry in os.scandir(self.root + directory):
                remove(entry.path)

    def run(self, product, name, *arguments):
        """Returns the exit status and both outputs of a program.  A hang gives the status 124."""
        try:
            done = subprocess.run([*self.enter, *TAME, *product.command(name), *arguments],
                                  env=product.environment, stdin=subprocess.DEVNULL, timeout=60,
                                  capture_output=True, text=True, errors="replace")
        except subprocess.TimeoutExpired:
            return 124, "", "timeout"
        return done.returncode, done.stdout, done.stderr

    def start(self, product):
        with open(self.log, "w") as log:
            self.daemon = subprocess.Popen(
                [*self.enter, *TAME, *product.command("corosync"), "-f"], env=product.environment,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def keys(self, product, *arguments):
        output = self.run(product, "corosync-cmapctl", *arguments)[1]
        return dict(re.findall(r"^(\S+) \(\w+\) = (.*)$", output, re.M))

    def last_lines(self):
        with open(self.log, errors="replace") as log:
            return " | ".join(log.read(100000).splitlines()[-3:])


def remove(path):
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    elif os.path.lexists(path):
        os.remove(path)


def file_write(path, file):
    if file.content == []:
        if not os.path.isdir(path):
            remove(path)
        os.makedirs(path, exist_ok=True)
    else:
        remove(path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        if file.link:
            os.symlink(file.link, path)
        if file.link or file.content is None:
            return
        with open(path, "w", encoding="utf-8", newline="") as opened:
            opened.write(file.content)
    os.chown(path, file.owner, file.group)
    os.chmod(path, file.mode)


def datagrams(sniffer):
    """Yields destination address and port, traffic class and first bytes of each UDP datagram."""
    for _ in range(100000):
        try:
            packet, (interface, protocol, *_) = sniffer.recvfrom(256)
        except BlockingIOError:
            return
        header, kind_at = {0x0800: (20, 9), 0x86dd: (40, 6)}.get(protocol, (0, 0))
        is_later_fragment = header == 20 and struct.unpack_from("!H", packet, 6)[0] & 0x1fff
        is_udp = header and packet[kind_at] == socket.IPPROTO_UDP and not is_later_fragment
        if is_udp and interface != "lo":
            yield (ipaddress.ip_address(packet[16:20] if header == 20 else packet[24:40]),
                   struct.unpack_from("!H", packet, header + 2)[0],
                   struct.unpack_from("!H", packet)[0] >> (2 if header == 20 else 6) & 63,
                   packet[header + 8:header + 16])


class Site:
    def __init__(self, oracle):
        assert os.getpid() == 1, "The site needs the namespaces of UNSHARE."
        subprocess.run(["sh", "-c", PREPARE], check=True)
        # Corosync 3 loads its ciphers from a fixed path.
        remove(f"{LIBRARIES}/kronosnet")
        os.symlink(f"{oracle.top}{LIBRARIES}/kronosnet", f"{LIBRARIES}/kronosnet")
        self.nodes = [Node(1), Node(2)]
        for link in "eth0", "eth1":
            subprocess.run(["ip", "link", "add", link, "type", "veth", "peer", "name", link,
                            "netns", str(self.nodes[1].holder.pid)], check=True)
        for node in self.nodes:
            node.prepare()

    def write(self, case):
        for entry in os.scandir("/etc/corosync"):
            remove(entry.path)
        for node in self.nodes:
            node.wipe()
        for path, file in case.files().items():
            for root in [node.root for node in self.nodes] if path.startswith("/var") else [""]:
                file_write(root + path, file)

    def check(self, product):
        """Runs `corosync -t` with the files that were written last."""
        return self.nodes[0].run(product, "corosync", "--json" if product.is_ours else "-t")

    @contextlib.contextmanager
    def running(self, product, case):
        self.write(case)
        with socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ETH_P_ALL)) as sniffer:
            sniffer.setblocking(False)
            sniffer.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 32 << 20)
            try:
                for node in self.nodes:
                    node.start(product)
                yield sniffer
            finally:
                for node in self.nodes:
                    node.daemon.kill()
                    node.daemon.wait()

    def ring_await(self, product, limit_s):
        """Returns the keys of node 1 once both nodes are members, or else at the limit."""
        keys, pause_s, end = {}, 0.1, time.monotonic() + limit_s
        while time.monotonic() < end and not has_ring(keys):
            time.sleep(pause_s)
            pause_s = min(2 * pause_s, 1.5)
            if any(node.daemon.poll() is not None for node in self.nodes):
                return {}
            keys = self.nodes[0].keys(product)
        return keys

    def observe(self, product, sniffer, limit_s):
        """Returns what an administrator would see of the running daemons."""
        first = self.nodes[0]
        keys = self.ring_await(product, limit_s)
        seen = {"runs": bool(keys), "ring": has_ring(keys), "keys": keys,
                "has_exited": first.daemon.poll() is not None,
                "log": " || ".join(node.last_lines() for node in self.nodes)}
        if not seen["ring"]:
            return seen
        seen["votes"] = self.votes_await(product)
        # Corosync 3 can list a member with which it never synchronises, as with a wrong MTU.
        seen["ring"] = product.is_ours or seen["votes"].get("Nodes", "2") == "2"
        sent = list(datagrams(sniffer))
        seen["ports"] = sorted({port for _, port, *_ in sent if port not in EPHEMERAL_PORTS})
        seen["groups"] = sorted({str(address) for address, *_ in sent if address.is_multicast})
        seen["class"] = max(dscp for _, _, dscp, _ in sent) if sent else None
        if product.is_ours:
            seen["encrypted"] = all(start[4] == 2 for *_, start in sent)
        else:
            counts = first.keys(product, "-m", "stats", "stats.knet.handle.tx_crypt_packets")
            seen["encrypted"] = any(count != "0" for count in counts.values())
        return seen

    def votes_await(self, product):
        """Waits for both nodes' votes, which can follow the membership by a failure timeout."""
        for _ in range(40):
            output = self.nodes[0].run(product, "corosync-quorumtool", "-s", "-i")[1]
            votes = dict(re.findall(r"^(Node ID|Nodes|Expected votes|Total votes|Quorum|Flags):"
                                    r" *(.*?) *(?:Activity blocked)?$", output, re.M))
            if votes.get("Nodes", "2") == "2":
                break
            time.sleep(0.5)
        # The first quorum of new nodes waits for the absent one, which the guide explains.
        return {name: " ".join(value.replace("Quorate", "").split())
                for name, value in votes.items()}

    def start(self, product, case, limit_s):
        with self.running(product, case) as sniffer:
            return self.observe(product, sniffer, limit_s)

    def reload(self, product, before, after, limit_s):
        """Returns the keys before the reload, its result, and the keys after it."""
        with self.running(product, before):
            old = self.ring_await(product, limit_s)
            assert has_ring(old), f"{before} forms no ring: {self.nodes[0].last_lines()}"
            self.votes_await(product)
            file_write(CONF, after.files()[CONF])
            status, output, errors = self.nodes[0].run(product, "corosync-cfgtool", "-R")
            time.sleep(1)
            new = self.ring_await(product, 5)
            return {"old": old, "keys": new, "ring": has_ring(new), "status": status,
                    "said": " ".join((output + errors).split()),
                    "votes": self.votes_await(product) if has_ring(new) else {}}


def has_ring(keys):
    return sum(value == "joined" for key, value in keys.items()
               if key.startswith("runtime.members.")) == 2

"""A routed network. The seed's own namespace is the router, and has no route to anything outside."""

from __future__ import annotations

import subprocess
from pathlib import Path


def ip(*lines: str, enter: tuple[str, ...] = ()) -> None:
    subprocess.run([*enter, "ip", "-batch", "-"], input="\n".join(lines), text=True, check=True)


def start_router() -> None:
    ip("link set lo up")
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")


class Link:
    """The network namespace of one machine, with a subnet of its own."""

    def __init__(self, index: int) -> None:
        self.device, self.subnet, self.host = f"veth{index}", f"10.63.{index}", 1
        command = ["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"]
        self.holder = subprocess.Popen(command, stdout=subprocess.PIPE)
        assert self.holder.stdout and self.holder.stdout.readline()
        self.enter = ("nsenter", f"--net=/proc/{self.holder.pid}/ns/net")
        ip(
            f"link add {self.device} type veth peer name eth0 netns {self.holder.pid}",
            f"address add {self.subnet}.1/24 dev {self.device}",
            f"link set {self.device} up",
        )
        ip("link set lo up", "link set eth0 up", enter=self.enter)
        self.renumber()

    @property
    def address(self) -> str:
        return f"{self.subnet}.{self.host}"

    def renumber(self) -> None:
        self.host += 1
        add = f"address add {self.address}/24 dev eth0"
        ip("address flush dev eth0", add, f"route add default via {self.subnet}.1", enter=self.enter)

    def block(self, to: Link, blocked: bool) -> None:
        """Drops packets in one direction. Users still reach both machines."""
        ip(f"rule {'add' if blocked else 'del'} pref 10 iif {self.device} to {to.subnet}.0/24 blackhole")

    def throttle(self, slow: bool) -> None:
        """Limits what the machine receives, so that copying a few files takes long enough to be interrupted."""
        shape = "tbf rate 1mbit burst 16kb latency 200ms" if slow else ""
        subprocess.run(f"tc qdisc {'add' if slow else 'del'} dev {self.device} root {shape}".split(), check=True)

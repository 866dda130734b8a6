#!/usr/bin/env python3
"""A telephone call survives the death of its media relay and of a host. See samples/README.md.

usage: call.py [COMMAND...]    the command that starts the hosts, if it is not "checkpoint serve"
"""
import contextlib
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import time
import urllib.parse
from collections.abc import Callable, Iterator

ACTIVE, STANDBY = "127.0.0.1", "127.0.0.2"
PATIENCE_SECONDS = 90
PACKET_SECONDS = 0.02


@contextlib.contextmanager
def running(command: list[str], log: pathlib.Path) -> Iterator["subprocess.Popen[str]"]:
    with log.open("w") as errors, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=errors, text=True) as process:
        try:
            yield process
        finally:
            process.terminate()


def udp_socket(wait_seconds: float) -> socket.socket:
    opened = socket.socket(type=socket.SOCK_DGRAM)
    opened.bind((ACTIVE, 0))
    opened.settimeout(wait_seconds)
    return opened


def until(what: str, holds: Callable[[], bool]) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not holds():
        if time.monotonic() > deadline:
            raise TimeoutError(f"it did not happen that {what}")


class Relay:
    """One rtpengine, and the commands that a SIP proxy would send to it."""

    def __init__(self, address: str, options: list[str], folder: pathlib.Path, cleanup: contextlib.ExitStack) -> None:
        with udp_socket(0) as probe:
            self.control = probe.getsockname()
        command = [
            "rtpengine", "--config-file=none", "--foreground", "--log-stderr", "--table=-1",
            f"--interface=phones/{address}", f"--listen-ng={ACTIVE}:{self.control[1]}", *options,
        ]
        self.process = cleanup.enter_context(running(command, folder / f"rtpengine-{address}.log"))
        until("rtpengine started", lambda: "pong" in self.ask({"command": "ping"}, wait_seconds=0.2))

    def ask(self, request: dict[str, str], wait_seconds: float = PATIENCE_SECONDS) -> str:
        """Returns nothing if no answer comes in time."""
        fields = "".join(f"{len(name)}:{name}{len(value)}:{value}" for name, value in sorted(request.items()))
        with udp_socket(wait_seconds) as proxy:
            proxy.sendto(f"{time.monotonic_ns()} d{fields}e".encode(), self.control)
            try:
                return proxy.recv(65536).decode()
            except TimeoutError:
                return ""

    def negotiate(self, request: dict[str, str], phone: socket.socket) -> int:
        """Returns the port to which the other phone has to send."""
        sdp = f"v=0\r\no=- 1 1 IN IP4 {ACTIVE}\r\ns=-\r\nc=IN IP4 {ACTIVE}\r\nt=0 0\r\nm=audio {phone.getsockname()[1]} RTP/AVP 0\r\n"
        answer = self.ask({"call-id": "call-7", "from-tag": "alice", "sdp": sdp, **request})
        port = re.search(r"m=audio (\d+)", answer)
        if port is None:
            raise RuntimeError(f"rtpengine answered: {answer}")
        return int(port[1])


def has_subscriber(password: str, port: int) -> bool:
    with socket.create_connection(("127.0.0.1", port)) as host, host.makefile() as replies:
        host.sendall(f"AUTH {password}\r\nPUBSUB NUMPAT\r\n".encode())
        return [replies.readline(), replies.readline()] == ["+OK\n", ":1\n"]


def is_heard(speaker: socket.socket, relay: tuple[str, int], listener: socket.socket, number: int) -> bool:
    """Sends 20 ms of silence as an RTP packet."""
    packet = struct.pack("!BBHII", 0x80, 0, number, 160 * number, speaker.getsockname()[1]) + b"\xff" * 160
    speaker.sendto(packet, relay)
    try:
        return listener.recv(2048)[12:] == packet[12:]
    except TimeoutError:
        return False


def demonstrate(serve: list[str], folder: pathlib.Path, cleanup: contextlib.ExitStack) -> None:
    hosts = cleanup.enter_context(running([*serve, "--hosts", "3", "--redis", "--json", "--data", str(folder / "data")], folder / "serve.log"))
    assert hosts.stdout is not None
    document = hosts.stdout.readline()
    if not document:
        raise RuntimeError("the hosts did not start")
    url = urllib.parse.urlsplit(json.loads(document)["redis"])
    password, port = url.password, url.port
    assert password is not None and port is not None
    print("three hosts are running")

    # The active rtpengine keeps its calls in database 1. The standby, at another host, follows that database.
    active = Relay(ACTIVE, [f"--redis={password}@127.0.0.1:{port}/1"], folder, cleanup)
    standby = Relay(STANDBY, [f"--redis={password}@127.0.0.1:{port + 1}/2", "--subscribe-keyspace=1"], folder, cleanup)
    until("the standby subscribed", lambda: has_subscriber(password, port + 1))
    alice = cleanup.enter_context(udp_socket(PACKET_SECONDS))
    bob = cleanup.enter_context(udp_socket(PACKET_SECONDS))
    port_for_bob = active.negotiate({"command": "offer"}, alice)
    port_for_alice = active.negotiate({"command": "answer", "to-tag": "bob"}, bob)
    numbers = iter(range(65536))

    def talk(address: str) -> bool:
        bob_hears = is_heard(alice, (address, port_for_alice), bob, next(numbers))
        alice_hears = is_heard(bob, (address, port_for_bob), alice, next(numbers))
        return bob_hears and alice_hears

    for _ in range(50):
        until("the first rtpengine carried a packet", lambda: talk(ACTIVE))
    print("Alice and Bob talk through the first rtpengine: 50 packets each way")
    until("the standby learned of the call", lambda: "bob" in standby.ask({"command": "query", "call-id": "call-7"}))

    active.process.kill()
    os.kill(int((folder / "data" / "node1" / "checkpointd.pid").read_text()), signal.SIGKILL)
    print("the first rtpengine and its host are killed")
    for _ in range(50):
        until("the second rtpengine carried a packet", lambda: talk(STANDBY))
    print("Alice and Bob talk through the second rtpengine, on the same ports: 50 packets each way")
    print("the call goes on")


def main() -> None:
    serve = sys.argv[1:] or ["checkpoint", "serve"]
    for program in (serve[0], "rtpengine"):
        if shutil.which(program) is None:
            sys.exit(f"{program} is not installed; see samples/README.md")
    folder = pathlib.Path(tempfile.mkdtemp(prefix="call-"))
    try:
        with contextlib.ExitStack() as cleanup:
            demonstrate(serve, folder, cleanup)
    except (TimeoutError, RuntimeError) as failure:
        sys.exit(f"{failure}; the logs are in {folder}")
    shutil.rmtree(folder)


if __name__ == "__main__":
    main()

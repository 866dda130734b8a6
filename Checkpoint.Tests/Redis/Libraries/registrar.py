"""Kamailio keeps a telephone's registration with db_redis, and counts it with ndb_redis. A second one, at another host, finds both."""
import contextlib
import pathlib
import socket
import subprocess
import sys

password, first, second = sys.argv[1:4]

CONFIGURATION = """#!KAMAILIO
listen=udp:127.0.0.1:{sip}
children=1
disable_tcp=yes
auto_aliases=no
loadmodule "db_redis.so"
loadmodule "ndb_redis.so"
loadmodule "sl.so"
loadmodule "pv.so"
loadmodule "usrloc.so"
loadmodule "registrar.so"
modparam("db_redis", "schema_path", "/usr/share/kamailio/db_redis/kamailio")
modparam("db_redis", "keys", "location=entry:ruid&usrdom:username&timer:partition,keepalive")
modparam("ndb_redis", "server", "name=calls;addr=127.0.0.1;port={port};pass={password}")
modparam("usrloc", "db_url", "redis://default:{password}@127.0.0.1:{port}/0")
modparam("usrloc", "db_mode", 3)
modparam("usrloc", "version_table", 0)
request_route {{
    if (method == "MESSAGE") {{ redis_cmd("calls", "INCRBY registrations 0", "r"); sl_send_reply("200", "Count $redis(r=>value)"); exit; }}
    if (method == "REGISTER") {{ redis_cmd("calls", "INCR registrations", "r"); }}
    if (method == "REGISTER") {{ save("location"); exit; }}
    if (lookup("location")) {{ sl_send_reply("302", "Moved"); exit; }}
    sl_send_reply("404", "Not Found");
}}
"""


@contextlib.contextmanager
def kamailio(port):
    """Yields a function that sends a request to it, and returns the answer."""
    with socket.socket(type=socket.SOCK_DGRAM) as probe:
        probe.bind(("127.0.0.1", 0))
        sip = probe.getsockname()[1]
    pathlib.Path("kamailio.cfg").write_text(CONFIGURATION.format(sip=sip, password=password, port=port))
    server = subprocess.Popen(["/usr/sbin/kamailio", "-DD", "-E", "-f", "kamailio.cfg", "-Y", ".", "-m", "16"], stdout=sys.stderr)

    def ask(method, sequence, headers=""):
        with socket.socket(type=socket.SOCK_DGRAM) as phone:
            phone.bind(("127.0.0.1", 0))
            phone.settimeout(1)
            request = (
                f"{method} sip:alice@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP 127.0.0.1:{phone.getsockname()[1]};branch=z9hG4bK{sequence}\r\n"
                "From: <sip:alice@127.0.0.1>;tag=1\r\nTo: <sip:alice@127.0.0.1>\r\nCall-ID: call\r\n"
                f"CSeq: {sequence} {method}\r\n{headers}Content-Length: 0\r\n\r\n"
            )
            while server.poll() is None:
                phone.sendto(request.encode(), ("127.0.0.1", sip))
                with contextlib.suppress(TimeoutError):
                    return phone.recv(4096).decode()
            sys.exit("Kamailio has ended")

    try:
        assert ask("OPTIONS", 1).startswith("SIP/2.0 ")
        yield ask
    finally:
        server.terminate()
        server.wait()


with kamailio(first) as ask:
    assert ask("REGISTER", 2, "Contact: <sip:alice@127.0.0.1:5099>\r\nExpires: 900\r\n").startswith("SIP/2.0 200")
input("ready\n")

with kamailio(second) as ask:
    assert "sip:alice@127.0.0.1:5099" in ask("OPTIONS", 3)
    assert ask("REGISTER", 4, "Contact: <sip:alice@127.0.0.1:5099>\r\nExpires: 0\r\n").startswith("SIP/2.0 200")
    assert int(ask("MESSAGE", 6).split()[3]) >= 2
    assert ask("OPTIONS", 5).startswith("SIP/2.0 404")
print("done")

#!/usr/bin/env python3
"""Writes an export file of a cluster whose release has no `checkpoint export` (docs/OLDER-RELEASES.md).

It reads the content with that release's own command line. `checkpoint import` restores the file. docs/WIRE.md has the format.
"""
import argparse
import base64
import hashlib
import json
import os
import re
import struct
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

CHECKPOINT, SECTION, END = 1, 2, 4


def ask(program: str, command: str, *arguments: str) -> Any:
    run = subprocess.run([program, command, "--json", "--timeout", "1m", "--", *arguments], stdout=subprocess.PIPE, check=False)
    if run.returncode != 0:
        sys.exit(f"'{' '.join([command, *arguments])}' failed with exit code {run.returncode}; no file was written. Name checkpoints to export only those.")
    return json.loads(run.stdout)


def counted(text: str) -> bytes:
    """A name or section id as the command line prints it, as a length and its bytes."""
    raw = re.sub(rb"\\x([0-9a-fA-F]{2})", lambda escape: bytes([int(escape[1], 16)]), text.encode())
    return struct.pack("<H", len(raw)) + raw


def record(kind: int, body: bytes) -> bytes:
    return struct.pack("<BI", kind, len(body)) + body


def records(program: str, name: str) -> Iterator[bytes]:
    shown = ask(program, "show", name)
    fields = ("CreationFlags", "Size", "RetDuration", "MaxSections", "MaxSectionSize", "MaxSectionIdSize", "RetDuration")
    yield record(CHECKPOINT, counted(name) + struct.pack("<IQqIQQq", *(shown[field] for field in fields)))
    sections = ask(program, "dump", name)["sections"] if shown["NumSections"] > 0 else []
    for section in sections:
        yield record(SECTION, counted(section["id"]) + struct.pack("<q", section["expirationTime"]) + base64.b64decode(section["data"]))
    print(f"{name}: {len(sections)} of {shown['NumSections']} sections")


def parts(program: str, names: list[str]) -> Iterator[bytes]:
    yield b"CKPTEXPT" + struct.pack("<H", 1)
    for name in names or [row["name"] for row in ask(program, "list") if not row["unlinked"]]:
        yield from records(program, name)
    yield struct.pack("<BI", END, hashlib.sha256().digest_size)


def export(program: str, path: str, names: list[str]) -> None:
    with open(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
        try:
            checksum = hashlib.sha256()
            for part in parts(program, names):
                checksum.update(part)
                file.write(part)
            file.write(checksum.digest())
            file.flush()
            os.fsync(file.fileno())
        except BaseException:
            os.remove(path)
            raise


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", help="the old release's checkpoint command; CHECKPOINT_SOCKET names its host")
    parser.add_argument("file", help="the export file; it must not exist")
    parser.add_argument("names", nargs="*", default=[], metavar="name", help="the checkpoints to export (default: all)")
    arguments = parser.parse_args()
    try:
        export(arguments.program, arguments.file, arguments.names)
    except OSError as error:
        sys.exit(f"nothing was exported: {error}")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Fails if a Debian or NuGet package has a third-party binary that its own notices do not cover."""

import argparse
import json
import re
import subprocess
import sys
import tempfile
import zipfile
from pathlib import Path

OUR_BINARY = re.compile(r"(Checkpoint\..+|checkpointd?|WordCount)(\.dll)?|lib(SaCkpt|SaClm|ckpt|ais)\.(a|so[.\d]*)")
BINARY_HEADERS = (b"\x7fELF", b"MZ", b"!<arch>")


def unpack(package: Path, folder: Path) -> None:
    if package.suffix == ".deb":
        subprocess.run(["dpkg-deb", "--extract", package, folder], check=True)
    else:
        with zipfile.ZipFile(package) as archive:
            archive.extractall(folder)


def is_third_party_binary(file: Path) -> bool:
    if file.is_symlink() or not file.is_file() or OUR_BINARY.fullmatch(file.name):
        return False
    with file.open("rb") as content:
        return content.read(8).startswith(BINARY_HEADERS)


def origins(folder: Path) -> dict[Path, str]:
    """Returns the name and version of the NuGet package that each file of the two programs comes from."""
    found: dict[Path, str] = {}
    for manifest in [*folder.rglob("checkpoint.deps.json"), *folder.rglob("checkpointd.deps.json")]:
        content = json.loads(manifest.read_bytes())
        for key, library in content["targets"][content["runtimeTarget"]["name"]].items():
            title = key.removeprefix("runtimepack.").replace("/", " ")
            for asset in [*library.get("runtime", []), *library.get("native", [])]:
                found[manifest.parent / Path(asset).name] = title
            for asset in library.get("runtimeTargets", []):
                found[manifest.parent / asset] = title
    return found


def check(package: Path, folder: Path) -> list[str]:
    unpack(package, folder)
    notices = [*folder.glob("THIRD-PARTY-NOTICES.txt"), *folder.glob("usr/share/doc/*/THIRD-PARTY")]
    lines = {line for file in notices for line in file.read_text(encoding="utf-8").splitlines()}
    origin_of = origins(folder)
    binaries = sorted(filter(is_third_party_binary, folder.rglob("*")))
    print(f"{package.name}: {len(binaries)} third-party binaries")
    return [
        f"{package.name} has no notice for {file.relative_to(folder)} ({origin_of.get(file, 'of unknown origin')})"
        for file in binaries
        if origin_of.get(file) not in lines
    ]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("packages", type=Path, nargs="+")
    problems: list[str] = []
    for package in parser.parse_args().packages:
        with tempfile.TemporaryDirectory() as folder:
            problems += check(package, Path(folder))
    if problems:
        sys.exit("\n".join(problems))


if __name__ == "__main__":
    main()

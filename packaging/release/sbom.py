#!/usr/bin/env python3
"""Writes a release's SBOM, from the builds that pack.sh and packaging/deb.sh have left in .build."""

import argparse
import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

Json = dict[str, Any]

CYCLONEDX_VERSION = "6.3.1"
CHECKOUT = Path(__file__).resolve().parents[2]
BUILD = CHECKOUT / ".build"
TOOL_FOLDER = BUILD / f"cyclonedx-{CYCLONEDX_VERSION}"

# Each program has its project, and the folder that packaging/deb.sh publishes it to.
PROGRAMS = {
    "checkpointd": ("Checkpoint.Host/Checkpoint.Host.csproj", "host"),
    "checkpoint": ("src/Checkpoint.Cli/Checkpoint.Cli.csproj", "tools"),
}


def read_json(file: Path) -> Json:
    content: Json = json.loads(file.read_bytes())
    return content


def write_sbom(project: str, artifacts: Path, version: str, file: Path) -> Json:
    """Reads the build's own restore, because another restore could resolve other versions."""
    command = [str(TOOL_FOLDER / "dotnet-CycloneDX"), str(CHECKOUT / project)]
    command += ["--disable-package-restore", "--base-intermediate-output-path", str(artifacts)]
    command += ["--set-name", file.name.removesuffix(".cdx.json"), "--set-version", version]
    command += ["--output-format", "Json", "--spec-version", "1.6", "--output", str(file.parent), "--filename", file.name]
    subprocess.run(command, check=True)
    sbom = read_json(file)
    if not sbom.get("components"):
        sys.exit(f"sbom.py: CycloneDX found no packages for {project}")
    return sbom


def add_runtime(sbom: Json, published: Json) -> None:
    """The Debian packages contain the .NET runtime, which CycloneDX omits because no project refers to it."""
    program = next(entry for entry in sbom["dependencies"] if entry["ref"] == sbom["metadata"]["component"]["bom-ref"])
    runtime = next(key for key, library in published.items() if library["type"] == "runtimepack")
    name, version = runtime.removeprefix("runtimepack.").split("/")
    purl = f"pkg:nuget/{name}@{version}"
    sbom["components"].append({
        "type": "framework",
        "bom-ref": purl,
        "name": name,
        "version": version,
        "purl": purl,
        "copyright": "Copyright (c) .NET Foundation and Contributors",
        "licenses": [{"license": {"id": "MIT"}}],
    })
    program["dependsOn"].append(purl)


def check_complete(sbom: Json, published: Json) -> None:
    """Fails if the program has a package that its SBOM lacks."""
    listed = {f"{component['name']}/{component['version']}".lower() for component in sbom["components"]}
    shipped = {key.removeprefix("runtimepack.").lower() for key, library in published.items() if library["type"] in ("package", "runtimepack")}
    if missing := shipped - listed:
        sys.exit(f"sbom.py: the SBOM lacks {', '.join(sorted(missing))}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version")
    parser.add_argument("folder", type=Path)
    arguments = parser.parse_args()
    os.environ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1"
    subprocess.run(["dotnet", "tool", "install", "CycloneDX", "--version", CYCLONEDX_VERSION, "--tool-path", TOOL_FOLDER], check=True)

    for name, (project, folder) in PROGRAMS.items():
        file = arguments.folder / "sbom" / f"{name}.cdx.json"
        sbom = write_sbom(project, BUILD / "deb", arguments.version, file)
        published = read_json(BUILD / "deb/programs" / folder / f"{name}.deps.json")["libraries"]
        add_runtime(sbom, published)
        file.write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")
        check_complete(sbom, published)

    for project in read_json(CHECKOUT / "packaging/libraries.slnf")["solution"]["projects"]:
        write_sbom(project, BUILD / "pack", arguments.version, arguments.folder / "sbom" / f"{Path(project).stem}.cdx.json")


if __name__ == "__main__":
    main()

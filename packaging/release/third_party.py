#!/usr/bin/env python3
"""Writes a release's SBOM and third-party notices, from the builds that pack.sh and packaging/deb.sh have left in .build."""

import argparse
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

Json = dict[str, Any]

CYCLONEDX_VERSION = "6.3.1"
CHECKOUT = Path(__file__).resolve().parents[2]
BUILD = CHECKOUT / ".build"
TOOL_FOLDER = BUILD / f"cyclonedx-{CYCLONEDX_VERSION}"
NOTICE_NAME = re.compile(r"licen[cs]e|copying|notice", re.IGNORECASE)

# Each program has its project, and the folder that packaging/deb.sh publishes it to.
PROGRAMS = {
    "checkpointd": ("Checkpoint.Host/Checkpoint.Host.csproj", "host"),
    "checkpoint": ("src/Checkpoint.Cli/Checkpoint.Cli.csproj", "tools"),
}

PREFACE = """\
Third-party notices of Checkpoint {version}

The programs checkpointd and checkpoint are built with the packages below. The licence and notice files of those packages follow the list.
The NuGet libraries do not contain their dependencies. The image's Debian system has its own notices in /usr/share/doc.
"""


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
        sys.exit(f"third_party.py: CycloneDX found no packages for {project}")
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


def key_of(component: Json) -> str:
    """Returns the package's path in NuGet's cache."""
    return f"{component['name']}/{component['version']}".lower()


def shipped_components(sbom: Json, published: Json) -> dict[str, Json]:
    """Leaves out analyzers and the like, and fails if the program has a package that its SBOM lacks."""
    listed = {key_of(component): component for component in sbom["components"]}
    shipped = {key.removeprefix("runtimepack.").lower() for key, library in published.items() if library["type"] in ("package", "runtimepack")}
    if missing := shipped - listed.keys():
        sys.exit(f"third_party.py: the SBOM lacks {', '.join(sorted(missing))}")
    return {key: listed[key] for key in shipped}


def licence_of(choice: Json) -> str:
    if "expression" in choice:
        return str(choice["expression"])
    licence = choice["license"]
    if "id" in licence:
        return f"{licence['id']}, https://spdx.org/licenses/{licence['id']}.html"
    return str(licence.get("url") or licence["name"])


def notices(components: dict[str, Json], cache: Path) -> list[str]:
    """Returns a paragraph for each package, and then each distinct licence or notice file once."""
    paragraphs: list[str] = []
    packages_by_text: dict[str, list[str]] = {}
    for key, component in sorted(components.items()):
        title = f"{component['name']} {component['version']}"
        files = [file for file in sorted((cache / key).iterdir()) if file.is_file() and NOTICE_NAME.search(file.name)]
        licences = "; ".join(licence_of(choice) for choice in component.get("licenses", []))
        if not licences and not files:
            sys.exit(f"third_party.py: {title} states no licence")
        owner = component.get("copyright") or ", ".join(author["name"] for author in component["authors"])
        paragraphs.append(f"{title}\n  {owner}\n  Licence: {licences or 'see below'}\n")
        for file in files:
            packages_by_text.setdefault(file.read_text(encoding="utf-8-sig"), []).append(f"{title}: {file.name}")

    for text, packages in packages_by_text.items():
        paragraphs.append("\n".join(["=" * 80, *packages, "=" * 80, text]))
    return paragraphs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("version")
    parser.add_argument("folder", type=Path)
    arguments = parser.parse_args()
    os.environ["DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"] = "1"
    subprocess.run(["dotnet", "tool", "install", "CycloneDX", "--version", CYCLONEDX_VERSION, "--tool-path", TOOL_FOLDER], check=True)

    shipped: dict[str, Json] = {}
    for name, (project, folder) in PROGRAMS.items():
        file = arguments.folder / "sbom" / f"{name}.cdx.json"
        sbom = write_sbom(project, BUILD / "deb", arguments.version, file)
        published = read_json(BUILD / "deb/programs" / folder / f"{name}.deps.json")["libraries"]
        add_runtime(sbom, published)
        file.write_text(json.dumps(sbom, indent=2) + "\n", encoding="utf-8")
        shipped |= shipped_components(sbom, published)

    for project in read_json(CHECKOUT / "packaging/libraries.slnf")["solution"]["projects"]:
        write_sbom(project, BUILD / "pack", arguments.version, arguments.folder / "sbom" / f"{Path(project).stem}.cdx.json")

    cache = Path(read_json(BUILD / "deb/obj/Checkpoint.Host/project.assets.json")["project"]["restore"]["packagesPath"])
    paragraphs = [PREFACE.format(version=arguments.version), *notices(shipped, cache)]
    (arguments.folder / "THIRD-PARTY-NOTICES.txt").write_text("\n".join(paragraphs), encoding="utf-8")


if __name__ == "__main__":
    main()

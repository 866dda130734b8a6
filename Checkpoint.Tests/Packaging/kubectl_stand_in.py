#!/usr/bin/python3 -IS
"""The calls of clear-mark.sh, on one ConfigMap in the file map.json.

As in Kubernetes, a write gives each field that it changes to its manager, whatever managedFields it sends.
If the file gap.json exists, another tool creates that ConfigMap just before the next creation.
"""

import json
import sys
from pathlib import Path
from typing import Any

STORED = Path("map.json")
GAP = Path("gap.json")
APPLIED = "kubectl.kubernetes.io/last-applied-configuration"
WORDS = sys.argv[1:]


def option(name: str, default: str = "") -> str:
    """Return the value of an option."""
    return WORDS[WORDS.index(name) + 1] if name in WORDS else default


def merged(target: Any, patch: Any) -> Any:
    """Apply a JSON merge patch."""
    if not isinstance(patch, dict):
        return patch
    result = dict(target or {})
    for key, value in patch.items():
        result[key] = merged(result.get(key), value)
    return {key: value for key, value in result.items() if value is not None}


def owned_fields(config_map: Any) -> dict[str, Any]:
    """Return the two fields whose managers matter."""
    return {"views": config_map.get("binaryData"), "applied": config_map.get("metadata", {}).get("annotations", {}).get(APPLIED)}


def store(before: Any, after: Any, manager: str) -> None:
    """Write the ConfigMap, or delete one that is marked and has no finalizer."""
    metadata = after["metadata"]
    if "deletionTimestamp" in metadata and "finalizers" not in metadata:
        STORED.unlink()
        return
    for name, value in owned_fields(after).items():
        if value != owned_fields(before)[name]:
            metadata.setdefault("managedFields", {})[name] = manager
    metadata["resourceVersion"] = metadata.get("resourceVersion", "") + "1"
    metadata.setdefault("uid", "created")
    STORED.write_text(json.dumps(after))


def show(value: Any) -> None:
    """Print it in the form that --output names."""
    for key in filter(None, option("--output").partition("{")[2].rstrip("}").split(".")):
        value = value.get(key, "") if value else ""
    sys.stdout.write(value if isinstance(value, str) else json.dumps(value))


def main() -> None:
    """Answer one call."""
    patch = json.loads(option("--patch", "{}"))
    if "--local" in WORDS:
        show(merged(json.loads(Path(option("--filename")).read_text()), patch))
    elif WORDS[0] == "create":
        created = json.load(sys.stdin)
        if GAP.exists():
            GAP.rename(STORED)
        if STORED.exists():
            sys.exit("AlreadyExists")
        store({}, created, option("--raw").partition("fieldManager=")[2] or "kubectl")
    elif WORDS[0] == "patch":
        present = json.loads(STORED.read_text())
        if patch["metadata"].get("resourceVersion") not in (None, present["metadata"]["resourceVersion"]):
            sys.exit("Conflict")
        store(present, merged(present, patch), option("--field-manager", "kubectl-patch"))
    elif STORED.exists():
        hidden = {} if "--show-managed-fields" in WORDS else {"metadata": {"managedFields": None}}
        show(merged(json.loads(STORED.read_text()), hidden))


main()

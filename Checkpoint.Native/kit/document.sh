#!/usr/bin/env bash
# Prints docs/CONFORMANCE.md from the kit's own list:  Checkpoint.Native/kit/document.sh > docs/CONFORMANCE.md
set -euo pipefail
cd "$(dirname "$0")/.."
cat <<'TEXT'
# Conformance

The cases that `./checkpoint conformance --lib PATH` tries on any vendor's library, and the rule that each holds it to. The kit sees from the
exports which cases apply: INI to FLD for a `libSaCkpt`, AIN to AAB for Linux-HA's `libckpt`, and CIN to CAB for a `libSaClm`. Class S is
one process, P several processes of one node, N several nodes. *Remarks* say why a case is not run, or what it needs. A *vacuous* case is
one that a library would pass which answers `SA_AIS_ERR_NOT_SUPPORTED` to everything.

Printed by `Checkpoint.Native/kit/document.sh`; a test holds it to the kit's list.

## Reports

`--html FILE` writes one page with the library's path and SHA-256, a table by area, and every case. A failure has what was expected and seen, and a
case that did not apply has its reason. `--junit FILE` writes the same for a CI server, with one test suite per area.

## Three nodes

`--nodes FILE` enables the cases of class N, except those whose remark says why they are only listed, such as all of MEM and NOD.
**They stop, kill and cut off nodes 2 and 3**, so use a test cluster. Start exactly three nodes, and run
the kit on node 1. The kit and the library must have the same paths on all three, and their clocks must agree.

The file defines bash functions that take the node's number, and return 0 on success:

| Function | What it does |
|---|---|
| `node_run N COMMAND...` | Runs the command on the node, with standard input and output connected. |
| `node_start N` | Starts the service unless it runs, and returns when it serves. |
| `node_stop N`, `node_kill N` | End the service, cleanly or at once, and return when it is gone. |
| `node_pause N`, `node_resume N` | Freeze the service, but not its programs, and continue it. A pause of 1 s must not evict the node. |
| `node_cut N`, `node_heal N` | Cut the node off from the others, and undo that. `node_run` must still reach it. |
| `node_lock N`, `node_unlock N` | Take the node out of the membership while its programs live on, and let it in again. |

Only the first two are required. A case that needs a missing function is not applicable. After each case the kit undoes what it did.
The checkpoint interfaces do not show a node, so the kit trusts that `node_run` reaches three different ones. Reports name the file.

    node_run() { local words=("${@:2}"); ssh "node$1" "${words[@]@Q}"; }
    node_start() { node_run "$1" systemctl start my-service; }
    node_stop() { node_run "$1" systemctl stop my-service; }

Ours is `Checkpoint.Native/kit/checkpoint-nodes.sh`. `tools/Checkpoint.Trials/conformance.sh` starts three hosts with it, and tries all our libraries.

## Order of checks that our library does not copy

The standard fixes no order. Where OpenSAF or openais look at something else first, profiles opensaf and openais follow them in all that comes
before the checkpoint is asked. Decided against is what comes after the open mode: the library knows sizes and flags, the host's session knows ids,
kinds and sections, and only the orderer knows whether there is an active replica and room. To ask the orderer first would cost a round trip for
calls that are wrong in themselves. It shows only where a call is wrong in two ways at once, and the code is one that the function may answer:

- SectionCreate: OpenSAF looks at the active replica before the data size, openais at NO_SPACE and at the default section (EXIST) before any size.
  Ours: sizes and id length, active replica, EXIST, NO_SPACE (profile openais: NO_SPACE instead of EXIST). OpenSAF's 40 MB, before the handle, are
  no limit here.
- SectionDelete, SectionExpirationTimeSet: both look at the active replica before they refuse another id beside the default section; ours after it.
- Write: OpenSAF looks at the elements' own sizes, the open mode, the active replica, the rest of the elements; openais at the active replica before
  sizes. Ours: elements (profile opensaf: their own sizes before the open mode), then the active replica.
- Read: both look at the active replica before sizes, openais also at the section. Ours: sizes, active replica, sections, offsets.

## Cases

TEXT
exec build/conformance --list

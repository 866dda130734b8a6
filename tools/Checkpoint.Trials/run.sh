#!/usr/bin/env bash
# Runs one of the trials that are written in C#. "run.sh --help" lists them, and "run.sh TRIAL --help" explains one.
# The program has the options and the help (Commands/). It answers with the functions of lib/ that set the trial up and start it.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/certificates.bash
. tools/Checkpoint.Trials/lib/container.bash
. tools/Checkpoint.Trials/lib/hosts.bash
. tools/Checkpoint.Trials/lib/machines.bash
. tools/Checkpoint.Trials/lib/peers.bash
. tools/Checkpoint.Trials/lib/steps.bash

trap 'exit 143' TERM # With a trap, the shell waits for a running build before it ends.
build_programs Checkpoint.Trials >&2

# The steps arrive on descriptor 3, so that the help can use standard output.
{ steps=$("$programs/Checkpoint.Trials" plan /dev/fd/3 "$@" 3>&1 >&4) || exit; } 4>&1
eval "$steps"

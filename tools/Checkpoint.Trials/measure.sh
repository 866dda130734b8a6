#!/usr/bin/env bash
# Measures one figure of docs/PERFORMANCE.md that needs no program in C#; run.sh has the others. Use an otherwise quiet machine.
# usage: tools/Checkpoint.Trials/measure.sh FIGURE [OPTION...]
#   lifecycle     [--rounds 3] [--warm 60] [--seconds 20] [--same] [--against REVISION]     (strace, sqlite3)
#       A C program creates, closes and unlinks checkpoints at the level background, with new names or always the --same. For each checkpoint:
#       the times of the calls, the CPU time of three hosts above idle, their context switches and, under strace, system calls and journal rows.
#       The default warm-up outlasts the entities of the first checkpoints, which stop after 35 s: that is part of the cost.
#   idle          [--rounds 1] [--warm 60] [--seconds 30] [--threads] [--against REVISION]
#       CPU time, context switches and memory of three hosts that hold 300 KiB and get no call. --threads: also by thread, for the first host.
#   bulk          [--warm 20] [--seconds 600] [--mebibytes 64]     (libhiredis-dev)
#       Writes of 64 bytes, and the gaps between heartbeats, while a C program at each of three hosts overwrites a large section.
#   first-write   [--rounds 7] [--host PATH]     (the installed tool `checkpoint` on the PATH)
#       From the start of `checkpoint serve` to the first acknowledged write; by turns with Garnet if garnet-server is on the PATH.
#       Each client is a C program that is tried every 20 ms. --host: another checkpointd than the tool's.
#   majority      [--rounds 10]
#       Two of three hosts are paused, and `checkpoint force` declares them dead. Times count from the start of that command.
# --warm      seconds before the measurement, in which the runtime compiles what runs often
# --against   also another revision of this repository, by turns; prints this build's figures divided by the other's
# Exit code 1 when a call fails. Figures are not judged. It writes to .run/measure and, for --against, to .build/revisions.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash

figure=${1-} against=""
[ $# -eq 0 ] || shift

# HEADING: calls `measure ROOT NAME ROUND` for each round, with this build and with that of $against
by_turns() {
  local round
  [ -z "$against" ] || build_revision "$against"
  trap kill_hosts EXIT
  echo "$1"
  for ((round = 1; round <= rounds; round++)); do
    measure "$PWD" this "$round"
    [ -z "$against" ] || measure "$other" "$commit" "$round"
  done
}

case $figure in
  lifecycle) . tools/Checkpoint.Trials/measure/lifecycle.bash ;;
  idle) . tools/Checkpoint.Trials/measure/idle.bash ;;
  bulk) . tools/Checkpoint.Trials/measure/bulk.bash ;;
  first-write) . tools/Checkpoint.Trials/measure/first-write.bash ;;
  majority) . tools/Checkpoint.Trials/measure/majority.bash ;;
  -h | --help) read_options "" "" --help ;;
  *) usage_error "the figure is one of lifecycle, idle, bulk, first-write and majority; run.sh has the others" ;;
esac

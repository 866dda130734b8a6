#!/usr/bin/env bash
# Prints the first difference of each seed between two transcripts of the program compare. The exit code is 1 if there is one.
# usage: differences.sh TRANSCRIPT TRANSCRIPT
set -euo pipefail
if [[ $# -ne 2 || ! -s $1 || ! -s $2 ]]; then
  echo "usage: differences.sh TRANSCRIPT TRANSCRIPT    (two files that are not empty)" >&2
  exit 2
fi

awk '
  NR == FNR { left[$1] = $0 }
  NR != FNR { right[$1] = $0 }
  !($1 in known) { known[$1]; steps[++count] = $1 }
  END {
    for (i = 1; i <= count; i++) {
      step = steps[i]
      seed = int(step)
      if (!(seed in differs)) { differs[seed] = 0; seeds++ }
      if (differs[seed]) continue
      if (left[step] == right[step]) { equal++; continue }
      print "< " left[step] "\n> " right[step]
      differs[seed] = 1
      different++
    }
    printf "%d of %d seeds differ; %d calls were equal\n", different, seeds, equal
    exit different > 0
  }' "$1" "$2"

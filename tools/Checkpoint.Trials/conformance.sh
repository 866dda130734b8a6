#!/usr/bin/env bash
# The whole conformance kit for each of our C libraries, on three hosts. The reports are in .run/conformance.
# usage: tools/Checkpoint.Trials/conformance.sh [--only "LIBRARY..."] [--cases "ID..."] [--profile P] [--relays | --members] [--asan | --valgrind] | --planted | --kills N
#   --relays    the programs use relays; the membership libraries are left out
#   --members   only the membership libraries, and the nodes are member relays
#   --planted   instead: does the kit catch each fault of Checkpoint.Native/kit/selftest/faults.txt?
#   --kills N   instead: the time from kill -9 of a host to the callback of a tracking program on another
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"
. tools/Checkpoint.Trials/lib/hosts.bash

only="libSaCkpt.so.1 libSaCkpt.so.3 libSaCkpt.so.2 openais-0.70/libSaCkpt.so.1 libckpt.so.0 libSaClm.so.0 libSaClm.so.3 libSaClm.so.2 libSaClm.so.1"
cases="" profile="" asan="" valgrind="" relays="" members="" planted="" kills=0 texts="only cases profile" failed=0
read_options kills "asan valgrind planted relays members" "$@"
prepare checkpointd checkpoint
"$native/build.sh" ${asan:+asan}
built=$native/build${asan:+/asan}
copy_hocon . "$run"

export CKPT_NODES_DIRECTORY=$run CKPT_NODES_HOST=$programs/checkpointd
export CKPT_KIT_FAULT=$run/fault CKPT_KIT_RESTART=$run/restart
file=$native/kit/checkpoint-nodes.sh
if [ -n "$relays$members" ]; then
  [ -z "$valgrind" ] || usage_error "--relays and --members do not go with --valgrind"
  if [ -z "$members" ]; then
    only=${only%% libSaClm*} file=$PWD/tools/Checkpoint.Trials/lib/relay-nodes.bash is_member=off
  elif [ -z "$relays" ] && [[ $only == *libSaClm* ]]; then
    only=libSaClm${only#*libSaClm} file=$PWD/tools/Checkpoint.Trials/lib/member-nodes.bash is_member=on
    export CKPT_KIT_OTHER_NODES=3
  else
    usage_error "--members needs a membership library, and does not go with --relays"
  fi
  export CKPT_KIT_REMOTE=1
  addresses=$(grep -oh '127.0.0.1:[0-9]*"' "$run"/hocon/node[123].conf | sort -u | sed 's/^/"/' | paste -sd ,)
  for number in 4 5 6; do
    printf 'checkpoint { node-name = relay%s, data-directory = ".run/node%s", secret-file = ".run/secret", relay { hosts = [%s], member = %s } }\n' \
      $((number - 3)) "$number" "$addresses" "$is_member" >"$run/hocon/node$number.conf"
  done
fi
# shellcheck source=Checkpoint.Native/kit/checkpoint-nodes.sh
. "$file"
printf '#!/usr/bin/env bash\nexec %q fault "$@"\n' "$programs/checkpoint" >"$run/fault"
printf '#!/usr/bin/env -S setsid --wait bash\n. %q && node_kill 1 && node_start 1\n' "$file" >"$run/restart"
chmod +x "$run/fault" "$run/restart"
trap 'for number in 6 5 4 3 2 1; do node_end "$number" KILL; done' EXIT
for number in ${members:+1 2 3}; do node_begin "$number" & done
wait
node_start 2 &
node_start 3 &
node_start 1
wait

kit() { # library, beginnings of ids, option...
  local id filters=()
  for id in $2; do filters+=(--filter "$id"); done
  node_run 1 "${inside[@]}" "$built/conformance" --lib "$1" --nodes "$file" "${filters[@]}" "${@:3}"
}

try_libraries() {
  local library report slower=1
  [ -z "$asan$valgrind" ] || slower=5
  if [ -n "$valgrind" ]; then
    inside=(valgrind --quiet --leak-check=full "--show-leak-kinds=definite,indirect" --trace-children=yes '--trace-children-skip=*sh,*/fault,*/restart' "--log-file=$run/valgrind.%p")
    printf '. %q\nnode_run() { CHECKPOINT_SOCKET=%s %s "%s"; }\n' "$file" "$run/.run/node\$1/checkpoint.sock" "${inside[*]@Q}" "\${@:2}" >"$run/nodes.sh"
    file=$run/nodes.sh
  fi
  for library in $only; do
    report=$run/${library//\//-}
    (
      [[ $library != openais-0.70/* ]] || export CHECKPOINT_PROFILE=openais # The kit has the rules of the later versions.
      kit "$built/$library" "$cases" ${profile:+--profile "$profile"} --slower "$slower" --junit "$report.xml" --html "$report.html" >"$report.txt"
    ) || failed=1
    awk '$2 == "fail" || $2 == "error" || $2 == "blocked"' "$report.txt"
    echo "$library: $(tail -1 "$report.txt")"
  done
  find "$run" -name 'valgrind.*' -empty -delete
  ! compgen -G "$run/valgrind.*" || failed=1
}

plant_faults() {
  local source area right wrong text library caught copy=$PWD/$run/native
  mkdir "$copy"
  cp -r "$native"/{Makefile,build.sh,include,kit,src} "$copy"
  while IFS=$'\t' read -r -u 3 library area source right wrong; do
    text=$(<"$native/src/$source")
    [[ $text == *"$right"* ]] || { echo "$trial.sh: $source does not have: $right" >&2; exit 2; }
    printf '%s\n' "${text/"$right"/"$wrong"}" >"$copy/src/$source"
    CFLAGS=-w "$copy/build.sh" library "$copy/build"
    kit "$copy/build/$library" "$area" >"$run/planted.txt" || [ $? = 1 ]
    caught=$(awk '$2 == "fail" || $2 == "error" { printf " %s", $1 }' "$run/planted.txt")
    echo "$source: '$right' as '$wrong':${caught:- NOT CAUGHT}"
    [ -n "$caught" ] || failed=1
    cp "$native/src/$source" "$copy/src/$source"
  done 3< <(grep -v '^#' "$native/kit/selftest/faults.txt")
}

measure_kills() {
  local round victim
  gcc -O2 tools/Checkpoint.Trials/Takeovers/departure.c -I "$native/include" -L "$built" -Wl,-rpath,"$built" -lSaClm -o "$run/departure"
  for ((round = 0; round < kills; round++)); do
    victim=$((RANDOM % 3 + 1))
    node_run $(((victim + RANDOM % 2) % 3 + 1)) "$run/departure" "$(<"$run/node$victim.pid")" >>"$run/kills.ms"
    node_kill "$victim"
    node_start "$victim"
  done
  sort -n "$run/kills.ms" | awk '{ ms[NR] = $1 }
    END { printf "%d kills; median %d ms, worst %d ms\n", NR, ms[int((NR + 1) / 2)], ms[NR] }'
}

if [ -n "$planted" ]; then plant_faults; elif [ "$kills" -gt 0 ]; then measure_kills; else try_libraries; fi
[ "$failed" = 0 ]

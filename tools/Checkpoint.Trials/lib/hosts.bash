# shellcheck shell=bash
# Sourced by trials that start three hosts on loopback themselves, of this build or of another revision; after common.bash.
pids=() commit="" other=""

# Also hosts that are paused.
kill_hosts() {
  [ ${#pids[@]} -eq 0 ] || kill -KILL "${pids[@]}" 2>/dev/null || true
  { wait; } 2>/dev/null # It would report each kill.
  pids=()
}

# COUNT: prints so many ports that no socket uses now. They are below the range from which the kernel takes the ports of connections.
# The seed does not fix them, since trials with the same seed run side by side.
free_ports() {
  local port count=0
  for ((port = 20000 + SRANDOM % 10000; count < $1; port++)); do
    grep -qs ":$(printf %04X "$port") " /proc/net/tcp /proc/net/tcp6 && continue
    echo "$port"
    count=$((count + 1))
  done
}

# ROOT of the sources, PLACE: a copy of the folder hocon there, with free ports for the three hosts.
copy_hocon() {
  local ports
  mapfile -t ports < <(free_ports 3)
  cp -r "$1/hocon" "$2/hocon"
  sed -i "s/\b4711\b/${ports[0]}/g; s/\b4712\b/${ports[1]}/g; s/\b4713\b/${ports[2]}/g" "$2"/hocon/node?.conf
}

# ROOT of the sources: prints the path of their host.
host_of() { [ "$1" = "$PWD" ] && echo "$programs/checkpointd" || echo "$1/$build/bin/Checkpoint.Host/release/checkpointd"; }

# ROOT of the sources, PLACE, NUMBER: a host, whose process is $pids[NUMBER - 1]. $settings are for each; $http_ports are their HTTP endpoints.
settings=() http_ports=()
start_host() {
  local command=("$(host_of "$1")" --config "hocon/node$3.conf" --set=checkpoint.store.level=memory "${settings[@]}")
  [ ${#http_ports[@]} -eq 0 ] || command+=("--set=checkpoint.http.endpoint=${http_ports[$3 - 1]}")
  rm -f "$2/.run/node$3/ready"
  (cd "$2" && exec "${command[@]}") >>"$2/node$3.log" 2>&1 &
  pids[$3 - 1]=$!
}

await_host() { # PLACE NUMBER
  local waited
  for ((waited = 0; ; waited++)); do
    [ ! -e "$1/.run/node$2/ready" ] || break
    [ "$waited" -lt 1200 ] && kill -0 "${pids[$2 - 1]}" 2>/dev/null || { echo "$trial.sh: node$2 did not start; see $1/node$2.log" >&2; exit 1; }
    sleep 0.1
  done
}

# ROOT of the sources, NAME: three hosts in $run/NAME
start_hosts() {
  local root=$1 place=$run/$2 i
  rm -rf "$place"
  mkdir -p "$place"
  copy_hocon "$root" "$place"
  for i in 1 2 3; do start_host "$root" "$place" "$i"; done
  for i in 1 2 3; do await_host "$place" "$i"; done
}

# NUMBER ARGUMENT...: the command line, at that host of $run/hosts
checkpoint_at() { CHECKPOINT_SOCKET=$run/hosts/.run/node$1/checkpoint.sock "$programs/checkpoint" "${@:2}"; }

# PID: a line for each thread, with its context switches, processor time in ns, id and name. A thread that exits meanwhile is left out.
thread_times() {
  local task time switches name
  for task in "/proc/$1"/task/*; do
    { read -r time _ switches <"$task/schedstat" && read -r name <"$task/comm"; } 2>/dev/null || continue
    echo "$switches $time ${task##*/} $name"
  done
}

# PID: processor time (ticks of 10 ms), context switches, resident and private KiB
usage() {
  local stat
  stat=$(<"/proc/$1/stat")
  set -- "$1" ${stat##*) }
  thread_times "$1" >>"$run/threads-$1" # A thread that has exited keeps its last count, so that the sum never falls.
  awk -v ticks=$((${13} + ${14})) '
    NR == FNR { switches += $1 - last[$3]; last[$3] = $1 } /^Rss:/ { resident = $2 } /^Private_/ { private += $2 }
    END { print ticks, switches, resident, private }' "$run/threads-$1" "/proc/$1/smaps_rollup"
}

# REVISION [PROJECT...]: builds its host and its C library in $other, once; $commit is its short name. With further projects, the build is
# for a trial that compares no times: it has a folder of its own, and saves the minutes that precompiling the host takes.
build_revision() {
  local project cheap=() library=()
  commit=$(git rev-parse --short=8 "$1^{commit}")
  other=$PWD/.build/revisions/$commit${2:+-plain}
  [ $# = 1 ] || cheap=(-p:PublishReadyToRun=false -p:DebugType=none -p:GenerateDocumentationFile=false) library=(library build)
  [ ! -e "$other/.built" ] || return 0
  packaging/release/unpack-revision.sh "$commit" "$other"
  for project in Checkpoint.Host "${@:2}"; do
    echo "<Project Path='$project/${project##*/}.csproj' />"
  done | sed '1i <Solution>' | sed '$a </Solution>' >"$other/trial.slnx"
  # Without the last two options it would say that it is of the revision around it.
  (cd "$other" && sdk build trial.slnx -c Release --artifacts-path "$build" -v quiet -nologo "-clp:ErrorsOnly;NoSummary" "${cheap[@]}" \
    -p:ShouldUnsetParentConfigurationAndPlatform=false -p:RunAnalyzers=false \
    -p:EnableSourceControlManagerQueries=false "-p:SourceRevisionId=$commit")
  "$other/Checkpoint.Native/build.sh" "${library[@]}" >/dev/null
  touch "$other/.built"
}

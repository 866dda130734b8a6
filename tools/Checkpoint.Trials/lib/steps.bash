# shellcheck shell=bash disable=SC2154,SC2034 # It shares its variables with the other files of lib/.
# Sourced by run.sh: steps that set up and start a trial in C#. A step adds to $provided the options that tell the trial what it has made.

# NAME SEED
begin_trial() {
  run=${run%/*}/$1
  seed=$2
}

# NAME: the hosts have that profile of hocon/. After use_machines.
use_profile() {
  printf 'include "%s"\n' "$PWD/$config" "$PWD/hocon/$1.conf" >"$run/profile.conf"
  config=$run/profile.conf
}

use_postgresql() {
  . tools/Checkpoint.Trials/lib/postgresql.bash
  start_postgresql
  provided+=(--postgresql "$journal")
}

# The journal gets a small disk of its own, which only the trial's processes see.
use_journal_disk() {
  local user=()
  [ "$(id -u)" = 0 ] || user=(--map-root-user)
  mkdir "$run/journal"
  # shellcheck disable=SC2016 # The inner shell expands them.
  inside=(unshare --mount "${user[@]}" bash -c 'mount -t tmpfs -o size=16m tmpfs "$0" && exec "$@"' "$run/journal")
}

# The library under SQLite that simulates power cuts and full disks.
build_faulty_disk() {
  gcc -std=c11 -D_GNU_SOURCE -O2 -Wall -Wextra -Werror -shared -fPIC tools/Checkpoint.Trials/Stores/disk.c -o "$run/programs/disk.so"
}

# REVISION
use_hosts_of() {
  build_revision "$1"
  host_program=$(host_of "$other")
}

# REVISION: the trial finds its host in --other-host.
add_hosts_of() {
  build_revision "$1"
  provided+=(--other-host "$(host_of "$other")")
}

# The programs that use Redis libraries, as $run/programs/libraries.
copy_redis_libraries() {
  Checkpoint.Tests/Redis/install-libraries.sh >&2
  cp -r Checkpoint.Tests/Redis/Libraries "$run/programs/libraries"
  ln -s "$PWD/.build/redis-libraries/node_modules" "$run/programs/libraries/"
}

# COMMIT: the trial finds that release's programs in --previous-build, and its C programs load that release's library.
use_release() {
  build_revision "$1" src/Checkpoint.Cli samples/Hello
  provided+=(--previous-build "$other/$build/bin")
  export LD_LIBRARY_PATH=$other/Checkpoint.Native/build
}

# COMMIT: the trial finds that release's Checkpoint.AkkaHosting, with its client, in --package.
use_akka_package() {
  local root=$PWD/.build/revisions/$1-akka
  provided+=(--package "$root/src/Checkpoint.AkkaHosting/bin/Release/net11.0")
  [ ! -e "$root/.built" ] || return 0
  packaging/release/unpack-revision.sh "$1" "$root"
  dotnet build "$root/src/Checkpoint.AkkaHosting" -c Release -v quiet -nologo "-clp:ErrorsOnly;NoSummary" -p:RunAnalyzers=false
  touch "$root/.built"
}

# Each of the following is a last step, and gets the trial's name and options after its own arguments.

# Unless something has to be cleaned up afterwards, this process becomes the trial, so that signals reach it.
run_trial() {
  local command=("${inside[@]}" "$programs/Checkpoint.Trials" start "$@" "${provided[@]}" --tool "$programs/checkpoint"
    --directory "$run" --host-program "${host_program:-$programs/checkpointd}" --config "$config")
  trap - TERM
  [ -n "$(trap -p EXIT)" ] || exec "${command[@]}"
  "${command[@]}"
}

run_simulation() { exec "$programs/Checkpoint.Simulation" "${@:2}"; }

print_release_host() { host_of "$other"; }

# REVISION ROUNDS: the failovers of this build and of that revision, by turns of 10 rounds.
compare_failovers() {
  local rounds=$2 left what field=0
  build_revision "$1"
  for ((left = rounds; left > 0; left -= 10)); do
    take_turn this "$PWD" "${@:3}" --rounds $((left < 10 ? left : 10))
    take_turn "$commit" "$other" "${@:3}" --rounds $((left < 10 ? left : 10))
  done
  for what in "open by name and read" "without a write" "until the next is active"; do
    field=$((field + 1))
    awk -v what="$what" -v other="$(median_time "$commit" $field)" -v this="$(median_time this $field)" \
      'BEGIN { printf "%-26s other %d ms / this %d ms = %.2f\n", what, other, this, other / this }'
  done
}

# NAME CHECKOUT TRIAL OPTION...
take_turn() {
  echo "== $1"
  (run=$run/$1-$left host_program=$(host_of "$2") config=$2/$config run_trial "${@:3}") | tee -a "$run/$1.txt"
}

# NAME FIELD: the median of that time in the lines of the kills.
median_time() {
  sed -n 's/^kill .*: //p' "$run/$1.txt" | tr -cs '0-9\n' ' ' | awk -v field="$2" '{ print $field }' | sort -n | sed -n "$(((rounds + 1) / 2))p"
}

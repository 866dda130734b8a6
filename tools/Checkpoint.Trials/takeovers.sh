#!/usr/bin/env bash
# Takeovers: one host is killed N times. It orders the checkpoint, has its entity, and serves the active program. Every second kill hits the host of Sharding's coordinator.
# Told: how long until a standby at another host has opened the checkpoint by its name and read it, how long nobody's write was acknowledged, until the next
# program is active (RunAsActiveAsync), until the standby's host had found the loss, and until the program at the victim was told.
# usage: tools/Checkpoint.Trials/takeovers.sh [--kills N] [--hosts 2|3] [--stops] [--carrier] [--network] [--against REVISION]     (100 kills, three hosts; some 8 minutes)
#   --stops    the host is stopped (SIGSTOP), as if its machine hung, and killed when the others have taken over
#   --carrier  with the profile hocon/carrier.conf
#   --network  each host has an address and a network namespace of its own, and the journal is PostgreSQL (root)
#   --against  the hosts of another revision as well, by turns of 10 kills, and the medians of its times divided by this build's
# Prints a line for each kill and a table; exit code 0 when nothing was lost, the fencing numbers rose and no host logged an ERROR. Times are not judged.
# Everything it writes is in .run/takeovers.
. "$(dirname "${BASH_SOURCE[0]}")/common.sh"

kills=100 hosts=3 stops=0 carrier=0 network=0 journal="" against="" texts=against
read_options "kills hosts" "stops carrier network" "$@"
[ -z "$against" ] || [ "$network$carrier" = 00 ] || { echo "takeovers.sh: --against works only with the default settings on loopback" >&2; exit 2; }
[ "$network" = 0 ] || . tools/Checkpoint.Trials/Partitions/machines.sh
build_all
[ "$network" = 0 ] || use_machines "$hosts"
[ "$carrier" = 0 ] || use_profile carrier
if [ -z "$against" ]; then
  run_trial --kills "$kills" --hosts "$hosts" --stops "$stops" ${journal:+--postgresql "$journal"}
  exit
fi

# NAME CHECKOUT KILLS
take_turn() {
  echo "== $1"
  (run=$run/$1-$left hosts_of=$2 config=$2/$config run_trial --kills "$3" --hosts "$hosts" --stops "$stops") | tee -a "$run/$1.txt"
}

# NAME FIELD: the median of that time in the lines of the kills
median() { sed -n 's/^kill .*: //p' "$run/$1.txt" | tr -cs '0-9\n' ' ' | awk -v field="$2" '{ print $field }' | sort -n | sed -n "$(((kills + 1) / 2))p"; }

. tools/Checkpoint.Trials/hosts.sh
build_revision "$against"
for ((left = kills; left > 0; left -= 10)); do
  take_turn this . $((left < 10 ? left : 10))
  take_turn "$commit" "$other" $((left < 10 ? left : 10))
done
field=0
for what in "open by name and read" "without a write" "until the next is active"; do
  field=$((field + 1))
  awk -v what="$what" -v other="$(median "$commit" $field)" -v this="$(median this $field)" \
    'BEGIN { printf "%-26s other %d ms / this %d ms = %.2f\n", what, other, this, other / this }'
done

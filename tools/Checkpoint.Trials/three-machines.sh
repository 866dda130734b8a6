#!/usr/bin/env bash
# Tries out THREE-MACHINES.md, TROUBLESHOOTING.md and DURABILITY.md of docs/.
# Their commands run in order, each on the machine that its prompt names, and what they print
# is compared with what the page shows. A comment "<!-- trial: COMMAND -->" in a page causes a failure, or repeats a section. Meanwhile a witness
# writes through each host, after the first page at the level fsync; at each heading it checks its history, and that "status"
# agreed with what it saw.
# A machine is a Debian 12 with systemd, SSH and the installed packages, which boots in namespaces on a bridge.
# usage: tools/Checkpoint.Trials/three-machines.sh [--folder FOLDER] [--packages FOLDER] [--until WORDS] [--replace N] [--mirror] [--from FOLDER] [--keep]
#   (some 10 minutes; root; debootstrap and systemd-container installed)
#   --folder FOLDER     where the Debian is made, once, and kept for the next time (.run/debian)
#   --packages FOLDER   what packaging/deb.sh has made there, instead of making them
#   --until WORDS       stops at the first page's heading that begins so; from "Connect" on there are hosts on all three
#   --replace N         then ckpt-c is replaced N times more, each time after refusals, a dry run, and an installation that is killed
#   --mirror            runs docs/MIRROR.md instead, on two sites of three machines
#   --from FOLDER       instead sets up the cluster and a mirror with the last release's packages in FOLDER, and upgrades both
#   --keep              then runs commands that are typed: ckpt-a checkpoint status
# The page's text is the test: "..." stands for anything, alone for any lines; a number stands for any number. What only shows something is asked again
# for 60 s until it shows that. Exit code 0 when everything was as on the page.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

folder=.run/debian packages="" until="" keep="" mirror="" from="" replace=0 texts="folder packages until from"
read_options replace "keep mirror" "$@"
[[ -z $from || $until$mirror$replace = 0 ]] || usage_error "--from does not go with --until, --mirror or --replace"
need_root "a namespace"
prepare checkpoint Checkpoint.Trials
. tools/Checkpoint.Trials/lib/debian.bash
network=ckpt-$$
socket=/run/checkpoint/checkpoint.sock
declare -A address=([admin]=10.77.0.2 [ckpt-a]=10.77.0.11 [ckpt-b]=10.77.0.12 [ckpt-c]=10.77.0.13 [ckpt-d]=10.77.0.14)
address+=([far-a]=10.77.0.21 [far-b]=10.77.0.22 [far-c]=10.77.0.23)

finish() {
  local name
  [ -z "${witness_PID-}" ] || { kill -KILL "$witness_PID" && wait "$witness_PID"; } 2>/dev/null || true
  for name in "${!first[@]}"; do inside "$name" journalctl >"$run/$name.log" || true; done
  end_machines
  for name in bridge "${!address[@]}"; do
    [ ! -e "/run/netns/$network-$name" ] || ip netns delete "$network-$name"
  done
}
trap finish EXIT

install_packages() {
  local root=$folder/machines/installed/all name
  make_layer guide etcd-server etcd-client redis-tools openssh-server openssh-client
  mount_disk installed "$folder/guide:$folder/base"
  cp "${from:-$packages}"/{checkpointd,checkpoint-tools}_*.deb "$root/srv"
  run_on_disk installed 'dpkg -i /srv/*.deb; rm /srv/*.deb
    mkdir -p ~root/.ssh; cd ~root/.ssh; ssh-keygen -t ed25519 -N "" -f id_ed25519; cp id_ed25519.pub authorized_keys
    sed "s/^/* /" /etc/ssh/ssh_host_ed25519_key.pub >known_hosts' >"$run/dpkg" 2>&1
  echo "127.0.0.1 localhost" >"$root/etc/hosts"
  for name in "${!address[@]}"; do echo "${address[$name]} $name.example $name"; done >>"$root/etc/hosts"
  umount "$root"
}

# Boots a machine from the disk that it has.
restart_machine() {
  local own=$network-$1
  ip netns add "$own"
  ip -n "$network-bridge" link add "$1" type veth peer name eth0 netns "$own"
  ip -n "$network-bridge" link set "$1" master bridge up
  ip -n "$own" address add "${address[$1]}/24" dev eth0
  ip -n "$own" link set lo up
  # It announces its new hardware address, as a real machine does.
  ip netns exec "$own" sh -c 'echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify'
  ip -n "$own" link set eth0 up
  boot "$1" "--network-namespace-path=/run/netns/$own" --resolv-conf=off --link-journal=no
}

# A new machine has the packages, so it runs a single host and an etcd of its own.
power_on() {
  mount_disk "$1" "$folder/machines/installed/upper:$folder/guide:$folder/base"
  # Debian's installer gives a machine's own name this address.
  [ "$1" != ckpt-b ] || sed -i "s/^${address[$1]} /127.0.1.1 /" "$folder/machines/$1/all/etc/hosts"
  restart_machine "$1"
}

# The links go first, so that no other machine sees a connection close.
power_off() { # machines
  local name
  for name in "$@"; do ip -n "$network-bridge" link delete "$name"; done
  for name in "$@"; do kill -KILL "${first[$name]}"; done
  for name in "$@"; do
    wait "${nspawn[$name]}" || true
    unset "first[$name]" "nspawn[$name]"
    ip netns delete "$network-$name"
    rm -f "$run/$name.sock"
  done
}

replace_machine() {
  power_off "$1"
  power_on "$1"
}

# All machines stop, and those that are not named start again. Their disks keep even what was not synced.
power_cut() {
  local name
  power_off ckpt-a ckpt-b ckpt-c
  for name in ckpt-a ckpt-b ckpt-c; do
    [[ $* != *$name* ]] || continue
    boot_target=basic.target restart_machine "$name" # Its host will wait for the other stores.
    show_to_witness "$name"
  done
}

# Not before it is in the cluster, or the witness would write to the single host.
show_to_witness() { ln -sfn "/proc/${first[$1]}/root$socket" "$run/$1.sock"; }

# Numbers with their units are all alike, and so are blanks.
plain() { sed -E 's/-?[0-9]+([.,][0-9]+)*( ?(ns|us|ms|s|min|[KMG]i?B|B)\b)?/0/g; s/[[:space:]]+/ /g; s/ $//' "$1"; }

# Each line that the page shows comes in what was printed, in that order. $missing is the first that does not.
is_shown() {
  local got
  plain "$run/shown" | sed -E 's/[][*?\\]/\\&/g; s/\.\.\./*/g' >"$run/shown.plain"
  (plain "$run/printed"; echo) >"$run/printed.plain"
  exec 3<"$run/printed.plain"
  while read -r missing; do
    [ "$missing" != "*" ] || continue
    while read -r got <&3 || return 1; do
      # shellcheck disable=SC2053 # It is a pattern.
      [[ $got == $missing ]] && break
    done
  done <"$run/shown.plain"
}

faults=0
run_step() { # machine, command; $run/shown is what the page shows
  local code since=$SECONDS
  printf '%s> %s\n' "$1" "$2" | tee -a "$run/transcript"
  while :; do
    code=0
    inside "$1" "cd; PATH=/usr/local/bin:\$PATH; $2" >"$run/printed" 2>&1 || code=$?
    [[ $code != 0 || $2 != "checkpoint cluster install"*.bundle ]] || show_to_witness "$1"
    if [ -s "$run/shown" ] && [[ $code = 0 || $2 != *--expect* ]]; then is_shown && break; else [ "$code" = 0 ] && break; fi
    if ! [[ $2 =~ ^(runuser -u checkpoint -- )?(checkpoint (status|mirror status|get|doctor)|journalctl|tail)(\ |$) ]] || ((SECONDS - since > 60)); then
      faults=$((faults + 1))
      printf 'not as on the page (exit code %s), missing: %s\n' "$code" "${missing:-}"
      sed 's/^/  /' "$run/printed"
      break
    fi
    sleep 0.5
  done
  cat "$run/printed" >>"$run/transcript"
}

start_witness() {
  coproc witness { exec "$programs/Checkpoint.Trials" witness "$programs/checkpoint" "$run"/ckpt-{a,b,c}.sock; }
  tell_witness start
}

tell_witness() { # a command of Procedures/Witness.cs
  local answer
  echo "$1" >&"${witness[1]}"
  read -r answer <&"${witness[0]}"
  echo "witness, $1: $answer"
  [[ $answer == ok:* ]] || faults=$((faults + 1))
}

run_section() { # heading, a script of sed that adapts the section
  run_page <(sed -n "/^## $1\$/,/^## /{/^## \|^<!--/!p}" docs/{THREE-MACHINES,TROUBLESHOOTING,MIRROR}.md | sed "$2")
}

# Restarts of its own host have moved the leader before, so only the lines that the logs gain from now on count.
remember_leader() {
  local name
  for name in ckpt-a ckpt-b; do inside "$name" "cp /var/log/count /var/log/count.before"; done
  counted=$(inside ckpt-a "checkpoint get safCkpt=demo count")
}

expect_same_leader() {
  local name
  for name in ckpt-a ckpt-b; do run_step "$name" "! diff /var/log/count{.before,} | grep 'lost leadership'"; done
  run_step ckpt-a "[ \$(checkpoint get safCkpt=demo count) -gt $counted ]"
}

bring_back() { # machines
  local name
  for name in "$@"; do
    power_on "$name"
    run_section "Replace a machine" "s/ckpt-c/$name/g; /--expect/d"
  done
  run_step ckpt-a "checkpoint status --expect 3"
}

restore_names() {
  power_off ckpt-d
  power_on ckpt-c
  run_section "Replace a machine under another name" 's/ckpt-c/ckpt-x/g; s/ckpt-d/ckpt-c/g; s/ckpt-x/ckpt-d/g; s/b,d}/b,c}/'
}

replace_authority() {
  local step ask="checkpoint list --host ckpt-a.example --certificate old/admin.pem"
  inside admin 'cp -rL ~/cluster/tls ~/old'
  for step in 1 2 3; do
    run_section "Renew certificates.*" "s/cluster renew/& --authority-step $step/"
    [ "$step" = 3 ] || run_step admin "cp cluster/authority.pem old && $ask"
  done
  run_step admin "! $ask"
}

# Only the level fsync keeps every write through a power cut.
use_fsync() {
  local name
  tell_witness check
  tell_witness stop
  run_step ckpt-a "checkpoint unlink history"
  inside admin 'echo "checkpoint.store.fsync = [history]" >>~/cluster/node.conf'
  for name in ckpt-a ckpt-b ckpt-c; do run_step "$name" "systemctl stop checkpointd"; done
  run_section "Renew certificates.*" '/^each/s/$/ >log 2>\&1 \&/'
  run_step ckpt-a "checkpoint status --expect 3"
  tell_witness restored
  tell_witness start
}

restart_in_turn() {
  local name
  for name in ckpt-c ckpt-b ckpt-a; do
    run_step "$name" "systemctl restart checkpointd"
    run_step "$name" "checkpoint status --expect 3"
  done
}

restart_first_site() {
  local name
  for name in ckpt-a ckpt-b ckpt-c; do boot_target=basic.target restart_machine "$name"; done
  run_step ckpt-a "checkpoint status --expect 3"
}

run_two_sites() {
  local name
  run_section "Set up" ""
  for name in far-a far-b far-c; do power_on "$name"; done
  run_section "Set up" 's/ckpt-/far-/g; s#/cluster#/far#'
  run_page docs/MIRROR.md
}

change_packages() { # machine, folder
  cp "$2"/{checkpointd,checkpoint-tools}_*.deb "$folder/machines/$1/all/srv"
  run_step "$1" "apt-get install -y --allow-downgrades /srv/*.deb && rm /srv/*.deb"
}

change_host() { # machine, folder
  change_packages "$1" "$2"
  run_step "$1" "checkpoint status --expect 3"
  tell_witness check
}

# The mirror's copy is read through the single host of its own machine. The witness must have stopped.
compare_mirror() {
  local ids="checkpoint dump history --json | grep '\"id\"' | sort" since=$SECONDS
  inside ckpt-a "$ids" >"$run/at-hosts"
  until
    inside far-a "checkpoint export copy.export --replace --socket /run/checkpoint-mirror/socket" >"$run/printed" &&
      inside far-a "checkpoint import copy.export --replace" >"$run/printed" &&
      inside far-a "$ids" >"$run/at-mirror" &&
      cmp -s "$run/at-hosts" "$run/at-mirror"
  do
    ((SECONDS - since < 60)) || break
  done
  echo "the hosts have $(wc -l <"$run/at-hosts") of the witness's writes, and the mirror has $(wc -l <"$run/at-mirror")"
  cmp -s "$run/at-hosts" "$run/at-mirror" || faults=$((faults + 1))
}

expect_mirror_follows() {
  echo "mirror far-a: 0.4 s behind, sent by ..." >"$run/shown"
  run_step far-a "checkpoint mirror status"
  : >"$run/shown"
}

# The renewal in the end shows that the new command line can use the directory of the old one.
run_upgrade() {
  local name
  run_section "Set up" ""
  run_section "Connect" ""
  power_on far-a
  run_section "Add a mirror" ""
  start_witness
  expect_mirror_follows
  change_host ckpt-a "$packages"
  change_host ckpt-a "$from"
  for name in ckpt-a ckpt-b ckpt-c; do change_host "$name" "$packages"; done
  expect_mirror_follows
  change_packages far-a "$packages"
  expect_mirror_follows
  run_step ckpt-a "checkpoint upgrade"
  change_packages admin "$packages"
  run_section "Renew certificates.*" ""
  run_step ckpt-a "checkpoint status --expect 3"
  run_step ckpt-b "checkpoint get shop greeting | grep hello"
  tell_witness stop
  tell_witness check
  expect_mirror_follows
  compare_mirror
}

run_page() { # file
  local line command="" machine="" block="" one words
  finish_step() {
    [ -n "$command" ] || return 0
    case $machine in each) set -- ckpt-a ckpt-b ckpt-c ;; *) set -- "$machine" ;; esac
    for one in "$@"; do run_step "$one" "$command"; done
    command=""
    : >"$run/shown"
  }
  : >"$run/shown"
  while IFS= read -r line <&4; do
    if [[ $line == '```'* ]]; then
      finish_step
      block=${line#'```'}
    elif [[ $line == '## '* ]]; then
      [ -z "$until" ] || [[ $line != "## $until"* ]] || return 0
      [ -z "${witness_PID-}" ] || tell_witness check
      echo "$line"
    elif [[ $line =~ ^'<!-- trial: '(.*)' -->'$ ]]; then
      eval "${BASH_REMATCH[1]}"
    elif [ "$block" != console ]; then
      continue
    elif [[ $line =~ ^([a-z-]+)[\$#]\ (.*) ]]; then
      words=("${BASH_REMATCH[@]:1}")
      finish_step
      machine=${words[0]} command=${words[1]}
    elif [[ $line == '>'* ]]; then
      line=${line#>}
      command+=$'\n'${line# }
    else
      printf '%s\n' "$line" >>"$run/shown"
    fi
  done 4<"$1"
}

install_packages
ip netns add "$network-bridge"
ip -n "$network-bridge" link add bridge up type bridge
for name in admin ckpt-a ckpt-b ckpt-c; do power_on "$name"; done
inside admin 'systemctl stop checkpointd etcd'
if [ -n "$mirror" ]; then
  run_two_sites
elif [ -n "$from" ]; then
  run_upgrade
else
  run_page docs/THREE-MACHINES.md
fi
# The standby began with the number after the last that was written; that one need not have been said.
if [ -z "$until$mirror$from" ]; then
  said=$(inside ckpt-a "sed '/lost leadership/,\$d' /var/log/count | grep '^ckpt-a ' | tail -n 1") said=${said#* }
  next=$(inside ckpt-b "grep -m 1 '^ckpt-b ' /var/log/count") next=${next#* } # Before it stands that it waits for its turn.
  echo "ckpt-a counted to $said, ckpt-b went on with $next"
  ((next == said + 1 || next == said + 2)) || faults=$((faults + 1))
  use_fsync
  run_page docs/TROUBLESHOOTING.md
  run_page docs/DURABILITY.md
  tell_witness check
fi
for ((; replace > 0; replace--)); do
  replace_machine ckpt-c
  run_section "Replace a machine" '/^ckpt-c#/,/--expect/d'
  run_step admin "scp cluster/ckpt-a.example.bundle root@ckpt-c.example:other"
  run_step ckpt-c "checkpoint cluster install other 2>&1 | grep 'does not have its address'"
  run_step ckpt-c "etcdctl put theirs 1 && checkpoint cluster install *.bundle 2>&1 | grep 'holds data of others'"
  run_step ckpt-c "etcdctl del theirs && checkpoint cluster install *.bundle --dry-run && [ \$(ls /etc/checkpoint) = node.conf ]"
  run_step ckpt-c "exec 3< <(exec checkpoint cluster install *.bundle); head -n $((1 + RANDOM % 17)) <&3; kill -KILL \$!"
  run_section "Replace a machine" '/^admin/d'
  [ -z "${witness_PID-}" ] || tell_witness check
done
if [ -n "$keep" ]; then
  echo "The machines stay until the end of the input. A line runs a command on one: ckpt-a checkpoint status"
  while read -r name command; do
    if [ -n "${first[$name]:-}" ]; then inside "$name" "$command" || echo "exit code $?"; else echo "machines: ${!first[*]}"; fi
  done
fi
echo "$faults steps were not as on the page; everything that was printed is in $run/transcript"
[ "$faults" = 0 ]

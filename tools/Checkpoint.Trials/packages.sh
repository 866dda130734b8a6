#!/usr/bin/env bash
# The Debian packages on a machine with systemd: a debootstrapped Debian 12 boots in namespaces, without a network, and the packages are installed, used,
# upgraded, removed and purged there. The unit runs for real: ready, reload, watchdog, kill -9, stop; a C program is built with libsackpt-dev alone.
# Then the last release is upgraded with an edited configuration and no standard input. Its packages are built from the history,
# and kept in .build/revisions.
# usage: tools/Checkpoint.Trials/packages.sh [--folder FOLDER] [--packages FOLDER] [--keep]     (some minutes; root; debootstrap and systemd-container installed)
#   --folder FOLDER     where the Debian is made, once, and kept for the next time (.run/debian)
#   --packages FOLDER   what packaging/deb.sh has made there, instead of making them
#   --keep              leaves the machine running at the end, and says how to enter it
# Prints a line for each thing that was looked at; exit code 0 when all are as they should be.
. "$(dirname "${BASH_SOURCE[0]}")/lib/common.bash"

folder=.run/debian packages="" keep="" texts="folder packages"
read_options "" keep "$@"
. tools/Checkpoint.Trials/lib/debian.bash

release=0.10 commit=41a6b612

build_release() { # commit
  local output=.build/revisions/$1-packages sources
  [ ! -d "$output" ] || return 0
  git cat-file -e "$1^{commit}" || usage_error "this clone lacks $1. Run: git fetch --unshallow"
  # Inside this checkout, the programs would report its commit as theirs.
  sources=$(mktemp -d)
  packaging/release/unpack-revision.sh "$1" "$sources"
  DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 "$sources/packaging/deb.sh" "$output.making"
  mv "$output.making" "$output"
  rm -rf "$sources"
}

# The same packages with a higher version, for the upgrade.
newer=$(mktemp -d)
for package in "$packages"/*.deb; do
  dpkg-deb -R "$package" "$newer/tree"
  sed -i 's/^Version: .*/&+1/; s/\(libsackpt (= [^)]*\))/\1+1)/' "$newer/tree/DEBIAN/control"
  template=$newer/tree/usr/share/checkpointd/node.conf
  [ ! -f "$template" ] || echo "# Changed by the newer package." >>"$template"
  dpkg-deb --root-owner-group -Zgzip -z1 --build "$newer/tree" "$newer" >/dev/null
  rm -rf "$newer/tree"
done

mount_disk packages "$folder/base"
machine=$folder/machines/packages/all
mkdir -p "$machine/srv/packages" "$machine/srv/newer"
cp "$packages"/*.deb "$machine/srv/packages"
cp "$newer"/*.deb "$machine/srv/newer"
rm -rf "$newer"
build_release "$commit"
cp -r ".build/revisions/$commit-packages" "$machine/srv/$release"
boot packages --private-network

failed=0
check() { # what command: exit code 0 in the machine
  if inside packages "set -e; $2" >"$run/said" 2>&1; then
    echo "ok    $1"
  else
    echo "FAIL  $1: $2"
    sed 's/^/      /' "$run/said" | tail -n 30
    failed=1
  fi
}
# Within a minute: what systemd does by itself.
soon() {
  check "$1" "for i in \$(seq 600); do if $2; then exit 0; fi; sleep 0.1; done; echo 'not within a minute'; systemctl status checkpointd --no-pager; exit 1"
}
unit() { printf "systemctl show -P %s checkpointd" "$1"; }
said='journalctl -u checkpointd -o cat --no-pager'
purge='dpkg -P checkpointd checkpoint-tools checkpoint-opensaf libsackpt-dev libsackpt'

echo "== install"
check "dpkg installs all five" "dpkg -i /srv/packages/*.deb"
check "the host serves when dpkg returns" "systemctl is-active checkpointd; checkpoint status | tee /dev/stderr | grep serving"
check "systemd shows what it says" "systemctl status checkpointd --no-pager | tee /dev/stderr | grep 'Status: .*view'"
soon "journald has lines without a time of their own" "$said | grep '^INFO .* is started'"
check "the unit is enabled" "systemctl is-enabled checkpointd"
check "systemd finds nothing wrong with it" "found=\$(systemd-analyze verify checkpointd.service 2>&1); echo \"\$found\"; [ -z \"\$found\" ]"
check "the configuration is good" "checkpoint config check /etc/checkpoint/node.conf"
check "doctor finds nothing" "runuser -u checkpoint -- checkpoint doctor"
check "a probe is answered" "exec 3<>/dev/tcp/127.0.0.1/4713; printf 'GET /readyz HTTP/1.1\r\nHost: here\r\n\r\n' >&3; head -1 <&3 | tee /dev/stderr | grep 200"
check "no port is open to other machines" "awk \
  '\$4 == \"0A\" && \$2 !~ /^(0100007F|0{24}0100007F|0000000000000000FFFF00000100007F):/ { print; bad = 1 } END { exit bad }' /proc/net/tcp*"
check "who is in the group may use it, others may not" "useradd -m anna; useradd bert; adduser --quiet anna checkpoint
  runuser -u anna -- checkpoint put safCkpt=calls call-7 --text talking; ! runuser -u bert -- checkpoint list"
check "bash completes" "source /usr/share/bash-completion/completions/checkpoint; complete -p checkpoint"
check "the man page has the commands" "zcat /usr/share/man/man1/checkpoint.1.gz | grep -F '.SS \"put NAME SECTION'"

echo "== a C program, by the manual"
sed -n '/^```console$/,/^```$/p' "$machine/usr/share/doc/checkpointd/C.md" >"$run/page"
check "its commands print what it shows" "cat >/srv/steps <<'END'
$(sed -n 's/^\$ //p' "$run/page")
END
  cd ~anna; runuser -u anna -- sh -e /srv/steps | tee /dev/stderr | diff - <(cat <<'END'
$(grep -v '^[$`]' "$run/page")
END
)"

echo "== the unit"
check "reload: the same process serves on" "before=\$($(unit MainPID)); systemctl reload checkpointd; [ \$before = \$($(unit MainPID)) ]"
soon "the reload ends" "$said | grep SIGHUP && [ \$($(unit ActiveState)) = active ]"
check "kill -9" "$(unit MainPID) >/srv/before; kill -KILL \$($(unit MainPID))"
soon "it is back by itself" "[ \$($(unit MainPID)) != \$(cat /srv/before) ] && systemctl is-active -q checkpointd"
check "it hangs (SIGSTOP)" "$(unit MainPID) >/srv/before; kill -STOP \$($(unit MainPID))"
soon "the watchdog has ended it, and it is back" "[ \$($(unit MainPID)) != \$(cat /srv/before) ] && systemctl is-active -q checkpointd"
check "the journal says why" "$said | grep -i 'watchdog timeout'"
check "stop ends with 0" "systemctl stop checkpointd; [ \$($(unit Result)) = success ]; [ \$($(unit ExecMainStatus)) = 0 ]; ! systemctl is-active checkpointd"
check "a wrong configuration ends with 2 and a reason" "cp /etc/checkpoint/node.conf /srv/node.conf; echo 'checkpoint.nodename = x' >>/etc/checkpoint/node.conf
  ! systemctl start checkpointd; [ \$($(unit ExecMainStatus)) = 2 ]; $said -p err | grep 'did you mean checkpoint.node-name'"
check "systemd does not try it again" "sleep 3; systemctl is-failed checkpointd; cp /srv/node.conf /etc/checkpoint/node.conf; systemctl start checkpointd"

echo "== upgrade"
check "the old host leaves before its files go, the new one serves when dpkg returns" "echo '# Mine.' >>/etc/checkpoint/node.conf; date +%s >/srv/since
  $(unit MainPID) >/srv/before; dpkg -i /srv/newer/*.deb
  [ \$($(unit MainPID)) != \$(cat /srv/before) ]; systemctl is-active checkpointd; $said --since=@\$(cat /srv/since) | grep -E '^(Stopped|Started) '"
check "the administrator's configuration is kept, and the template is the new one" "tail -n 1 /etc/checkpoint/node.conf | grep Mine
  tail -n 1 /usr/share/checkpointd/node.conf | grep newer"
check "a disabled unit stays disabled" "systemctl disable checkpointd; dpkg -i /srv/newer/checkpointd_*.deb
  ! systemctl is-enabled checkpointd; systemctl enable checkpointd"

echo "== remove and purge"
check "remove stops the host, and keeps configuration and journal" "dpkg -r checkpointd; ! pgrep -f '^/usr/lib/checkpoint/checkpointd'; [ -f /etc/checkpoint/node.conf ]
  [ -f /var/lib/checkpoint/journal.db ]; [ ! -e /usr/lib/checkpoint ]"
check "installed again it goes on" "dpkg -i /srv/packages/checkpointd_*.deb; systemctl is-active checkpointd; tail -n 1 /etc/checkpoint/node.conf | grep Mine"
check "purge leaves nothing but user, group and /run/checkpoint" "$purge; ls -A /etc/checkpoint 2>/dev/null && exit 1
  found=\$(find /etc /usr /var /run \\
    \( -path /var/log -o -path /var/lib/dpkg -o -path /var/lib/systemd -o -path /run/checkpoint \) -prune -o \( -iname '*checkpoint*' -o -iname '*sackpt*' \) -print)
  echo \"\$found\"; [ -z \"\$found\" ]"

install_edited() { # release
  check "$1 is installed, gets another HTTP port, and stores a section" "dpkg -i /srv/$1/*.deb
    sed -i 's/http.endpoint = 4713/http.endpoint = 4799/' /etc/checkpoint/node.conf; cp /etc/checkpoint/node.conf /srv/edited.conf
    systemctl restart checkpointd; checkpoint put safCkpt=calls call-7 --text talking"
}
change_to() { # folder in /srv
  local version
  version=$(dpkg-deb --field "$machine/srv/$1"/checkpointd_*.deb Version)
  check "dpkg installs $version without standard input" "dpkg -i /srv/$1/*.deb </dev/null"
  check "the host of $version serves on that port, with the same file and section" "cmp /srv/edited.conf /etc/checkpoint/node.conf
    checkpoint status --expect 1 --json | tee /dev/stderr | grep -F '\"${version%%[~+]*}'
    exec 3<>/dev/tcp/127.0.0.1/4799; printf 'GET /readyz HTTP/1.1\r\nHost: here\r\n\r\n' >&3; head -1 <&3 | grep 200
    checkpoint get safCkpt=calls call-7 | grep talking"
}

echo "== from $release ($commit), back, and forward again"
install_edited "$release"
change_to packages
change_to "$release"
change_to packages
check "purge removes the configuration" "$purge; [ ! -e /etc/checkpoint ]; [ ! -e /etc/logrotate.d/checkpoint-tools ]"
check "no unit has failed" "[ -z \"\$(systemctl --failed --no-legend | tee /dev/stderr)\" ]"

if [ -n "$keep" ]; then
  trap - EXIT
  echo "The machine runs: nsenter --target ${first[packages]} --all. Its end: kill -KILL ${first[packages]}, then umount $machine"
fi
exit "$failed"

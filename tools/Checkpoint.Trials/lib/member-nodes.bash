# shellcheck shell=bash disable=SC2154 # checkpoint-nodes.sh sets nodes.
# The nodes of `conformance.sh --members`. Node N is member relay N, whose number here is N + 3. The three hosts stay throughout.
# shellcheck source=Checkpoint.Native/kit/checkpoint-nodes.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../../Checkpoint.Native/kit/checkpoint-nodes.sh"

node_start() { node_begin $(($1 + 3)); }
node_stop() { node_end $(($1 + 3)) TERM; }
node_kill() { node_end $(($1 + 3)) KILL; }
node_pause() { node_signal $(($1 + 3)) STOP; }
node_resume() { node_signal $(($1 + 3)) CONT; }
# A paused relay is silent towards the hosts, while its programs keep running.
node_cut() { node_pause "$1"; }
node_heal() { node_resume "$1"; }
# Programs outlive their relay, so to them a stop is what a lock is elsewhere.
node_lock() { node_stop "$1"; }
node_run() { CHECKPOINT_SOCKET=$nodes/.run/node$(($1 + 3))/checkpoint.sock "${@:2}"; }

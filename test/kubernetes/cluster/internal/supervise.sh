#!/usr/bin/env bash
# Usage: supervise.sh SCRIPT
# Runs a script, and kills its remaining processes when it exits or on SIGTERM. It must lead its own session.
# nsenter forwards no signal, so control.ts has the kernel send SIGTERM to this process when nsenter exits.

kill_session() {
  local pid
  for pid in $(pgrep --session $$); do [ "$pid" = $$ ] || kill -KILL "$pid"; done 2>/dev/null
}

trap kill_session EXIT
trap 'exit 143' TERM
bash --norc -euo pipefail -c "$1" <&0 &
wait $!

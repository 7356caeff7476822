#!/usr/bin/env bash
# Usage: load-image.sh [NODE...]
# Loads new and rebuilt images into the nodes (default: all running nodes). Running pods keep their image until they are replaced.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
continue_inside "$@"

load() {
  local archive stamp
  for archive in "$WORK"/images/*.tar; do
    stamp=$RUN/node$1/$(basename "$archive").loaded
    [ "$archive" -nt "$stamp" ] || continue
    on_node "$1" ctr --namespace k8s.io images import "$archive" >/dev/null
    touch --reference "$archive" "$stamp"
  done
}

[ $# -gt 0 ] || mapfile -t nodes < <(for n in $(seq $MAX_NODES); do if is_running "node$n"; then echo "$n"; fi; done)
pids=()
for n in "$@" "${nodes[@]}"; do
  require_node_number "$n"
  is_running "node$n" || fail "node$n is not running. Start it with up.sh, which also loads the images."
  load "$n" &
  pids+=($!)
done
wait_all "${pids[@]}"

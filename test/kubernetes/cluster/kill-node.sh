#!/usr/bin/env bash
# Usage: kill-node.sh NODE
# Kills every process of a node at once and removes its network link. Its volumes are kept, and up.sh starts it again.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
require_node_number "${1:-}"
continue_inside "$@"

pid=$(node_init "$1") || fail "node$1 is not running. Start it with up.sh."
kill -KILL "$pid"
has_exited() { ! is_running "node$1"; }
within 60 has_exited "$1"
rm "$RUN/node$1.pid"

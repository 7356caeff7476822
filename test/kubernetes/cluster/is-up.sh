#!/usr/bin/env bash
# Exits with 0 if the cluster is running.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
require_host
init_pid >/dev/null

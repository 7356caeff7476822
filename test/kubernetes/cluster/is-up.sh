#!/usr/bin/env bash
# Exits with 0 if the cluster is running.
# shellcheck source-path=SCRIPTDIR source=common.sh
. "$(dirname "$0")/common.sh"
require_host
init_pid >/dev/null

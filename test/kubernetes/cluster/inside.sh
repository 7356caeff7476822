#!/usr/bin/env bash
# Usage: inside.sh COMMAND...
# Runs a command in the cluster's namespaces, with kubectl and helm configured. There is no route out of the cluster.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
[ $# -gt 0 ] || fail 'No command was given. Usage: inside.sh COMMAND...'
exec_inside "$@"

#!/usr/bin/env bash
# Usage: up.sh [NODES]
# Starts the control plane and nodes 1 to NODES (default: 1). If the cluster is running, adds nodes and restarts whatever has exited.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"
# shellcheck source=cgroups.sh
. "$HERE/cgroups.sh"
require_host

count=${1:-1}
require_node_number "$count"
[ -e "$WORK/images/pause.tar" ] || fail "The images have not been built. Run $HERE/build-image.sh first."
"$HERE/tools.sh"
"$HERE/build-addons.sh"

if ! init_pid >/dev/null; then
  "$HERE/down.sh"
  mkdir "$RUN"
  rm -f "$WORK"/log/{node*,api,etcd,controllers,scheduler,dns,cert-manager}.log
  group=k8s-$(printf %s "$WORK" | cksum | cut -d' ' -f1)
  own_cgroups | awk -v group="$group" '{ print $2 "/" group }' >"$RUN/cgroups"
  (
    enter_cgroup "$group"
    exec setsid unshare --net --mount --pid --cgroup --uts --ipc --fork --propagation private "$HERE/internal/cluster-init.sh"
  ) </dev/null >"$WORK/log/init.log" 2>&1 &
  within 30 init_pid
  # By default, the whole cgroup gets the CPU share of a single process outside it.
  echo 8192 >"$(grep -E '/cpu[/,]' "$RUN/cgroups")/cpu.shares"
fi

while read -r directory; do echo 0 >"$directory/cgroup.procs"; done <"$RUN/cgroups"
exec_inside --cgroup "$HERE/internal/start-cluster.sh" "$count"

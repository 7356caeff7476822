# shellcheck shell=bash disable=SC2034
# Settings and functions that the other scripts source.
set -euo pipefail

fail() { echo "$*" >&2; exit 1; }
log() { printf '[%4ds] %s\n' "$SECONDS" "$*" >&2; }

HERE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
CHECKOUT=$(realpath "$HERE/../../..")
WORK=$(realpath --canonicalize-missing --no-symlinks "${GROVE_KUBERNETES_DIR:-${TMPDIR:-/tmp}/grove-kubernetes}")
# The state of the running cluster. down.sh deletes it.
RUN=$WORK/run
# These addresses exist only in the cluster's network namespaces. Node N is $NET.1N, and its pods are in $PODS.N.0/24.
NET=10.77.0 PODS=10.78 SERVICES=10.79.0
MAX_NODES=9

[ "$EUID" = 0 ] || fail 'The Kubernetes test cluster creates namespaces and cgroups. Run it as root, preferably in a virtual machine.'
case $WORK/ in
  /run/* | /var/run/* | /var/lib/* | /var/log/* | *[!A-Za-z0-9/._-]*)
    fail "Nodes cannot use $WORK. Set GROVE_KUBERNETES_DIR to a path outside /run, /var/lib and /var/log, without special characters." ;;
esac
# Root runs programs from this directory and deletes parts of it, so it must belong to these scripts.
mkdir -p "$WORK"
if [ -L "$WORK" ] || [ ! -O "$WORK" ]; then fail "$WORK is a link or belongs to another user. Set GROVE_KUBERNETES_DIR to a new directory."; fi
if [ ! -e "$WORK/.grove-kubernetes" ]; then
  [ -z "$(ls -A "$WORK")" ] || fail "$WORK contains other files. Set GROVE_KUBERNETES_DIR to a new or empty directory."
  touch "$WORK/.grove-kubernetes"
fi
mkdir -p "$WORK"/{bin,log,images}

export GROVE_KUBERNETES_DIR=$WORK PATH=$WORK/bin:$WORK/kube/bin:$WORK/helm/bin:$PATH KUBECONFIG=$RUN/admin.conf KUBECACHEDIR=$RUN/kubectl
export HELM_CACHE_HOME=$RUN/helm/cache HELM_CONFIG_HOME=$RUN/helm/config HELM_DATA_HOME=$RUN/helm/data

# within SECONDS COMMAND...: repeats the command until it succeeds.
within() {
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [ "$SECONDS" -lt "$end" ] || { echo "Timed out waiting for: $*. See the logs in $WORK/log." >&2; return 1; }
    sleep 0.5
  done
}

# logged NAME COMMAND...: writes the output to log/NAME.log, and prints its last lines if the command fails.
logged() { "${@:2}" >"$WORK/log/$1.log" 2>&1 || { tail -n 30 "$WORK/log/$1.log" >&2; fail "$2 failed. See $WORK/log/$1.log."; }; }

# wait_all PID...: waits for these background jobs, and fails if any of them failed.
wait_all() {
  local job status=0
  for job in "$@"; do wait "$job" || status=1; done
  return $status
}

# Prints the PID of the cluster's init process, if it is running. When that process exits, the kernel kills all others.
init_pid() {
  local pid
  pid=$(cat "$RUN/pid" 2>/dev/null) && [ "/proc/$pid/exe" -ef "$WORK/bin/pause" ] && echo "$pid"
}

# The init process is not visible under its host PID from inside the cluster, where the cluster would appear to be down.
require_host() { [ -z "${GROVE_KUBERNETES_INSIDE:-}" ] || fail "$(basename "$0") cannot run inside the cluster. Run it on the host."; }

# exec_inside [NSENTER-OPTION...] COMMAND...: replaces this process with a command in the cluster's namespaces.
exec_inside() {
  local pid
  require_host
  pid=$(init_pid) || fail "No cluster is running in $WORK. Start one with $HERE/up.sh."
  unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
  GROVE_KUBERNETES_INSIDE=1 exec nsenter --target "$pid" --net --mount --pid --wd="$PWD" "$@"
}

# Restarts the calling script inside the cluster, unless it already runs there.
continue_inside() { [ -n "${GROVE_KUBERNETES_INSIDE:-}" ] || exec_inside "$HERE/$(basename "$0")" "$@"; }

require_node_number() { [[ $1 =~ ^[1-$MAX_NODES]$ ]] || fail "Expected a number from 1 to $MAX_NODES, but got '$1'."; }

# The remaining functions work only inside the cluster. A PID file is valid in the PID namespace that wrote it.
is_running() { kill -0 "$(cat "$RUN/$1.pid" 2>/dev/null)" 2>/dev/null; }

# start NAME COMMAND...: starts a daemon, unless it is running. GOGC trades memory for less idle CPU time.
start() {
  if is_running "$1"; then return; fi
  GOGC=300 setsid "${@:2}" </dev/null >>"$WORK/log/$1.log" 2>&1 &
  echo $! >"$RUN/$1.pid"
}

# node_init N: prints the PID of a running node's init process.
node_init() { is_running "node$1" && pgrep --parent "$(cat "$RUN/node$1.pid")"; }

# on_node N COMMAND...: runs a command in a node's namespaces.
on_node() { nsenter --target "$(node_init "$1")" --net --mount --pid --cgroup --uts --ipc "${@:2}"; }

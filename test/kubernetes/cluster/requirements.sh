#!/usr/bin/env bash
# Checks that this machine can run the cluster, and reports everything that is missing.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"

problems=()
if [ ! -e /sys/fs/cgroup/memory/memory.limit_in_bytes ]; then
  problems+=('The cluster requires cgroups v1. Boot with systemd.unified_cgroup_hierarchy=0.')
fi
command -v apt-get >/dev/null || problems+=('apt-get was not found. Use Debian 12, whose packages provide containerd and buildah.')
command -v micromamba >/dev/null || problems+=('micromamba was not found. Install it; it provides Kubernetes and Helm from conda-forge.')
command -v go >/dev/null || problems+=('Go was not found. Install Go 1.27 or newer; it builds cert-manager and kube-network-policies.')
[ "$(uname -m)" = x86_64 ] || problems+=('The base image is built for x86-64. Use an x86-64 machine.')
[ ${#problems[@]} = 0 ] || fail "$(printf '%s\n' "${problems[@]}")"

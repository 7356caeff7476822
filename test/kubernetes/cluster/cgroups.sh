# shellcheck shell=bash
# Functions for cgroups v1. New cgroups are created below the caller's, so the caller's limits apply to the cluster.

# Prints "CONTROLLERS DIRECTORY" for each cgroup of this process.
own_cgroups() { awk -F: '$2 != "" { name = $2; sub(/^name=/, "", name); print $2, "/sys/fs/cgroup/" name $3 }' /proc/self/cgroup; }

# enter_cgroup NAME: moves this process into a child of each of its cgroups.
enter_cgroup() {
  local controllers directory file
  while read -r controllers directory; do
    mkdir -p "$directory/$1"
    # A new cpuset is empty, and accepts no process.
    if [ "$controllers" = cpuset ]; then
      for file in cpus mems; do cat "$directory/cpuset.$file" >"$directory/$1/cpuset.$file"; done
    fi
    echo 0 >"$directory/$1/cgroup.procs"
  done <<<"$(own_cgroups)"
}

# Mounts a read-only /sys. In a new cgroup namespace, the cgroup mounts expose only that namespace's subtree.
mount_private_sys() {
  local cgroups controllers directory
  cgroups=$(own_cgroups)
  mount -t sysfs -o ro sysfs /sys
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r controllers directory; do
    mkdir -p "$directory"
    mount -t cgroup -o "$controllers" cgroup "$directory"
  done <<<"$cgroups"
}

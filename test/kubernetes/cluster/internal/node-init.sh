#!/usr/bin/env bash
# Usage: node-init.sh NODE
# The init process of a node's namespaces. It isolates the node's files, cgroups and sysctls from the machine.
# shellcheck source-path=SCRIPTDIR source=../environment.sh
. "$(dirname "$0")/../environment.sh"
# shellcheck source=../cgroups.sh
. "$HERE/cgroups.sh"
[ $$ = 1 ] || fail 'This script changes mounts and the host name, so it runs only in new namespaces. Use up.sh.'

state=$RUN/node$1
mkdir -p "$state"/{lib,log,cni}
hostname "node$1"
mount_private_sys
# dpkg's database is about to be hidden.
dirname "$(dpkg -L containernetworking-plugins | grep '/bridge$')" >"$state/cni-plugins"

# The kubelet and containerd use fixed paths in these directories.
mount -t tmpfs tmpfs /run
mount --bind "$state/lib" /var/lib
mount --bind "$state/log" /var/log
mount --bind /dev/null /dev/kmsg

# The kubelet would change these sysctls for the whole machine. They are made read-only, and covered by files with the values it expects.
for directory in vm kernel fs; do mount --bind -o ro /proc/sys/$directory /proc/sys/$directory; done
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 kernel/keys/root_max{keys=1000000,bytes=25000000}; do
  echo "${setting#*=}" >"/run/${setting##*/}"
  mount --bind "/run/${setting##*/}" "/proc/sys/${setting%=*}"
done
mount --make-rshared /

# The kubelet's cgroupRoot must exist in every controller.
enter_cgroup kubelet
for directory in /sys/fs/cgroup/*; do echo 0 >"$directory/cgroup.procs"; done
enter_cgroup daemons

touch "$state/ready"
exec "$WORK/bin/pause"

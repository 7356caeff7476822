#!/usr/bin/env bash
# The init process of the cluster's namespaces. The network is a bridge without a default route.
# shellcheck source-path=SCRIPTDIR source=../environment.sh
. "$(dirname "$0")/../environment.sh"
# shellcheck source=../cgroups.sh
. "$HERE/cgroups.sh"
[ $$ = 1 ] || fail 'This script changes mounts and the network, so it runs only in new namespaces. Use up.sh.'

# /proc is still the host's, so this is the PID on the host.
read -r pid _ </proc/self/stat
mount -t proc proc /proc
mount_private_sys
echo 'nameserver 127.0.0.1' >"$RUN/resolv.conf"
echo '127.0.0.1 localhost' >"$RUN/hosts"
for file in resolv.conf hosts; do mount --bind "$RUN/$file" "/etc/$file"; done
ip link set lo up
ip link add lan type bridge
# A fixed MAC address, because a bridge otherwise takes that of one of its nodes, and changes it if that node is killed.
ip link set lan address 02:00:00:00:00:01 up
ip address add "$NET.1/24" dev lan
sysctl -q net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=0
echo "$pid" >"$RUN/pid"
exec "$WORK/bin/pause"

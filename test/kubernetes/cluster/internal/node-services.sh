#!/usr/bin/env bash
# Usage: node-services.sh NODE runtime | node-services.sh NODE kubernetes ZONE
# Starts a node's daemons that are not running. Runs in the node's namespaces.
# shellcheck source-path=SCRIPTDIR source=../environment.sh
. "$(dirname "$0")/../environment.sh"
n=$1 state=$RUN/node$1
[ /var/lib -ef "$state/lib" ] || fail 'This script runs only on a node. Use up.sh.'

configure_network() {
  local other
  ip link set lo up
  ip address replace "$NET.1$n/24" dev eth0
  ip link set eth0 up
  # Without a route to the Service range, connect() fails before iptables can translate the address.
  ip route replace "$SERVICES.0/24" dev eth0
  ip route replace blackhole "$PODS.0.0/16"
  for other in $(seq $MAX_NODES); do [ "$other" = "$n" ] || ip route replace "$PODS.$other.0/24" via "$NET.1$other"; done
  sysctl -q net.ipv4.ip_forward=1 net.bridge.bridge-nf-call-iptables=1
}

# The OOM score and file limit settings here and below avoid the need for CAP_SYS_RESOURCE.
start_containerd() {
  cat >"$state/cni/pods.conflist" <<JSON
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [{ "type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": { "type": "host-local", "subnet": "$PODS.$n.0/24" } }] }
JSON
  cat >"$state/containerd.toml" <<TOML
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.zfs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
stats_collect_period = 120
cni = { bin_dir = "$(cat "$state/cni-plugins")", conf_dir = "$state/cni" }
TOML
  start "node$n-containerd" containerd --config "$state/containerd.toml"
  within 60 ctr version
}

start_kubernetes() {
  # Without the document marker, the kubelet parses this file as JSON.
  cat >"$state/kubelet.yaml" <<YAML
---
{ apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration, cgroupDriver: cgroupfs, cgroupRoot: /kubelet, failCgroupV1: false,
  failSwapOn: false, protectKernelDefaults: true, oomScoreAdj: 0, maxOpenFiles: $(ulimit -Hn), volumePluginDir: $state/flex,
  resolvConf: "", clusterDNS: [$NET.1], clusterDomain: cluster.local, authentication: { x509: { clientCAFile: $RUN/ca.crt } },
  evictionHard: { memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%" }, imageGCHighThresholdPercent: 100 }
YAML
  start "node$n-kubelet" kubelet --config "$state/kubelet.yaml" --kubeconfig "$RUN/node$n.conf" --node-ip "$NET.1$n" \
    --node-labels "topology.kubernetes.io/zone=$1" --housekeeping-interval 60s
  # The zeros stop kube-proxy from changing the machine's conntrack settings.
  start "node$n-proxy" kube-proxy --kubeconfig "$RUN/kube-proxy.conf" --cluster-cidr "$PODS.0.0/16" --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
}

enforce_network_policies() {
  local rule=(FORWARD --table mangle --match conntrack --ctstate NEW --jump NFQUEUE --queue-num 100)
  start "node$n-network-policies" "$WORK/addons/network-policies"
  # kube-network-policies evaluates the packets in queue 100. If the kernel rejects its nftables rules for that, iptables queues them.
  if zgrep -qsx '# CONFIG_NFT_QUEUE is not set' /proc/config.gz; then
    iptables --wait --check "${rule[@]}" 2>/dev/null || iptables --wait --append "${rule[@]}"
  fi
}

for directory in /sys/fs/cgroup/*; do echo 0 >"$directory/daemons/cgroup.procs"; done
if [ "$2" = runtime ]; then
  configure_network
  start_containerd
else
  enforce_network_policies
  start_kubernetes "$3"
fi

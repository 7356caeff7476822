#!/usr/bin/env bash
# Usage: start-cluster.sh NODES
# Starts the control plane, the add-ons and the nodes that are not running. Runs in the cluster's namespaces.
# shellcheck source-path=SCRIPTDIR source=../environment.sh
. "$(dirname "$0")/../environment.sh"
# shellcheck source=../cgroups.sh
. "$HERE/cgroups.sh"
[ /proc/1/exe -ef "$WORK/bin/pause" ] || fail 'This script runs only inside the cluster. Use up.sh.'

VOLUMES_PER_NODE=60
ZONES=(zone-a zone-b zone-c)

# credentials NAME SUBJECT [EXTENSION]: creates a certificate and a kubeconfig that uses it.
credentials() {
  if [ -e "$RUN/$1.conf" ]; then return; fi
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "$2" -CA "$RUN/ca.crt" -CAkey "$RUN/ca.key" \
    -addext basicConstraints=CA:FALSE ${3:+-addext "$3"} -keyout "$RUN/$1.key" -out "$RUN/$1.crt" 2>/dev/null
  install --mode 600 /dev/stdin "$RUN/$1.conf" <<YAML
{ apiVersion: v1, kind: Config, current-context: test, contexts: [{ name: test, context: { cluster: test, user: test } }],
  clusters: [{ name: test, cluster: { server: "https://$NET.1:6443", certificate-authority: $RUN/ca.crt } }],
  users: [{ name: test, user: { client-certificate: $RUN/$1.crt, client-key: $RUN/$1.key } }] }
YAML
}

start_control_plane() {
  local name
  if [ ! -e "$RUN/ca.crt" ]; then
    openssl genrsa -out "$RUN/accounts.key" 2048
    openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=kubernetes -keyout "$RUN/ca.key" -out "$RUN/ca.crt" 2>/dev/null
  fi
  credentials api /CN=api "subjectAltName=IP:$NET.1,IP:$SERVICES.1,DNS:kubernetes.default.svc"
  credentials admin /O=system:masters/CN=admin
  for name in kube-controller-manager kube-scheduler kube-proxy; do credentials $name /CN=system:$name; done
  start etcd etcd --data-dir "$RUN/etcd" --unsafe-no-fsync --log-level warn
  start api kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address "$NET.1" --advertise-address "$NET.1" \
    --service-cluster-ip-range "$SERVICES.0/24" --authorization-mode Node,RBAC --enable-priority-and-fairness=false \
    --tls-cert-file "$RUN/api.crt" --tls-private-key-file "$RUN/api.key" --client-ca-file "$RUN/ca.crt" \
    --kubelet-client-certificate "$RUN/admin.crt" --kubelet-client-key "$RUN/admin.key" --kubelet-preferred-address-types InternalIP \
    --service-account-issuer https://kubernetes.default.svc.cluster.local \
    --service-account-key-file "$RUN/accounts.key" --service-account-signing-key-file "$RUN/accounts.key"
  within 180 kubectl get --raw /readyz
  start controllers kube-controller-manager --kubeconfig "$RUN/kube-controller-manager.conf" --use-service-account-credentials \
    --leader-elect=false --secure-port 0 --root-ca-file "$RUN/ca.crt" --service-account-private-key-file "$RUN/accounts.key" \
    --flex-volume-plugin-dir "$RUN/flex"
  start scheduler kube-scheduler --kubeconfig "$RUN/kube-scheduler.conf" --leader-elect=false --secure-port 0
  kubectl apply --filename - >/dev/null <<'YAML'
{ apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer,
  metadata: { name: local, annotations: { storageclass.kubernetes.io/is-default-class: "true" } } }
YAML
}

# As in many clusters, positive and negative responses are cached for 30 s. No query is forwarded.
start_dns() {
  cat >"$RUN/Corefile" <<COREFILE
cluster.local {
  bind $NET.1
  errors
  kubernetes {
    kubeconfig $RUN/admin.conf
    ttl 30
  }
  cache 30
}
. {
  bind $NET.1
  template ANY ANY {
    rcode NXDOMAIN
  }
}
COREFILE
  start dns coredns -conf "$RUN/Corefile"
}

start_cert_manager() {
  if is_running cert-manager; then return; fi
  kubectl apply --server-side --filename "$WORK/addons/crds" >/dev/null
  within 60 kubectl wait --for=condition=Established --filename "$WORK/addons/crds"
  start cert-manager "$WORK/addons/cert-manager"
}

# Like new disks, the volumes are writable only by root until the kubelet applies fsGroup.
create_volumes() {
  local name=node$1 volume
  if [ -e "$RUN/$name/has-volumes" ]; then return; fi
  for volume in $(seq $VOLUMES_PER_NODE); do
    install --directory --mode 755 "$RUN/$name/volume$volume"
    cat <<YAML
---
{ apiVersion: v1, kind: PersistentVolume, metadata: { name: $name-$volume },
  spec: { storageClassName: local, capacity: { storage: 20Gi }, accessModes: [ReadWriteOnce], local: { path: $RUN/$name/volume$volume },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/hostname, operator: In, values: [$name] }] }] } } } }
YAML
  done | kubectl apply --server-side --validate=false --filename - >/dev/null
  touch "$RUN/$name/has-volumes"
}

boot_node() {
  local name=node$1
  rm -f "$RUN/$name/ready" "$RUN/$name"-*.pid
  (
    enter_cgroup "$name"
    start "$name" unshare --net --mount --pid --cgroup --uts --ipc --fork --mount-proc --propagation private "$HERE/internal/node-init.sh" "$1"
  )
  within 30 test -e "$RUN/$name/ready"
  # The kernel removes the link of a killed node asynchronously.
  ip link delete "$name" 2>/dev/null || true
  # A restarted node keeps its MAC address, so the other nodes' ARP caches stay valid.
  ip link add "$name" type veth peer name eth0 address "02:00:00:00:00:1$1" netns "$(cat "$RUN/$name.pid")"
  ip link set "$name" master lan up
  ip route replace "$PODS.$1.0/24" via "$NET.1$1"
}

start_node() {
  local name=node$1
  credentials "$name" "/O=system:nodes/CN=system:node:$name"
  is_running "$name" || boot_node "$1"
  on_node "$1" "$HERE/internal/node-services.sh" "$1" runtime
  "$HERE/load-image.sh" "$1"
  on_node "$1" "$HERE/internal/node-services.sh" "$1" kubernetes "${ZONES[($1 - 1) % ${#ZONES[@]}]}"
  create_volumes "$1"
  # The Ready condition may date from before a restart, so the kubelet must also respond.
  within 240 kubectl get --raw "/api/v1/nodes/$name/proxy/healthz"
  kubectl wait --for=condition=Ready "node/$name" --timeout 2m >/dev/null
}

start_control_plane
start_dns
start_cert_manager
log 'The control plane is ready'
pids=()
for n in $(seq "$1"); do
  start_node "$n" &
  pids+=($!)
done
wait_all "${pids[@]}" || fail "A node did not start. See $WORK/log/node*.log."
within 60 kubectl get serviceaccount default
log "Nodes ready: $1"

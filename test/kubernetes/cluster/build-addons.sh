#!/usr/bin/env bash
# Builds the programs in addons/ and collects the CustomResourceDefinitions, unless the working directory has the current ones.
# shellcheck source-path=SCRIPTDIR source=environment.sh
. "$(dirname "$0")/environment.sh"

PROMETHEUS_OPERATOR=github.com/prometheus-operator/prometheus-operator@v0.86.1
output=$WORK/addons

cd "$HERE/addons"
version=$(cat go.mod go.sum ./*/*.go - <<<"$PROMETHEUS_OPERATOR" | sha256sum)
if [ "$(cat "$output/version" 2>/dev/null)" = "$version" ]; then exit; fi

log 'Building cert-manager and kube-network-policies (several minutes, the first time only)'
mkdir -p "$output/crds"
# Disabling optimization shortens the build.
CGO_ENABLED=0 logged addons nice go build -trimpath -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o "$output/" ./...

module_directory() { go mod download -json "$1" | jq --exit-status --raw-output .Dir; }
cert_manager=$(module_directory github.com/cert-manager/cert-manager)
prometheus_operator=$(module_directory "$PROMETHEUS_OPERATOR")
install --mode 644 --target-directory "$output/crds" "$cert_manager"/deploy/crds/cert-manager.io_*.yaml \
  "$prometheus_operator"/example/prometheus-operator-crd/monitoring.coreos.com_{servicemonitors,prometheusrules}.yaml
echo "$version" >"$output/version"

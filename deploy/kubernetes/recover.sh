#!/usr/bin/env bash
# Rebuilds a Grove cluster in Kubernetes from one surviving volume or from a backup. Needs only kubectl.
# The recovery pod is derived from the live StatefulSet, so it has the same image, settings and certificates.
set -euo pipefail

usage() {
  cat <<'USAGE'
Usage: recover.sh --from-pod POD [options]        recover from the volume of a surviving pod
       recover.sh --from-backup NAME [options]    restore a backup from the backup volume; "latest" selects the newest
       recover.sh --from-file FILE [options]      restore a backup file from this machine
       recover.sh --from-url URL [options]        recover from a continuous backup, with the StatefulSet's S3 settings

Stops all replicas, creates a new cluster on one volume, DELETES THE OTHER DATA VOLUMES, and starts the replicas again.
No other volume is deleted unless the recovery has succeeded.

Options:
  -n, --namespace NAME   namespace (default: that of the current kubectl context)
  --name NAME            name of the StatefulSet (default: derived from --from-pod, or grove)
  --at TIME|ZXID         with --from-url: the moment to recover (default: the latest)
  --identity FILE        with --from-url: the age identity file on this machine, if the backup is encrypted
  --new-volume           restore to a new volume, because the first pod's volume is lost or its node is gone
  --new-cluster-id       give the restored cluster its own ID, because it is a copy of a cluster that still runs
  --keep-sequences       do not advance the sequence counters; sequential names of lost writes are issued again
  --replicas N           number of replicas to start (default: the current number)
  --yes                  do not ask for confirmation

Exit codes: 0 success, 1 failure, 2 usage error.
USAGE
}

fail() { printf 'recover.sh: %s\n' "$1" >&2; exit "${2:-1}"; }
step() { printf '==> %s\n' "$*"; }
k() { kubectl ${namespace:+--namespace "$namespace"} "$@"; }
field() { k get "$1" --output "jsonpath=$2"; }

# The mount point of the data volume.
VOLUME=/var/lib/grove
UUID='[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}'

namespace='' name='' replicas='' source='' value='' new_volume='' new_id='' keep_sequences='' confirmed='' at='' identity=''
# Changes that `on_exit` must undo or report.
helper_pods='' stage=planning

parse_arguments() {
  while [ $# -gt 0 ]; do
    case $1 in
      -h | --help) usage; exit ;;
      --new-volume) new_volume=1 ;;
      --new-cluster-id) new_id=1 ;;
      --keep-sequences) keep_sequences=1 ;;
      --yes) confirmed=1 ;;
      --*=*) set -- "$1" "${1%%=*}" "${1#*=}" "${@:2}" ;;
      -n | --namespace | --name | --replicas | --at | --identity | --from-pod | --from-backup | --from-file | --from-url)
        [ -n "${2:-}" ] || fail "$1 requires a value (see --help)" 2
        case $1 in
          -n | --namespace) namespace=$2 ;;
          --name) name=$2 ;;
          --replicas) replicas=$2 ;;
          --at) at=$2 ;;
          --identity) identity=$2 ;;
          *) [ -z "$source" ] || fail 'give only one of --from-pod, --from-backup, --from-file and --from-url' 2; source=${1#--from-} value=$2 ;;
        esac
        shift
        ;;
      *) fail "unknown argument $1 (see --help)" 2 ;;
    esac
    shift
  done
  [ -n "$source" ] || fail 'give one of --from-pod, --from-backup, --from-file and --from-url (see --help)' 2
  [ "$source" = url ] || [ -z "$at$identity" ] || fail '--at and --identity require --from-url' 2
  # Read the file once, because it may be a pipe. Dropping zero bytes decodes the keys in a UTF-16 file.
  keys=$(LC_ALL=C tr -d '\0' <"${identity:-/dev/null}") || fail 'cannot read the file given with --identity' 2
  [[ $replicas =~ ^[1-9]?$ ]] || fail '--replicas must be a number from 1 to 9' 2
  ordinal=0
  if [ "$source" = pod ]; then
    value=${value#pod/}
    [[ $value =~ ^([a-z0-9-]+)-([0-8])$ ]] || fail "--from-pod requires a pod name such as grove-0, not $value" 2
    [ "${name:=${BASH_REMATCH[1]}}" = "${BASH_REMATCH[1]}" ] || fail "$value is not a pod of the StatefulSet $name" 2
    ordinal=${BASH_REMATCH[2]}
    [ -z "$new_volume" ] || fail '--new-volume would delete the volume that --from-pod recovers' 2
  fi
  if [ "$source" = file ] && ! { [ -f "$value" ] && [ -r "$value" ]; }; then fail "cannot read the file $value" 2; fi
  set_name=statefulset/${name:=grove} claim=data-$name-$ordinal
}

# Prints the names of the StatefulSet's objects of one kind. Usage: numbered KIND PREFIX
numbered() {
  local all
  all=$(k get "$1" --output name) || return
  sed -n -E "s|^[^/]*/($2-[0-9]+)\$|\1|p" <<<"$all"
}

# Starts an idle pod from the StatefulSet's pod template, and sets `pod` to its name. Each run uses a new name, so that it cannot see the
# result of an earlier run. Usage: start_pod LABELS DATA_VOLUME_SOURCE SPEC_FIELDS REMEDY [CONTAINER_FIELDS]
start_pod() {
  local spec annotations container patch
  annotations=$(field "$set_name" '{.spec.template.metadata.annotations}')
  spec=$(field "$set_name" '{.spec.template.spec}')
  container=$(field "$set_name" '{.spec.template.spec.containers[0].name}')
  patch='{"spec": {'$3', "volumes": [{"name": "data", '$2'}], "restartPolicy": "Never", "terminationGracePeriodSeconds": 1,
    "containers": [{"name": "'$container'", "command": ["tini", "--", "sleep", "86400"], "args": null,
      "startupProbe": null, "livenessProbe": null, "resizePolicy": null'${5:+, $5}'}]}}'
  pod=$name-recovery-$RANDOM${RANDOM}x
  helper_pods+=" $pod"
  printf '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "%s", "labels": %s, "annotations": %s}, "spec": %s}' \
    "$pod" "$1" "${annotations:-null}" "$spec" |
    kubectl patch --local --filename - --patch "$patch" --output json | k create --filename - >/dev/null
  if ! k wait "pod/$pod" --for=condition=PodScheduled --timeout=60s >/dev/null; then
    fail "cannot schedule the pod $pod: $(field "pod/$pod" '{.status.conditions[?(@.type=="PodScheduled")].message}')"$'\n'"$4"
  fi
  if ! k wait "pod/$pod" --for='jsonpath={.status.phase}=Running' --timeout=5m >/dev/null; then
    k get events --field-selector "involvedObject.name=$pod" >&2
    fail "the pod $pod did not start. $4"
  fi
}

claim_source() { printf '"persistentVolumeClaim": {"claimName": "%s"}' "$1"; }

# Runs a shell command in `pod` with the age identity on standard input, so that the key is in no command line and on no volume.
# Usage: with_keys COMMAND ARGUMENT...
with_keys() { printf '%s\n' "$keys" | k exec --stdin "$pod" -- sh -c "cat | $1" sh "${@:2}"; }

# Makes the backup available as `backup` in the pod `reader`, and verifies it while the replicas still run. The backup has a pod of its
# own, because the backup volume may be on a different node from the data volume.
open_backup() {
  step 'Verifying the backup'
  local labels anywhere='"affinity": {"podAffinity": null, "podAntiAffinity": null}, "topologySpreadConstraints": null'
  # Workload identity and admission policies can depend on the replicas' labels. Another name keeps the pod out of the Services.
  labels=$(field "$set_name" '{.spec.template.metadata.labels}' | sed -E 's|("app.kubernetes.io/name": *")[^"]*|\1grove-recover|')
  local small='"resources": {"requests": {"cpu": "10m", "memory": "64Mi"}}'
  if [ "$source" = file ]; then
    start_pod "$labels" '"emptyDir": {}' "$anywhere" 'Nothing was changed.' "$small"
    backup=$VOLUME/upload.backup
    k exec --stdin "$pod" -- sh -c "cat >$backup" <"$value"
  elif [ "$source" = url ]; then
    start_pod "$labels" '"emptyDir": {}' "$anywhere" 'Nothing was changed.' "$small"
    backup=$VOLUME/moment.backup
    local exported
    exported=$(with_keys '"$@"' grove backup export --json ${at:+--at "$at"} ${identity:+--identity /dev/stdin} "$value" "$backup") ||
      fail "cannot recover from $value; nothing was changed"
    # Recover exactly the moment that the plan shows, even if --at is relative to now.
    [ -z "$at" ] || at=$(grep -oE '"zxid": *[0-9]+' <<<"$exported" | grep -oE '[0-9]+')
  else
    k get "persistentvolumeclaim/$name-backup" >/dev/null || fail 'there is no backup volume; use --from-file'
    start_pod "$labels" "$(claim_source "$name-backup")" "$anywhere" 'If the backup volume is lost, use --from-file.' "$small"
    local backups
    backups=$(k exec "$pod" -- find "$VOLUME" -maxdepth 1 -name '*.backup' -printf '%f\n' | sort)
    [ -n "$backups" ] || fail 'the backup volume contains no backup; use --from-file'
    [ "$value" != latest ] || value=$(tail -n 1 <<<"$backups")
    grep -qxF -- "$value" <<<"$backups" || fail "there is no backup named $value. Choose one of:"$'\n'"$backups"
    backup=$VOLUME/$value
  fi
  reader=$pod
  local summary backup_id running_id
  summary=$(k exec "$reader" -- grove backup inspect "$backup") || fail "cannot use the backup $value; nothing was changed"
  summary=${summary%%$'\n\n'*}
  echo "$summary"
  backup_id=$(grep '^cluster ID' <<<"$summary" | grep -oE "$UUID" || true)
  running_id=$(k --request-timeout=10s exec "$name-0" -- grove --endpoints localhost:7410 status 2>/dev/null | grep -m 1 -oE "$UUID" || true)
  if [ -n "$backup_id" ] && [ -n "$running_id" ] && [ "$backup_id" != "$running_id" ] && [ -z "$new_id" ]; then
    echo "WARNING: the backup is of another cluster than the one that runs here ($running_id). If that other cluster still runs, cancel and add --new-cluster-id."
  fi
}

plan() {
  local current claims
  current=$(field "$set_name" '{.spec.replicas}') || fail "cannot read $set_name; check --namespace and --name"
  [ "${replicas:=$current}" -gt 0 ] || fail "$set_name is scaled to 0; give the number of replicas to start with --replicas" 2
  claims=$(numbered persistentvolumeclaims "data-$name")
  has_claim=$(grep -x "$claim" <<<"$claims" || true)
  other_claims=$(grep -vx "$claim" <<<"$claims" | tr '\n' ' ' || true)
  if [ "$source" = pod ]; then
    [ -n "$has_claim" ] || fail "the claim $claim does not exist; choose another pod, or restore a backup"
    [ "$ordinal" -lt "$replicas" ] || fail "$value would not be among $replicas replicas; use --replicas $((ordinal + 1)) or more" 2
    local running
    for running in $(numbered pods "$name"); do
      if k --request-timeout=10s exec "$running" -- grove --endpoints localhost:7410 --timeout 3 sync >/dev/null 2>&1; then
        fail "the cluster has a quorum ($running reaches a leader), so it needs no recovery. Run: kubectl ${namespace:+--namespace $namespace }exec $running -- grove check"
      fi
    done
  fi
  [ "$source" = pod ] || open_backup
  local deleted=${new_volume:+$has_claim }$other_claims
  cat <<PLAN

Context:    $(kubectl config current-context 2>/dev/null || true)
Cluster:    $(field "$set_name" '{.metadata.namespace}')/$name, $replicas replicas
Source:     $source $value${at:+ at zxid $at}
Deletes:    $([ -n "${deleted// /}" ] && echo "$deleted" || echo 'no volumes')
All sessions end, and writes that are missing from the source are lost.

PLAN
  [ -z "$confirmed" ] || return 0
  local answer
  read -r -p 'Type "yes" to continue: ' answer || fail 'no confirmation was given; use --yes to run without one'
  [ "$answer" = yes ] || fail 'cancelled; nothing was changed'
}

stop_replicas() {
  step 'Stopping all replicas'
  stage=stopped
  k scale "$set_name" --replicas=0 >/dev/null
  local deadline=$((SECONDS + 90)) left
  while left=$(numbered pods "$name") || exit; [ -n "$left" ]; do
    if [ $SECONDS -ge $deadline ]; then
      # shellcheck disable=SC2086 # One argument per pod.
      k get pods $left --output wide >&2
      fail 'these pods did not stop. If their node is dead, make sure that it is powered off, and run:
  kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'
    fi
    sleep 1
  done
}

prepare_claim() {
  if [ -n "$has_claim" ] && [ -z "$new_volume" ]; then return; fi
  step "Creating the volume $claim"
  k delete persistentvolumeclaim "$claim" --ignore-not-found --timeout=2m
  local labels spec
  labels=$(field "$set_name" '{.spec.selector.matchLabels}')
  spec=$(field "$set_name" '{.spec.volumeClaimTemplates[0].spec}')
  printf '{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "%s", "labels": %s}, "spec": %s}' \
    "$claim" "$labels" "$spec" | k create --filename -
}

recover() {
  local remedy="If the volume $claim is lost, restore a backup with --new-volume."
  step "Recovering on the volume $claim"
  local labels copy=$VOLUME/restore.backup status=0
  labels=$(field "$set_name" '{.spec.template.metadata.labels}')
  # The replica derives its number from the host name.
  start_pod "$labels" "$(claim_source "$claim")" "\"hostname\": \"$name-$ordinal\"" "$remedy"
  if [ "$source" = pod ] || [ "$source" = url ]; then copy=''; else k exec "$reader" -- cat "$backup" | k exec --stdin "$pod" -- sh -c "cat >$copy"; fi
  stage=recovering
  # Exit code 9 tells a failed recovery, which changes nothing, from a lost connection, after which the outcome is unknown.
  if [ "$source" = url ]; then
    with_keys '"$@" || exit 9' grove-replica recover --from "$value" ${at:+--at "$at"} ${identity:+--identity /dev/stdin} ${new_id:+--new-cluster-id} ${keep_sequences:+--keep-sequences} || status=$?
  else
    k exec "$pod" -- sh -c "trap 'rm -f $copy' EXIT; grove-replica recover ${copy:+--from $copy} ${new_id:+--new-cluster-id} ${keep_sequences:+--keep-sequences} || exit 9" || status=$?
  fi
  [ "$status" != 9 ] || stage=stopped
  [ "$status" = 0 ] || fail 'the recovery did not complete, and no other volume was deleted'
  stage=recovered
}

start_replicas() {
  step 'Replacing the other volumes and starting the replicas'
  # shellcheck disable=SC2086 # One argument per claim.
  [ -z "${other_claims// /}" ] || k delete persistentvolumeclaims $other_claims --timeout=2m
  k scale "$set_name" --replicas="$replicas" >/dev/null
  stage=started
  # The recovery pod has the replicas' labels. It stays until the other pods are scheduled, so that none of them takes the only node or
  # zone where the recovered volume is available.
  local other deadline=$((SECONDS + 60))
  for ((other = 0; other < replicas; other++)); do
    while [ "$other" != "$ordinal" ] && [ $SECONDS -lt $deadline ] && [ -z "$(field "pod/$name-$other" '{.spec.nodeName}' 2>/dev/null)" ]; do
      sleep 1
    done
  done
  delete_helper_pods
  k rollout status "$set_name" --timeout=15m
  k exec "$name-$ordinal" -- grove --endpoints localhost:7410 member list
  stage=finished
  step 'The cluster is recovered. Save a new backup now.'
}

delete_helper_pods() {
  # shellcheck disable=SC2086 # One argument per pod.
  [ -z "$helper_pods" ] || k delete pods $helper_pods --ignore-not-found --timeout=1m >/dev/null
  helper_pods=''
}

on_exit() {
  delete_helper_pods || true
  local start="kubectl ${namespace:+--namespace $namespace }scale $set_name --replicas=$replicas"
  case $stage in
    stopped) echo "The replicas are stopped. Run this script again with --replicas $replicas, or start them with: $start" ;;
    recovering) echo "$claim may already hold the new cluster. Do not start the replicas; run this script again with --replicas $replicas." ;;
    recovered) echo "$claim holds the new cluster. To finish, delete these claims if they still exist: $other_claims"$'\n'"Then run: $start" ;;
    started) echo "$claim holds the new cluster, but not all pods are ready yet. Do not recover again; check them with kubectl get pods." ;;
  esac >&2
}

parse_arguments "$@"
trap on_exit EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP
plan
stop_replicas
prepare_claim
recover
start_replicas

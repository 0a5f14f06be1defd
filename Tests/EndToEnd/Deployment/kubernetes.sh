#!/usr/bin/env bash
# Applies the manifests to a temporary Kubernetes API server without nodes, and checks which pods are created.
# Needs root, etcd, kube-apiserver, kube-controller-manager, kubectl and openssl. Runs in its own network namespace.
set -euo pipefail
if [ "${1:-}" != inside ]; then exec unshare --net --pid --fork --mount-proc --kill-child "$0" inside; fi
cd "$(dirname "$0")/../../.."
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
ip link set lo up

etcd --data-dir "$place/etcd" >"$place/etcd.log" 2>&1 &
openssl genrsa -out "$place/key" 2048 2>/dev/null
openssl rsa -in "$place/key" -pubout -out "$place/key.pub" 2>/dev/null
echo 'secret,admin,1,system:masters' >"$place/tokens"
server=https://127.0.0.1:6443
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --cert-dir="$place/certificates" --secure-port=6443 \
    --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --service-cluster-ip-range=10.0.0.0/24 \
    --token-auth-file="$place/tokens" --authorization-mode=RBAC --disable-admission-plugins=ServiceAccount \
    --service-account-issuer=https://localhost --service-account-key-file="$place/key.pub" \
    --service-account-signing-key-file="$place/key" >"$place/server.log" 2>&1 &
cat >"$place/config" <<CONFIG
apiVersion: v1
kind: Config
clusters: [{name: trial, cluster: {server: "$server", insecure-skip-tls-verify: true}}]
users: [{name: trial, user: {token: secret}}]
contexts: [{name: trial, context: {cluster: trial, user: trial}}]
current-context: trial
CONFIG
ask() { kubectl --kubeconfig="$place/config" --cache-dir="$place/cache" "$@"; }

fail() { echo "kubernetes: $1" >&2; tail -n 5 "$place"/*.log >&2; exit 1; }

for _ in $(seq 120); do if ask get --raw /readyz >/dev/null 2>&1; then break; else sleep 0.5; fi; done
ask get --raw /readyz >/dev/null || fail "the API server did not start"
# A pod that breaks the strictest of Kubernetes' security standards is then not created.
ask label namespace default pod-security.kubernetes.io/enforce=restricted >/dev/null
ask apply --validate=strict --dry-run=server --kustomize cluster/kubernetes/gala >/dev/null
ask apply --validate=strict --kustomize cluster/kubernetes/gala >/dev/null

kube-controller-manager --kubeconfig="$place/config" --leader-elect=false --bind-address=127.0.0.1 \
    --controllers=statefulset-controller >"$place/controller.log" 2>&1 &
label=apps.kubernetes.io/pod-index
pods() { ask get pods --no-headers --output "custom-columns=A:.metadata.name,B:.metadata.labels.${label//./\\.}" 2>/dev/null; }
for _ in $(seq 60); do if [ "$(pods | wc -l)" = 4 ]; then break; else sleep 0.5; fi; done
expected=$'gala-1 1\ngala-2 2\ngala-3 3\ngala-backup-0 0'
[ "$(pods | tr -s ' ' | sort)" = "$expected" ] || fail "the pods are $(pods), not three nodes and a continuous backup with their indices"
[ "$(ask get pods --selector app.kubernetes.io/name=gala --output name | wc -l)" = 3 ] || fail "the services select the continuous backup"

# No kubelet runs, so the pods' states are written here, and `exec` is only recorded.
mkdir "$place/bin"
cat >"$place/bin/kubectl" <<SCRIPT
#!/bin/sh
if [ "\$1" = exec ]; then echo "\$2" >>"$place/permitted"; exit; fi
exec $(command -v kubectl) --kubeconfig="$place/config" --cache-dir="$place/cache" "\$@"
SCRIPT
chmod +x "$place/bin/kubectl"
first_start() { PATH=$place/bin:$PATH cluster/kubernetes/first-start.sh >>"$place/first-start.log" 2>&1; }
set_status() { ask patch pod "$1" --subresource status --type merge --patch "{\"status\": $2}" >/dev/null; }
first_start &
for pod in gala-1 gala-2 gala-3; do
    [ ! -e "$place/permitted" ] || fail "a node may begin before $pod waits"
    set_status $pod '{"initContainerStatuses": [{"name": "settings", "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}'
done
wait $! || fail "first-start.sh fails for a new cluster"
set_status gala-3 '{"phase": "Running"}'
if first_start; then fail "first-start.sh accepts a cluster that has started"; fi
[ "$(xargs <"$place/permitted")" = "gala-1 gala-2 gala-3" ] || fail "these nodes may begin: $(cat "$place/permitted")"

ask delete --wait=false --kustomize cluster/kubernetes/gala >/dev/null
owners=$(ask get pvc backups-gala-backup-0 --output 'jsonpath={.metadata.ownerReferences}{.metadata.deletionTimestamp}')
[ -z "$owners" ] || fail "the backups would be deleted with the manifests"
ask version 2>/dev/null | sed -n 's/^Server Version: /accepted by Kubernetes /p'

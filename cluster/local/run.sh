#!/usr/bin/env bash
# A cluster of three nodes on this machine: HTTP on 7001 to 7003, node to node on 7101 to 7103, everything under var/. And
# a sandbox that receives what they send, and takes payments without money: HTTP on 7201, mails on 7202.
set -euo pipefail
cd "$(dirname "$0")/../.."

usage() {
    cat <<'USAGE'
Usage: run.sh start [--background] | stop | clean

  start   creates missing certificates, secrets and an administrator, starts the sandbox and nodes 1 to 3, waits until
          they are ready, and makes a test donation. Ctrl-C stops the cluster; --background leaves it running. GALA_…
          variables override the nodes' files: GALA_MAIL_URL=smtp://127.0.0.1:2525 run.sh start
          SITE=0 starts the nodes without the site, the sandbox and the donation.
          ETCD=1 also serves the namespace `etcd` to etcd's clients, on 2379, 2381 and 2383.
  stop    gracefully stops the nodes, including those started by hand, and the sandbox.
  clean   deletes all data, keys and mails. The cluster must be stopped.
USAGE
}

bin=.build/release
# galactl must act as the administrator, also in a shell that has exported an application's key.
as_administrator=${GALA_TOKEN:+env -u GALA_TOKEN }
unset GALA_TOKEN
http() { echo "http://127.0.0.1:700$1"; }
has_site() { [ "${SITE:-1}" != 0 ] && [ "${GALA_SITE_ENABLED:-}" != false ]; }
has_etcd() { [ "${ETCD:-0}" != 0 ]; }
etcd() { echo "127.0.0.1:$((2377 + 2 * $1))"; }
command_line() {
    local line="$bin/gala --config cluster/local/node$1.json --memory ${GALA_MEMORY:-1GiB}"
    has_site || line+=' --site-enabled false'
    if has_etcd; then
        line+=" --etcd-listen $(etcd "$1") --etcd-namespace etcd"
        line+=" --etcd-urls 1=http://$(etcd 1),2=http://$(etcd 2),3=http://$(etcd 3)"
    fi
    echo "$line"
}
sandbox=127.0.0.1:7201
sandbox_command_line() {
    local inbound callbacks
    inbound=$(for node in 1 2 3; do echo "$(http $node)/v1/inbound"; done | paste -sd,)
    callbacks=$(for node in 1 2 3; do echo "$(http $node)/v1/gateway/callbacks"; done | paste -sd,)
    echo "$bin/gala sandbox --listen $sandbox --smtp 127.0.0.1:7202 --outbox var/outbox" \
        "--inbound $inbound --inbound-secrets var/security/inbound.json" \
        "--directory var/gateway --secrets var/security/gateway.json --callbacks $callbacks"
}
# The sandbox accepts any Twilio account, so its URL is the only setting that is needed.
if [ "${GALA_TWILIO_URL:-}" = "http://$sandbox" ]; then
    export GALA_TWILIO_ACCOUNT=${GALA_TWILIO_ACCOUNT:-AC00000000000000000000000000000000}
    export GALA_TWILIO_FROM=${GALA_TWILIO_FROM:-+15005550006}
    export GALA_TWILIO_SECRETS=${GALA_TWILIO_SECRETS:-var/security/twilio.json}
fi
# A node that hangs must not hang the script.
curl() { command curl --max-time 2 "$@"; }
noted_pid() { cat "var/node$1.pid" 2>/dev/null || true; }

# Whether a process is a node of this cluster: a gala that runs in this directory with the node's settings. What a file
# says is not believed: numbers of processes are used again.
is_node() {
    local arguments=() place
    [ "/proc/$1/cwd" -ef . ] || return 1
    mapfile -d '' -t arguments 2>/dev/null <"/proc/$1/cmdline" || return 1
    [ "${#arguments[@]}" -gt 1 ] && [ "${arguments[0]##*/}" = gala ] || return 1
    for ((place = 1; place < ${#arguments[@]}; place++)); do
        case ${arguments[place]} in
        --config) [ "${arguments[place + 1]:-}" -ef "cluster/local/node$2.json" ] && return ;;
        --config=*) [ "${arguments[place]#--config=}" -ef "cluster/local/node$2.json" ] && return ;;
        esac
    done
    return 1
}

# A node's process, whoever has started it; nothing where it does not run.
pid() {
    local process
    for process in $(noted_pid "$1") /proc/[0-9]*; do
        process=${process#/proc/}
        if is_node "$process" "$1"; then
            echo "$process"
            return
        fi
    done
}

runs() { [ -n "$(pid "$1")" ]; }

# Whether a process is the sandbox of this cluster: a gala that runs in this directory with its outbox.
is_sandbox() {
    local arguments=() place
    [ "/proc/$1/cwd" -ef . ] || return 1
    mapfile -d '' -t arguments 2>/dev/null <"/proc/$1/cmdline" || return 1
    [ "${#arguments[@]}" -gt 1 ] && [ "${arguments[0]##*/}" = gala ] || return 1
    for ((place = 1; place < ${#arguments[@]}; place++)); do
        case ${arguments[place]} in
        --outbox) [ "${arguments[place + 1]:-}" -ef var/outbox ] && return ;;
        --outbox=*) [ "${arguments[place]#--outbox=}" -ef var/outbox ] && return ;;
        esac
    done
    return 1
}

sandbox_pid() {
    local process
    for process in $(cat var/sandbox.pid 2>/dev/null || true) /proc/[0-9]*; do
        process=${process#/proc/}
        if is_sandbox "$process"; then
            echo "$process"
            return
        fi
    done
}

# Nodes may have been started by hand meanwhile.
note_pids() {
    local node process
    for node in 1 2 3; do
        process=$(pid $node) || true
        if [ -n "$process" ] && [ "$process" != "$(noted_pid $node)" ]; then echo "$process" >"var/node$node.pid"; fi
    done
}

stop() {
    local node process status=0
    for node in 1 2 3; do
        process=$(pid $node) || true
        if [ -n "$process" ]; then kill "$process" 2>/dev/null || true; fi
    done
    for node in 1 2 3; do
        for _ in $(seq 450); do if runs $node; then sleep 0.1; else break; fi; done
        if runs $node; then
            echo "node $node did not shut down; see var/node$node.log" >&2
            status=1
        else
            rm -f "var/node$node.pid"
        fi
    done
    stop_sandbox || status=1
    return $status
}

# After the nodes, which may send something until they end.
stop_sandbox() {
    local process
    process=$(sandbox_pid)
    if [ -n "$process" ]; then kill "$process" 2>/dev/null || true; fi
    for _ in $(seq 150); do if [ -n "$(sandbox_pid)" ]; then sleep 0.1; else break; fi; done
    if [ -n "$(sandbox_pid)" ]; then
        echo "the sandbox did not shut down; see var/sandbox.log" >&2
        return 1
    fi
    rm -f var/sandbox.pid
}

prepare() {
    mkdir -p var
    "$bin/galactl" cert create-ca --directory var/security >/dev/null
    for node in 1 2 3; do "$bin/galactl" cert create-node $node --directory var/security >/dev/null; done
    if [ ! -f var/admin.json ]; then
        "$bin/gala" create-admin --directory var/security --credentials var/admin.json --cluster-id local
    fi
    write_secrets
}

# Keys for links in mails and for signatures, and for the payment gateway, the same for all nodes. Links that were sent need
# them: they are written once.
write_secrets() {
    write_secret notifications '{"linkKeys": ["%s"], "sms": "whsec_%s", "push": "whsec_%s"}\n' \
        "$(random_key)" "$(random_key)" "$(random_key)"
    write_secret inbound '{"secrets": ["%s"]}\n' "$(random_key)"
    write_secret social '{"secrets": ["whsec_%s"]}\n' "$(random_key)"
    write_secret gateway '{"apiKey": "sk_test_%s", "callbackSecrets": ["whsec_%s"]}\n' "$(random_key)" "$(random_key)"
    write_secret twilio '{"authToken": "%s"}\n' "$(random_key)"
}

# write_secret NAME FORMAT KEY …
write_secret() {
    local file=var/security/$1.json
    if [ -e "$file" ]; then return; fi
    mkdir -p var/security
    (
        umask 077
        # shellcheck disable=SC2059
        printf "${@:2}" >"$file.new"
    )
    mv "$file.new" "$file"
}

random_key() { head -c 32 /dev/urandom | base64; }

# Nodes do without it: what they send then waits.
start_sandbox() {
    if [ -n "$(sandbox_pid)" ]; then return; fi
    mkdir -p var/outbox
    nohup $(sandbox_command_line) >>var/sandbox.log 2>&1 &
    local process=$!
    echo "$process" >var/sandbox.pid
    for _ in $(seq 100); do
        # Whoever answers may be another sandbox, if this one could not listen and ends.
        if curl -sf -o /dev/null "http://$sandbox/outbox?limit=1" && sleep 0.3 && kill -0 "$process" 2>/dev/null; then return; fi
        if ! kill -0 "$process" 2>/dev/null; then break; else sleep 0.1; fi
    done
    echo "the sandbox is not running; last lines of var/sandbox.log:" >&2
    tail -5 var/sandbox.log >&2
}

# The first start, until all nodes were ready at once: it may fail half way, and is then repeated.
beginning=var/beginning

# Only where no node has data is this a new cluster. Logs of one that was before are put aside: see may_begin.
note_beginning() {
    local node
    for node in 1 2 3; do if [ -e var/node$node ] || runs $node; then return; fi; done
    for node in 1 2 3; do if [ -e var/node$node.log ]; then mv var/node$node.log var/node$node.log.old; fi; done
    touch "$beginning"
}

# Whether a node may make the first replicas. One that has made them, as its log says, never may again: were its data
# lost, its votes and acknowledgements would be forgotten. To one that still has them --bootstrap means nothing.
may_begin() {
    [ -e "$beginning" ] || return 1
    if grep -qs 'a new cluster begins' "var/node$1.log"; then return 1; fi
}

start_nodes() {
    local node first
    note_beginning
    for node in 1 2 3; do
        if runs $node; then continue; fi
        first=
        if may_begin $node; then first=--bootstrap; fi
        nohup $(command_line $node) $first >>"var/node$node.log" 2>&1 &
        echo $! >"var/node$node.pid"
        # Until it is a gala, nobody knows it for a node.
        for _ in $(seq 50); do if runs $node || ! kill -0 $! 2>/dev/null; then break; else sleep 0.1; fi; done
    done
    note_pids
}

wait_until_ready() {
    local node end
    for node in 1 2 3; do
        end=$((SECONDS + 30))
        while ((SECONDS < end)); do
            # Whoever answers may be another cluster's node, if this one could not listen and has ended.
            if runs $node && curl -sf -o /dev/null "$(http $node)/readyz" && runs $node; then continue 2; fi
            if ! runs $node; then
                echo "node $node exited; last lines of var/node$node.log:" >&2
                tail -5 "var/node$node.log" >&2
                exit 1
            fi
            sleep 0.1
        done
        echo "node $node is not ready after 30 s:" >&2
        curl -sS "$(http $node)/readyz?verbose" >&2 || true
        exit 1
    done
    rm -f "$beginning"
}

# After more than a day off, the nodes start no payment until the date is confirmed. This machine's clock is trusted.
confirm_date() {
    local report
    for _ in $(seq 30); do
        report=$("$bin/galactl" doctor 2>&1) || true
        [[ $report == *'no payment starts'* ]] || return 0
        "$bin/galactl" clock confirm "$(date -u +%F)" >/dev/null || sleep 1
    done
    echo "the date could not be confirmed: $report" >&2
    exit 1
}

# Asks a node: ask METHOD URL BODY [header …]
ask() {
    local method=$1 url=$2 body=$3
    shift 3
    curl -sS --max-time 30 -X "$method" -H 'Content-Type: application/json' "$@" -d "$body" "$url"
}

member() { sed -n 's/.*"'"$1"'":"\([^"]*\)".*/\1/p'; }

donated=var/donated

# Somebody signs up, puts money into a wallet and gives to a cause, each step through another node.
first_donation() {
    local name token event gift total
    name=donor-$(date +%s)
    ask POST "$(http 1)/v1/users" '{"username":"'$name'","password":"correct horse battery","name":"A first donor","email":"'$name'@example.org"}' >/dev/null
    token=$(ask POST "$(http 2)/v1/sessions" '{"username":"'$name'","password":"correct horse battery"}' | member accessToken)
    ask POST "$(http 3)/v1/wallet/top-ups" '{"amount":5000,"currency":"USD","source":"tok_ok"}' \
        -H "Authorization: Bearer $token" -H "Idempotency-Key: top-up-$name" >/dev/null
    event=$(ask POST "$(http 1)/v1/events" '{"name":"A well for the village","currency":"USD"}' \
        -H "Authorization: Bearer $token" | member id)
    gift=$(ask POST "$(http 2)/v1/donations" '{"allocations":[{"eventId":"'$event'","amount":1250}],"currency":"USD","source":{"type":"wallet"}}' \
        -H "Authorization: Bearer $token" -H "Idempotency-Key: gift-$name")
    total=$(curl -sS --max-time 30 "$(http 3)/v1/events/$event/totals")
    case $total in
    *'"amount":1250'*) echo "$name has given 12.50 USD through node 2; node 3 shows the cause's total: $total" ;;
    *)
        echo "the first donation failed: $gift" >&2
        echo "the cause's total: $total" >&2
        exit 1
        ;;
    esac
}

# Creates the namespace, unless it exists, and reads from it through each gateway.
prepare_etcd() {
    local node answer
    "$bin/galactl" namespace show etcd >/dev/null 2>&1 || "$bin/galactl" namespace create etcd --key-metadata >/dev/null
    for node in 1 2 3; do
        answer=$(ask POST "http://$(etcd $node)/v3/kv/range" '{"key":"AA=="}' 2>&1) || true
        if [[ $answer != *'"revision"'* ]]; then
            echo "node $node does not serve the etcd gateway: $answer" >&2
            echo "if the nodes were already running, run make stop first" >&2
            exit 1
        fi
    done
}

# Otherwise the nodes would start, and then exit one by one.
refuse_site_data() {
    [ -e "$donated" ] || return 0
    echo "var/ holds the site's test donation, so it cannot run without the site: run make stop clean-data first" >&2
    exit 1
}

case ${1:-} in
start)
    has_site || refuse_site_data
    prepare
    if has_site; then start_sandbox; fi
    start_nodes
    wait_until_ready
    confirm_date
    if has_site; then
        first_donation
        touch "$donated"
        pages="mails and messages  http://$sandbox/outbox"
    else
        pages="console             $(http 1)/console/namespaces"
    fi
    if has_etcd; then
        prepare_etcd
        pages+=$'\n'"  etcd gateway        http://$(etcd 1)  http://$(etcd 2)  http://$(etcd 3)"
    fi
    "$bin/galactl" status
    cat <<EOT

  HTTP                $(http 1)  $(http 2)  $(http 3)
  $pages
  administrator       var/admin.json (name, password, token)
  logs                var/node1.log …
  look around         $as_administrator$bin/galactl status
  take the tour       make demo, in another terminal: each service with sample data
  see it survive      kill -9 \$(cat var/node2.pid), then go on; start it again with
                      $(command_line 2)
EOT
    if [ "${2:-}" = --background ]; then exit; fi
    echo "  Ctrl-C stops the cluster."
    trap 'stop; exit 0' INT TERM
    while true; do
        sleep 1 & wait $!
        note_pids
    done
    ;;
stop) stop ;;
clean)
    for node in 1 2 3; do if runs $node; then echo "node $node is running: run make stop first" >&2; exit 1; fi; done
    if [ -n "$(sandbox_pid)" ]; then echo "the sandbox is running: run make stop first" >&2; exit 1; fi
    rm -rf var
    ;;
*)
    usage
    exit 2
    ;;
esac

#!/bin/sh
# Usage: install.sh PROGRAMS OUTPUT KIND
# Runs the real scripts of one kind of installation, and moves what they write to OUTPUT: nodeN/etc for /etc/gala, and
# nodeN/data for /var/lib/gala. It needs root, and works in a private copy of this system that has no network but its own
# loopback.
#
#   package      `galactl setup` with Caddy and a live key
#   own-proxy    the same behind a proxy that node.json already lists
#   compose      the service `setup` of compose.yaml
#   kubernetes   new-cluster, and the init container of each pod
set -eu
programs=$(realpath "$1") output=$(realpath "$2") kind=$3
repository=$(realpath "$(dirname "$0")/../../..")

if [ $$ != 1 ]; then exec unshare --mount --net --pid --fork --kill-child sh "$(realpath "$0")" "$programs" "$output" "$kind"; fi
if [ "${4:-}" != inside ]; then
    mount -t tmpfs tmpfs /mnt
    mkdir /mnt/changes /mnt/work /mnt/root
    mount -t overlay -o lowerdir=/,upperdir=/mnt/changes,workdir=/mnt/work overlay /mnt/root
    mount -t proc proc /mnt/root/proc
    for folder in /dev /sys "$programs" "$output" "$repository"; do
        mkdir -p "/mnt/root$folder"
        mount --rbind "$folder" "/mnt/root$folder"
    done
    ip link set lo up
    exec chroot /mnt/root sh "$0" "$programs" "$output" "$kind" inside
fi

rm -rf /etc/gala /var/lib/gala /var/backups/gala /usr/libexec/gala /usr/share/gala
id gala >/dev/null 2>&1 || useradd --system gala
mkdir -p /usr/libexec/gala /usr/share/gala /var/lib/gala /var/backups/gala /run/units
ln -sf "$programs/gala" "$programs/galactl" /usr/local/bin
cd "$repository/cluster/package"
cp prepare backup /usr/libexec/gala
cp node.json new-cluster /usr/share/gala

# What the set-up needs of systemd, after the units in cluster/.
cat >/usr/local/bin/systemctl <<'SYSTEMCTL'
#!/bin/sh
for unit; do :; done
stop() { if [ -e "/run/units/$1" ]; then kill "$(cat "/run/units/$1")"; flock "/run/units/$1.lock" rm "/run/units/$1"; fi; }
start() { name=$1; shift; flock --no-fork "/run/units/$name.lock" "$@" >>"/run/units/$name.log" 2>&1 & echo $! >"/run/units/$name"; }
set -a
FIRST_START=
for file in /etc/gala/backup/settings; do if [ -e $file ]; then . $file; fi; done
case "$1 $unit" in
is-active*) [ -e "/run/units/$unit" ] ;;
is-enabled*) false ;;
stop*) stop "$unit" ;;
'restart gala')
    stop gala
    /usr/libexec/gala/prepare
    if [ -e /etc/gala/first-start ]; then . /etc/gala/first-start; rm /etc/gala/first-start; fi
    start gala gala --config /etc/gala/node.json $FIRST_START
    curl --silent --fail --retry 120 --retry-delay 1 --retry-all-errors http://127.0.0.1:7001/readyz
    ;;
'restart caddy') touch /run/units/caddy ;;
'restart gala-backup') /usr/libexec/gala/backup ;;
'restart gala-backup-follow') stop "$unit"; start "$unit" /usr/libexec/gala/backup follow ;;
esac
SYSTEMCTL
chmod +x /usr/local/bin/systemctl
export PATH=/usr/local/bin:$PATH
cd /root

echo '{"apiKey": "sk_live_trial", "callbackSecrets": ["whsec_trial"]}' >gateway.json
chmod 600 gateway.json

# The arguments are further options of the set-up.
set_up_package() {
    echo sk_live_trial >live.key
    echo 'correct horse battery' >admin.password
    chmod 600 live.key admin.password
    gala sandbox --listen 127.0.0.1:7201 --smtp 127.0.0.1:7225 --outbox outbox --directory gateway --secrets gateway.json &
    systemctl restart gala
    galactl setup --no-input --site give.example.test --skip-address-check "$@" \
        --email amelie-stored@example.org --mail-server 127.0.0.1:7225 --mail-user none \
        --stripe-key-file live.key --stripe-url http://127.0.0.1:7201 --currencies GBP \
        --admin amelie-stored --admin-name Amelie --admin-password-file admin.password \
        --backup /var/backups/gala --backup-key-copied
    for _ in $(seq 60); do
        if galactl backup verify /var/backups/gala --key-file /etc/gala/backup/key; then break; fi
        sleep 1
    done
    systemctl stop gala-backup-follow
    systemctl stop gala
    mkdir -p "$output/node1"
    mv /etc/gala "$output/node1/etc"
    mv /var/lib/gala "$output/node1/data"
    mv /var/backups/gala "$output/backups"
}

# The set-up only writes Caddy's files, because it does not check the address.
pretend_caddy() {
    mkdir -p /etc/caddy
    : >/etc/caddy/Caddyfile
    printf '#!/bin/sh\necho v2.8.0\n' >/usr/bin/caddy
    chmod +x /usr/bin/caddy
}

list_own_proxy() {
    /usr/libexec/gala/prepare
    sed -i 's/"listen": "127.0.0.1:7001"/&, "trustedProxies": ["127.0.0.1"]/' /etc/gala/node.json
}

# What docs/operating/containers.md adds, in the folder $1.
write_container_secrets() {
    mkdir -p "$1"
    cp gateway.json "$1"
    printf '{"linkKeys": ["%s"]}\n' "$(head -c 32 /dev/urandom | base64)" >"$1/notifications.json"
}

set_up_compose() {
    mkdir -p /etc/gala /settings/1 /settings/2 /settings/3 /data/1 /data/2 /data/3
    write_container_secrets /project/secrets
    cat >/project/settings.env <<'SETTINGS'
GALA_SITE_URL=https://give.example.test
GALA_GATEWAY_URL=http://127.0.0.1:7201
GALA_GATEWAY_SECRETS=/etc/gala/gateway.json
GALA_MAIL_URL=smtp://127.0.0.1:7225
GALA_MAIL_TLS=none
GALA_NOTIFICATIONS_SECRETS=/etc/gala/notifications.json
SETTINGS
    BACKUP_FOLDER=/mnt/backups sh "$repository/cluster/container/setup.sh"
    for node in 1 2 3; do
        mkdir -p "$output/node$node"
        mv /settings/$node "$output/node$node/etc"
    done
    mv /etc/gala "$output/operator"
}

set_up_kubernetes() {
    /usr/share/gala/new-cluster --directory /secrets --site gala-http gala-1.gala gala-2.gala gala-3.gala
    write_container_secrets /secrets/shared
    script=$(/usr/bin/python3 -c 'import sys, yaml
print(yaml.safe_load(sys.stdin)["spec"]["template"]["spec"]["initContainers"][0]["command"][-1])' \
        <"$repository/cluster/kubernetes/gala/statefulset.yaml")
    touch /var/lib/gala/first-start
    for node in 1 2 3; do
        mkdir -p /etc/gala "$output/node$node"
        NODE=$node sh -euc "$script"
        mv /etc/gala "$output/node$node/etc"
    done
    install -D -m 600 /secrets/admin.json "$output/operator/admin.json"
}

case $kind in
package) pretend_caddy; set_up_package --https caddy ;;
own-proxy) list_own_proxy; set_up_package --https own ;;
compose) set_up_compose ;;
kubernetes) set_up_kubernetes ;;
*) echo "install.sh: unknown kind $kind" >&2; exit 2 ;;
esac

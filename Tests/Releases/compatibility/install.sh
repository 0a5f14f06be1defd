#!/bin/sh
# Usage: install.sh PROGRAMS OUTPUT
# Runs the package's `galactl setup` and Compose's service `setup`, and copies what they write to OUTPUT/package and
# OUTPUT/compose. It needs root, and works in a private copy of this system that has no network but its own loopback.
set -eu
programs=$(realpath "$1") output=$(realpath "$2")
repository=$(realpath "$(dirname "$0")/../../..")

if [ $$ != 1 ]; then exec unshare --mount --net --pid --fork --kill-child sh "$(realpath "$0")" "$programs" "$output"; fi
if [ "${3:-}" != inside ]; then
    mount -t tmpfs tmpfs /mnt
    mkdir /mnt/changes /mnt/work /mnt/root
    mount -t overlay -o lowerdir=/,upperdir=/mnt/changes,workdir=/mnt/work overlay /mnt/root
    mount -t proc proc /mnt/root/proc
    for folder in /dev /sys "$programs" "$output" "$repository"; do
        mkdir -p "/mnt/root$folder"
        mount --rbind "$folder" "/mnt/root$folder"
    done
    ip link set lo up
    exec chroot /mnt/root sh "$0" "$programs" "$output" inside
fi

rm -rf /etc/gala /var/lib/gala /var/backups/gala /usr/libexec/gala /usr/share/gala
id gala >/dev/null 2>&1 || useradd --system gala
mkdir -p /usr/libexec/gala /usr/share/gala /var/lib/gala /run/units
ln -sf "$programs/gala" "$programs/galactl" /usr/local/bin
cd "$repository/cluster/package"
cp prepare backup verify /usr/libexec/gala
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
'restart gala-backup') /usr/libexec/gala/backup ;;
'restart gala-backup-follow') stop "$unit"; start "$unit" /usr/libexec/gala/backup follow ;;
esac
SYSTEMCTL
chmod +x /usr/local/bin/systemctl
export PATH=/usr/local/bin:$PATH
cd /root

echo sk_live_trial >live.key
echo 'correct horse battery' >admin.password
echo '{"apiKey": "sk_live_trial", "callbackSecrets": ["whsec_trial"]}' >gateway.json
chmod 600 live.key admin.password gateway.json
gala sandbox --listen 127.0.0.1:7201 --smtp 127.0.0.1:7225 --outbox outbox --directory gateway --secrets gateway.json &
systemctl restart gala
galactl setup --no-input --site give.example.test --https own --skip-address-check \
    --email amelie-stored@example.org --mail-server 127.0.0.1:7225 --mail-user none \
    --stripe-key-file live.key --stripe-url http://127.0.0.1:7201 --currencies GBP \
    --admin amelie-stored --admin-name Amelie --admin-password-file admin.password --backup-key-copied
for _ in $(seq 60); do
    if galactl backup verify /var/backups/gala --key-file /etc/gala/backup/key; then break; fi
    sleep 1
done
systemctl stop gala-backup-follow
systemctl stop gala
mkdir -p "$output/package/node1"
mv /etc/gala "$output/package/node1/etc"
mv /var/lib/gala "$output/package/node1/data"
mv /var/backups/gala "$output/package/backups"

# The volumes of compose.yaml, and the files that docs/operating/containers.md adds.
mkdir -p /project/secrets /etc/gala /var/backups/gala /settings/1 /settings/2 /settings/3 /data/1 /data/2 /data/3
cp gateway.json "$output/package/node1/etc/notifications.json" /project/secrets
cat >/project/settings.env <<'SETTINGS'
GALA_SITE_URL=https://give.example.test
GALA_GATEWAY_URL=http://127.0.0.1:7201
GALA_GATEWAY_SECRETS=/etc/gala/gateway.json
GALA_MAIL_URL=smtp://127.0.0.1:7225
GALA_MAIL_TLS=none
GALA_NOTIFICATIONS_SECRETS=/etc/gala/notifications.json
SETTINGS
sh "$repository/cluster/container/setup.sh"
for node in 1 2 3; do
    mkdir -p "$output/compose/node$node"
    mv /settings/$node "$output/compose/node$node/etc"
done
mv /etc/gala "$output/compose/operator"

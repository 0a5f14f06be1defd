#!/bin/sh
# The service `setup` of compose.yaml. It runs as root before the others, and fills their volumes.
#
#   (no argument)      creates the cluster if there has never been one, and hands out the secrets
#   restore [OPTION…]  creates a cluster that waits for a restore. The options are for `galactl backup restore-settings`
#   new                creates an empty cluster although the destination has backups
#   replace N          prepares a new node for the service nodeN, whose data is lost
set -eu
umask 077
destination=${BACKUP_DESTINATION:-/var/backups/gala}
key=/project/backup.key

fail() { echo "setup: $*" >&2; exit 1; }

random_digits() { od -An -v -tx1 -N"$1" /dev/urandom | tr -d ' \n'; }

# Root may have no rights on a network share.
as_backup_user() { setpriv --reuid gala --regid gala --clear-groups "$@"; }

has_cluster() {
    for path in /etc/gala/node.json /settings/*/node.json /data/*/log; do
        if [ -e "$path" ]; then return 0; fi
    done
    return 1
}

require_no_cluster() {
    if has_cluster; then fail "the volumes hold a cluster. 'docker compose down --volumes' deletes it"; fi
}

# Whoever has lost all volumes must not get an empty site unasked.
require_no_backup() {
    histories=$(as_backup_user galactl backup list "$destination" --output json) || fail "check the destination in .env"
    case $histories in *'"history"'*)
        fail "the volumes are empty, but $destination has backups. Run 'docker compose run --rm setup restore' to" \
            "restore them, or 'docker compose run --rm setup new' to begin an empty site"
        ;;
    esac
}

# The default folder is lost with this machine. A cluster that exists keeps its destination.
require_chosen_destination() {
    if [ -n "${BACKUP_FOLDER:-}${BACKUP_DESTINATION:-}" ] || ! grep -qs '"[rs]k_live_' /project/secrets/*; then return; fi
    fail "a site with a live key needs its backups on another machine: set BACKUP_FOLDER or BACKUP_DESTINATION in .env"
}

# Only this lets nodes begin without data.
create_cluster() {
    made=$(mktemp -d)/cluster
    /usr/share/gala/new-cluster --plain --directory "$made" "$@" node1 node2 node3 >/dev/null
    cp "$made/admin.json" /settings/1
    for node in 1 2 3; do
        cp "$made/$node"/* /settings/$node
        touch /data/$node/first-start
    done
    for file in admin.json ca.key ca.pem accounts.json token-keys.json node.json; do cp "$made/$file" /etc/gala; done
}

# Files that are next to compose.yaml win over those in the backup.
recover_settings() {
    [ -f $key ] || fail "put the backup's key next to compose.yaml, as backup.key"
    work=$(mktemp -d)
    cp $key "$work/key"
    chown -R gala:gala "$work"
    as_backup_user galactl backup restore-settings "$destination" --key-file "$work/key" --to "$work/saved" "$@" >/dev/null
    mkdir -p /project/secrets
    cd "$work/saved"
    for file in settings.env secrets/*; do
        if [ ! -f "$file" ] || [ -e "/project/$file" ]; then continue; fi
        cp "$file" "/project/$file"
        chown --reference /project "/project/$file"
        echo "Recovered $file."
    done
}

replace_node() {
    case $1 in [123]) ;; *) fail "replace needs the number of a service: 1, 2 or 3" ;; esac
    [ -e /etc/gala/ca.key ] || fail "the volume 'operator' has no ca.key for a new certificate: restore the backup instead"
    [ -z "$(ls -A "/data/$1")" ] || fail "the volume data$1 must be empty: remove it first"
    number=$(sed -n 's/^ *"id" *: *\([0-9][0-9]*\).*/\1/p' "/settings/$1/node.json")
    # The directory outlives this container, so that a repetition continues the same order.
    made=/settings/$1/replacement
    survivor=/settings/$(($1 % 3 + 1))
    galactl node replace "$number" --yes --installed --directory "$made" --security /etc/gala \
        --settings "$survivor" >/dev/null
    cp "$made"/node.* "$made"/ca.pem "$made"/accounts.json "$made"/token-keys.json "/settings/$1"
    rm -r "$made"
    echo "The service node$1 is ready to start, as a new node."
}

install_backup_key() {
    if [ ! -e $key ]; then
        if [ -e /etc/gala/backup/key ]; then cp /etc/gala/backup/key $key; else random_digits 32 >$key; fi
        chown --reference /project $key
        echo "Wrote backup.key. Keep a copy on another machine: without it, nobody can read the backup."
    elif [ -e /etc/gala/backup/key ] && ! cmp -s $key /etc/gala/backup/key; then
        replaced=backup.key.replaced-$(random_digits 4)
        cp /etc/gala/backup/key "/project/$replaced"
        chown --reference /project "/project/$replaced"
        echo "backup.key has changed. Earlier backups need the previous key, which is kept as $replaced."
    fi
    install -D -m 600 $key /etc/gala/backup/key
}

# /etc/gala/secrets has what the previous run has handed out. A node cannot start without the files of new-cluster, so
# those stay even if they came from there.
withdraw_deleted_secrets() {
    for file in /etc/gala/secrets/*; do
        name=${file##*/}
        case $name in node.* | ca.pem | accounts.json | token-keys.json) continue ;; esac
        if [ ! -f "/project/secrets/$name" ]; then rm -f /settings/*/"$name"; fi
    done
}

hand_out_secrets() {
    install_backup_key
    withdraw_deleted_secrets
    rm -rf /etc/gala/secrets /etc/gala/settings.env
    mkdir /etc/gala/secrets
    if [ -f /project/settings.env ]; then cp /project/settings.env /etc/gala; fi
    for file in /project/secrets/*; do
        [ -f "$file" ] || continue
        for folder in /etc/gala/secrets /settings/*; do install -m 600 "$file" "$folder"; done
    done
    chown -R gala:gala /etc/gala /settings
    chown gala:gala /data/*
}

# The folder keeps its owner.
open_destination() {
    if [ "$destination" != /var/backups/gala ] || as_backup_user test -w "$destination"; then return; fi
    { chgrp gala "$destination" && chmod g+rwx "$destination"; } || fail "the user 7001 must be able to write to BACKUP_FOLDER"
}

case $destination in
/var/backups/gala | s3://*) ;;
*) fail "BACKUP_DESTINATION must be s3://BUCKET/PREFIX. For a folder, set BACKUP_FOLDER instead" ;;
esac
open_destination

# The volume `operator` is lost, or the cluster is older than it.
if [ ! -e /etc/gala/node.json ] && has_cluster; then
    for file in admin.json ca.pem node.json; do
        cp /settings/1/$file /etc/gala || fail "the volumes have data, but no settings: restore the backup"
    done
fi

case ${1:-} in
'') if ! has_cluster; then require_chosen_destination; require_no_backup; create_cluster; fi ;;
new) require_no_cluster; require_chosen_destination; create_cluster ;;
restore) shift; require_no_cluster; recover_settings "$@"; create_cluster --restore --id "restored-$(random_digits 3)" ;;
replace) replace_node "${2:-}" ;;
*) fail "the command must be restore, new or replace, not $1" ;;
esac
hand_out_secrets

# Turns on backups to a folder.

# Lets the service write to a folder. With the "-", chat starts even if the disk is missing.
allow_folder() {
    local file=/etc/systemd/system/roost.service.d/backup.conf line="ReadWritePaths=\"-${1//%/%%}\""
    grep -qsxF "$line" $file && return
    install -d "${file%/*}"
    printf '\n[Unit]\nAfter=remote-fs.target\n[Service]\n%s\n' "$line" >>$file
    chmod 644 $file
    systemctl daemon-reload
}

# Prints the time of a cluster's last point in the archive of the settings, if it has one.
last_point() { as_node roost backup list | awk -v id="$1" '$1 == id { last = $3 } END { print last }'; }

# Creates the folder, or takes one that is empty or an archive. A network share may refuse root, so `roost` looks first.
prepare_folder() {
    local folder=$1 other
    case $folder/ in
        /home/* | /root/* | /tmp/* | /var/tmp/* | /run/* | /dev/*) fail "the service cannot use $folder; choose a folder under /mnt or /srv" 2 ;;
        "$data"/*) fail "$folder is inside the data directory, and would be lost with it" 2 ;;
    esac
    [ -d "${folder%/*}/" ] || fail "${folder%/*} does not exist; mount the disk or create it first" 2
    runuser -u roost -- test -w "$folder/clusters" && return
    if [ -d "$folder/clusters" ]; then
        fail "the user roost ($(id -u roost)) cannot write to the archive in $folder, which belongs to user $(stat -c %u "$folder/clusters").
If no other node uses it, run: chown -R roost: $folder"
    elif [ -e "$folder" ]; then
        other=$(runuser -u roost -- ls -A -I lost+found "$folder" 2>/dev/null || ls -A -I lost+found "$folder")
        [ -z "$other" ] || fail "$folder holds other files; name a new folder, such as $folder/roost" 2
    fi
    runuser -u roost -- test -w "$folder" || runuser -u roost -- mkdir -m 700 "$folder" 2>/dev/null ||
        install -d -m 700 -o roost -g roost "$folder"
    runuser -u roost -- test -w "$folder" || fail "the user roost cannot write to $folder; check the folders above it"
}

# wait_for_point CLUSTER EARLIER-LISTING
wait_for_point() {
    local cluster=$1 point faults seen=0 errors=0 round
    for ((round = 1; round <= 43200; round++)); do
        if point=$(last_point "$cluster" 2>/dev/null); then errors=0; else errors=$((errors + 1)); fi
        [[ $2 == *"$point"* ]] || return 0
        [ $errors -lt 15 ] || fail "cannot list the archive. Correct this, and run the command again:"$'\n'"$(last_point "$cluster" 2>&1)"
        systemctl is-active --quiet roost || fail "the node has stopped; see journalctl -u roost"
        # A fault from before the restart may take a moment to end.
        if faults=$(node_status | grep -E 'backup_(failing|differs)\]'); then seen=$((seen + 1)); else seen=0; fi
        if [ $seen -ge 10 ] && [[ $faults != *backup_failing* ]]; then
            echo "$faults"
            echo "This node is set up, but another one writes the backup. Give the others this key, and run the command there too."
            exit
        fi
        [ $seen -lt 10 ] || fail "there is no new restore point. Correct this, and run the command again:"$'\n'"$faults"
        ((round % 15)) || echo "Still waiting for the point. If you press Ctrl-C, the backup goes on."
        sleep 2
    done
    fail "there is no restore point after a day; see 'roost ctl backup status'"
}

set_up_backup() {
    [ $# = 1 ] || fail "$usage" 2
    [[ $1 == /* ]] || fail "'$1' is not a folder's full path. Mount a share first; for a bucket, see \"In a bucket\" in the manual" 2
    local folder key earlier cluster listed
    folder=$(realpath -m "$1") key=$(setting ROOST_BACKUP_KEY_FILE /etc/roost/backup.key) earlier=$(setting ROOST_BACKUP_TO)
    cd /
    require_bus
    prepare_folder "$folder"
    if runuser -u roost -- test -d "$folder/clusters"; then
        [ -e "$key" ] || fail "$folder holds an archive. Copy its key to $key, or name a new folder"
    elif [ ! -e "$key" ]; then
        roost key new --out "$key" >/dev/null
    fi
    chown roost: "$key"
    chmod 600 "$key"
    listed=$(runuser -u roost -- roost backup list --from "$folder" --key-file "$key" 2>&1) || fail "${listed#roost: }"
    ROOST_BACKUP_TO=$folder ROOST_BACKUP_KEY_FILE=$key roost config check >/dev/null
    cluster=$(node_status | status_field cluster) || true
    require_safe_restart

    allow_folder "$folder"
    write_settings "ROOST_BACKUP_TO=$folder" "ROOST_BACKUP_KEY_FILE=$key"
    # On a new machine, a restart would publish the empty workspace, and add it to the archive that is to be restored.
    if [[ $listed == *CLUSTER* && $listed != *"${cluster:-no cluster}"* ]] && { [ -z "$cluster" ] || ! has_had_account || has_no_account; }; then
        echo "The settings now name $folder, which holds a workspace. The node was not restarted. To restore it, run:"
        echo "  sudo roost-setup set-aside && sudo roost backup restore --data $data"
        return
    fi
    echo "Restarting the node, and waiting for the first restore point. The key is in $key."
    restart_node
    cluster=$(node_status | status_field cluster)
    # Every start is a write, and only a new point shows that the backup works now.
    wait_for_point "$cluster" "$listed"
    as_node roost backup verify --cluster "$cluster"
    [ "${earlier:-$folder}" = "$folder" ] || echo "The earlier archive, $earlier, gets no new points, and nothing expires it."
    if [ "$(stat -c %d "$folder")" = "$(stat -c %d "$data/")" ]; then
        echo "Warning: $folder is on the same file system as the data, so it does not survive the loss of that disk."
    fi
    echo "Backups are on. Without the key, nobody can restore them."
    echo "Store a copy of $key away from this machine now."
}

# Writes the file with which a machine joins this node's cluster. It is a compressed tar archive:
#   facts        the cluster's id, its seeds, this release and the time, as NAME=VALUE
#   cluster.key  the cluster key
#   roost.env    the settings that all nodes share
#   files/PATH   the files that those settings name

own_settings='^ROOST_(DATA|WORKSPACE_MARKER|PEER_\w+|SEEDS|ZONE|CLUSTER_KEY_FILE|PUBLIC_URL|METRICS_LISTEN|ACCESS_LOG|SHARDS)='

# Sets `file`, `address` and `zone`.
read_join_arguments() {
    file="" address="" zone=""
    while [ $# -gt 0 ]; do
        case $1 in
            --address=* | --zone=*) set -- "${1%%=*}" "${1#*=}" "${@:2}"; continue ;;
            --address | --zone)
                [ -n "${2:-}" ] || fail "$1 needs a value" 2
                [[ $2 != *[[:space:]]* ]] || fail "the value of $1 cannot contain spaces" 2
                printf -v "${1#--}" %s "$2"
                shift ;;
            -*) fail "$usage" 2 ;;
            *) [ -z "$file" ] || fail "$usage" 2; file=$(realpath -ms "$1") ;;
        esac
        shift
    done
    [ -n "$file" ] || fail "$usage" 2
    [ -z "$(setting ROOST_CONFIG)" ] || fail "move the settings of ROOST_CONFIG into $settings first" 2
    # In memory, because it holds keys.
    work=$(mktemp -d /run/roost-setup.XXXXXX)
    trap 'rm -rf "$work"' EXIT
    cd /
}

# Prints the settings that open the peer port at HOST[:PORT].
peer_settings() {
    local address=$1 any=0.0.0.0
    if [[ $address == *:*:* && $address != \[* ]]; then address="[$address]"; fi
    [[ $address =~ :[0-9]+$ ]] || address=$address:7400
    [[ $address =~ ^[0-9.:]+$ ]] || any=$(any_address)
    if is_loopback "$address" || is_wildcard "$address" || [[ $address == :* ]]; then
        fail "other machines cannot reach '$1'; give this machine's address with --address" 2
    fi
    echo "ROOST_PEER_LISTEN=$any:${address##*:}" "ROOST_PEER_ADVERTISE=$address" ${zone:+"ROOST_ZONE=$zone"}
}

release() { roost version | cut -d ' ' -f 2; }

# Restarts the node if its peer port is closed, or if the arguments change its address or zone.
open_peer_port() {
    local listen current changes
    listen=$(listener ROOST_PEER_LISTEN 7400)
    current=$(setting ROOST_PEER_ADVERTISE "$listen")
    if is_loopback "$listen" || is_loopback "$current"; then
        current=$(hostname -I | cut -d ' ' -f 1)
    elif [[ $current: == "${address:-$current}":* && ${zone:-$(setting ROOST_ZONE)} == "$(setting ROOST_ZONE)" ]]; then
        # An interrupted run may have written the settings without the restart.
        node_status | active_nodes | grep -xF "$current" >/dev/null && return
    fi
    changes=$(peer_settings "${address:-$current}")
    read -ra changes <<<"$changes"
    env "${changes[@]}" roost config check >/dev/null
    require_safe_restart
    write_settings "${changes[@]}"
    echo "Restarting the node to open TCP port ${changes[0]##*:}. In your firewall, allow it only for the other nodes."
    restart_node
    echo "They will reach this node at ${changes[1]#*=}. To choose another address, repeat this with --address."
}

# Prints the paths of the files that the settings name.
named_files() {
    local name providers
    for name in $(assignments | grep -oE '^(\w+_FILE|ROOST_(TLS_CERT|TLS_KEY|PROVIDERS))=' | tr -d =); do setting "$name"; done
    providers=$(setting ROOST_PROVIDERS)
    [ -z "$providers" ] || tr -d '\0\r\n\\' <"$providers" | grep -aoE '"metadata"\s*:\s*"/[^"]+' | sed 's/.*"//' || true
}

write_join_file() {
    local status seeds path secrets
    read_join_arguments "$@"
    [ -d "${file%/*}/" ] || fail "${file%/*} does not exist" 2
    [ ! -e "$file" ] || tar -tzf "$file" facts >/dev/null 2>&1 || fail "$file exists, and is not a join file" 2
    { systemctl is-active --quiet roost && wait_until_ready 60; } || fail "run this command on a node that is running and ready"
    open_peer_port
    for _ in {1..30}; do
        status=$(node_status) || fail "$status"
        seeds=$(active_nodes <<<"$status" | sort | paste -sd ,)
        # The status follows a new address within a moment.
        if [[ ,$seeds, == *",$(setting ROOST_PEER_ADVERTISE "$(listener ROOST_PEER_LISTEN 7400)"),"* ]]; then break; fi
        sleep 1
    done

    printf '%s\n' "CLUSTER=$(status_field cluster <<<"$status")" "SEEDS=$seeds" "RELEASE=$(release)" "TIME=$(date +%s)" \
        "ZONE=$(setting ROOST_ZONE)" >"$work/facts"
    cp "$(setting ROOST_CLUSTER_KEY_FILE /etc/roost/cluster.key)" "$work/cluster.key"
    assignments | sed -E "/$own_settings/d" >"$work/roost.env"
    mkdir "$work/files"
    secrets=("the cluster key")
    while read -r path; do
        # As the node's user, so that a file of that user cannot name one that only root may read.
        runuser -u roost -- cat "$path" | install -D -m 600 /dev/stdin "$work/files/$path"
        [ "$path" = "$(setting ROOST_CA_FILE)" ] || [ "$path" = "$(setting ROOST_TLS_CERT)" ] || secrets+=("$path")
    done < <(settings=$work/roost.env named_files | sort -u | grep .)
    mapfile -t -O ${#secrets[@]} secrets < <(
        grep -E '^\w*(PASSWORD|SECRET\w*|TOKEN|EAB_KEY)=|://[^/]*:[^/]*@' "$work/roost.env" | cut -d = -f 1 | sort -u
    )

    tar -C "$work" -czf "$work/join" facts cluster.key roost.env files
    # Whoever ran sudo must be able to copy it.
    install -T -m 600 -o "${SUDO_UID:-0}" -g "${SUDO_GID:-0}" "$work/join" "$file"
    echo "Wrote $file. Whoever has it can read all messages, so delete every copy afterwards. Its secrets are:"
    printf '  %s\n' "${secrets[@]}"
    echo "Copy it to each new machine, install the package there, and run: sudo roost-setup join ${file##*/}"
    [[ $seeds == *,* ]] || echo "Add two machines. Two nodes are less safe than one, because chat stops when either fails."
}

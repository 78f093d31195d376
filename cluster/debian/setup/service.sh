# Starts, stops and asks the node.

fail() {
    echo "roost-setup: $1" >&2
    exit "${2:-1}"
}

request() { curl --silent --show-error --fail-with-body --noproxy '*' --max-time 30 "$@"; }

# wait_for SECONDS CURL-ARGUMENTS...
wait_for() {
    local deadline=$((SECONDS + $1)) response
    until response=$(request "${@:2}" 2>&1); do
        if [ $SECONDS -ge $deadline ] || ! systemctl is-active --quiet roost; then
            echo "$response" >&2
            journalctl --unit roost --lines 10 --no-pager --output cat >&2
            return 1
        fi
        sleep 1
    done
}

# Prints a string field of the JSON object on standard input.
json_field() { sed -nE 's/.*"'"$1"'": ?"(([^"\\]|\\.)*)".*/\1/p' | sed -E 's/\\(["\\/])/\1/g'; }

# Runs a command with the node's user and settings. systemd reads them, so no secret is on a command line.
as_node() { systemd-run --quiet --pipe --wait --collect --uid=roost --property "EnvironmentFile=$settings" "$@" </dev/null; }

require_bus() { as_node true || fail "this command needs the system's D-Bus; install the package dbus, and start it"; }

node_status() { roost node status --data "$data" 2>&1; }

# Prints the word after a label of the status on standard input.
status_field() { sed -nE "/^(cluster [0-9a-f]{32}|shards [0-9])/s/(^|.*  )$1 (\S+).*/\2/p"; }

# Prints the peer addresses of the active nodes in the status on standard input.
active_nodes() { awk '$4 == "active" && $1 ~ /^[0-9a-f]+$/ { print $3 }'; }

# Requests a path from the client port. The connection stays on this machine, so any certificate will do.
ask_node() { request --insecure "$(client_scheme)://$(listener ROOST_LISTEN 8080)$1"; }

# A node without its certificate responds only on the port for metrics. wait_until_ready SECONDS
wait_until_ready() {
    if [ -n "$(setting ROOST_METRICS_LISTEN)" ]; then
        wait_for "$1" "http://$(listener ROOST_METRICS_LISTEN '')/ready"
    else
        wait_for "$1" --insecure "$(client_scheme)://$(listener ROOST_LISTEN 8080)/ready"
    fi
}

# One or two nodes always pause for a restart. More need not, unless another one is down.
require_safe_restart() {
    local status
    systemctl is-active --quiet roost && status=$(node_status) || return 0
    if [ "$(active_nodes <<<"$status" | wc -l)" -ge 3 ] && [ "$(status_field survives <<<"$status")" = nothing ]; then
        fail "a restart of this node would stop chat now; see 'roost node status'"
    fi
}

restart_node() {
    systemctl restart roost
    wait_until_ready 300 || fail "the node is not ready after its restart"
}

has_had_account() { [ -e "$(setting ROOST_WORKSPACE_MARKER /var/lib/roost-machine/workspace)" ]; }

# Whether the running node's workspace waits for its first account.
has_no_account() { [[ $(ask_node /auth/options 2>&1) =~ \"first_account\":\ ?true ]]; }

require_free_port() {
    if (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null; then
        fail "port $1 is in use; stop that server, or use it as a reverse proxy for Roost"
    fi
}

# Stops the node, and moves its data into a folder that a node and a restore ignore. It stays on the same volume.
set_aside() {
    local old contents=("$data/" -mindepth 1 -maxdepth 1 ! -name 'before-restore.*' ! -name lost+found)
    systemctl stop roost
    install -d -m 700 -o roost -g roost "$data"
    if [ -e "$data/roost-restore.incomplete" ]; then
        echo "The node is stopped. $data holds an unfinished restore, which 'roost backup restore' continues."
    elif [ -z "$(find "${contents[@]}")" ]; then
        echo "The node is stopped, and $data holds no workspace."
    else
        old=$(runuser -u roost -- mktemp -d "$data/before-restore.XXXXXX")
        # An interruption must not leave half of the data.
        (trap '' INT TERM HUP && find "${contents[@]}" -exec mv -t "$old" {} +)
        echo "The node is stopped. Its data is now in $old."
    fi
}

# Reads and writes the node's settings. A caller may point `settings` at another file.
settings=/etc/roost/roost.env

# Prints each assignment on one line. Like systemd, it accepts indentation, CRLF and continued lines.
assignments() {
    sed -E 's/^\xEF\xBB\xBF//; s/\r$//; /^\s*[#;]/d' "$settings" | sed -e :a -e '/[^\\]\\$/{N; s/\\\n//; ta' -e '}' |
        sed -nE 's/\s+$//; s/^\s*(\w+)\s*=\s*/\1=/p'
}

# The last assignment of a variable, without quotes. setting NAME [DEFAULT]
setting() { assignments | sed -n "s/^$1=//p" | tail -n 1 | tr -d "\"'" | grep . || echo "${2:-}"; }

# A name without a value is removed. write_settings NAME[=VALUE]...
write_settings() {
    local names=("${@%%=*}") new assignment
    new=$(mktemp "$settings.XXXXXX")
    cp --attributes-only --preserve=mode,ownership "$settings" "$new"
    (IFS='|' && sed -E -e "/^\s*(${names[*]})\s*=/d" -e "\$a\\" "$settings") >"$new"
    for assignment; do
        if [[ $assignment == *=* ]]; then printf '%s\n' "$assignment" >>"$new"; fi
    done
    sync "$new"
    mv "$new" "$settings"
}

# The address that listens on all interfaces.
any_address() { if grep -qs . /proc/net/if_inet6; then echo '[::]'; else echo 0.0.0.0; fi; }

# A listening address as HOST:PORT. listener NAME DEFAULT-PORT
listener() {
    local address
    address=$(setting "$1" "$2")
    if [[ $address == *:* ]]; then echo "$address"; else echo "127.0.0.1:$address"; fi
}

is_loopback() { [[ $1 =~ ^(127\.|localhost:|\[::1\]) ]]; }
is_wildcard() { [[ $1 =~ ^(0\.0\.0\.0|\[::\]): ]]; }
client_scheme() { if [ -n "$(setting ROOST_TLS_DOMAIN)$(setting ROOST_TLS_CERT)" ]; then echo https; else echo http; fi; }

# The cluster key, and the files that settings name, belong to the node's user.
install_secret() { install -m 600 -o roost -g roost "$1" "$2.new" && sync "$2.new" && mv "$2.new" "$2"; }

#!/usr/bin/env bash
# Keeps the network namespace of a NAT router open. When everything is ready, prints its pid and start time.
set -euo pipefail
ip link set lo up
echo 1 >/proc/sys/net/ipv4/ip_forward
nft -f - <<'RULES'
table ip router {
  chain forwarded_ports { type nat hook prerouting priority dstnat; }
  chain outgoing { type nat hook postrouting priority srcnat; oifname "wan" masquerade; }
  chain input { type filter hook input priority filter; iifname "wan" ct state new drop; }
  chain forward {
    type filter hook forward priority filter
    ct state invalid drop
    ct status dnat accept
    iifname "wan" ct state new drop
  }
}
RULES
read -r -a stat </proc/self/stat
echo "ready ${stat[0]} ${stat[21]}"
exec >&- 2>&- sleep infinity

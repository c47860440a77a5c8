/**
 * The nftables rules that handle DNS queries while swarmd's DNS server for containers does not listen: they drop
 * queries for a while, so that clients retry, and then answer with SERVFAIL. agent/network/dns/fallback.ts loads them.
 * Pure.
 */
import { limits } from '../../lib/limits.js';
import { NAME_SERVER_PORT } from './dns-rules.js';

export const FALLBACK_TABLE = 'ip swarm_names';

/**
 * The flags of a DNS message, in nftables notation: 16 bits at bit 80 of the transport header, after the UDP header and
 * the DNS id. Their first bit marks a reply.
 */
const DNS_FLAGS = '@th,80,16';
const IS_REPLY = '@th,80,1 1';
const SERVFAIL = '0x8182';

export const FALLBACK_REMOVAL_SCRIPT = `table ${FALLBACK_TABLE}\ndelete table ${FALLBACK_TABLE}\n`;

/**
 * The table runs after swarmd's main table, which decides who may send queries. "sw-*" are swarmd's bridges, and
 * containers send their queries to a bridge's gateway address. The chain `query` works as follows:
 * 1. `socket` matches if a socket would receive the packet. Then the DNS server is up, and nothing happens.
 * 2. The first query that finds no socket adds its gateway to the set `missed`, and to `awaited`, whose entries expire.
 *    Since a query starts the wait, this also works after a crash.
 * 3. While the gateway is in `awaited`, queries are dropped.
 * 4. After that, a UDP query is rewritten into a SERVFAIL reply, and `dup` sends it. UDP over IPv4 needs no checksum.
 */
export const FALLBACK_TABLE_SCRIPT = `${FALLBACK_REMOVAL_SCRIPT}table ${FALLBACK_TABLE} {
  set missed { type ipv4_addr; flags dynamic; }
  set awaited { type ipv4_addr; flags dynamic, timeout; timeout ${limits.name_server_wait_ms / 1000}s; }
  chain input {
    type filter hook input priority -5
    iifname "sw-*" udp dport ${NAME_SERVER_PORT} ct status dnat jump query
    iifname "sw-*" tcp dport ${NAME_SERVER_PORT} tcp flags & (syn | ack) == syn ct status dnat jump query
  }
  chain query {
    socket transparent 0 return
    ip daddr != @missed add @awaited { ip daddr } add @missed { ip daddr }
    ip daddr @awaited drop
    meta l4proto tcp return
    ${IS_REPLY} drop
    ip daddr set ct original ip saddr ip saddr set ct original ip daddr
    udp dport set udp sport udp sport set 53
    ${DNS_FLAGS} set ${SERVFAIL} udp checksum set 0
    dup to ip daddr drop
  }
}
`;

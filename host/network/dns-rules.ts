/**
 * The nftables rules and matches that send the DNS queries of containers to this node's DNS server, which resolves the
 * names of services. table.ts and agent/network/firewall.ts use them. They refer to three nftables sets: `bridges` has
 * the Linux bridges of the cluster's networks, `gateways` has each bridge with its gateway address, and `ranges` has
 * the addresses of standalone containers. Pure.
 */
import type { NodeNetwork } from '../../proto/gen/swarm/v1/NodeNetwork.js';

/**
 * The port at which our DNS server listens on each gateway. The kernel redirects queries for port 53 to it, so that
 * port 53 stays free for tasks and host programs that bind port 53 at all addresses. IANA has not assigned 335. It is
 * below 1024, so only root can take it while swarmd is stopped.
 */
export const NAME_SERVER_PORT = 335;

/** Returns the addresses at which our DNS server listens for these networks: their IPv4 gateways. */
export const listGateways = (networks: Iterable<NodeNetwork>): string[] =>
  [...networks].flatMap(({ ipam }) => ipam.flatMap(({ subnet, gateway }) => (subnet.includes(':') ? [] : gateway)));

const DNS_MATCH = 'meta l4proto { tcp, udp } th dport 53';

/** Redirects queries for a gateway to our name server. */
export const GATEWAY_DNS_RULE = `iifname . ip daddr @gateways ${DNS_MATCH} dnat ip to ip daddr : ${NAME_SERVER_PORT}`;

/**
 * Redirects the queries of standalone containers (`docker run`). Their engine's resolver would query the host's
 * servers, which do not know the cluster's DNS names.
 */
export const STANDALONE_DNS_RULE = `iifname @bridges ip saddr @ranges ${DNS_MATCH} redirect to :${NAME_SERVER_PORT}`;

/** Matches queries that these rules have redirected to our name server. */
export const REDIRECTED_QUERY_MATCH = `meta l4proto { tcp, udp } th dport ${NAME_SERVER_PORT}`;

/**
 * Matches queries for a resolver that the host runs at a separate loopback address, such as systemd-resolved at
 * 127.0.0.53. These queries must not go to a service that publishes port 53, because the host needs DNS to pull that
 * service's image.
 */
export const LOCAL_QUERY_MATCH = `ip daddr 127.0.0.2-127.255.255.255 ${DNS_MATCH}`;

/** Whether `LOCAL_QUERY_MATCH` matches this destination. */
export const isLocalResolver = (address: string, port: number): boolean =>
  port === 53 && address.startsWith('127.') && address !== '127.0.0.1';

/**
 * The names of the table, chains and firewall zones in the nftables and iptables rules that firewalld generates. They
 * are not a public interface of firewalld, so only this file depends on them.
 */

export const FIREWALLD_TABLE = 'firewalld';
/** The zone into which the Docker Engine puts all its bridges, whatever their names. */
export const ENGINE_ZONE = 'docker';

/**
 * Returns the zone of a zone's top-level input chain. The chain is named "filter_IN_public", "filter_IN_public_to_HOST"
 * since firewalld 2.5, or "IN_public" with the iptables backend.
 */
export const parseZoneChain = (chain: string): string | undefined =>
  /^(?:filter_)?IN_(?!policy_|allow-host-ipv6)(.+?)(?:_to_HOST)?$/.exec(chain)?.[1];

/** Whether the chain holds the services and ports of the zone. */
export const isAllowChain = (chain: string, zone: string): boolean =>
  chain.replace(/^filter_/, '') === `IN_${zone}_allow`;

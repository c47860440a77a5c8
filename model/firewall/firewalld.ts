/** The names in firewalld's rules. They are no interface of firewalld, so only this file knows them. */

export const FIREWALLD_TABLE = 'firewalld';
/** The engine puts its bridges there, whatever their names. */
export const ENGINE_ZONE = 'docker';

/**
 * Returns the zone whose input a chain begins to filter: `filter_IN_public`, from 2.5 on `filter_IN_public_to_HOST`,
 * and with the back end iptables `IN_public`.
 */
export const parseZoneChain = (chain: string): string | undefined =>
  /^(?:filter_)?IN_(?!policy_|allow-host-ipv6)(.+?)(?:_to_HOST)?$/.exec(chain)?.[1];

/** Whether the chain holds the services and ports of the zone. */
export const isAllowChain = (chain: string, zone: string): boolean =>
  chain.replace(/^filter_/, '') === `IN_${zone}_allow`;

/** The host firewalls (ufw, firewalld) in which we can open the ports between nodes. */
import { isIPv6 } from 'node:net';

export interface FirewallPorts {
  protocol: 'tcp' | 'udp';
  first: number;
  last: number;
}

export const ANYWHERE = 'any';

/** Allows one source address, or all if `from` is ANYWHERE. */
export interface FirewallRule extends FirewallPorts {
  from: string;
}

export interface FirewallDriver {
  name: string;
  /** A script that succeeds if the firewall is active. */
  isActiveScript: string;
  /** A script that prints the persistent rules. */
  listScript: string;
  /** Formats a rule as `listScript` prints it, and as `addScript` takes it. */
  formatRule(rule: FirewallRule): string;
  /** A script that adds its arguments as rules, both to the running firewall and persistently. It is idempotent. */
  addScript: string;
}

export const formatPortRange = ({ first, last }: FirewallPorts, dash = '-'): string =>
  first === last ? String(first) : `${first}${dash}${last}`;

const UFW: FirewallDriver = {
  name: 'ufw',
  isActiveScript: `ufw status | grep -q '^Status: active'`,
  listScript: 'ufw show added',
  formatRule: (rule) =>
    rule.from === ANYWHERE
      ? `allow ${formatPortRange(rule, ':')}/${rule.protocol}`
      : `allow from ${rule.from} to any port ${formatPortRange(rule, ':')} proto ${rule.protocol}`,
  addScript: 'for rule; do ufw $rule comment swarm-ts || exit; done',
};

const formatSource = ({ from }: FirewallRule): string =>
  from === ANYWHERE ? '' : `family="ipv${isIPv6(from) ? 6 : 4}" source address="${from}" `;

const FIREWALLD: FirewallDriver = {
  name: 'firewalld',
  isActiveScript: 'firewall-cmd --quiet --state',
  listScript: 'firewall-cmd --permanent --list-rich-rules',
  formatRule: (rule) =>
    `rule ${formatSource(rule)}port port="${formatPortRange(rule)}" protocol="${rule.protocol}" accept`,
  // Adds the rules to the default zone and to the active zones of firewalld, since another node's packets may arrive in
  // any of them. A reload would drop Docker's rules, so each rule is added twice: to the running and to the permanent
  // configuration. The default zone's permanent rules, which `listScript` reads, are written last.
  addScript: `for rule; do shift; set -- "$@" "--add-rich-rule=$rule"; done
default=$(firewall-cmd --get-default-zone) || exit
for zone in $(firewall-cmd --get-active-zones | sed -n 's/^\\([^ ]\\+\\).*/\\1/p' | grep -vx -e docker -e trusted -e "$default") "$default"; do
  firewall-cmd --zone="$zone" "$@" && firewall-cmd --permanent --zone="$zone" "$@" || exit
done`,
};

export const FIREWALLS = [UFW, FIREWALLD];

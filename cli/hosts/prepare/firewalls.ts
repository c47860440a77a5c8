/** The host firewalls (ufw, firewalld) in which we can open the ports between nodes. */
import { isIPv6 } from 'node:net';

export interface Ports {
  protocol: 'tcp' | 'udp';
  first: number;
  last: number;
}

export const ANYWHERE = 'any';

/** Allows one source address, or all if `from` is ANYWHERE. */
export interface Rule extends Ports {
  from: string;
}

export interface Firewall {
  name: string;
  /** A script that succeeds if the firewall is active. */
  isActive: string;
  /** A script that prints the persistent rules. */
  list: string;
  /** Formats a rule as `listScript` prints it, and as `addScript` takes it. */
  spelled(rule: Rule): string;
  /** A script that adds its arguments as rules, both to the running firewall and persistently. It is idempotent. */
  add: string;
}

export const rangeOf = ({ first, last }: Ports, dash = '-'): string =>
  first === last ? String(first) : `${first}${dash}${last}`;

const UFW: Firewall = {
  name: 'ufw',
  isActive: `ufw status | grep -q '^Status: active'`,
  list: 'ufw show added',
  spelled: (rule) =>
    rule.from === ANYWHERE
      ? `allow ${rangeOf(rule, ':')}/${rule.protocol}`
      : `allow from ${rule.from} to any port ${rangeOf(rule, ':')} proto ${rule.protocol}`,
  add: 'for rule; do ufw $rule comment swarm-ts || exit; done',
};

const sourceOf = ({ from }: Rule): string =>
  from === ANYWHERE ? '' : `family="ipv${isIPv6(from) ? 6 : 4}" source address="${from}" `;

const FIREWALLD: Firewall = {
  name: 'firewalld',
  isActive: 'firewall-cmd --quiet --state',
  list: 'firewall-cmd --permanent --list-rich-rules',
  spelled: (rule) => `rule ${sourceOf(rule)}port port="${rangeOf(rule)}" protocol="${rule.protocol}" accept`,
  // A node's packets may arrive in any zone. A reload would drop the engine's rules, so each rule is added twice: to
  // the running and to the permanent configuration. The default zone's permanent rules, which `listScript` reads, are
  // written last.
  add: `for rule; do shift; set -- "$@" "--add-rich-rule=$rule"; done
default=$(firewall-cmd --get-default-zone) || exit
for zone in $(firewall-cmd --get-active-zones | sed -n 's/^\\([^ ]\\+\\).*/\\1/p' | grep -vx -e docker -e trusted -e "$default") "$default"; do
  firewall-cmd --zone="$zone" "$@" && firewall-cmd --permanent --zone="$zone" "$@" || exit
done`,
};

export const FIREWALLS = [UFW, FIREWALLD];

/** Determines a node's SSH address. */
import { isIPv6 } from 'node:net';
import type { Node } from '../../proto/types.js';
import type { SshAddress } from '../remote/ssh.js';

/** The node label that holds the node's SSH address, such as "ssh://deploy@10.0.0.2:2222". */
export const SSH_LABEL = 'swarm-ts.ssh';

/**
 * Returns the address in the node's label. Without the label, uses the IP address that the managers see, with the user
 * and port of `defaults`.
 */
export function getSshAddress(
  { spec, status }: Node,
  defaults: Pick<SshAddress, 'user' | 'port'> = { user: 'root' },
): string {
  const host = isIPv6(status.addr) ? `[${status.addr}]` : status.addr;
  const [user, port] = [
    defaults.user === undefined ? '' : `${defaults.user}@`,
    defaults.port === undefined ? '' : `:${defaults.port}`,
  ];
  return spec.labels[SSH_LABEL] || `ssh://${user}${host}${port}`;
}

/** How a node is reached by SSH. */
import { isIPv6 } from 'node:net';
import type { Node } from '../../proto/types.js';
import type { SshAddress } from '../remote/ssh.js';

/** Label of a node with its address, such as "ssh://deploy@10.0.0.2:2222". */
export const SSH_LABEL = 'swarm-ts.ssh';

/**
 * Returns the address in a node's label. Without one, the node is expected at the address that the managers see, with
 * the user and port of `like`, or else as root.
 */
export function sshAddressOf(
  { spec, status }: Node,
  like: Pick<SshAddress, 'user' | 'port'> = { user: 'root' },
): string {
  const host = isIPv6(status.addr) ? `[${status.addr}]` : status.addr;
  const [user, port] = [like.user === undefined ? '' : `${like.user}@`, like.port === undefined ? '' : `:${like.port}`];
  return spec.labels[SSH_LABEL] || `ssh://${user}${host}${port}`;
}

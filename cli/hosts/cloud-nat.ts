/**
 * Detects a 1:1 NAT in front of a new swarm's first manager, as at EC2, Google Cloud and Azure, by looking at the
 * user's own SSH connection.
 */
import { isIP } from 'node:net';
import { ignoreSwarmError } from '../../lib/errors.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { isPrivateAddress } from '../../model/dns/addresses.js';
import { DATA_PATH_PORT_DEFAULT, getWireguardPort } from '../../model/network/encryption.js';
import { parseAddr } from '../../proto/rpc/address.js';
import type { SshHost } from '../remote/ssh.js';

const isPublic = (address: string): boolean => isIP(address) !== 0 && !isPrivateAddress(address);

interface NatCheckInput {
  /** The manager's advertised address, as HOST:PORT. */
  advertised: string;
  /** The UDP port of overlay networks. 0 means the default port. */
  dataPathPort: number;
  /** Undefined if the command runs on the manager's host. */
  ssh: Pick<SshHost, 'address' | 'run'> | undefined;
  env: Readonly<Record<string, string | undefined>>;
}

/**
 * Returns a warning if the user has reached the host at a public address, while the host only sees and advertises a
 * private one. `$SSH_CONNECTION` is "CLIENT_IP CLIENT_PORT SERVER_IP SERVER_PORT".
 */
export async function listNatWarnings({ advertised, dataPathPort, ssh, env }: NatCheckInput): Promise<string[]> {
  const { host, port } = parseAddr(advertised);
  if (!isPrivateAddress(host)) return [];
  const connection = ssh ? await readSshConnection(ssh) : (env['SSH_CONNECTION'] ?? '');
  const [client = '', , serverAddress = ''] = connection.split(' ');
  const dialed = ssh?.address.host ?? '';
  // There is a NAT if the user has dialed a public address, while the SSH server sees a private one. If the user dialed
  // a host name, we do not know its address, and check the client's address instead: a client with a public address
  // cannot have dialed a private one.
  if (!isPrivateAddress(serverAddress) || !isPublic(isIP(dialed) ? dialed : client)) return [];
  const swarm = ssh ? `swarm -H ${shellQuote(ssh.address.text)}` : 'swarm';
  const address = isIP(dialed) ? dialed : 'PUBLIC_ADDRESS';
  const udpPort = getWireguardPort(dataPathPort || DATA_PATH_PORT_DEFAULT);
  return [
    `this host is behind NAT, and advertises its private address ${host}, so only hosts in its own network can join. ` +
      `For hosts elsewhere, run "${swarm} leave --force", repeat this command with "--advertise-addr ${address}", ` +
      `and open TCP ${port} and UDP ${udpPort} in the provider's firewall. The public address must be static`,
  ];
}

/** Returns "" on errors: the swarm already exists at this point, so a broken connection must not fail the command. */
async function readSshConnection(ssh: Pick<SshHost, 'run'>): Promise<string> {
  return (await ssh.run('echo "$SSH_CONNECTION"').catch(ignoreSwarmError))?.stdout ?? '';
}

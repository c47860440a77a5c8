import { collect } from '../../lib/listing.js';
import { someOf } from '../../lib/some-of.js';
import type { ClusterAccess } from '../cluster-access.js';
import { canEncrypt, isEncrypted } from '../network/encryption.js';
import { nodeName } from '../node/name.js';
import type { Proposal } from './proposal.js';

/** Warns about new encrypted networks if some nodes cannot encrypt, and so cannot run tasks in them. */
export async function encryptionWarnings(
  { networks = [] }: Pick<Proposal, 'networks'>,
  { cluster, call }: ClusterAccess<'listNodes'>,
): Promise<string[]> {
  const encrypted = networks.filter((spec) => isEncrypted({ options: spec.driver_config?.options ?? {} }));
  if (encrypted.length === 0) return [];
  const nodes = await collect((await cluster.listNodes({ filters: {} }, call)).nodes);
  const unable = nodes.filter(({ description }) => !canEncrypt(description)).map(nodeName);
  if (unable.length === 0) return [];
  const so =
    unable.length === nodes.length
      ? 'no node can encrypt, so no task in it will start'
      : `its tasks will not run on ${someOf(unable)}, which cannot encrypt`;
  return encrypted.map(({ name }) => `network ${name}: ${so} ("swarm check" on a node says what it lacks)`);
}

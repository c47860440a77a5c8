import { collectItems } from '../../lib/listing.js';
import { formatShortList } from '../../lib/short-list.js';
import type { ClusterAccess } from '../cluster-access.js';
import { canEncrypt, isEncrypted } from '../network/encryption.js';
import { getNodeName } from '../node/name.js';
import type { ProposedChanges } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

/** Warns about new encrypted networks if some nodes cannot encrypt, and so cannot run tasks in them. */
export async function listEncryptionWarnings(
  { networks = [] }: Pick<ProposedChanges, 'networks'>,
  { cluster, call }: ClusterAccess<'listNodes'>,
): Promise<Warning[]> {
  const encrypted = networks.filter((spec) => isEncrypted({ options: spec.driver_config?.options ?? {} }));
  if (encrypted.length === 0) return [];
  const nodes = await collectItems((await cluster.listNodes({ filters: {} }, call)).nodes);
  const unable = nodes.filter(({ description }) => !canEncrypt(description)).map(getNodeName);
  if (unable.length === 0) return [];
  const consequence =
    unable.length === nodes.length
      ? 'no node can encrypt, so no task in it will start'
      : `its tasks will not run on ${formatShortList(unable)}, which cannot encrypt`;
  return encrypted.map(({ name }) =>
    createWarning(
      'node_cannot_encrypt',
      `network ${name}: ${consequence} ("swarm check" on a node says what it lacks)`,
    ),
  );
}

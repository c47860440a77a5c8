/** The built-in target in the form of any other, and its keys. It is not stored, so no user can see or remove it. */
import { createHmac } from 'node:crypto';
import { makesDefaultBackups } from '../../../../model/stack/backup.js';
import { BUILT_IN_TARGET } from '../../../../model/volume/built-in.js';
import type { ResticRepository } from '../../../../model/volume/calls/backup.js';
import { isUnknownRepository } from '../../../../model/volume/held.js';
import { makeBackupTarget } from '../../../../proto/objects.js';
import type { BackupTarget, HeldRepository } from '../../../../proto/types.js';
import { resolveBackupTarget } from '../../../rules/objects/resolve.js';
import type { StoreChange, StoreView } from '../../../store/types.js';

const SUBJECT_SUFFIX_LENGTH = 20;

const computeHmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();

/**
 * The first key follows from that of the root CA, so that managers find it again in a backup from before the first
 * repository. Returns undefined if only an external CA has that key.
 */
function findBackupKey(view: StoreView): Buffer | undefined {
  const cluster = view.cluster();
  if (cluster && cluster.backup_key.length > 0) return cluster.backup_key;
  return cluster?.root_ca.key.length ? computeHmac(cluster.root_ca.key, `backups of ${cluster.id}`) : undefined;
}

/** Returns the write that stores the key, so that it outlasts a rotation of the root CA. */
export function planBackupKey(view: StoreView, createSpare?: () => Buffer): StoreChange[] {
  const cluster = view.cluster();
  if (!cluster || cluster.backup_key.length > 0) return [];
  const spare = createSpare?.();
  const backup_key = findBackupKey(view) ?? spare;
  return backup_key ? [{ action: 'update', kind: 'cluster', object: { ...cluster, backup_key } }] : [];
}

const deriveBytes = (view: StoreView, purpose: string): Buffer =>
  computeHmac(findBackupKey(view) ?? Buffer.alloc(0), purpose);

const deriveSecret = (view: StoreView, purpose: string): string => deriveBytes(view, purpose).toString('base64url');

/** The id of a repository ends in this. So the name of its folder tells managers whose it is, but not its holder. */
export const computeSubjectSuffix = (view: StoreView, subject: string): string =>
  deriveBytes(view, `subject ${subject}`).toString('hex').slice(0, SUBJECT_SUFFIX_LENGTH);

export const getSubjectSuffix = (id: string): string => id.slice(-SUBJECT_SUFFIX_LENGTH);

/** Returns the unknown folders whose names say that they have backups of the subject. */
export function listUnknownFolders(view: StoreView, subject: string): HeldRepository[] {
  const unknown = [...view.heldRepositories.values()].filter(isUnknownRepository);
  return unknown.filter(({ id }) => getSubjectSuffix(id) === computeSubjectSuffix(view, subject));
}

/** It has no password, since each of its repositories has its own. */
export const buildBuiltInTarget = (view: StoreView): BackupTarget =>
  makeBackupTarget({
    id: BUILT_IN_TARGET,
    spec: { name: BUILT_IN_TARGET, address: BUILT_IN_TARGET },
    recovery_keys: [deriveSecret(view, 'backup sets')],
  });

/** Finds a user's target, or the built-in one. */
export const findAnyTarget = (view: StoreView, name: string): BackupTarget | undefined =>
  name === BUILT_IN_TARGET ? buildBuiltInTarget(view) : view.backupTargets.byName(name);

/** Returns the users' targets, and the built-in one if it has backups or may get some. */
export const listAllTargets = (view: StoreView): BackupTarget[] => [
  ...view.backupTargets.values(),
  ...(makesDefaultBackups(view.cluster()) || view.heldRepositories.size > 0 ? [buildBuiltInTarget(view)] : []),
];

/** Throws NOT_FOUND. */
export const resolveAnyTarget = (view: StoreView, ref: string): BackupTarget =>
  ref === BUILT_IN_TARGET ? buildBuiltInTarget(view) : resolveBackupTarget(view, ref);

export const isBuiltInRepository = ({ target }: ResticRepository): boolean => target.name === BUILT_IN_TARGET;

/** Returns the repository as a node needs it: with its holder, and with the one password that opens it. */
export function toHeldRepository(view: StoreView, { id, node_id, volume_id }: HeldRepository): ResticRepository {
  const credentials = { password: deriveSecret(view, `repository ${id}`) };
  return {
    target: makeBackupTarget({ spec: { ...buildBuiltInTarget(view).spec, credentials } }).spec,
    clusterId: view.cluster()?.id ?? '',
    volumeId: volume_id,
    held: { id, nodeId: node_id },
  };
}

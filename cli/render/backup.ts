/**
 * Messages about backups of the managers' state, and about restoring or rebuilding a cluster. A backup is "sealed" if
 * it is encrypted with the swarm's unlock key. `facts` is the backup's metadata, in which `index` is the raft index of
 * the saved state.
 */
import { formatCount } from '../../lib/format.js';
import type { ClusterBackupFile } from '../../proto/backup-file.js';

/** Describes a backup for the user. The digest has its own line, for scripts. */
export function describeBackup({ header, digest }: ClusterBackupFile, headline: string, extraLines = ''): string {
  const { cluster, created, index, version, contents } = header;
  const counts = [
    formatCount(contents.nodes, 'node'),
    formatCount(contents.services, 'service'),
    formatCount(contents.tasks, 'task'),
    formatCount(contents.secrets, 'secret'),
    formatCount(contents.configs, 'config'),
  ];
  return (
    `${headline}\n` +
    ` Swarm:    ${cluster}, as of ${created} (index ${index}, swarm-ts ${version})\n` +
    ` Contents: ${counts.join(', ')}, the root CA with its key, the join tokens\n` +
    extraLines +
    `sha256:${digest}\n`
  );
}

/**
 * Returns the line that says whether a restore needs an unlock key. `isUnlocked` is true if the user gave a key that
 * opens the backup.
 */
export function formatSealLine({ header }: ClusterBackupFile, isUnlocked: boolean): string {
  const key = header.workerCopy ? 'recovery key' : 'unlock key';
  const sealed = isUnlocked
    ? `yes. This ${key} opens it.`
    : `yes. To restore it, you need the ${key} that was valid when it was made.`;
  return ` Sealed:   ${header.sealed ? sealed : 'no'}\n`;
}

export function describeSecrecy({ header }: ClusterBackupFile): string {
  return header.sealed
    ? 'It is sealed with the present unlock key. You need that key to restore it: store it somewhere else.'
    : 'It has the key of the root CA, and all secrets. Whoever reads it can take over the swarm: keep it secret.';
}

/**
 * Returns what `restore` and `--force-new-cluster` say about the other managers. `total` is the number of managers in
 * the old cluster.
 */
export function describeFormerManagers(names: readonly string[], total: number): string {
  if (names.length === 0) return '';
  return (
    `These managers are workers now:\n${names.map((name) => `  ${name}\n`).join('')}` +
    'Services that are bound to managers (node.role==manager) still run on them until you promote or demote them.\n' +
    describeSplitBrainRisk(names, Math.floor(total / 2) + 1)
  );
}

/**
 * Returns what `restore` says about the other managers. Their number may have changed since the backup, and with it the
 * quorum that can continue the old cluster.
 */
export function describeFormerManagersOfBackup(names: readonly string[], total: number): string {
  return (
    describeFormerManagers(names, total) +
    'That is as of the backup. If the managers have changed since, one old manager alone may continue the old swarm, ' +
    `also one that the backup does not have. On every old manager, run ${FORGET_CLUSTER_COMMAND} before swarmd starts.\n`
  );
}

/**
 * Removes the old cluster's state from a manager, but keeps the node, which becomes a worker and keeps its containers.
 * If the whole state folder were removed, the host would no longer be a node, and its containers would run alongside
 * their replacements.
 */
const FORGET_CLUSTER_COMMAND = '"rm -r /var/lib/swarm/raft"';

/** `majority` is the number of old managers that can continue the old cluster without the others. */
function describeSplitBrainRisk(names: readonly string[], majority: number): string {
  if (names.length < majority) return 'If one of them comes back, it becomes a worker.\n';
  const isOneEnough = majority === 1;
  return (
    (isOneEnough
      ? `WARNING: if ${names.join(' or ')} starts again, it continues`
      : `One that comes back by itself becomes a worker. But if ${majority} of them come back together, they continue`) +
    ' the old swarm beside this one, and services run twice. ' +
    `Before swarmd starts there, run ${FORGET_CLUSTER_COMMAND}. Where it runs already, stop it first.\n`
  );
}

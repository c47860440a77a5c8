/**
 * Gives a PostgreSQL that has outgrown the method `freeze` base backups instead. Each has the WAL that it needs, so there
 * is no archive, and nothing in the database is changed.
 */
import { MINUTE } from '../../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { POSTGRES } from '../../../../lib/programs.js';
import { recognizeContainerServer } from '../../../../model/directories/servers.js';
import { STANDALONE_BASE_BACKUPS_LEVEL } from '../../../../model/features/levels.js';
import { cleanPath } from '../../../../model/host-paths/entries.js';
import { isBuiltIn } from '../../../../model/volume/built-in.js';
import { formatRecordName, listRecordMounts } from '../../../../model/volume/host-folder.js';
import type { Mount, Task, Volume } from '../../../../proto/types.js';
import { explainVolumeCopyDenial } from '../../../rules/objects/containers.js';
import { getNodeLevel } from '../../../rules/objects/levels.js';
import type { StoreView } from '../../../store/types.js';
import { findServingTask, getTaskContainerId, type BackupPlan } from '../backup-plan.js';
import { toFreezeVolume, type RoundContext } from '../freeze-round.js';
import {
  EXIT_NOT_READY,
  LOCATE_DATA_SCRIPT,
  STANDALONE_BASE_BACKUP_SCRIPT,
  toShellCommand,
} from '../postgres/scripts.js';

/**
 * Returns the plan with a base backup as its source if the volume needs one, or with the reason why it cannot get one.
 * Throws BACKUP_IMPOSSIBLE if a database that has had base backups does not answer.
 */
export async function planBaseBackupIfOutgrown(
  context: RoundContext,
  volume: Volume,
  plan: BackupPlan,
): Promise<BackupPlan> {
  const { view, callNode, signal } = context;
  const database = isBuiltIn(plan.policy) ? findDatabase(view, volume) : undefined;
  if (!database || !(await needsBaseBackup(context, volume))) return plan;
  const denial = explainVolumeCopyDenial(view, volume.name);
  if (denial) return { ...plan, baseBackupObstacle: `it runs a command in the container, but ${denial}` };
  const containerId = getTaskContainerId(database.task);
  const command = toShellCommand(LOCATE_DATA_SCRIPT, cleanPath(database.mount.target));
  const request = { containerId, command, input: '', timeoutMs: limits.backup_hook_ms };
  const { code, output } = await callNode(volume.node_id, 'archive-command', request, { signal });
  // A restart of the database is no reason to make a private copy again.
  if (code === EXIT_NOT_READY && volume.backup_status.has_base_backups)
    throw swarmError('BACKUP_IMPOSSIBLE', { name: formatRecordName(volume), why: output });
  if (code !== 0) return { ...plan, baseBackupObstacle: output || 'no shell script runs in its container' };
  const source = { containerId, command: toShellCommand(STANDALONE_BASE_BACKUP_SCRIPT), base: { path: output.trim() } };
  return { ...plan, pass: { source: { kind: 'base', ...source } } };
}

/** Returns the task of a PostgreSQL that sees the whole volume. */
function findDatabase(view: StoreView, volume: Volume): { task: Task; mount: Mount } | undefined {
  const isWhole = ({ source, read_only, volume_options }: Mount): boolean =>
    !read_only && !volume_options?.subpath && (!volume.host_folder || cleanPath(source) === volume.host_folder.path);
  return volume.services
    .flatMap((service) => findServingTask(view, volume, service) ?? [])
    .filter(({ spec }) => recognizeContainerServer(spec.container_spec)?.kind === POSTGRES)
    .flatMap((task) => listRecordMounts(task, volume).flatMap((mount) => (isWhole(mount) ? { task, mount } : [])))[0];
}

/** Any node may be chosen to list the backups, or to restore one. A node that is down may never return. */
const canAllNodesRestore = ({ nodes }: StoreView): boolean =>
  Iterator.from(nodes.values()).every(
    (node) => node.status.state === 'down' || getNodeLevel(node) >= STANDALONE_BASE_BACKUPS_LEVEL,
  );

/** A quiet hour does not bring a database back to the freeze, since its private copy would have to be made anew. */
async function needsBaseBackup({ view, callNode, signal }: RoundContext, volume: Volume): Promise<boolean> {
  const { has_base_backups, skip } = volume.backup_status;
  if (has_base_backups) return true;
  if (!canAllNodesRestore(view)) return false;
  if (skip && skip.cause !== 'no_image') return true;
  const request = { volume: toFreezeVolume(volume), period: limits.default_backup_minutes * MINUTE };
  try {
    const { bytes } = await callNode(volume.node_id, 'freeze-measure', request, { signal });
    return bytes > limits.freeze_database_bytes_max;
  } catch (error) {
    // The round meets the failure again, and can tell whose fault it is.
    if (signal.aborted || !(error instanceof SwarmError)) throw error;
    return false;
  }
}

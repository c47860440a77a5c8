/** The steps that a backup set needs only for the built-in target. */
import { getErrorMessage, hasCode, SwarmError } from '../../../lib/errors.js';
import { formatBackupSetRepositoryId } from '../../../model/stack/backup.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { HeldRepository, Volume } from '../../../proto/types.js';
import { placeRepositories } from '../../data/backups/built-in/place.js';
import { listCurrentRepositories } from '../../data/backups/built-in/records.js';
import { findActiveSkip, withSkip } from '../../data/backups/built-in/skips.js';
import { toHeldRepository } from '../../data/backups/built-in/target.js';
import { isNodeUp } from '../../data/backups/nodes.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreView } from '../../store/types.js';
import { listBackupSetVolumes } from './contents.js';
import { planSkipReview } from './default-schedule.js';
import type { StackOperationRun } from './stack-run.js';

export const lacksRepository = (view: StoreView, { id, policy }: Volume): boolean =>
  isBuiltIn(policy.backup) && listCurrentRepositories(view, id).length === 0;

/** Gives the set and its volumes their repositories. A set that somebody waits for tries all skipped volumes again. */
export async function prepareDefaultSet(execution: StackOperationRun): Promise<void> {
  const { view, stack, options, signal } = execution;
  const isScheduled = execution.operation.automatic;
  const planReview = () =>
    planSkipReview(execution.context.view, stack, isScheduled ? execution.context.now : Infinity);
  if (planReview().length > 0) await execution.advance(() => ({ changes: planReview() }));
  const volumes = listBackupSetVolumes(view, stack);
  await placeRepositories({ ...options, signal }, { stack, volumes, withSets: true, isScheduled });
  await skipWithoutImage(
    execution,
    volumes.filter((volume) => !findActiveSkip(volume)),
  );
}

/** Tries restic on the nodes that have not run it for this stack yet, before any task is frozen for nothing. */
async function skipWithoutImage(execution: StackOperationRun, volumes: readonly Volume[]): Promise<void> {
  const { view, stack, options } = execution;
  const findUnused = (subject: string) => listCurrentRepositories(view, subject).find(({ is_created }) => !is_created);
  const skip = (lacking: readonly Volume[], message: string): Promise<void> =>
    execution.advance(() => ({
      changes: lacking
        .flatMap(({ id }) => view.volumes.get(id) ?? [])
        .map((volume) => buildVolumeUpdate(withSkip(volume, { cause: 'no_image', message }, execution.context.now))),
    }));
  const ofSets = findUnused(formatBackupSetRepositoryId(stack));
  const onLeader =
    ofSets && volumes.length > 0 ? await explainMissingImage(execution, options.nodeId, ofSets) : undefined;
  if (onLeader !== undefined) return skip(volumes, onLeader);
  for (const [nodeId, onNode] of Map.groupBy(volumes, ({ node_id }) => node_id)) {
    const [record] = onNode.flatMap(({ id }) => findUnused(id) ?? []);
    if (!record || !isNodeUp(view, nodeId) || (ofSets && nodeId === options.nodeId)) continue;
    const message = await explainMissingImage(execution, nodeId, record);
    if (message !== undefined) await skip(onNode, message);
  }
}

/** Any other failure is left to the backup, which can tell whose fault it is. */
async function explainMissingImage(
  { view, options, signal }: StackOperationRun,
  nodeId: string,
  record: HeldRepository,
): Promise<string | undefined> {
  try {
    await options.callNode(
      nodeId,
      'backup-list',
      { repository: toHeldRepository(view, record), isOnlyHeld: true },
      { signal },
    );
    return undefined;
  } catch (error) {
    if (signal.aborted || !(error instanceof SwarmError)) throw error;
    return hasCode(error, 'RESTIC_IMAGE') ? getErrorMessage(error) : undefined;
  }
}

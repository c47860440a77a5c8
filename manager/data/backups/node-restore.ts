/**
 * Serves `swarm node restore`. It begins an ordinary restore for each volume of the lost nodes, all in one transaction,
 * so that the leader finishes them whatever happens to the command.
 */
import { type Clock } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { formatDockerBytes } from '../../../lib/human.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { isBeingRestored } from '../../../model/volume/activity.js';
import { listRecoveryOptions } from '../../../model/volume/doubts.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { findJointBackup } from '../../../model/volume/joint-backup.js';
import {
  describeWorstLoss,
  findLaterConversion,
  planLostData,
  predatesRecovery,
} from '../../../model/volume/lost-data.js';
import { awaitsFolderOfVolumeNode } from '../../../model/volume/lost-folders.js';
import { selectNewestBackups } from '../../../model/volume/secondary-backups.js';
import { truncateToSecond } from '../../../model/volume/spans.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { RestoreNodesRequest } from '../../../proto/gen/swarm/v1/RestoreNodesRequest.js';
import type { RestoreNodesResponse } from '../../../proto/gen/swarm/v1/RestoreNodesResponse.js';
import type { BackupChoice, Volume } from '../../../proto/types.js';
import { getNodeName, resolveNode } from '../../rules/objects/resolve.js';
import type { ReconcileContext } from '../../rules/tasks/plan.js';
import { checkNoDownWriters, describeDownWriters } from '../../rules/volumes/down-writers.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import { buildVolumeUpdate, withOperation } from '../../rules/volumes/operation.js';
import { withIdleServices } from '../../rules/volumes/records.js';
import { createStoreDraft } from '../../store/draft.js';
import type { Store, StoreView } from '../../store/types.js';
import { findNewestTargetName } from './choice.js';
import { chooseRestoreTargetNode, isNodeGone } from './nodes.js';

export async function restoreNodes(
  { store, clock, random }: { store: Store; clock: Clock; random: Random },
  request: RestoreNodesRequest,
): Promise<RestoreNodesResponse> {
  const plan = (view: StoreView): NodeRestorePlan =>
    planNodeRestore({ view, now: clock.now(), newId: () => generateId(random) }, request.refs);
  let { response } = plan(store.view);
  if (request.dry_run) return response;
  await store.update((view) => {
    const current = plan(view);
    response = current.response;
    if (!request.replace) for (const volume of current.records) checkNoDownWriters(view, volume);
    return current.records.map(buildVolumeUpdate);
  });
  return response;
}

interface NodeRestorePlan {
  /** With their new operations. */
  records: Volume[];
  response: RestoreNodesResponse;
}

export function planNodeRestore({ view, now, newId }: ReconcileContext, refs: readonly string[]): NodeRestorePlan {
  const { volumes, stacks, others } = planLostData(resolveLostNodes(view, refs), view, now);
  const records: Volume[] = [];
  const response: RestoreNodesResponse = {
    volumes: [],
    stacks: stacks.map((lost) => ({
      stack: lost.stack,
      set: lost.set,
      reason: lost.reason,
      loss: describeWorstLoss([lost]),
    })),
    skipped: others.filter((volume) => !isBeingRestored(volume)).map((volume) => explainOmission(view, volume, now)),
    // The risk is the host's, so one sentence for each node tells it.
    writers: [...Map.groupBy(volumes, ({ volume }) => volume.node_id).values()].flatMap((onNode) =>
      onNode.flatMap(({ volume }) => describeDownWriters(view, volume) ?? []).slice(0, 1),
    ),
    warnings: stacks.flatMap(({ stack }) => describeSuspectSet(view, stack)),
  };
  // The volumes of one task must get the same node, so each choice sees the earlier ones.
  const draft = createStoreDraft(view);
  for (const lost of volumes) {
    const volume = withIdleServices(view, lost.volume);
    try {
      const { id: node_id } = chooseRestoreTargetNode(draft, volume);
      const input = { id: newId(), kind: 'restore', node_id, backup: chooseLastBackup(view, volume) } as const;
      const record = withOperation({ view: draft, now }, volume, 'restore', input);
      draft.volumes.put(record);
      records.push(record);
      response.volumes.push({ volume: record, node: formatNodeName(view, node_id), loss: describeWorstLoss([lost]) });
      response.warnings.push(...describeSuspectBackup(selectNewestBackups(volume, view.nodes)));
      const conversion = findLaterConversion(volume, lost.age, view);
      if (conversion !== undefined) response.warnings.push(`${conversion}. No set can take the whole stack back`);
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      response.skipped.push(getErrorMessage(error));
    }
  }
  return { records, response };
}

/** A removed node is known only by the id in its volumes' records. Throws NOT_FOUND and NODE_NOT_LOST. */
function resolveLostNodes(view: StoreView, refs: readonly string[]): string[] {
  const removed = [...view.volumes.values()]
    .filter(({ node_id, in_use }) => in_use && node_id !== '' && !view.nodes.get(node_id))
    .map(({ node_id }) => node_id);
  if (refs.length === 0) {
    if (removed.length > 0) return removed;
    throw swarmError('USAGE', { why: 'no removed node has left data behind. Name the node that is down' });
  }
  return refs.map((ref) => {
    if (removed.includes(ref)) return ref;
    const node = resolveLostNode(view, ref);
    if (!isNodeGone(view, node.id)) throw swarmError('NODE_NOT_LOST', { node: getNodeName(node) });
    return node.id;
  });
}

/** A host that was installed anew has joined under the name of its lost node. */
function resolveLostNode(view: StoreView, ref: string): ReturnType<typeof resolveNode> {
  const [only, another] = [...view.nodes.values()].filter(
    (node) => getNodeName(node) === ref && isNodeGone(view, node.id),
  );
  return only && !another ? only : resolveNode(view, ref);
}

/**
 * Names the backup that the record knows, whose age the user was told. A host that is lost during a set may have
 * confirmed a later backup of only some of its volumes.
 */
function chooseLastBackup(view: StoreView, record: Volume): BackupChoice {
  const volume = selectNewestBackups(record, view.nodes);
  const target = findNewestTargetName(view, record);
  const { restored, archive, suspect, last_snapshot } = volume.backup_status;
  if (restored) return restored;
  // A database goes to the end of its WAL. After a recovery of the managers, the record may lack many backups.
  if (!suspect && (archive || predatesRecovery(volume, view))) return makeBackupChoice({ target });
  return makeBackupChoice({ target, snapshot: findJointBackup(volume, view)?.snapshot ?? last_snapshot });
}

/** Data may have shrunk on purpose, and only its owner knows. */
function describeSuspectBackup(volume: Volume): string[] {
  const { suspect, restored } = volume.backup_status;
  if (!suspect || restored) return [];
  const command = `swarm volume restore --snapshot ${suspect.snapshot.slice(0, 8)} ${shellQuote(volume.id)}`;
  return [
    `${formatRecordName(volume)} also has a newer backup of ${truncateToSecond(suspect.began_at)}, which is suspect, since it has only ${formatDockerBytes(suspect.bytes)}. To get that one, use "${command}"`,
  ];
}

function describeSuspectSet(view: StoreView, stack: string): string[] {
  const record = view.stackBackups.get(stack);
  const suspect = record?.secondary?.status.suspect ?? record?.status.suspect;
  if (!suspect) return [];
  const command = `swarm stack restore --set ${suspect.snapshot} ${shellQuote(stack)}`;
  return [
    `the stack ${stack} also has a newer set of ${truncateToSecond(suspect.began_at)}, which is suspect. To get that one, use "${command}"`,
  ];
}

function explainOmission(view: StoreView, volume: Volume, now: number): string {
  const steps = awaitsFolderOfVolumeNode(volume, view)
    ? 'first remove the node, which also has a folder of its tasks'
    : listRecoveryOptions(volume, view, { now }).join(', or ');
  return `the volume ${formatRecordName(volume)} is not restored. To end the wait of its tasks, ${steps}`;
}

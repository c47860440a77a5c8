/**
 * The health rules for the data of local volumes, which can have copies on several nodes. `listVolumeDoubts` returns
 * the reasons to be unsure where a volume's current data is, and there is one rule for each kind of reason. A volume is
 * split if another copy may have data that the copy in use lacks.
 */
import { HOUR, parseTime } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Volume } from '../../proto/types.js';
import { getHostPathState } from '../host-paths/entries.js';
import { getNodeName } from '../node/name.js';
import { describeAutomaticRestore } from '../volume/backup-age.js';
import { resolveOnLossPolicy } from '../volume/binding.js';
import { mayLackData } from '../volume/copies.js';
import { listDoubtKinds, listVolumeDoubts, type DoubtKind } from '../volume/doubts.js';
import { createNodeNameLookup } from '../volume/refs.js';
import { formatStrayDataAdvice, listStrayData, describeStrayData } from '../volume/shadows.js';
import type { HealthContext, HealthFinding, HealthView } from './problem.js';
import { adviseOnAwaitedNodes } from './remedies.js';

const TITLES: Record<DoubtKind, string> = {
  unanswered: 'waits for nodes that may have its data',
  replaced: 'waits for the node with its latest copy',
  missing: 'has lost its data',
  bypassed: 'is used by no task of its service',
  split: 'is split',
};

/**
 * Returns the rule for one kind of doubt. TITLES says what each kind means. A split is reported as a failover if the
 * other copy is just a database's former primary (`mayLackData` is then false).
 */
export const createDataLocationRule =
  (kind: DoubtKind) =>
  (volume: Volume, context: HealthContext): HealthFinding | undefined => {
    const { view, now } = context;
    if (!listDoubtKinds(volume).includes(kind)) return undefined;
    const adviseOnLostNodes = (nodeIds: readonly string[]) => adviseOnAwaitedNodes(nodeIds, context);
    const doubts = listVolumeDoubts(volume, view, { ...context, adviseOnLostNodes });
    const doubt = doubts.find((candidate) => candidate.kind === kind);
    if (!doubt || (kind === 'split' && isSplitOnlyByRequestedRestore(volume, view))) return undefined;
    const splitTimes = volume.copies.flatMap(
      ({ state, since }) => (kind === 'split' && state === 'split' && since) || [],
    );
    const since = splitTimes.sort()[0] ?? volume.updated_at;
    const { text, advice } = doubt;
    const description = kind === 'split' && !mayLackData(volume) ? 'has failed over' : TITLES[kind];
    return { title: `volume ${volume.id} ${description}`, text, advice, since: since ? parseTime(since) : now };
  };

/**
 * A user who restores a lost node's volume has chosen, and can compare nothing until that node returns. The node's own
 * problem says what to do.
 */
const isSplitOnlyByRequestedRestore = ({ copies, standby, backup_status }: Volume, { nodes }: HealthView): boolean =>
  !standby &&
  !backup_status.automatic_restore &&
  copies
    .filter(({ state }) => state === 'split')
    .every(({ cause, node_id }) => cause === 'lost' && nodes.get(node_id)?.status.state === 'down');

/**
 * Finds a split that is critical. It is not urgent if no service uses the volume, if its tasks may start with an empty
 * volume after the loss of its node, or if the other copy is just a database's former primary (`mayLackData` is then
 * false).
 */
export const findCriticalSplit = (volume: Volume, context: HealthContext): HealthFinding | undefined =>
  volume.in_use && mayLackData(volume) && resolveOnLossPolicy(volume, context.view.cluster()) !== 'empty'
    ? createDataLocationRule('split')(volume, context)
    : findSplitFolder(volume, context);

/** Finds a host that has returned with the files of a folder that was restored elsewhere meanwhile. */
function findSplitFolder(volume: Volume, { view }: HealthContext): HealthFinding | undefined {
  const { host_folder: folder, node_id, in_use } = volume;
  if (!folder?.is_written || folder.former_host === '' || !in_use) return undefined;
  const { path, former_host: former } = folder;
  const hasOwnFiles = (node: Node): boolean => {
    const { content, shared } = getHostPathState(node, path);
    return !shared && (content === 'files' || content === 'file');
  };
  const returned = [...view.nodes.values()].find(
    (node) => getNodeName(node) === former && node.id !== node_id && node.status.state === 'ready' && hasOwnFiles(node),
  );
  if (!returned) return undefined;
  const current = createNodeNameLookup(view).get(node_id) ?? node_id;
  const title = `folder ${path} is split`;
  return {
    title,
    text: `${title}: ${former} may have writes that the restored folder on ${current} lacks`,
    advice: `Compare the two, and copy what you need to ${current}. Then rename the folder on ${former}: mv ${shellQuote(path)} ${shellQuote(`${path}.lost`)}`,
    since: parseTime(volume.updated_at),
  };
}

/** Long enough for every alert channel. Nothing is left to decide, so the problem ends by itself. */
const RESTORE_REPORTED_FOR = HOUR;

/** Finds an automatic restore that no split reports, since the lost node had been removed. */
export function findRecentRestore(volume: Volume, { now }: HealthContext): HealthFinding | undefined {
  const { automatic_restore: restore } = volume.backup_status;
  if (!restore?.is_node_removed || now - parseTime(restore.ended_at) >= RESTORE_REPORTED_FOR) return undefined;
  const title = `volume ${volume.id} was restored automatically`;
  return {
    title,
    text: `${title}, since its node was removed. ${describeAutomaticRestore(volume)}`,
    advice: 'Check whether you need the later writes. Only the disk of the removed host has them',
    since: parseTime(restore.ended_at),
    isUnrelatedToChange: true,
  };
}

/**
 * Finds a named volume that gets no data, because the image declares a VOLUME inside its mount point, so that the data
 * goes to an anonymous volume (stray data).
 */
export function findShadowedVolume(
  { id, name, node_id }: Volume,
  { view, now }: HealthContext,
): HealthFinding | undefined {
  const node = view.nodes.get(node_id);
  if (!node || node.status.state === 'down') return undefined;
  const tasks = [...view.tasks.byNode(node_id)].filter(
    ({ status, anonymous_volumes }) => anonymous_volumes.length > 0 && status.state === 'running',
  );
  const shadowingData = listStrayData(name, tasks).find(({ isShadow }) => isShadow);
  if (!shadowingData) return undefined;
  const title = `volume ${id} does not get its service's data`;
  return {
    title,
    text: describeStrayData(shadowingData, name),
    advice: formatStrayDataAdvice(shadowingData, name, getNodeName(node)),
    since: now,
  };
}

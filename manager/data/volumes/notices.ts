/**
 * Decides which "marks" and "notices" a node's copies of volumes must have. A copy that another has replaced loses its
 * mark, and gets a notice that names that successor. Pure.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { isRelocating } from '../../../model/volume/activity.js';
import type { NodeCallRequest } from '../../../model/volume/calls/calls.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import { hasBoundServices, isReturnedTrueCopy } from '../../../model/volume/copies.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { CopySuccessor, Volume, VolumeCopy } from '../../../proto/types.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import { getSettledTime, isTrueCopyReplaced, type VolumeSurveyAnswer } from './survey-answer.js';

export type MarkRequest = NodeCallRequest<'volume-mark'>;

/**
 * Returns the copies that must have a notice in place of a mark. A copy that a survey has discovered (cause `found`),
 * or has seen changed after it became stale (`written`), stays as it is until a user has decided. So does the true copy
 * itself, if its host has left and returned under another node id. No task mounts a copy that was set aside.
 */
export function listCopiesToUnmark(volume: Volume): VolumeCopy[] {
  if (volume.survey !== 'done' || isRelocating(volume)) return [];
  const isReplaced = ({ state, cause }: VolumeCopy): boolean =>
    state === 'stale' || (state === 'split' && cause !== 'found' && cause !== 'written');
  return volume.copies.filter((copy) => copy.name === '' && isReplaced(copy) && !isReturnedTrueCopy(volume, copy));
}

/** Returns the notice that a replaced copy must have. It follows the true copy through later moves. */
export const buildNotice = (view: StoreView, { node_id, mark }: Volume, copy: VolumeCopy): CopySuccessor => ({
  node: view.nodes.get(node_id) ? formatNodeName(view, node_id) : '',
  mark,
  since: copy.since,
  settled_at: copy.state === 'stale' && copy.since !== '' ? formatRfc3339(getSettledTime(copy)) : '',
});

/**
 * Returns the changes to the node's marks and notices. Each request names the mark that it replaces, so a delayed
 * request cannot undo a user's choice.
 */
export function listMarkRequests(
  view: StoreView,
  volumes: readonly Volume[],
  { nodeId, found }: VolumeSurveyAnswer,
  newMark: () => string,
): MarkRequest[] {
  return volumes.flatMap((volume): MarkRequest | [] => {
    const finding = found.get(volume.name);
    if (finding?.mark === undefined) return [];
    const markedFinding = { ...finding, mark: finding.mark };
    if (volume.node_id === nodeId) return planTrueCopyMark(view, volume, markedFinding, newMark) ?? [];
    const copy = listCopiesToUnmark(volume).find(({ node_id }) => node_id === nodeId);
    const isTrueForOthers = volumes.some(({ name, node_id }) => name === volume.name && node_id === nodeId);
    return (copy && !isTrueForOthers && planNotice(view, volume, copy, markedFinding)) || [];
  });
}

type MarkedFinding = VolumeFinding & { mark: string };

/** Marks a true copy that has no mark, and removes the notice from a copy that is the true one again. */
function planTrueCopyMark(
  view: StoreView,
  volume: Volume,
  finding: MarkedFinding,
  newMark: () => string,
): MarkRequest | undefined {
  const { name, mark, has_data, missing, survey } = volume;
  if (missing !== 'present' || survey !== 'done') return undefined;
  // A move writes its notice before its commit.
  if (finding.notice && (isRelocating(volume) || isTrueCopyReplaced(view, volume, finding))) return undefined;
  if (has_data && hasBoundServices(volume) && mark === '' && finding.mark === '')
    return { name, mark: newMark(), replaces: '' };
  return finding.notice && { name, mark: finding.mark, replaces: finding.mark };
}

function planNotice(
  view: StoreView,
  volume: Volume,
  copy: VolumeCopy,
  finding: MarkedFinding,
): MarkRequest | undefined {
  const { mark, notice: present, empty } = finding;
  // With a mark that the record does not know, the copy may just have been chosen by a user.
  if (mark === '' ? empty : mark !== copy.mark && !present) return undefined;
  const wanted = buildNotice(view, volume, copy);
  // If the successor is gone from the swarm, the notice may be all that still names it.
  const notice = wanted.node === '' && present ? present : wanted;
  return mark === '' && isSameMessage(notice, present)
    ? undefined
    : { name: volume.name, mark: '', replaces: mark, notice };
}

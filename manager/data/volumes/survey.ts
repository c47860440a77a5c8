/**
 * Several nodes may have a local volume of the same name. This file evaluates a "survey", in which the nodes report
 * whether they have it, to decide which copy is the true copy. Other copies with data become "split". A volume's
 * `survey` is 'due' if one is requested, and 'after_recovery' if the managers were restored from a backup. Each copy
 * may have a "mark": an id beside its files, which for a database contains an epoch that rises with each new primary.
 * Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import { hasBoundServices, markSplit, withTrueCopy } from '../../../model/volume/copies.js';
import { parseMarkEpoch } from '../../../model/volume/marks.js';
import {
  awaitsSuccessor,
  isNamedSuccessor,
  listReplacedCopies,
  withPredecessorsSettled,
} from '../../../model/volume/successors.js';
import type { Node, Volume, VolumeCopy } from '../../../proto/types.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { StoreView } from '../../store/types.js';
import {
  getFinding,
  isUnclaimed,
  suitsAnyService,
  applySurveyAnswer,
  type VolumeSurveyAnswer,
} from './survey-answer.js';

export const canBeSurveyed = ({ status }: Node): boolean => status.state === 'ready';

/**
 * Returns the nodes to ask: those with a known copy, or all nodes if one may have data that the cluster store does not
 * know.
 */
export function listNodesToSurvey(view: StoreView, volume: Volume): string[] {
  const mayBeAnywhere = volume.survey === 'after_recovery' || (volume.survey === 'due' && volume.services.length > 0);
  const known = [volume.node_id, ...volume.copies.map(({ node_id }) => node_id)];
  return [...view.nodes.values()]
    .filter((node) => canBeSurveyed(node) && (mayBeAnywhere || known.includes(node.id)))
    .map(({ id }) => id);
}

export interface SurveyRound {
  answers: readonly VolumeSurveyAnswer[];
  /** An RFC 3339 time. */
  now: string;
  /** Whether nodes have had enough time to reconnect to the manager after the managers were restored from a backup. */
  isLate: boolean;
}

/** Returns the record after a round of the survey. The survey is still open if the record has `awaited_nodes`. */
export function applySurveyRound(view: StoreView, stored: Volume, round: SurveyRound): Volume {
  const { answers, now } = round;
  // The volume has never had data (`generation` is 0). Its record was only kept for the result of a restore or of a
  // restore test.
  if (stored.generation === 0 && !stored.in_use && stored.survey === 'done') return { ...stored, history: [] };
  const volume = answers.reduce((each, answer) => applySurveyAnswer(view, each, answer, now), stored);
  const recoveredAt = view.cluster()?.recovered_at ?? '';
  const spansSeveralRounds = stored.survey === 'after_recovery' || stored.awaited_nodes.length > 0;
  const newCopies = volume.copies.filter((copy) => isNewlyFound(copy, spansSeveralRounds ? recoveredAt : now));
  const awaited_nodes = listAwaitedNodes(view, volume, newCopies, round);
  if (awaited_nodes.length > 0) return { ...volume, awaited_nodes };
  const done: Volume = { ...volume, survey: 'done', awaited_nodes };
  const getNodeReport = (id: string) => getFinding(view, volume, answers.find(({ nodeId }) => nodeId === id)?.found);
  const listCandidates = (copies: readonly VolumeCopy[]): CandidateCopy[] =>
    copies.flatMap(({ node_id: nodeId }) => {
      const finding = getNodeReport(nodeId);
      return finding && !finding.notice ? [{ ...finding, nodeId }] : [];
    });
  if (awaitsSuccessor(volume))
    return withSuccessorAsTrueCopy(
      view,
      done,
      listCandidates(volume.copies.filter((copy) => isNewlyFound(copy, ''))),
      now,
    );
  const candidates = listCandidates(newCopies);
  if (volume.node_id === '') {
    const isUsable = ({ nodeId }: Pick<VolumeSurveyAnswer, 'nodeId'>): boolean => suitsAnyService(view, volume, nodeId);
    /**
     * A node reports the volume as `shared`: it has a driver, so other nodes may reach its data, and it needs no true
     * copy.
     */
    const has_driver = answers.some(
      (answer) => getNodeReport(answer.nodeId)?.shared && isUsable(answer) && isUnclaimed(view, volume, answer.nodeId),
    );
    const usable = candidates.filter((candidate) => isUsable(candidate) || stored.survey === 'after_recovery');
    return has_driver ? { ...done, has_driver } : withNewestAsTrueCopy({ ...done, has_driver }, usable, now);
  }
  const hasAnswered = answers.some(({ nodeId }) => nodeId === volume.node_id) || !view.nodes.get(volume.node_id);
  if (stored.survey !== 'after_recovery' || !hasAnswered) return done;
  // A copy loses its mark when another copy replaces it. So among the marked copies, the true copy is the one with the
  // highest epoch, or else the one that has changed last. If the node of the recorded true copy no longer has the
  // volume (`missing` is not 'present'), the time of that copy counts as -1, which is older than any other.
  const trueCopyModified = (volume.missing === 'present' ? getNodeReport(volume.node_id)?.modified : undefined) ?? -1;
  const isNewerThanTrueCopy = ({ mark, modified }: CandidateCopy): boolean =>
    (mark !== '' || volume.mark === '') &&
    (parseMarkEpoch(mark) - parseMarkEpoch(volume.mark) || modified - trueCopyModified) > 0;
  return withNewestAsTrueCopy(done, candidates.filter(isNewerThanTrueCopy), now);
}

/**
 * Whether a survey since `time` has discovered the copy, or has found that it was written to. A copy has a `name` only
 * if it was set aside under another volume name, and such a copy does not count.
 */
const isNewlyFound = ({ state, cause, name, since }: VolumeCopy, time: string): boolean =>
  state === 'split' && (cause === 'found' || cause === 'written') && name === '' && since >= time;

/**
 * Returns the nodes whose answers are still needed. A cluster store that was restored from a backup lacks later moves,
 * restores and volumes. Any node may then have the data, so the survey waits for each, however long it is down.
 */
function listAwaitedNodes(
  view: StoreView,
  volume: Volume,
  newCopies: readonly VolumeCopy[],
  round: SurveyRound,
): string[] {
  /**
   * Services depend on this volume's data, and their policy for a lost node (`x-on-loss`) does not let them start on an
   * empty volume.
   */
  const mustWaitForData = hasBoundServices(volume) && resolveOnLossPolicy(volume, view.cluster()) !== 'empty';
  // The cluster lists the nodes that have not reported their volumes since the managers were last restored. Another
  // loop (node-surveyor.ts) may take a node off that list without updating this volume, so the volume's own list counts
  // too.
  const listedNodeIds = [...(view.cluster()?.unsurveyed_nodes ?? []), ...volume.awaited_nodes];
  const unsurveyed = [...listedNodeIds, ...newCopies.map(({ node_id }) => node_id)];
  const isNeeded = ({ id, status }: Node): boolean => {
    if (id === view.cluster()?.lost_manager_id) return false;
    if (volume.survey !== 'after_recovery') return mustWaitForData && volume.node_id === '' && unsurveyed.includes(id);
    return mustWaitForData || (status.state !== 'down' && !round.isLate);
  };
  if (volume.survey === 'done' || volume.has_driver) return [];
  const answered = new Set(round.answers.map(({ nodeId }) => nodeId));
  return [...view.nodes.values()].flatMap((node) => (!answered.has(node.id) && isNeeded(node) ? node.id : [])).sort();
}

type CandidateCopy = VolumeFinding & { nodeId: string };

/**
 * Makes the successor of the replaced copies the true copy, if it is among the candidates. A notice may name a copy that
 * was itself replaced later, so a marked copy that has changed since the last notice counts too.
 */
function withSuccessorAsTrueCopy(
  view: StoreView,
  volume: Volume,
  candidates: readonly CandidateCopy[],
  now: string,
): Volume {
  const notices = listReplacedCopies(volume).map(({ successor }) => successor);
  const isSuccessor = ({ nodeId, mark = '', modified }: CandidateCopy): boolean =>
    notices.some((notice) => isNamedSuccessor(notice, formatNodeName(view, nodeId), mark)) ||
    (mark !== '' && notices.every(({ since }) => modified > parseTime(since)));
  const next = withNewestAsTrueCopy(volume, candidates.filter(isSuccessor), now);
  return withPredecessorsSettled(next, formatNodeName(view, next.node_id));
}

/**
 * Makes the copy that has changed last the true copy. A higher epoch wins first, since it proves a failover. Otherwise
 * the choice is a guess. The other copies stay split.
 */
function withNewestAsTrueCopy(volume: Volume, candidates: readonly CandidateCopy[], now: string): Volume {
  const [newest] = candidates.toSorted(
    (a, b) => parseMarkEpoch(b.mark) - parseMarkEpoch(a.mark) || b.modified - a.modified,
  );
  const oldCopyState = markSplit(
    parseMarkEpoch(newest?.mark) > parseMarkEpoch(volume.mark) ? 'failed_over' : 'guessed',
  );
  return newest ? withTrueCopy(volume, { nodeId: newest.nodeId, oldCopy: oldCopyState, now }) : volume;
}

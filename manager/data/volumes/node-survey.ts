/**
 * Asks one node which local volumes it has (a "survey"), and updates the managers' volume records from its answer.
 * Pure.
 *
 * A volume can exist on several nodes. Its record names the true copy, and lists the others. A service is "bound" to a
 * record if its tasks must run where the true copy is. A record's `survey` is 'done' unless a survey of all nodes is
 * pending, and its `missing` is 'present' unless the true copy has disappeared.
 */
import { volumeAllows } from '../../../model/volume/arbiter.js';
import { findCopyOnNode, hasBoundServices } from '../../../model/volume/copies.js';
import { awaitsSuccessor } from '../../../model/volume/successors.js';
import { makeVolume, isSameMessage } from '../../../proto/objects.js';
import type { Volume } from '../../../proto/types.js';
import { findFreeId, formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import {
  isUnchangedSinceQuery,
  isUnclaimed,
  listNamesOnNode,
  suitsAnyService,
  applySurveyAnswer,
  type VolumeSurveyAnswer,
} from './survey-answer.js';
import type { VolumeSurveyQuery } from './ask-node.js';

/**
 * Builds the query. With `reads`, the node scans its stale copies for writes made after they were replaced, which may
 * take seconds. In the query, `unread` lists the volumes not to scan, and `marked` also asks for all other volumes that
 * have a mark.
 */
export function buildSurveyQuery(
  volumes: readonly Volume[],
  nodeId: string,
  { reads }: { reads: boolean },
): VolumeSurveyQuery {
  const names = [...new Set(volumes.flatMap((volume) => listNamesOnNode(volume, nodeId)))];
  const stale = volumes.flatMap(({ name, copies }) =>
    copies.flatMap((copy) => (copy.node_id === nodeId && copy.state === 'stale' ? copy.name || name : [])),
  );
  return { names, unread: names.filter((name) => !reads || !stale.includes(name)), marked: true };
}

/** Whether the node has a true copy that a service needs, but that no running task has mounted. */
export const isIdleTrueCopyOn = (view: StoreView, volume: Volume, nodeId: string): boolean =>
  volume.node_id === nodeId &&
  !volume.host_folder &&
  volume.in_use &&
  volume.has_data &&
  hasBoundServices(volume) &&
  !listTasksOnTrueCopy(view, volume).some(({ status }) => status.state === 'running');

interface AnswerContext {
  answer: VolumeSurveyAnswer;
  /** The records as they were when the node was asked, by id. */
  volumesAtRequest: ReadonlyMap<string, Volume>;
  /** An RFC 3339 time. */
  now: string;
}

/**
 * Returns the changes for the records with this volume name, or undefined if they have changed since the query, so that
 * the node must be asked again.
 */
export function buildAnswerWrites(
  view: StoreView,
  name: string,
  { answer, volumesAtRequest, now }: AnswerContext,
): StoreChange[] | undefined {
  const { nodeId, found } = answer;
  const records = [...view.volumes.byName(name)];
  if (records.some(({ host_folder }) => host_folder)) return [];
  // While a survey of all nodes is under way (as after the managers were restored from a backup), that survey decides.
  if (records.some(({ survey, awaited_nodes }) => survey === 'after_recovery' || awaited_nodes.length > 0)) return [];
  const isKnownOnNode = (volume: Volume): boolean =>
    volume.node_id === nodeId || volume.copies.some(({ node_id }) => node_id === nodeId);
  const affectedRecords = records.filter((volume) => isKnownOnNode(volume) || found.has(name));
  const isCurrent = (volume: Volume): boolean =>
    volume.survey === 'done' &&
    volumeAllows(view, volume, 'survey') &&
    isUnchangedSinceQuery(volume, volumesAtRequest.get(volume.id), nodeId);
  if (!affectedRecords.every(isCurrent)) return undefined;
  const mark = found.get(name)?.mark ?? '';
  const owner = findOwningRecord(view, records, nodeId, mark);
  const changes = affectedRecords.flatMap((volume) => {
    if (!isKnownOnNode(volume) && volume !== owner) return [];
    const next = applySurveyAnswer(view, volume, answer, now);
    // Only a survey of all nodes may give a record its first true copy, so request one.
    const isFirstCopyFound = volume.node_id === '' && !findCopyOnNode(volume, nodeId) && findCopyOnNode(next, nodeId);
    if (isFirstCopyFound) return [buildVolumeUpdate({ ...volume, survey: 'due' })];
    return isSameMessage(volume, next)
      ? []
      : [buildVolumeUpdate(awaitsSuccessor(next) ? { ...next, survey: 'due' } : next)];
  });
  return owner || mark === '' || found.get(name)?.notice
    ? changes
    : [...changes, ...createRecordForCopy(view, name, answer)];
}

/** Returns the record to which a copy on the node belongs, for a copy that no record lists yet. */
function findOwningRecord(
  view: StoreView,
  records: readonly Volume[],
  nodeId: string,
  mark: string,
): Volume | undefined {
  const boundRecords = records.filter(hasBoundServices);
  return (
    boundRecords.find((volume) => mark !== '' && volume.mark === mark) ??
    boundRecords.find((volume) => suitsAnyService(view, volume, nodeId)) ??
    boundRecords[0]
  );
}

/**
 * Creates a record for a marked volume. A service that is deployed again must find the data that it had, even if the
 * store was restored from a backup that predates the volume. Does nothing if the volume is empty, or if a record or a
 * starting task already claims it.
 */
function createRecordForCopy(view: StoreView, name: string, { nodeId, found }: VolumeSurveyAnswer): StoreChange[] {
  const { mark = '', empty = true, stack: creator = '' } = found.get(name) ?? {};
  const isTaken = (id: string): boolean => view.volumes.get(id) !== undefined;
  const id = isTaken(name) ? findFreeId(`${name}@${formatNodeName(view, nodeId)}`, isTaken) : name;
  if (empty || !isUnclaimed(view, makeVolume({ id, name }), nodeId)) return [];
  const object = makeVolume({ id, name, node_id: nodeId, generation: 1, has_data: true, mark, creator });
  return [{ action: 'create', kind: 'volume', object }];
}

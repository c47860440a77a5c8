import { formatRfc3339, SECOND, type Clock, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { volumeAllows, ensureVolumeAllows } from '../../../model/volume/arbiter.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import {
  withEmptiedData,
  isPerNodeVolume,
  markSplit,
  markStale,
  withCopy,
  withNextGeneration,
  withoutTrueCopy,
  withTrueCopy,
} from '../../../model/volume/copies.js';
import { ensureEngineVolume } from '../../../model/volume/host-folder.js';
import { isSameCopy } from '../../../model/volume/marks.js';
import { getBackupMethod } from '../../../model/volume/methods/table.js';
import type { PreviewReplacementRequest } from '../../../proto/gen/swarm/v1/PreviewReplacementRequest.js';
import type { ReplacementPreview } from '../../../proto/gen/swarm/v1/ReplacementPreview.js';
import type { RemoveVolumeCopyRequest } from '../../../proto/gen/swarm/v1/RemoveVolumeCopyRequest.js';
import type { UseVolumeRequest } from '../../../proto/gen/swarm/v1/UseVolumeRequest.js';
import type { VolumeOnNode } from '../../../proto/gen/swarm/v1/VolumeOnNode.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { predictBackupOnNode, predictVolumeDowntimes } from '../../rules/disruption/downtime.js';
import { explainVolumeCopyDenial } from '../../rules/objects/containers.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { withForcedFailover } from '../../rules/placement/takeover.js';
import { withChainEnded } from '../../rules/volumes/archive-status.js';
import { checkNoDownWriters, describeSilentWriters } from '../../rules/volumes/down-writers.js';
import { formatStoredVolumeRef, resolveVolume, formatNodeName, listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { withPreemption, listOperationVolumes, buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import {
  isUnchangedSinceQuery,
  isWrittenLate,
  listNamesOnNode,
  applySurveyAnswer,
  type VolumeSurveyAnswer,
} from './survey-answer.js';
import { surveyNode } from './ask-node.js';
import {
  checkChoice,
  confirmsTrueCopy,
  applyCopyChoice,
  canRunAfterChoice,
  isBackedUpAfterChoice,
  listChosenCompanions,
  resolveChosenRecord,
  withOtherData,
  type CopyChoice,
} from './choice.js';

interface VolumeApiOptions {
  store: Store;
  clock: Clock;
  random: Random;
  callNode: CallNode;
}

const MAY_HAVE_MORE_DATA = 'may have data that the true copy lacks';
/** A node that is slower only causes a question. */
const NODE_ANSWER_TIMEOUT: Millis = 5 * SECOND;

/**
 * Serves the users' requests about local volumes, of which several nodes may each have a copy.
 *
 * A volume's record in the cluster store names its true copy. It also lists the other copies, which are stale, split or
 * `copied` (by a user). Its `generation` rises whenever the data is replaced, and its field `missing` has the value
 * 'present' while the node really has the true copy. A "survey" asks a node about its volumes.
 */
export class VolumeApi {
  readonly #options: VolumeApiOptions;
  readonly #store: Store;
  readonly #clock: Clock;

  constructor(options: VolumeApiOptions) {
    this.#options = options;
    this.#store = options.store;
    this.#clock = options.clock;
  }

  list(): Volume[] {
    return [...this.#store.view.volumes.values()];
  }
  get(ref: string): Volume {
    return resolveVolume(this.#store.view, ref);
  }

  /** Returns the sizes of a node's volumes, by volume name. */
  async measure(node: string, signal: AbortSignal): Promise<{ bytes: Record<string, number> }> {
    const { found } = await this.#options.callNode(
      resolveNode(this.#store.view, node).id,
      'volume-survey',
      {},
      { signal },
    );
    return {
      bytes: Object.fromEntries(found.flatMap(([name, { bytes }]) => (bytes === undefined ? [] : [[name, bytes]]))),
    };
  }

  /** Serves `swarm volume use`: makes the node's copy the true copy. Without a node, the volume starts again empty. */
  async use({ ref, node, force }: UseVolumeRequest, signal: AbortSignal): Promise<Volume> {
    const nodeId = node === '' ? '' : resolveNode(this.#store.view, node).id;
    const named = resolveChosenRecord(this.#store.view, ref, nodeId);
    ensureEngineVolume(named);
    const group = [named, ...listChosenCompanions(this.#store.view, named, nodeId)];
    const check = (view: StoreView, volume: Volume): void => {
      checkChoice(view, volume, nodeId);
      if (!force && !confirmsTrueCopy(volume, nodeId)) checkNoDownWriters(view, volume);
    };
    for (const volume of group) check(this.#store.view, volume);
    if (!force && nodeId !== named.node_id) for (const volume of group) await this.#checkWritersCanStop(volume, signal);
    const choices = new Map<Volume, CopyChoice>();
    for (const volume of group) {
      const needsVerification = nodeId !== '' && !confirmsTrueCopy(volume, nodeId);
      choices.set(volume, {
        nodeId,
        ...(needsVerification && { mark: await this.#verifyAndMarkCopy(volume, nodeId, signal) }),
      });
    }
    await this.#store.update((view) =>
      [...choices].flatMap(([initial, choice]) => {
        const volume = this.#getRecord(initial.id);
        check(view, volume);
        if (volume.generation !== initial.generation) throw swarmError('VOLUME_CHANGED', { name: initial.name });
        const now = this.#clock.now();
        return applyCopyChoice(view, volume, choice, now)
          .map((next) =>
            next.id === volume.id && next.generation !== volume.generation
              ? { ...next, replacement: { kind: 'choice' as const, at: formatRfc3339(now) } }
              : next,
          )
          .map(buildVolumeUpdate);
      }),
    );
    return this.#getRecord(named.id);
  }
  previewReplacement({ ref, node, restore }: PreviewReplacementRequest): ReplacementPreview {
    const { view } = this.#store;
    const nodeId = restore || node === '' ? '' : resolveNode(view, node).id;
    const volume = resolveChosenRecord(view, ref, nodeId);
    const companions = listChosenCompanions(view, volume, nodeId);
    const group = [volume, ...companions];
    const action = restore ? 'volume_restore' : 'volume_use';
    const reason = restore || canRunAfterChoice(view, volume, nodeId) ? action : 'no_node_for_copy';
    const stoppedByBackup = group.filter(
      (each) => isBackedUpAfterChoice(each, nodeId) && getBackupMethod(each.policy.backup ?? {}).stopsTasks,
    );
    const downtimes = [
      ...(nodeId === volume.node_id ? [] : predictVolumeDowntimes(view, action, group, { isForced: true, reason })),
      ...predictBackupOnNode(view, stoppedByBackup, nodeId),
    ];
    return { downtimes, companions: companions.map(({ name }) => name) };
  }
  /** Forces a failover of the volume's database to its standby. */
  async promoteStandby(ref: string, force = false): Promise<Volume> {
    let volume = this.get(ref);
    await this.#store.update((view) => {
      const input = { id: generateId(this.#options.random), automatic: false };
      volume = withForcedFailover({ view, now: this.#clock.now() }, resolveVolume(view, ref), input);
      if (!force) checkNoDownWriters(view, volume);
      return [buildVolumeUpdate(volume)];
    });
    return volume;
  }

  /** A node that was just cut off still counts as ready, and would not get the order to stop. Throws TASK_MAY_WRITE. */
  async #checkWritersCanStop(volume: Volume, callerSignal: AbortSignal): Promise<void> {
    const why = describeSilentWriters(this.#store.view, volume);
    if (why === undefined || !this.#store.view.nodes.get(volume.node_id)) return;
    const createError = (): Error => swarmError('TASK_MAY_WRITE', { why });
    const limit = { ms: NODE_ANSWER_TIMEOUT, createTimeoutError: createError, signal: callerSignal };
    try {
      await runWithTimeout(this.#clock, limit, (signal) =>
        surveyNode(this.#options, volume.node_id, { names: [] }, signal),
      );
    } catch {
      callerSignal.throwIfAborted();
      throw createError();
    }
  }

  /**
   * Checks that the node has the chosen copy, and returns the mark that the copy has from now on. Throws VOLUME_NO_COPY
   * and VOLUME_EMPTY.
   */
  async #verifyAndMarkCopy(volume: Volume, nodeId: string, signal: AbortSignal): Promise<string> {
    const { view } = this.#store;
    const { name } = volume;
    const { empty } = await this.#findCopy(name, nodeId, signal);
    if (empty && nodeId === volume.node_id)
      throw swarmError('VOLUME_EMPTY', {
        name,
        node: formatNodeName(view, nodeId),
        ref: formatStoredVolumeRef(view, volume),
      });
    return this.#markCopy(volume, nodeId, signal);
  }
  /** Throws VOLUME_NO_COPY. */
  async #findCopy(name: string, nodeId: string, signal: AbortSignal): Promise<VolumeFinding> {
    const finding = (await surveyNode(this.#options, nodeId, { names: [name] }, signal)).found.get(name);
    if (!finding) throw swarmError('VOLUME_NO_COPY', { name, node: formatNodeName(this.#store.view, nodeId) });
    return finding;
  }
  /**
   * Marks the node's copy, and returns the mark, or "" if the node cannot store marks. A copy other than the true copy
   * gets a new mark, since the leader may be about to remove its old one.
   */
  async #markCopy(volume: Volume, nodeId: string, signal: AbortSignal): Promise<string> {
    const { callNode, random } = this.#options;
    const request = { name: volume.name, mark: (nodeId === volume.node_id && volume.mark) || generateId(random) };
    return (await callNode(nodeId, 'volume-mark', request, { signal })).mark === request.mark ? request.mark : '';
  }

  /**
   * Records that a user has copied files into the node's volume. On the node of the true copy, that replaces the data,
   * and so interrupts a running operation (`withPreemption`) and ends the unbroken series of archived PostgreSQL WAL
   * (`withChainEnded`). A volume name without a record needs no entry: the data is discovered when a service mounts it.
   */
  async noteCopy({ name, node }: VolumeOnNode, signal: AbortSignal): Promise<void> {
    const { id: nodeId } = resolveNode(this.#store.view, node);
    const initial = findRecordForCopy(this.#store.view, name, nodeId);
    if (!initial || initial.host_folder) return;
    const mark = await this.#markCopy(initial, nodeId, signal);
    await this.#store.update((view) => {
      const volume = this.#getRecord(initial.id);
      const now = formatRfc3339(this.#clock.now());
      if (volume.node_id === nodeId) {
        const withoutOperation = withPreemption({ view, now: this.#clock.now() }, volume, 'replacement of the data');
        const replaced = withNextGeneration(
          withoutOperation,
          volume.missing === 'present' ? markStale(now) : markSplit('lost'),
          now,
        );
        return [
          buildVolumeUpdate({
            ...withOtherData(withChainEnded(replaced, 'files were copied into it')),
            replacement: { kind: 'copy', at: now },
            has_data: true,
            missing: 'present',
            mark,
          }),
        ];
      }
      const withNotedCopy = withCopy(volume, { node_id: nodeId, state: 'copied', since: now, mark, undated: true });
      const becomesTrueCopy =
        !volume.has_data &&
        volumeAllows(view, volume, 'change of records') &&
        listTasksOnTrueCopy(view, volume).length === 0;
      return [
        buildVolumeUpdate(
          becomesTrueCopy ? withTrueCopy(withNotedCopy, { nodeId, oldCopy: markStale(now), now }) : withNotedCopy,
        ),
      ];
    });
  }

  async removeCopy({ copy, force }: RemoveVolumeCopyRequest, signal: AbortSignal): Promise<void> {
    const { view } = this.#store;
    const { name = '', node = '' } = copy ?? {};
    const { id: nodeId } = resolveNode(view, node);
    const denial = explainVolumeCopyDenial(view, name);
    if (denial) throw swarmError('VOLUME_CLOSED', { name, why: denial });
    const owner = findCopyOwner(view, name, nodeId);
    if (owner) ensureEngineVolume(owner.volume);
    if (owner) ensureVolumeAllows(view, owner.volume, owner.copy ? 'removal of a copy' : 'removal of the true copy');
    const why = force ? undefined : (explainCopyNeeded(view, owner) ?? (await this.#recheckCopyNeeded(owner, signal)));
    if (why !== undefined) throw swarmError('VOLUME_NEEDED', { name, node: formatNodeName(view, nodeId), why });
    if (!owner) await this.#findCopy(name, nodeId, signal);
    await this.#options.callNode(nodeId, 'volume-remove', { name }, { signal });
    await this.#store.update((view) => this.#buildCopyRemoval(findCopyOwner(view, name, nodeId)));
  }
  /**
   * Returns why a stale copy is still needed, or undefined if it is not, after inspecting both it and the true copy.
   * The record may not know yet that somebody has written to the stale copy, or removed the true copy. The stale copy
   * is scanned completely (`whole`), so that no such write is missed.
   */
  async #recheckCopyNeeded(owner: CopyOwner | undefined, signal: AbortSignal): Promise<string | undefined> {
    if (!owner?.copy) return undefined;
    const { volume, copy } = owner;
    const survey = (id: string): Promise<VolumeSurveyAnswer> =>
      surveyNode(this.#options, id, { names: listNamesOnNode(volume, id), whole: id === copy.node_id }, signal);
    const [trueCopyAnswer, copyAnswer] = await Promise.all([survey(volume.node_id), survey(copy.node_id)]);
    await this.#store.update((view) => {
      const stored = this.#getRecord(volume.id);
      const current = [trueCopyAnswer, copyAnswer].filter(
        ({ nodeId }) => isUnchangedSinceQuery(stored, volume, nodeId) && volumeAllows(view, stored, 'survey'),
      );
      const now = formatRfc3339(this.#clock.now());
      const next = current.reduce((each, answer) => applySurveyAnswer(view, each, answer, now), stored);
      return isSameMessage(stored, next) ? [] : [buildVolumeUpdate(next)];
    });
    const { view } = this.#store;
    const found = trueCopyAnswer.found.get(volume.name);
    if (found?.empty !== false || !isSameCopy(found, volume.mark))
      return `is stale, but the true copy on ${formatNodeName(view, volume.node_id)} is missing or empty`;
    const name = copy.name || volume.name;
    const finding = copyAnswer.found.get(name);
    if (finding && isWrittenLate(copy, finding))
      return `was written after it had been replaced, and so ${MAY_HAVE_MORE_DATA}`;
    const currentOwner = findCopyOwner(view, name, copy.node_id);
    return currentOwner && explainCopyNeeded(view, currentOwner);
  }
  #buildCopyRemoval(owner: CopyOwner | undefined): StoreChange[] {
    if (!owner) return [];
    const { volume, copy } = owner;
    if (copy) return [buildVolumeUpdate({ ...volume, copies: volume.copies.filter((each) => each !== copy) })];
    if (isPerNodeVolume(volume)) return [buildVolumeUpdate(withEmptiedData(volume))];
    return [buildVolumeUpdate(withoutTrueCopy(volume, formatRfc3339(this.#clock.now())))];
  }

  /** Cancels the operation that runs on the volume, such as a move or a restore, for all volumes that it covers. */
  async cancel(ref: string): Promise<Volume> {
    let volume = this.get(ref);
    await this.#store.update((view) => {
      volume = resolveVolume(view, ref);
      const operationVolumes = listOperationVolumes(view, volume);
      if (operationVolumes.length === 0) throw swarmError('VOLUME_IDLE', { name: volume.name });
      return operationVolumes.map((each) =>
        buildVolumeUpdate(withPreemption({ view, now: this.#clock.now() }, each, 'cancel')),
      );
    });
    return this.#store.view.volumes.get(volume.id) ?? volume;
  }

  #getRecord(id: string): Volume {
    const volume = this.#store.view.volumes.get(id);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: id });
    return volume;
  }
}

/** Returns the record that must know of new data in the node's volume. */
function findRecordForCopy(view: StoreView, name: string, nodeId: string): Volume | undefined {
  const records = [...view.volumes.byName(name)];
  const [usedByServices, ...otherUsedByServices] = records.filter(({ services }) => services.length > 0);
  return (
    records.find(({ node_id }) => node_id === nodeId) ?? (otherUsedByServices.length === 0 ? usedByServices : undefined)
  );
}

/** The record that lists one of an engine's volumes. If `copy` is unset, that volume is the record's true copy. */
interface CopyOwner {
  volume: Volume;
  copy?: VolumeCopy;
}

function findCopyOwner(view: StoreView, name: string, nodeId: string): CopyOwner | undefined {
  const volume = [...view.volumes.byName(name)].find(({ node_id }) => node_id === nodeId);
  if (volume) return { volume };
  for (const volume of view.volumes.values()) {
    const copy = volume.copies.find((each) => each.node_id === nodeId && (each.name || volume.name) === name);
    if (copy) return { volume, copy };
  }
  return undefined;
}

/**
 * Returns why a copy must not be removed without `force`. Only a stale copy may be removed, and only while the true
 * copy that has replaced it can be reached.
 */
function explainCopyNeeded(view: StoreView, owner: CopyOwner | undefined): string | undefined {
  if (!owner) return 'is no copy of a volume that the swarm knows';
  if (!owner.copy) return 'is the true copy';
  if (owner.copy.state === 'stale') {
    const { node_id, has_data, survey } = owner.volume;
    if (survey !== 'done') return 'may be the true copy, since not all nodes have said yet what they have';
    const isReplaced = has_data && view.nodes.get(node_id)?.status.state === 'ready';
    return isReplaced ? undefined : 'is stale, but no node that is ready has a true copy with data';
  }
  return owner.copy.state === 'split' ? MAY_HAVE_MORE_DATA : 'was put there by a user';
}

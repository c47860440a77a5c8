import { rfc3339, type Clock } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import type { Random } from '../../../lib/random.js';
import { REPLACEMENTS_LEVEL } from '../../../model/features/table.js';
import { admits, checkAdmits } from '../../../model/volume/arbiter.js';
import { tracksVolumes } from '../../../model/volume/binding.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import {
  copyOn,
  emptied,
  isOfReplica,
  split,
  stale,
  withCopy,
  withNextGeneration,
  withoutTrueCopy,
  withTrueCopy,
} from '../../../model/volume/copies.js';
import { isSameCopy } from '../../../model/volume/marks.js';
import type { RemoveVolumeCopyRequest } from '../../../proto/gen/swarm/v1/RemoveVolumeCopyRequest.js';
import type { UseVolumeRequest } from '../../../proto/gen/swarm/v1/UseVolumeRequest.js';
import type { VolumeOnNode } from '../../../proto/gen/swarm/v1/VolumeOnNode.js';
import { sameMessage } from '../../../proto/objects.js';
import type { Volume, VolumeCopy } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { whyVolumeClosed } from '../../rules/objects/containers.js';
import { clusterLevel } from '../../rules/objects/levels.js';
import { resolveNode } from '../../rules/objects/resolve.js';
import { withForcedFailover } from '../../rules/placement/takeover.js';
import { withChainEnded } from '../../rules/volumes/archive-status.js';
import { refOf, resolveVolume, shownNode, tasksOn } from '../../rules/volumes/find.js';
import { clearedFor, sharingOperation, updated } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { isAsAsked, isWrittenLate, namesOn, withAnswer, type Answer } from './answer.js';
import { surveyNode } from './ask-node.js';
import { checkChoice, keepsCopy, recordsAfter, recordToChooseIn } from './choice.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  callNode: CallNode;
}

const MAY_HAVE_MORE = 'may have data that the true copy lacks';

/**
 * Serves the users' requests about volume records and their copies. A record names the "true copy" (the authoritative
 * one), and lists stale (replaced) and split (diverged) copies. A "mark" is the id beside a copy's files.
 */
export class VolumeApi {
  readonly #options: Options;
  readonly #store: Store;
  readonly #clock: Clock;

  constructor(options: Options) {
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

  async use({ ref, node }: UseVolumeRequest, signal: AbortSignal): Promise<Volume> {
    const nodeId = node === '' ? '' : resolveNode(this.#store.view, node).id;
    const known = recordToChooseIn(this.#store.view, ref, nodeId);
    checkChoice(this.#store.view, known, nodeId);
    const needsLook = nodeId !== '' && !keepsCopy(known, nodeId);
    const mark = needsLook ? await this.#accept(known, nodeId, signal) : known.mark;
    await this.#store.update((view) => {
      const volume = this.#stored(known.id);
      checkChoice(view, volume, nodeId);
      if (volume.generation !== known.generation) throw swarmError('VOLUME_CHANGED', { name: known.name });
      const now = this.#clock.now();
      return recordsAfter(view, volume, { nodeId, ...(needsLook && { mark }) }, now)
        .map((next) =>
          next.id === volume.id && next.generation !== volume.generation
            ? withReplacement(view, next, { kind: 'choice', at: rfc3339(now) })
            : next,
        )
        .map(updated);
    });
    return this.#stored(known.id);
  }
  async promoteStandby(ref: string): Promise<Volume> {
    let volume = this.get(ref);
    await this.#store.update((view) => {
      const input = { id: newId(this.#options.random), automatic: false };
      volume = withForcedFailover({ view, now: this.#clock.now() }, resolveVolume(view, ref), input);
      return [updated(volume)];
    });
    return volume;
  }

  /**
   * Checks that the node has the chosen copy, and returns the mark that the copy has from now on. Throws VOLUME_NO_COPY
   * and VOLUME_EMPTY.
   */
  async #accept(volume: Volume, nodeId: string, signal: AbortSignal): Promise<string> {
    const { view } = this.#store;
    const { name } = volume;
    try {
      const { empty } = await this.#find(name, nodeId, signal);
      if (empty && nodeId === volume.node_id)
        throw swarmError('VOLUME_EMPTY', { name, node: shownNode(view, nodeId), ref: refOf(view, volume) });
    } catch (error) {
      if (!hasCode(error, 'NODE_TOO_OLD') || (!copyOn(volume, nodeId) && nodeId !== volume.node_id)) throw error;
    }
    return this.#mark(volume, nodeId, signal);
  }
  /** Throws VOLUME_NO_COPY. */
  async #find(name: string, nodeId: string, signal: AbortSignal): Promise<VolumeFinding> {
    const finding = (await surveyNode(this.#options, nodeId, { names: [name] }, signal)).found.get(name);
    if (!finding) throw swarmError('VOLUME_NO_COPY', { name, node: shownNode(this.#store.view, nodeId) });
    return finding;
  }
  /**
   * Marks the node's copy, and returns the mark, or "" if the node cannot store marks. A copy other than the true copy
   * gets a new mark, since the leader may be about to remove its old one.
   */
  async #mark(volume: Volume, nodeId: string, signal: AbortSignal): Promise<string> {
    const { callNode, random } = this.#options;
    const request = { name: volume.name, mark: (nodeId === volume.node_id && volume.mark) || newId(random) };
    try {
      return (await callNode(nodeId, 'volume-mark', request, { signal })).mark === request.mark ? request.mark : '';
    } catch (error) {
      if (hasCode(error, 'NODE_TOO_OLD')) return '';
      throw error;
    }
  }

  /**
   * Records that a user has copied files into the node's volume. A name without a record needs no entry: the data is
   * discovered when a service mounts it.
   */
  async noteCopy({ name, node }: VolumeOnNode, signal: AbortSignal): Promise<void> {
    const { id: nodeId } = resolveNode(this.#store.view, node);
    const known = recordForCopy(this.#store.view, name, nodeId);
    if (!known) return;
    const mark = await this.#mark(known, nodeId, signal);
    await this.#store.update((view) => {
      const volume = this.#stored(known.id);
      const now = rfc3339(this.#clock.now());
      if (volume.node_id === nodeId) {
        const free = clearedFor({ view, now: this.#clock.now() }, volume, 'replacement of the data');
        const replaced = withNextGeneration(free, volume.missing === 'present' ? stale(now) : split('lost'), now);
        return [
          updated({
            ...withReplacement(view, withChainEnded(replaced, 'files were copied into it'), { kind: 'copy', at: now }),
            has_data: true,
            missing: 'present',
            mark,
          }),
        ];
      }
      const noted = withCopy(volume, { node_id: nodeId, state: 'copied', since: now, mark, undated: true });
      const isFirst =
        !volume.has_data && admits(view, volume, 'change of records') && tasksOn(view, volume).length === 0;
      return [updated(isFirst ? withTrueCopy(noted, { nodeId, leaves: stale(now), now }) : noted)];
    });
  }

  async removeCopy({ copy, force }: RemoveVolumeCopyRequest, signal: AbortSignal): Promise<void> {
    const { view } = this.#store;
    const { name = '', node = '' } = copy ?? {};
    const { id: nodeId } = resolveNode(view, node);
    const closed = whyVolumeClosed(view, name);
    if (closed) throw swarmError('VOLUME_CLOSED', { name, why: closed });
    const owner = ownerOf(view, name, nodeId);
    if (owner) checkAdmits(view, owner.volume, owner.copy ? 'removal of a copy' : 'removal of the true copy');
    const why = force ? undefined : (whyNeeded(view, owner) ?? (await this.#whyNeededStill(owner, signal)));
    if (why !== undefined) throw swarmError('VOLUME_NEEDED', { name, node: shownNode(view, nodeId), why });
    if (!owner) await this.#find(name, nodeId, signal);
    await this.#options.callNode(nodeId, 'volume-remove', { name }, { signal });
    await this.#store.update((view) => this.#forget(ownerOf(view, name, nodeId)));
  }
  /**
   * Returns why a stale copy is still needed, after inspecting both it and the true copy. The record may not know yet
   * that somebody has written to the one, or removed the other.
   */
  async #whyNeededStill(owner: Owner | undefined, signal: AbortSignal): Promise<string | undefined> {
    if (!owner?.copy) return undefined;
    const { volume, copy } = owner;
    const ask = (id: string): Promise<Answer> =>
      surveyNode(this.#options, id, { names: namesOn(volume, id), whole: id === copy.node_id }, signal);
    const [home, other] = await Promise.all([ask(volume.node_id), ask(copy.node_id)]);
    await this.#store.update((view) => {
      const stored = this.#stored(volume.id);
      const current = [home, other].filter(
        ({ nodeId }) => isAsAsked(stored, volume, nodeId) && admits(view, stored, 'survey'),
      );
      const now = rfc3339(this.#clock.now());
      const next = current.reduce((each, answer) => withAnswer(view, each, answer, now), stored);
      return sameMessage(stored, next) ? [] : [updated(next)];
    });
    const { view } = this.#store;
    const found = home.found.get(volume.name);
    if (found?.empty !== false || !isSameCopy(found, volume.mark))
      return `is stale, but the true copy on ${shownNode(view, volume.node_id)} is missing or empty`;
    const name = copy.name || volume.name;
    const finding = other.found.get(name);
    if (finding && isWrittenLate(copy, finding))
      return `was written after it had been replaced, and so ${MAY_HAVE_MORE}`;
    const present = ownerOf(view, name, copy.node_id);
    return present && whyNeeded(view, present);
  }
  #forget(owner: Owner | undefined): StoreChange[] {
    if (!owner) return [];
    const { volume, copy } = owner;
    if (copy) return [updated({ ...volume, copies: volume.copies.filter((each) => each !== copy) })];
    if (isOfReplica(volume)) return [updated(emptied(volume))];
    return [updated(withoutTrueCopy(volume, rfc3339(this.#clock.now())))];
  }

  async cancel(ref: string): Promise<Volume> {
    let volume = this.get(ref);
    await this.#store.update((view) => {
      volume = resolveVolume(view, ref);
      const parts = sharingOperation(view, volume);
      if (parts.length === 0) throw swarmError('VOLUME_IDLE', { name: volume.name });
      return parts.map((each) => updated(clearedFor({ view, now: this.#clock.now() }, each, 'cancel')));
    });
    return this.#store.view.volumes.get(volume.id) ?? volume;
  }

  #stored(id: string): Volume {
    const volume = this.#store.view.volumes.get(id);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: id });
    return volume;
  }
}

/** Returns the record that must know of new data in the node's volume. */
function recordForCopy(view: StoreView, name: string, nodeId: string): Volume | undefined {
  const records = [...view.volumes.byName(name)];
  const [bound, ...more] = records.filter(({ services }) => services.length > 0);
  return records.find(({ node_id }) => node_id === nodeId) ?? (more.length === 0 ? bound : undefined);
}

/** The record that lists one of an engine's volumes. If `copy` is unset, that volume is the record's true copy. */
interface Owner {
  volume: Volume;
  copy?: VolumeCopy;
}

function ownerOf(view: StoreView, name: string, nodeId: string): Owner | undefined {
  const volume = [...view.volumes.byName(name)].find(({ node_id }) => node_id === nodeId);
  if (volume) return { volume };
  for (const volume of view.volumes.values()) {
    const copy = volume.copies.find((each) => each.node_id === nodeId && (each.name || volume.name) === name);
    if (copy) return { volume, copy };
  }
  return undefined;
}

/**
 * Returns why a copy must not be removed without `force`. Only a stale copy is known to have a successor, and only
 * while that successor can be reached.
 */
function whyNeeded(view: StoreView, owner: Owner | undefined): string | undefined {
  if (!owner)
    return tracksVolumes(view.cluster()) ? 'is no copy of a volume that the swarm knows' : 'may be the only copy';
  if (!owner.copy) return 'is the true copy';
  if (owner.copy.state === 'stale') {
    const { node_id, has_data, survey } = owner.volume;
    if (survey !== 'done') return 'may be the true copy, since not all nodes have said yet what they have';
    const isReplaced = has_data && view.nodes.get(node_id)?.status.state === 'ready';
    return isReplaced ? undefined : 'is stale, but no node that is ready has a true copy with data';
  }
  return owner.copy.state === 'split' ? MAY_HAVE_MORE : 'was put there by a user';
}

const withReplacement = (view: StoreView, volume: Volume, replacement: Volume['replacement']): Volume =>
  clusterLevel(view) < REPLACEMENTS_LEVEL ? volume : { ...volume, replacement };

/** One turn of the archive of a volume's log. Any step may be the last one, and the next turn begins at the first. */
import { must } from '../../../lib/assert.js';
import { rfc3339, type Millis } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { messageOf, SwarmError, swarmError } from '../../../lib/errors.js';
import { newId, newTokenSecret, randomBase36 } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { isTerminal } from '../../../model/task/state.js';
import { archiveOf } from '../../../model/volume/archive.js';
import { sameMessage } from '../../../proto/objects.js';
import type { ArchiveStatus, BackupPolicy, Secret, Task, Volume } from '../../../proto/types.js';
import { creation } from '../../control/service-writes.js';
import type { LoopOptions } from '../../keyed-loop.js';
import { isLost } from '../../orchestrator/task.js';
import type { StoreChange } from '../../store/types.js';
import type { CallNode } from '../../volumes/node-calls.js';
import { updated, withOperation } from '../../volumes/operation.js';
import { servingTask } from '../backup-plan.js';
import type { Archiver, Report } from '../driver.js';
import { driverOf } from '../methods.js';
import { isUp } from '../nodes.js';
import { addressOf, isNew, ownRepository } from '../repository.js';
import { databaseIn, ship, targetNamed, type Flusher } from './flush.js';
import {
  hasSamePlan,
  nodeForReceiver,
  passwordSecret,
  receiverName,
  receiverOf,
  receiversOn,
  receiverSpec,
  whyAbsent,
} from './receiver.js';
import { needlessParts } from './retention.js';
import { baseDueAt, chainBegun, receiverLeft, statusOf, withArchive } from './status.js';

export type TurnOptions = LoopOptions & { callNode: CallNode };

/** What a leader remembers from turn to turn. Without it, work is only repeated. */
export interface Memory {
  /** What the last shipment has stored. */
  shipped?: string;
  /** Since when the database or its receiver has not been ready. */
  waitsSince?: Millis | undefined;
  tidied?: { at: Millis; snapshot: string };
}

/** Whether the volume's log must be archived. */
export const wantsArchive = ({ in_use, policy: { backup } }: Volume): boolean =>
  in_use && backup !== null && driverOf(backup).archiver !== undefined;

export class Turn {
  readonly #options: TurnOptions;
  readonly #flusher: Flusher;
  readonly #memory: Memory;
  /** As it was when the turn began, or after the turn's last write. */
  #volume: Volume;

  constructor(options: TurnOptions, volume: Volume, memory: Memory, signal: AbortSignal) {
    const { store, callNode, clock } = options;
    this.#options = options;
    this.#flusher = { view: store.view, callNode, clock, signal };
    this.#memory = memory;
    this.#volume = volume;
  }

  get #status(): ArchiveStatus {
    return statusOf(this.#volume);
  }

  /** Returns when the next turn is due. Undefined: after a change in the store. */
  async run(): Promise<Millis | undefined> {
    const { backup: policy } = this.#volume.policy;
    const archiver = policy && wantsArchive(this.#volume) ? driverOf(policy).archiver : undefined;
    const task = policy && servingTask(this.#flusher.view, this.#volume, policy.service);
    try {
      return policy && archiver && task ? await this.#follow(archiver, policy, task) : await this.#rest();
    } catch (error) {
      if (!(error instanceof SwarmError) || error.code === 'VOLUME_CHANGED') throw error;
      this.#flusher.signal.throwIfAborted();
      // A task that stops takes its commands with it.
      if (task && servingTask(this.#flusher.view, this.#volume, task.service_name)?.id !== task.id) return 0;
      await this.#write({ failure: cut(messageOf(error), limits.status_text_bytes_max) });
      return limits.archive_turn_ms;
    }
  }

  async #follow(archiver: Archiver, policy: BackupPolicy, task: Task): Promise<Millis> {
    const { clock } = this.#options;
    const began = clock.now();
    const { method, service } = policy;
    await this.#write({ method, service });
    const secret = await this.#password();
    // A base backup needs the log of all the time that it takes.
    const mayFree = task.id === this.#status.task_id && this.#volume.operation?.kind !== 'backup';
    const report = await archiver.examine(databaseIn(this.#flusher, this.#volume, task), {
      password: Buffer.from(secret.spec.data).toString(),
      logBytes: policy.max_log_size,
      keepFrom: mayFree ? this.#status.next_segment : '',
    });
    if ('awaits' in report) return this.#wait(report.awaits);

    const isSameReceiver = await this.#join(policy, task, report);
    await this.#runReceiver(archiver, task, report, secret);
    await this.#change((volume, now) =>
      baseDueAt(volume, now) > now
        ? volume
        : withOperation(volume, { id: newId(this.#options.random), kind: 'backup', automatic: true }, now),
    );
    const receiver = isSameReceiver ? report.receiver : 'absent';
    if (receiver === 'current') await this.#write({ received_until: rfc3339(began) });
    await this.#store({ ...report, receiver });
    if (receiver === 'absent' && this.#status.next_segment < report.oldest) return this.#noteGap(report);
    await this.#clearLeftNodes();
    if (receiver === 'absent') return this.#wait(whyAbsent(this.#flusher.view, this.#volume.id));
    if (receiver === 'behind') return this.#wait('its receiver does not keep up with the database');
    this.#memory.waitsSince = undefined;
    await this.#write({ failure: '' });
    await this.#tidy();
    return Math.max(limits.archive_look_ms, Math.min(began - clock.now(), 0) + limits.archive_turn_ms);
  }

  async #wait(why: string): Promise<Millis> {
    const now = this.#options.clock.monotonic();
    if (now - (this.#memory.waitsSince ??= now) < limits.archive_patience_ms) return limits.archive_look_ms;
    await this.#write({ failure: cut(why, limits.status_text_bytes_max) });
    return limits.archive_turn_ms;
  }

  async #password(): Promise<Secret> {
    const { store, random } = this.#options;
    const { id } = this.#volume;
    await store.update((view) => {
      if (receiverOf(view, id).secret) return [];
      if (view.secrets.byName(receiverName(id)))
        throw swarmError('ARCHIVE_FAILED', { why: `its receiver needs the name of the secret ${receiverName(id)}` });
      return [{ action: 'create', kind: 'secret', object: passwordSecret(newId(random), id, newTokenSecret(random)) }];
    });
    return must(receiverOf(store.view, id).secret, 'the password of a receiver');
  }

  /** Records the chain that the task continues or begins, and the receiver's node. Returns whether both are as before. */
  async #join({ target: name }: BackupPolicy, task: Task, report: Report): Promise<boolean> {
    const { view } = this.#flusher;
    const before = this.#status;
    const target = targetNamed(view, name);
    const own = ownRepository(view, target, this.#volume.id);
    const { identity, facts } = report;
    const marks = { identity, generation: this.#volume.generation, repository: addressOf(archiveOf(own)) };
    const isEmptied = before.has_base && isNew(this.#volume.backup_status, own);
    const continues = sameMessage({ ...before, ...marks }, before) && !isEmptied;
    // The end of the old chain belongs into its own target. If that is away, the next shipment takes it along.
    if (!continues && isUp(view, before.node_id)) await Promise.allSettled([ship(this.#flusher, this.#volume)]);
    await this.#write({ ...marks, ...(!continues && this.#newChain(report)), target: name, task_id: task.id, facts });

    if (before.node_id === '' || before.left_nodes.length > 0) await Promise.allSettled([this.#clearLeftNodes()]);
    const { id: node_id } = nodeForReceiver(view, this.#volume, task, target);
    if (node_id !== before.node_id) await this.#write({ ...receiverLeft(this.#status), node_id });
    return continues && node_id === before.node_id;
  }

  #newChain({ segment }: Report): Partial<ArchiveStatus> {
    const { random, clock } = this.#options;
    return chainBegun(randomBase36(random, 12), segment, clock.now());
  }

  /** The database has removed a segment that no receiver has got. */
  async #noteGap(report: Report): Promise<Millis> {
    const { gap_since, stored_until, began_at } = this.#status;
    this.#memory.waitsSince = undefined;
    await this.#write({ ...this.#newChain(report), gap_since: gap_since || stored_until || began_at, failure: '' });
    return 0;
  }

  /** A receiver is never updated. It is removed, and the next one starts when its volume is free. */
  async #runReceiver(archiver: Archiver, database: Task, report: Report, secret: Secret): Promise<void> {
    const { store, clock, random } = this.#options;
    const [{ id: volumeId }, status] = [this.#volume, this.#status];
    const spec = receiverSpec(archiver, { volumeId, status, database, report, secret });
    await store.update((view) => {
      const { service } = receiverOf(view, volumeId);
      return service && !hasSamePlan(service.spec, spec)
        ? [{ action: 'remove', kind: 'service', object: service }]
        : [];
    });
    await store.update((view) => {
      const isFree = receiversOn(view, volumeId, status.node_id).every((task) => isTerminal(task.status.state));
      if (!isFree || receiverOf(view, volumeId).service) return [];
      const by = { author: '', confinement: database.confinement };
      return creation({ view, now: clock.now() }, newId(random), spec, by);
    });
  }

  /** Takes the log to the target, unless nothing has changed. */
  async #store({ position, segment, oldest, receiver, logBytes, segmentBytes }: Report): Promise<void> {
    const { chain, node_id, next_segment, received_until, stored_until } = this.#status;
    const until = received_until || stored_until;
    const isStarting = receiver === 'absent' && next_segment >= oldest && this.#status.failure === '';
    if (isStarting && until === stored_until) return;
    const content = `${chain} ${node_id} ${position}`;
    if (receiver !== 'current' || content !== this.#memory.shipped) {
      // A receiver pauses at `logBytes`, so it must not keep that much for a part.
      const segmentsMax = Math.ceil(Math.min(limits.archive_part_bytes, logBytes / 4) / segmentBytes);
      const next = await ship(this.#flusher, this.#volume, { segmentsMax });
      if (receiver === 'current' && next < segment)
        throw swarmError('ARCHIVE_FAILED', { why: "the receiver's volume lacks what the database has sent" });
      if (next === '') return;
      await this.#write({ next_segment: next, stored_until: until });
      if (receiver === 'current') this.#memory.shipped = content;
    }
    await this.#write({ stored_until: until });
  }

  /** Stores what earlier receivers have left, and removes their volumes. */
  async #clearLeftNodes(): Promise<void> {
    const { view } = this.#flusher;
    for (const nodeId of this.#status.left_nodes) {
      const canStore = view.nodes.get(nodeId) && view.backupTargets.byName(this.#status.target);
      if (canStore && (!isUp(view, nodeId) || receiversOn(view, this.#volume.id, nodeId).length > 0)) continue;
      if (canStore) await ship(this.#flusher, this.#volume, { nodeId, chain: '' });
      await this.#write({ left_nodes: this.#status.left_nodes.filter((id) => id !== nodeId) });
    }
  }

  /** Removes the parts that no base backup needs. If that fails, they only take space until the next time. */
  async #tidy(): Promise<void> {
    const { view, callNode, clock, signal } = this.#flusher;
    const { id, backup_status: backups } = this.#volume;
    const { chain, node_id: nodeId, target, has_base } = this.#status;
    const { at = -Infinity, snapshot } = this.#memory.tidied ?? {};
    const isDue = snapshot !== backups.last_snapshot || clock.monotonic() - at >= limits.archive_tidy_ms;
    // Restores take no lock, and may read the log of another volume.
    const isRead = (): boolean =>
      [...view.volumes.values()].some(({ operation }) => operation?.kind === 'restore' || operation?.kind === 'test');
    if (!isDue || !has_base || isRead()) return;
    this.#memory.tidied = { at: clock.monotonic(), snapshot: backups.last_snapshot };
    const own = ownRepository(view, targetNamed(view, target), id);
    const repository = archiveOf(own);
    try {
      const { parts } = await callNode(nodeId, 'archive-list', { repository }, { signal });
      const listed = await callNode(nodeId, 'backup-list', { repository: own, withSuspect: true }, { signal });
      const bases = listed.backups.flatMap(({ base }) => base ?? []);
      await this.#write({ restorable_from: bases.find((base) => base.chain === chain)?.ended ?? '' });
      const snapshots = needlessParts(parts, bases, chain).map((part) => part.snapshot);
      if (snapshots.length > 0 && !isRead())
        await callNode(nodeId, 'archive-forget', { repository, snapshots }, { signal });
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      this.#options.log.warn({ volume: id, reason: error.message }, 'cannot remove old parts of a log');
    }
  }

  /** No task serves, or its log is no longer wanted. */
  async #rest(): Promise<Millis | undefined> {
    const { view } = this.#flusher;
    const isWanted = wantsArchive(this.#volume);
    const { task_id: taskId, node_id: nodeId, service } = this.#status;
    const followed = view.tasks.get(taskId);
    const hasEnded = !followed || isTerminal(followed.status.state);
    this.#memory.waitsSince = undefined;
    // A database that stops sends the rest of its log first.
    if (followed && !hasEnded && !isLost(followed, view) && !servingTask(view, this.#volume, service)) return undefined;
    if (hasEnded || !isWanted) await removeReceiver(this.#options, this.#volume.id);
    if (!this.#volume.backup_status.archive) return undefined;

    const content = `${taskId} ${hasEnded}`;
    if (taskId !== '' && isUp(view, nodeId) && this.#memory.shipped !== content && isWanted) {
      if ((await ship(this.#flusher, this.#volume)) !== '')
        await this.#write({ stored_until: this.#status.received_until || this.#status.stored_until });
      this.#memory.shipped = content;
    }
    if (!isWanted) await this.#write(receiverLeft(this.#status));
    if (!isWanted && this.#volume.in_use && !(await this.#release())) return undefined;
    await this.#clearLeftNodes();
    const isClear = this.#status.left_nodes.length === 0;
    await this.#write(
      !isWanted && this.#volume.in_use && isClear ? null : { failure: '', ...(hasEnded && { task_id: '' }) },
    );
    return undefined;
  }

  /** Makes the database forget the receiver, or it would keep its log for it. Returns false if that must wait. */
  async #release(): Promise<boolean> {
    const { view } = this.#flusher;
    const { service, chain } = this.#status;
    const task = servingTask(view, this.#volume, service);
    if (chain === '' || !view.services.byName(service)) return true;
    if (!task) return false;
    await driverOf(this.#status).archiver?.release(databaseIn(this.#flusher, this.#volume, task));
    await this.#write({ chain: '', identity: '', task_id: '', gap_since: '' });
    return true;
  }

  #write(change: Partial<ArchiveStatus> | null): Promise<void> {
    return this.#change((volume) => withArchive(volume, change));
  }

  /** Throws VOLUME_CHANGED if another copy has become the true one during the turn. */
  async #change(change: (volume: Volume, now: Millis) => Volume): Promise<void> {
    const { store, clock } = this.#options;
    const { id, name, generation } = this.#volume;
    let next = this.#volume;
    await store.update((view): StoreChange[] => {
      const stored = view.volumes.get(id);
      if (stored?.generation !== generation) throw swarmError('VOLUME_CHANGED', { name });
      next = change(stored, clock.now());
      return sameMessage(next, stored) ? [] : [updated(next)];
    });
    this.#volume = next;
  }
}

/** Removes the receiver's service, and then its password. */
export async function removeReceiver({ store }: LoopOptions, volumeId: string): Promise<void> {
  await store.update((view) => {
    const { service } = receiverOf(view, volumeId);
    return service ? [{ action: 'remove', kind: 'service', object: service }] : [];
  });
  await store.update((view) => {
    const { secret } = receiverOf(view, volumeId);
    return secret ? [{ action: 'remove', kind: 'secret', object: secret }] : [];
  });
}

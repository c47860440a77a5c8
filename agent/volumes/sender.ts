/**
 * The sending node's side of a volume move (model/volume/calls/transfer.ts). Each pass scans the volume, and sends what
 * has changed since the previous pass. The last pass runs while the tasks are stopped.
 *
 * Owns: for each volume that is moving, the manifest of its files at the previous pass. Never: changes a volume.
 */
import { Readable } from 'node:stream';
import { flush, folderOf, packList, type EngineVolume, type Folder } from '../../engine/archives/volume-folder.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { noteSpent } from '../../lib/spent-buffers.js';
import type { Changes, Transfer } from '../../model/volume/calls/transfer.js';
import { exportSeed } from '../project/seed-record.js';
import type { CallContext, CallHandlers } from '../server/calls.js';
import { inUse, tidying } from './engine.js';
import { differenceOf, manifestOf, type Difference, type Manifest } from './manifest.js';
import { entriesOf, explained } from './tree.js';
import type { VolumeWork } from './work.js';

interface Sending {
  staging: string;
  folder: Folder;
  volume: EngineVolume;
  /** The manifest of what the receiving node has. */
  sent?: Manifest;
  scanned?: { manifest: Manifest; difference: Difference; last: boolean } | undefined;
  cancelExpiry: Cancel;
}

export class Sender {
  readonly #work: VolumeWork;
  readonly #clock: Clock;
  /** By the volume's name. */
  readonly #sendings = new Map<string, Sending>();

  constructor(work: VolumeWork, clock: Clock) {
    this.#work = work;
    this.#clock = clock;
  }

  get calls(): CallHandlers<'transfer-scan' | 'transfer-send' | 'transfer-close'> {
    return {
      'transfer-scan': async ({ last, mark, ...transfer }, { signal }) => {
        await this.#work.check(transfer.volume, { mustExist: mark !== undefined, mark });
        return this.#scan(transfer, last, signal).catch(explained);
      },
      'transfer-send': async ({ root, ...transfer }, { download }) => {
        const sending = this.#find(transfer);
        if (!sending?.scanned) throw swarmError('MOVE_FORGOTTEN', {});
        const { manifest, difference, last } = sending.scanned;
        sending.scanned = undefined;
        sending.cancelExpiry();
        await tidying(
          () => send(packPass(sending.folder, difference, { root, mayChange: !last }), download),
          () => Promise.resolve(this.#keep(transfer, sending)),
        );
        if (last) await this.#checkAtRest(transfer.volume);
        sending.sent = manifest;
        const seed = last ? exportSeed(sending.volume) : undefined;
        return { digest: manifest.digest, labels: sending.volume.Labels ?? {}, ...(seed && { seed }) };
      },
      'transfer-close': (transfer) => Promise.resolve(this.#forget(transfer)).then(() => ({})),
    };
  }

  close(): void {
    for (const [volume, { staging }] of this.#sendings) this.#forget({ volume, staging });
  }

  async #scan(transfer: Transfer, last: boolean, signal: AbortSignal): Promise<Changes> {
    const sending = this.#find(transfer) ?? (await this.#begin(transfer, last));
    const { path } = sending.folder;
    const settled = last ? Infinity : this.#clock.now() - limits.file_time_step_ms;
    // Flush first: a write to a memory-mapped file changes the file's times only if the page was written to disk since
    // the previous write.
    await (last ? this.#checkAtRest(transfer.volume) : flush(this.#clock, path));
    const manifest = await manifestOf(entriesOf(path, signal), settled);
    const difference = await differenceOf(sending.sent, manifest, last);
    sending.scanned = { manifest, difference, last };
    const { bytes, files, others } = difference;
    return { bytes, files, others };
  }

  async #begin({ volume: name, staging }: Transfer, last: boolean): Promise<Sending> {
    // After a restart, this node no longer knows what the receiving node has.
    if (last) throw swarmError('MOVE_FORGOTTEN', {});
    const { engine } = this.#work;
    const volume = await engine.named(name);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
    let folder: Folder | undefined;
    const find = async (container: string): Promise<void> => {
      folder = await folderOf(engine.client, volume, container);
    };
    const [user] = await engine.containers({ volume: name }, true);
    await (user ? find(user.Id) : this.#work.copying(() => this.#work.holding(name, find)));
    if (!folder) throw swarmError('MOVE_UNREACHABLE', { name });
    const sending = { staging, folder, volume, cancelExpiry: () => undefined };
    this.#sendings.get(name)?.cancelExpiry();
    this.#sendings.set(name, sending);
    this.#keep({ volume: name, staging }, sending);
    return sending;
  }

  async #checkAtRest(volume: string): Promise<void> {
    const users = await this.#work.engine.containers({ volume });
    if (users.length > 0) throw inUse(volume, users, '. A move stops only tasks, so stop these first');
  }

  #find({ volume, staging }: Transfer): Sending | undefined {
    const sending = this.#sendings.get(volume);
    return sending?.staging === staging ? sending : undefined;
  }
  /** Forgets an idle transfer after a timeout, since a leader that fails does not close its transfers. */
  #keep(transfer: Transfer, sending: Sending): void {
    if (this.#find(transfer))
      sending.cancelExpiry = this.#clock.after(limits.staging_idle_ms, () => this.#forget(transfer));
  }
  #forget(transfer: Transfer): void {
    const sending = this.#find(transfer);
    sending?.cancelExpiry();
    if (sending) this.#sendings.delete(transfer.volume);
  }
}

async function send(pieces: AsyncIterable<Buffer>, download: CallContext['download']): Promise<void> {
  for await (const piece of pieces) await download(piece);
}

/** Yields one pass in the format of `transfer-send`: the paths to remove, a zero byte, and a tar archive. */
export async function* packPass(
  folder: Folder,
  { removed, sent }: Difference,
  how: Parameters<typeof packList>[2],
): AsyncGenerator<Buffer> {
  yield* removed.pieces();
  yield Buffer.alloc(1);
  for await (const piece of packList(folder, Readable.from(sent.pieces()), how)) {
    noteSpent(piece);
    yield piece;
  }
}

/**
 * The sending side of moving a volume from one node to another. The leader drives the move by calls to this node. Each
 * pass scans the volume, and sends what has changed since the previous pass. The last pass runs while the tasks are
 * stopped. To find the changes, this class remembers a manifest (a list of the files with their sizes and times) from
 * the previous pass. It never changes a volume.
 */
import { Readable } from 'node:stream';
import {
  syncToDisk,
  findVolumeFolder,
  packList,
  type EngineVolume,
  type VolumeFolder,
} from '../../engine/archives/volume-folder.js';
import type { Cancel, Clock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { trackSpentBuffer } from '../../lib/spent-buffers.js';
import type { TransferChanges, TransferRef } from '../../model/volume/calls/transfer.js';
import { exportSeed } from '../project/seed-record.js';
import type { NodeCallContext, NodeCallHandlers } from '../server/calls.js';
import { createInUseError, withCleanup } from './engine.js';
import { diffVolumeManifests, buildVolumeManifest, type ManifestDiff, type VolumeManifest } from './manifest.js';
import { walkTree, rethrowFileError, throttlePass } from './tree.js';
import type { VolumeGuard } from './volume-guard.js';

interface OutgoingTransfer {
  /** The name of the temporary volume on the receiving node. It identifies this transfer. */
  staging: string;
  folder: VolumeFolder;
  volume: EngineVolume;
  /** The manifest of what the receiving node has. */
  sent?: VolumeManifest;
  /** The result of the last scan, until it is sent. `last` is true for the last pass. */
  scanned?: { manifest: VolumeManifest; difference: ManifestDiff; last: boolean } | undefined;
  cancelExpiry: Cancel;
}

export class VolumeSender {
  /** Checks that a volume is the right copy, and gives access to the engine and to temporary containers. */
  readonly #volumeGuard: VolumeGuard;
  readonly #clock: Clock;
  /** By the volume's name. */
  readonly #transfers = new Map<string, OutgoingTransfer>();

  constructor(volumeGuard: VolumeGuard, clock: Clock) {
    this.#volumeGuard = volumeGuard;
    this.#clock = clock;
  }

  /**
   * The handlers of the leader's calls. `mark` is the id that the volume must have beside its files to be the true
   * copy. `root` has the host's uid and gid for the containers' root user. In the response to the last pass, `seed`
   * lists the files that a deploy has put into the volume.
   */
  get calls(): NodeCallHandlers<'transfer-scan' | 'transfer-send' | 'transfer-close'> {
    return {
      'transfer-scan': async ({ last: isLastPass, mark, ...transfer }, { signal }) => {
        await this.#volumeGuard.check(transfer.volume, { mustExist: mark !== undefined, mark });
        return this.#scan(transfer, isLastPass, signal).catch(rethrowFileError);
      },
      'transfer-send': async ({ root, ...transfer }, { download }) => {
        const outgoing = this.#find(transfer);
        if (!outgoing?.scanned) throw swarmError('MOVE_FORGOTTEN', {});
        const { manifest, difference, last: isLastPass } = outgoing.scanned;
        outgoing.scanned = undefined;
        outgoing.cancelExpiry();
        const chunks = packPass(outgoing.folder, difference, { root, mayChange: !isLastPass });
        await withCleanup(
          () => sendChunks(throttlePass(chunks, isLastPass), download),
          () => Promise.resolve(this.#scheduleExpiry(transfer, outgoing)),
        );
        if (isLastPass) await this.#assertUnused(transfer.volume);
        outgoing.sent = manifest;
        const seed = isLastPass ? exportSeed(outgoing.volume) : undefined;
        return { digest: manifest.digest, labels: outgoing.volume.Labels ?? {}, ...(seed && { seed }) };
      },
      'transfer-close': (transfer) => Promise.resolve(this.#forget(transfer)).then(() => ({})),
    };
  }

  close(): void {
    for (const [volume, { staging }] of this.#transfers) this.#forget({ volume, staging });
  }

  /**
   * Scans the volume. Returns the size and number of the changed files, which the next pass would send. `others`
   * counts all entries that are not regular files, changed or not.
   */
  async #scan(transfer: TransferRef, isLastPass: boolean, signal: AbortSignal): Promise<TransferChanges> {
    const outgoing = this.#find(transfer) ?? (await this.#begin(transfer, isLastPass));
    const { path } = outgoing.folder;
    /**
     * A file that has changed since this time is sent again in the next pass, since file times are too coarse to show a
     * second change.
     */
    const settledBefore = isLastPass ? Infinity : this.#clock.now() - limits.file_time_step_ms;
    // Flush to disk before the scan, so that it notices later writes to memory-mapped files. Such a write changes the
    // file's times only if the page was flushed since the previous write.
    await (isLastPass ? this.#assertUnused(transfer.volume) : syncToDisk(this.#clock, path));
    const manifest = await buildVolumeManifest(throttlePass(walkTree(path, signal), isLastPass), settledBefore);
    const difference = await diffVolumeManifests(outgoing.sent, manifest, isLastPass);
    outgoing.scanned = { manifest, difference, last: isLastPass };
    const { bytes, files, others } = difference;
    return { bytes, files, others };
  }

  /**
   * Starts a transfer. Finding the volume's folder on the host needs a container that mounts the volume: an existing
   * one, or else a temporary placeholder that never starts.
   */
  async #begin({ volume: name, staging }: TransferRef, isLastPass: boolean): Promise<OutgoingTransfer> {
    // An unknown transfer in the last pass means that this node has lost its manifest, as after a restart. It no longer
    // knows what the receiving node has.
    if (isLastPass) throw swarmError('MOVE_FORGOTTEN', {});
    const { engine } = this.#volumeGuard;
    const volume = await engine.findVolume(name);
    if (!volume) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
    let folder: VolumeFolder | undefined;
    const resolveFolder = async (container: string): Promise<void> => {
      folder = await findVolumeFolder(engine.client, volume, container);
    };
    const [containerWithVolume] = await engine.listContainers({ volume: name }, true);
    await (containerWithVolume
      ? resolveFolder(containerWithVolume.Id)
      : this.#volumeGuard.runCopy(() => this.#volumeGuard.withPlaceholder(name, resolveFolder)));
    if (!folder) throw swarmError('MOVE_UNREACHABLE', { name });
    const outgoing = { staging, folder, volume, cancelExpiry: () => undefined };
    this.#transfers.get(name)?.cancelExpiry();
    this.#transfers.set(name, outgoing);
    this.#scheduleExpiry({ volume: name, staging }, outgoing);
    return outgoing;
  }

  async #assertUnused(volume: string): Promise<void> {
    const containersWithVolume = await this.#volumeGuard.engine.listContainers({ volume });
    if (containersWithVolume.length > 0)
      throw createInUseError(volume, containersWithVolume, '. A move stops only tasks, so stop these first');
  }

  #find({ volume, staging }: TransferRef): OutgoingTransfer | undefined {
    const outgoing = this.#transfers.get(volume);
    return outgoing?.staging === staging ? outgoing : undefined;
  }
  /** Forgets an idle transfer after a timeout, since a leader that fails does not close its transfers. */
  #scheduleExpiry(transfer: TransferRef, outgoing: OutgoingTransfer): void {
    if (this.#find(transfer))
      outgoing.cancelExpiry = this.#clock.after(limits.staging_idle_ms, () => this.#forget(transfer));
  }
  #forget(transfer: TransferRef): void {
    const outgoing = this.#find(transfer);
    outgoing?.cancelExpiry();
    if (outgoing) this.#transfers.delete(transfer.volume);
  }
}

async function sendChunks(chunks: AsyncIterable<Buffer>, download: NodeCallContext['download']): Promise<void> {
  for await (const chunk of chunks) await download(chunk);
}

/** Yields one pass in the format of `transfer-send`: the paths to remove, a zero byte, and a tar archive. */
export async function* packPass(
  folder: VolumeFolder,
  { removed, sent }: ManifestDiff,
  options: Parameters<typeof packList>[2],
): AsyncGenerator<Buffer> {
  yield* removed.readChunks();
  yield Buffer.alloc(1);
  for await (const chunk of packList(folder, Readable.from(sent.readChunks()), options)) {
    trackSpentBuffer(chunk);
    yield chunk;
  }
}

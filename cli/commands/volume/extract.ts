/** `swarm volume extract`: gets one file or folder out of a volume's backup. */
import { basename, dirname, join, posix, resolve } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { Option } from 'commander';
import { formatRfc3339, parseTime } from '../../../lib/clock.js';
import { createNoSpaceError, withDiskReserve, type DiskShortage } from '../../../lib/disk-reserve.js';
import { readDiskSpace } from '../../../lib/disk.js';
import { hasCode } from '../../../lib/errors.js';
import { shortenSnapshotId } from '../../../model/volume/suspect.js';
import type { ExtractBackupRequestInput } from '../../../proto/gen/swarm/v1/ExtractBackupRequest.js';
import type { App } from '../../app.js';
import { unpackAs } from '../../containers/copy-out.js';
import { CopyProgress } from '../../containers/copy-progress.js';
import { statLocalPath, usageError } from '../../containers/paths.js';
import { exitCodes } from '../../exit-codes.js';
import { TIMES_HELP } from '../../flags/period.js';
import type { AddCommand } from '../shared.js';
import { formatWithUtcOffset, parsePastTime } from './times.js';

interface Options {
  snapshot?: string;
  at?: string;
  target?: string;
  cluster?: string;
  quiet?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<volume>', 'its name, or NODE:NAME if several nodes have separate data')
    .argument('<path>', 'a file or folder, from the top of the volume')
    .argument('[destination]', 'a new path or a folder on this machine, or - for a tar archive on stdout', '.')
    .option('--snapshot <id>', 'The backup, as "swarm volume backups VOLUME" lists it (default: the last good one)')
    .addOption(new Option('--at <time>', 'Take the last backup before this time').conflicts('snapshot'))
    .option('--target <target>', 'The target that has it (default: that of the volume)')
    .option('--cluster <id>', 'The swarm that has made it (default: this one)')
    .option('-q, --quiet', 'Suppress progress output')
    .addHelpText(
      'after',
      `
The volume and its tasks stay as they are, and no file on this machine is replaced. The tar archive has the owners,
modes and times of the files. Backups by the methods postgres and dump have no single files.

${TIMES_HELP}

Examples:
  swarm volume extract shop_uploads photos/hat.jpg
  swarm volume extract --at "yesterday 14:05" shop_uploads photos ./old-photos
  swarm volume extract shop_uploads photos/hat.jpg - | swarm cp - shop_web:/srv/uploads/photos`,
    )
    .action(
      app.action<Options>(async ([ref = '', path = '', destination = '.'], options) => {
        const { snapshot = '', target = '', cluster = '', quiet = false } = options;
        const at = options.at === undefined ? '' : formatRfc3339(parsePastTime(app, options.at));
        const terminal = await app.io.terminal();
        if (destination === '-' && terminal.size() !== undefined)
          throw usageError('cannot write an archive to a terminal: name a path, or redirect the output');
        const name = posix.basename(posix.resolve('/', path)) || ref.slice(ref.indexOf(':') + 1);
        const newPath = destination === '-' ? undefined : chooseNewPath(destination, name);
        const interrupt = new AbortController();
        const removeListener = app.io.onStop(() => interrupt.abort());
        const download = new BackupDownload(app, { quiet, signal: interrupt.signal });
        try {
          const archive = download.read({ ref, path, backup: { snapshot, at, target, cluster_id: cluster } });
          if (newPath === undefined) await pipeline(archive, terminal.output, { end: false });
          else await download.unpack(archive, resolve(newPath));
          if (!quiet) app.io.err(`Extracted ${newPath ?? name} from ${download.describe()}\n`);
          return exitCodes.done;
        } catch (error) {
          if (interrupt.signal.aborted) return exitCodes.interrupted;
          throw download.failure ?? error;
        } finally {
          interrupt.abort();
          removeListener();
        }
      }),
    );
};

/** Refuses an existing path, which may well have a newer version of the file. */
function chooseNewPath(destination: string, name: string): string {
  const isFolder = statLocalPath(destination, true)?.isDirectory() ?? destination.endsWith('/');
  const path = isFolder ? join(destination, name) : destination;
  if (statLocalPath(path, false)) throw usageError(`${path} exists: remove it, or give another destination`);
  if (!statLocalPath(dirname(path), true)) throw usageError(`there is no folder ${dirname(path)}`);
  return path;
}

class BackupDownload {
  /** Why the download has failed. That says more than tar's complaint about an archive that ends early. */
  failure: Error | undefined;
  readonly #app: App;
  readonly #progress: CopyProgress;
  readonly #signal: AbortSignal;
  #backup = { snapshot: '', time: '' };
  #bytes = 0;
  /** The size of all files. 0 if the manager has not told it. */
  #totalBytes = 0;

  constructor(app: App, { quiet, signal }: { quiet: boolean; signal: AbortSignal }) {
    this.#app = app;
    this.#progress = new CopyProgress(app.io, { quiet });
    this.#signal = signal;
  }

  async *read(request: ExtractBackupRequestInput): AsyncGenerator<Uint8Array> {
    this.#progress.start(() => this.#bytes);
    try {
      for await (const { data, snapshot, time, bytes } of this.#app.cluster.stream(
        'ExtractBackup',
        request,
        this.#signal,
      )) {
        if (snapshot !== '') this.#backup = { snapshot, time };
        this.#totalBytes ||= bytes;
        this.#bytes += data.length;
        if (data.length > 0) yield data;
      }
      this.#signal.throwIfAborted();
    } catch (error) {
      if (error instanceof Error) this.failure ??= error;
      throw error;
    } finally {
      this.#progress.end();
    }
  }

  /** Throws COPY_NO_SPACE rather than use the disk's reserve, since this machine may well be a node. */
  async unpack(archive: AsyncGenerator<Uint8Array>, path: string): Promise<void> {
    // The size comes before the first data.
    const first = await archive.next();
    async function* readAll(): AsyncGenerator<Uint8Array> {
      if (!first.done) yield first.value;
      yield* archive;
    }
    const [{ clock }, bytes] = [this.#app.io, this.#totalBytes];
    const createError = (shortage: DiskShortage): Error => createNoSpaceError(basename(path), bytes, shortage);
    const options = { clock, bytes, createError, signal: this.#signal, space: () => readDiskSpace(dirname(path)) };
    try {
      await withDiskReserve(options, (signal) =>
        unpackAs(Readable.from(readAll(), { objectMode: false, signal }), path, { clock }),
      );
    } catch (error) {
      // It has interrupted the download, whose own error would hide it.
      if (error instanceof Error && hasCode(error, 'COPY_NO_SPACE')) this.failure = error;
      throw error;
    } finally {
      this.#progress.end();
    }
  }

  describe(): string {
    const { snapshot, time } = this.#backup;
    const made = formatWithUtcOffset(this.#app, parseTime(time));
    return `the backup ${shortenSnapshotId(snapshot)} of ${made}`;
  }
}

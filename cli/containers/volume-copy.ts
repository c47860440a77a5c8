/**
 * Runs one `swarm volume cp`: between volumes on nodes, an archive file on this host, or stdin and stdout.
 * cli/containers/volume.ts reads and writes the two sides.
 */
import { pipeline, Transform, type Readable, type Writable } from 'node:stream';
import { checkNewVolumeName, checkVolumeName } from '../../engine/archives/volume-name.js';
import { computeCopyLabels } from '../../model/access/volume-owners.js';
import type { VolumeCopyResult } from '../../model/volume-copy.js';
import { EngineFailure } from '../../engine/client.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { checkDestination, recordCopy, listSourceWarnings } from '../commands/volume/copy-records.js';
import { formatDockerBytes } from '../../lib/human.js';
import { CopyProgress } from './copy-progress.js';
import { NodeEngineClient } from './engine.js';
import { findReadyNodes } from './node-engines.js';
import {
  openArchiveFile,
  readVolume,
  inspectVolume,
  writeArchiveFile,
  writeToOutput,
  writeVolume,
  type VolumeOnNode,
} from './volume.js';
import { createWarning } from '../../model/warnings/warning.js';
import { printWarning } from '../render/warning.js';

/** A volume, as the user names it. `name` is "" if it is the same as on the other side. */
export interface VolumeArgument {
  node: string;
  name: string;
}
/** One side of a copy. `path` is a file on this host, or "-" for stdin or stdout. */
export type VolumeCopySide = VolumeArgument | { path: string };

export interface VolumeCopyOptions {
  /** Copy the source volume even while it is in use. */
  live: boolean;
  /** Overwrite a destination volume that already exists. */
  replace: boolean;
  quiet: boolean;
  input: Readable;
  output: Writable;
  signal: AbortSignal;
}

export class VolumeCopy {
  readonly #app: App;
  readonly #from: VolumeCopySide;
  readonly #to: VolumeCopySide;
  readonly #options: VolumeCopyOptions;
  readonly #progress: CopyProgress;
  /**
   * `look`: checking both sides; `send`: streaming the archive; `finish`: waiting for the destination node to write it
   * to disk. A failure before `send` has changed nothing, so its error need not describe the destination.
   */
  #step: 'look' | 'send' | 'finish' = 'look';
  #bytes = 0;

  constructor(app: App, [from, to]: readonly [VolumeCopySide, VolumeCopySide], options: VolumeCopyOptions) {
    this.#app = app;
    this.#from = from;
    this.#to = to;
    this.#options = options;
    this.#progress = new CopyProgress(app.io, options);
  }

  /** The size of the copy, such as "3.2MB". */
  get size(): string {
    return formatDockerBytes(this.#bytes);
  }
  get hasBegun(): boolean {
    return this.#step !== 'look';
  }

  /** Resolves to warnings for the user. */
  async run(): Promise<string[]> {
    try {
      return await this.#run();
    } finally {
      this.#progress.end();
    }
  }
  async #run(): Promise<string[]> {
    const [from, to, { live, input, output, signal }] = [this.#from, this.#to, this.#options];
    const engine = new NodeEngineClient(this.#app);
    const source = 'node' in from ? await this.#resolveVolume(from) : undefined;
    const target = 'node' in to ? await this.#resolveVolume({ ...to, name: to.name || source?.name || '' }) : undefined;
    if (target) checkNewVolumeName(target.name);
    if (source && target?.name === source.name && target.node.nodeId === source.node.nodeId)
      throw sameVolumeError(source);
    if (target) await checkDestination(this.#app, target);
    const labels = (source && (await inspectVolume(engine, source)).Labels) ?? {};
    for (const text of source ? await listSourceWarnings(this.#app, source) : [])
      printWarning(this.#app.io, createWarning('stale_copy_source', text));
    const sourceStream = source
      ? await readVolume(engine, source, { live, signal })
      : 'path' in from && from.path !== '-'
        ? await openArchiveFile(from.path)
        : input;
    this.#step = 'send';
    this.#progress.start(() => this.#bytes);
    const archive = pipeline(sourceStream, this.#createByteCounter(), () => undefined); // the archive's reader receives errors
    if (target) {
      const received = await this.#write(
        engine,
        target,
        archive,
        computeCopyLabels(labels, source?.name ?? '', target.name),
      );
      return [...listCopyWarnings(target, received), ...(await recordCopy(this.#app, target, source))];
    }
    if ('path' in to)
      await (to.path === '-' ? writeToOutput(archive, output, signal) : writeArchiveFile(archive, to.path, signal));
    return [];
  }

  #write(
    engine: NodeEngineClient,
    target: VolumeOnNode,
    archive: Readable,
    labels: Record<string, string>,
  ): Promise<VolumeCopyResult> {
    const { replace, signal } = this.#options;
    const onSent = (): void => {
      this.#progress.showText(`Copied ${this.size}. Waiting until ${target.node.name} has written it to disk`);
      this.#step = 'finish';
    };
    return writeVolume(engine, target, archive, { labels, replace, clock: this.#app.io.clock, signal, onSent });
  }

  #createByteCounter(): Transform {
    return new Transform({
      transform: (chunk: Buffer, _, done) => {
        this.#bytes += chunk.length;
        done(null, chunk);
      },
    });
  }

  async #resolveVolume({ node: ref, name }: VolumeArgument): Promise<VolumeOnNode> {
    if (name === '') throw swarmError('USAGE', { why: `give a name for the volume, such as ${ref}:shop_db` });
    checkVolumeName(name);
    const [node] = await findReadyNodes(this.#app, [ref]);
    if (!node) throw swarmError('NODE_AWAY', { node: ref, why: 'it is down' });
    return { node, name };
  }

  /** Describes the state of the destination after a failure or an interruption. */
  describeDestinationAfter(error: unknown): string {
    const to = this.#to;
    if ('path' in to) return to.path === '-' ? 'The output is incomplete' : 'No file was written';
    const { cause } = error as Error;
    if (cause instanceof EngineFailure && cause.swarmCode === 'VOLUME_NOT_FILLED')
      return 'Copy that volume to its place with "swarm volume cp"';
    // An error of the engine has no code.
    const isOutcomeKnown =
      cause instanceof EngineFailure && cause.swarmCode !== undefined && !(error instanceof SwarmError);
    return this.#step === 'finish' && !isOutcomeKnown
      ? `${to.node} received the whole archive. Check whether the volume has the new data`
      : `Nothing has changed on ${to.node}`;
  }
}

function sameVolumeError({ node, name }: VolumeOnNode): SwarmError {
  const why = `${node.name}:${name} is both the source and the destination: name another node, or another volume, such as ${node.name}:${name}-copy`;
  return swarmError('USAGE', { why });
}

/**
 * `folder` is set if all files of the archive were in one top-level folder. `late` is set if containers started to use
 * the volume while its data was being replaced: `late.users` names them, and `late.old` is the volume that now has the
 * old data.
 */
function listCopyWarnings({ node }: VolumeOnNode, { folder, late }: VolumeCopyResult): string[] {
  const warnings: string[] = [];
  // An archive has a single top-level folder when the user packs a container's "/data" instead of its contents. A
  // database that does not find its files at the expected path creates new ones.
  if (folder !== '')
    warnings.push(
      `the archive holds its files in the folder ${folder}, and the volume now has that folder too. If the service expects the files without it, unpack the archive, pack them with "tar -C FOLDER -czf FILE ." and copy that with --replace`,
    );
  if (late)
    warnings.push(
      `${late.users} started while the data was being replaced, and may still use the old data. Restart it. The old data is now in ${node.name}:${late.old}: remove that volume when you no longer need it`,
    );
  return warnings;
}

/**
 * Runs one `swarm volume cp`: between volumes on nodes, an archive file on this host, or stdin and stdout.
 * cli/containers/volume.ts reads and writes the two sides.
 */
import { pipeline, Transform, type Readable, type Writable } from 'node:stream';
import { checkNewVolumeName, checkVolumeName } from '../../engine/archives/volume-name.js';
import { relabelCopy } from '../../model/access/volume-owners.js';
import type { Received } from '../../model/volume-copy.js';
import { EngineFailure } from '../../engine/client.js';
import { SwarmError, swarmError } from '../../lib/errors.js';
import type { App } from '../app.js';
import { checkDestination, noteCopy, sourceWarnings } from '../commands/volume/copy-records.js';
import { bytesSize } from '../../lib/human.js';
import { Copied } from './copied.js';
import { NodeEngine } from './engine.js';
import { findNodes } from './node-engines.js';
import { readFileOf, readVolume, volumeOf, writeFileOf, writeOut, writeVolume, type NodeVolume } from './volume.js';

/** A volume, as the user names it. `name` is "" if it is the same as on the other side. */
export interface Named {
  node: string;
  name: string;
}
/** One side of a copy. `path` is a file on this host, or "-" for stdin or stdout. */
export type Side = Named | { path: string };

export interface CopyOptions {
  live: boolean;
  replace: boolean;
  quiet: boolean;
  input: Readable;
  output: Writable;
  signal: AbortSignal;
}

export class VolumeCopy {
  readonly #app: App;
  readonly #from: Side;
  readonly #to: Side;
  readonly #options: CopyOptions;
  readonly #copied: Copied;
  /** A failure before the step `send` has changed nothing, so its error need not describe the destination. */
  #step: 'look' | 'send' | 'finish' = 'look';
  #bytes = 0;

  constructor(app: App, [from, to]: readonly [Side, Side], options: CopyOptions) {
    this.#app = app;
    this.#from = from;
    this.#to = to;
    this.#options = options;
    this.#copied = new Copied(app.io, options);
  }

  /** The size of the copy, such as "3.2MB". */
  get size(): string {
    return bytesSize(this.#bytes);
  }
  get hasBegun(): boolean {
    return this.#step !== 'look';
  }

  /** Resolves to warnings for the user. */
  async run(): Promise<string[]> {
    try {
      return await this.#run();
    } finally {
      this.#copied.end();
    }
  }
  async #run(): Promise<string[]> {
    const [from, to, { live, input, output, signal }] = [this.#from, this.#to, this.#options];
    const engine = new NodeEngine(this.#app);
    const volume = 'node' in from ? await this.#volumeAt(from) : undefined;
    const target = 'node' in to ? await this.#volumeAt({ ...to, name: to.name || volume?.name || '' }) : undefined;
    if (target) checkNewVolumeName(target.name);
    if (volume && target?.name === volume.name && target.node.nodeId === volume.node.nodeId) throw ontoItself(volume);
    if (target) await checkDestination(this.#app, target);
    const labels = (volume && (await volumeOf(engine, volume)).Labels) ?? {};
    for (const text of volume ? await sourceWarnings(this.#app, volume) : []) this.#app.io.err(`Warning: ${text}\n`);
    const opened = volume
      ? await readVolume(engine, volume, { live, signal })
      : 'path' in from && from.path !== '-'
        ? await readFileOf(from.path)
        : input;
    this.#step = 'send';
    this.#copied.follow(() => this.#bytes);
    const archive = pipeline(opened, this.#counter(), () => undefined); // the archive's reader receives errors
    if (target) {
      const received = await this.#write(engine, target, archive, relabelCopy(labels, volume?.name ?? '', target.name));
      return [...warningsOf(target, received), ...(await noteCopy(this.#app, target, volume))];
    }
    if ('path' in to)
      await (to.path === '-' ? writeOut(archive, output, signal) : writeFileOf(archive, to.path, signal));
    return [];
  }

  #write(engine: NodeEngine, target: NodeVolume, archive: Readable, labels: Record<string, string>): Promise<Received> {
    const { replace, signal } = this.#options;
    const onSent = (): void => {
      this.#copied.say(`Copied ${this.size}. Waiting until ${target.node.name} has written it to disk`);
      this.#step = 'finish';
    };
    return writeVolume(engine, target, archive, { labels, replace, clock: this.#app.io.clock, signal, onSent });
  }

  #counter(): Transform {
    return new Transform({
      transform: (piece: Buffer, _, done) => {
        this.#bytes += piece.length;
        done(null, piece);
      },
    });
  }

  async #volumeAt({ node: ref, name }: Named): Promise<NodeVolume> {
    if (name === '') throw swarmError('USAGE', { why: `give a name for the volume, such as ${ref}:shop_db` });
    checkVolumeName(name);
    const [node] = await findNodes(this.#app, [ref]);
    if (!node) throw swarmError('NODE_AWAY', { node: ref, why: 'it is down' });
    return { node, name };
  }

  /** Describes the state of the destination after a failure or an interruption. */
  leftAfter(error: unknown): string {
    const to = this.#to;
    if ('path' in to) return to.path === '-' ? 'The output is incomplete' : 'No file was written';
    const { cause } = error as Error;
    if (cause instanceof EngineFailure && cause.swarmCode === 'VOLUME_NOT_FILLED')
      return 'Copy that volume to its place with "swarm volume cp"';
    // An older swarmd sends no error code, and neither does an engine.
    const isKnown = cause instanceof EngineFailure && cause.swarmCode !== undefined && !(error instanceof SwarmError);
    return this.#step === 'finish' && !isKnown
      ? `${to.node} received the whole archive. Check whether the volume has the new data`
      : `Nothing has changed on ${to.node}`;
  }
}

function ontoItself({ node, name }: NodeVolume): SwarmError {
  const why = `${node.name}:${name} is both the source and the destination: name another node, or another volume, such as ${node.name}:${name}-copy`;
  return swarmError('USAGE', { why });
}

function warningsOf({ node }: NodeVolume, { folder, late }: Received): string[] {
  const warnings: string[] = [];
  // Users get such an archive when they pack a container's "/data". A database that does not find its files at the
  // expected path creates new ones.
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

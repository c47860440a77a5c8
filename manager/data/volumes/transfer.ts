/**
 * Copies one volume to a staging volume on another node, in passes (model/volume/calls/transfer.ts). The data streams
 * through this manager.
 */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { noteSpent } from '../../../lib/spent-buffers.js';
import type { CallName, RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import { stagingName } from '../../../model/volume/calls/staging.js';
import type { Changes, Root, Transfer } from '../../../model/volume/calls/transfer.js';
import type { Succession } from '../../../model/volume/copies.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode, CallOptions } from '../../access/tunnels/node-calls.js';
import { shownNode } from '../../rules/volumes/find.js';
import type { Run } from './run.js';

const OWN_LABELS = 'com.docker.swarm.';

/** A node may report anything, and these numbers go into the store and to the other node. */
const counted = (number: number): number => (Number.isSafeInteger(number) && number > 0 ? number : 0);

export type Adopted = Required<Pick<Succession, 'setAside' | 'mark'>>;

export class VolumeTransfer {
  readonly volume: Volume;
  readonly #run: Run;
  readonly #callNode: CallNode;
  readonly #names: Transfer;
  readonly #to: string;
  #root: Root = { uid: 0, gid: 0 };
  #labels: Record<string, string> = {};
  #seed: ResultOf<'transfer-send'>['seed'];

  constructor(volume: Volume, run: Run, callNode: CallNode) {
    this.volume = volume;
    this.#run = run;
    this.#callNode = callNode;
    this.#names = { volume: volume.name, staging: stagingName(volume.name, run.operation) };
    this.#to = run.operation.node_id;
  }

  /** Returns the free space on the new node, in bytes. */
  async open(): Promise<number> {
    const { root, freeBytes } = await this.#call(this.#to, 'transfer-open', this.#names);
    this.#root = { uid: counted(root.uid), gid: counted(root.gid) };
    return freeBytes;
  }

  async scan(last: boolean): Promise<Changes> {
    const request = { ...this.#names, last, mark: this.volume.mark };
    const { bytes, files, others } = await this.#call(this.volume.node_id, 'transfer-scan', request);
    return { bytes: counted(bytes), files: counted(files), others: counted(others) };
  }

  /** Copies what `scan` has found. Throws MOVE_DIFFERS if the last pass leaves two different trees. */
  async copy(last: boolean, onBytes: (count: number) => void): Promise<void> {
    const over = new AbortController();
    const signal = AbortSignal.any([this.#run.signal, over.signal]);
    // No buffering: chunks that wait or are concatenated survive a minor garbage collection, and then take up memory
    // until a major one.
    const upload = new PassThrough({ objectMode: true, highWaterMark: 1 });
    const download = async (piece: Buffer): Promise<void> => {
      noteSpent(piece);
      onBytes(piece.length);
      if (!upload.write(piece)) await once(upload, 'drain', { signal });
    };
    const request = { ...this.#names, root: this.#root };
    try {
      const [sent, received] = await Promise.all([
        // Only a complete download may end the upload.
        this.#call(this.volume.node_id, 'transfer-send', request, { signal, download }).then((result) => {
          upload.end();
          return result;
        }),
        this.#call(
          this.#to,
          'transfer-receive',
          { ...this.#names, last },
          { signal, upload: upload.iterator({ destroyOnReturn: false }) },
        ),
      ]);
      if (last && sent.digest !== received.digest) throw swarmError('MOVE_DIFFERS', { name: this.volume.name });
      // Reserved labels would make the new node treat the volume as one of the swarm's internal volumes.
      this.#labels = Object.fromEntries(Object.entries(sent.labels).filter(([key]) => !key.startsWith(OWN_LABELS)));
      this.#seed = sent.seed;
    } finally {
      over.abort(swarmError('CANCELLED', { why: 'the pass has ended' }));
      upload.destroy();
    }
  }

  /**
   * Puts the staging volume in place. Returns the name under which the new node has set aside its existing volume (or
   * ""), and the mark (the id beside the files) that it has stored.
   */
  async adopt(mark: string): Promise<Adopted> {
    const request = { ...this.#names, labels: this.#labels, mark, ...(this.#seed && { seed: this.#seed }) };
    const result = await this.#call(this.#to, 'staging-adopt', request);
    return { setAside: String(result.setAside), mark: result.mark === mark ? mark : '' };
  }

  /** Removes what the transfer has left on both nodes. */
  async close(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.#call(this.#to, 'staging-discard', { volume: this.volume.name }, { signal }),
      this.#call(this.volume.node_id, 'transfer-close', this.#names, { signal }),
    ]);
  }

  #call<Name extends CallName>(
    nodeId: string,
    name: Name,
    request: RequestOf<Name>,
    options: CallOptions = { signal: this.#run.signal },
  ): Promise<ResultOf<Name>> {
    return onNode(shownNode(this.#run.view, nodeId), this.#callNode(nodeId, name, request, options));
  }
}

/** Error codes whose messages already name the node, or do not concern it. */
const CLEAR = new Set([
  'NODE_AWAY',
  'NODE_TOO_OLD',
  'NODE_CALL_BROKEN',
  'CANCELLED',
  'VOLUME_PAUSE_OVER',
  'MOVE_PAUSE_OVER',
]);

/** Adds the node's name to the error of a call, since a move has two nodes. */
export function onNode<Result>(node: string, call: Promise<Result>): Promise<Result> {
  return call.catch((error: unknown) => {
    if (!(error instanceof SwarmError) || CLEAR.has(error.code)) throw error;
    throw new SwarmError(error.code, `node ${node}: ${error.message}`);
  });
}

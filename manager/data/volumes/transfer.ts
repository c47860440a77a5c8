/**
 * Moves the data of one volume to a temporary "staging" volume on another node, which replaces the real volume there at
 * the end. The data streams through this manager. It is copied in passes: each pass copies what has changed since the
 * previous one, and the tasks are stopped only for the final pass. The calls to the nodes are defined in
 * model/volume/calls/transfer.ts.
 */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { pauseBulkWork } from '../../../lib/bulk-throttle.js';
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { trackSpentBuffer } from '../../../lib/spent-buffers.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { formatStagingVolumeName } from '../../../model/volume/calls/staging.js';
import type { TransferChanges, ContainerRootIds, TransferRef } from '../../../model/volume/calls/transfer.js';
import type { TrueCopyChange } from '../../../model/volume/copies.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode, NodeCallOptions } from '../../access/tunnels/node-calls.js';
import { formatNodeName } from '../../rules/volumes/find.js';
import type { VolumeOperationRun } from './run.js';

const RESERVED_LABEL_PREFIX = 'com.docker.swarm.';

/**
 * Replaces an implausible number by 0. A node's report is untrusted, and these numbers go into the store and to the
 * other node.
 */
const sanitizeCount = (number: number): number => (Number.isSafeInteger(number) && number > 0 ? number : 0);

/** The tasks are stopped meanwhile. */
const NOTICE_TIMEOUT_MS: Millis = 3000;

export type AdoptionResult = Required<Pick<TrueCopyChange, 'setAside' | 'mark'>>;

export class VolumeTransfer {
  readonly volume: Volume;
  /** The current attempt of the move operation, with its abort signal and its view of the cluster store. */
  readonly #operationRun: VolumeOperationRun;
  readonly #callNode: CallNode;
  readonly #names: TransferRef;
  readonly #destinationId: string;
  /** The uid and gid that a container's root user has on the new node's host. */
  #containerRootIds: ContainerRootIds = { uid: 0, gid: 0 };
  #labels: Record<string, string> = {};
  /** Says which files, uploaded by a deploy, the volume was filled from, if any. This record moves with the volume. */
  #seed: NodeCallResult<'transfer-send'>['seed'];

  constructor(volume: Volume, run: VolumeOperationRun, callNode: CallNode) {
    this.volume = volume;
    this.#operationRun = run;
    this.#callNode = callNode;
    this.#names = { volume: volume.name, staging: formatStagingVolumeName(volume.name, run.operation) };
    this.#destinationId = run.operation.node_id;
  }

  /** Returns the free space on the new node, in bytes. */
  async open(): Promise<number> {
    const { root, freeBytes } = await this.#call(this.#destinationId, 'transfer-open', this.#names);
    this.#containerRootIds = { uid: sanitizeCount(root.uid), gid: sanitizeCount(root.gid) };
    return freeBytes;
  }

  /** Returns how much the next pass must copy. During the final pass, the tasks are stopped. */
  async scan(isFinalPass: boolean): Promise<TransferChanges> {
    const request = { ...this.#names, last: isFinalPass, mark: this.volume.mark };
    const { bytes, files, others } = await this.#call(this.volume.node_id, 'transfer-scan', request);
    return { bytes: sanitizeCount(bytes), files: sanitizeCount(files), others: sanitizeCount(others) };
  }

  /** Copies what `scan` has found. Throws MOVE_DIFFERS if the last pass leaves two different trees. */
  async copy(isFinalPass: boolean, onBytes: (count: number) => void): Promise<void> {
    const passEnded = new AbortController();
    const signal = AbortSignal.any([this.#operationRun.signal, passEnded.signal]);
    // No buffering: chunks that wait or are concatenated survive a minor garbage collection, and then take up memory
    // until a major one.
    const upload = new PassThrough({ objectMode: true, highWaterMark: 1 });
    const download = async (chunk: Buffer): Promise<void> => {
      trackSpentBuffer(chunk);
      onBytes(chunk.length);
      if (!upload.write(chunk)) await once(upload, 'drain', { signal });
      if (!isFinalPass) await pauseBulkWork();
    };
    const request = { ...this.#names, root: this.#containerRootIds };
    try {
      const [sent, received] = await Promise.all([
        // End the upload to the new node only if the download from the old node has succeeded, so that truncated data
        // never looks complete.
        this.#call(this.volume.node_id, 'transfer-send', request, { signal, download }).then((result) => {
          upload.end();
          return result;
        }),
        this.#call(
          this.#destinationId,
          'transfer-receive',
          { ...this.#names, last: isFinalPass },
          { signal, upload: upload.iterator({ destroyOnReturn: false }) },
        ),
      ]);
      if (isFinalPass && sent.digest !== received.digest) throw swarmError('MOVE_DIFFERS', { name: this.volume.name });
      // Reserved labels would make the new node treat the volume as one of the swarm's internal volumes.
      this.#labels = Object.fromEntries(
        Object.entries(sent.labels).filter(([key]) => !key.startsWith(RESERVED_LABEL_PREFIX)),
      );
      this.#seed = sent.seed;
    } finally {
      passEnded.abort(swarmError('CANCELLED', { why: 'the pass has ended' }));
      upload.destroy();
    }
  }

  /**
   * Puts the staging volume in place. Returns the name under which the new node has set aside its existing volume (or
   * ""), and the mark that it has stored (or "").
   */
  async adopt(mark: string): Promise<AdoptionResult> {
    const request = { ...this.#names, labels: this.#labels, mark, ...(this.#seed && { seed: this.#seed }) };
    const result = await this.#call(this.#destinationId, 'staging-adopt', request);
    return { setAside: String(result.setAside), mark: result.mark === mark ? mark : '' };
  }

  /**
   * Has the old copy say that it was replaced, before the commit, after which its node may never answer again. It keeps
   * its mark, since the move may still fail. A node that is slow or full must not fail the move, and gets the notice
   * with a later survey.
   */
  async writeNotice(successorMark: string): Promise<void> {
    const { view, clock, log, signal } = this.#operationRun;
    const { name, node_id, mark } = view.volumes.get(this.volume.id) ?? this.volume;
    const since = formatRfc3339(clock.now());
    const notice = { node: formatNodeName(view, this.#destinationId), mark: successorMark, since, settled_at: since };
    const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'no answer in time' });
    try {
      await runWithTimeout(clock, { ms: NOTICE_TIMEOUT_MS, createTimeoutError, signal }, (limited) =>
        this.#call(node_id, 'volume-mark', { name, mark, replaces: mark, notice }, { signal: limited }),
      );
    } catch (error) {
      if (signal.aborted || !(error instanceof SwarmError)) throw error;
      log.warn({ volume: this.volume.id, reason: getErrorMessage(error) }, 'the old copy has not got its notice yet');
    }
  }

  /** Removes what the transfer has left on both nodes. */
  async close(signal: AbortSignal): Promise<void> {
    await Promise.all([
      this.#call(this.#destinationId, 'staging-discard', { volume: this.volume.name }, { signal }),
      this.#call(this.volume.node_id, 'transfer-close', this.#names, { signal }),
    ]);
  }

  #call<Name extends NodeCallName>(
    nodeId: string,
    name: Name,
    request: NodeCallRequest<Name>,
    options: NodeCallOptions = { signal: this.#operationRun.signal },
  ): Promise<NodeCallResult<Name>> {
    return withNodeContext(
      formatNodeName(this.#operationRun.view, nodeId),
      this.#callNode(nodeId, name, request, options),
    );
  }
}

/** Error codes whose messages already name the node, or do not concern it. */
const UNPREFIXED_ERROR_CODES = new Set([
  'NODE_AWAY',
  'NODE_CALL_BROKEN',
  'CANCELLED',
  'VOLUME_PAUSE_OVER',
  'MOVE_PAUSE_OVER',
]);

/** Adds the node's name to the error of a call, since a move has two nodes. */
export function withNodeContext<Result>(node: string, call: Promise<Result>): Promise<Result> {
  return call.catch((error: unknown) => {
    if (!(error instanceof SwarmError) || UNPREFIXED_ERROR_CODES.has(error.code)) throw error;
    throw new SwarmError(error.code, `node ${node}: ${error.message}`);
  });
}

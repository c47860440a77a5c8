/** The leader's side of `backup-store` with `onCue`. */
import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { CallOptions } from '../../access/tunnels/node-calls.js';

export type CueOptions = Pick<CallOptions, 'upload' | 'download'>;

export interface CuedCall {
  /** Resolves when the node has read the volume. */
  start(): Promise<unknown>;
  ended: Promise<void>;
}

/** Begins the call, and resolves when the node waits for its cue. */
export async function cued(call: (options: CueOptions) => Promise<void>): Promise<CuedCall> {
  const [upload, node] = [new PassThrough(), new EventEmitter()];
  const ready = once(node, 'cue');
  const ended = call({ upload, download: () => Promise.resolve(void node.emit('cue')) }).finally(() => upload.end());
  await Promise.race([ready, ended]);
  return {
    ended,
    start() {
      upload.end();
      return Promise.race([once(node, 'cue'), ended]);
    },
  };
}

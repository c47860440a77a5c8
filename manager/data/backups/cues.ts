/** The leader's side of `backup-store` with `onCue`. */
import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { CallOptions } from '../../access/tunnels/node-calls.js';

export type CueOptions = Pick<CallOptions, 'upload' | 'download'>;

export interface CuedCall {
  /** Resolves when the node has read the volume. */
  start(): Promise<unknown>;
  ended: Promise<void>;
}

/** Begins the call, and resolves when the node waits for its cue. */
export async function cued(clock: Clock, call: (options: CueOptions) => Promise<void>): Promise<CuedCall> {
  const [upload, node] = [new PassThrough(), new EventEmitter()];
  let stopHeartbeats: Cancel;
  const beat = (): void => {
    upload.write('.');
    stopHeartbeats = clock.after(limits.node_call_beat_ms, beat);
  };
  const end = (): void => {
    stopHeartbeats();
    upload.end();
  };
  beat();
  const ready = once(node, 'cue');
  const ended = call({ upload, download: () => Promise.resolve(void node.emit('cue')) }).finally(end);
  await Promise.race([ready, ended]);
  return {
    ended,
    start() {
      end();
      return Promise.race([once(node, 'cue'), ended]);
    },
  };
}

/**
 * Prepares a volume's backup on a node before the volume's tasks are stopped, so that the startup of restic adds no
 * downtime. This is the leader's side of the remote call `backup-store` with the option `onCue`:
 * 1. The node starts restic, sends one byte (a "cue"), and waits at a barrier.
 * 2. The leader releases the barrier by ending the upload stream, which carries only heartbeats.
 * 3. The node reads the volume, and sends a second cue when it has finished.
 */
import { EventEmitter, once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import type { NodeCallOptions } from '../../access/tunnels/node-calls.js';

export type BarrierCallOptions = Pick<NodeCallOptions, 'upload' | 'download'>;

export interface PreparedBackup {
  /** Releases the barrier. Resolves when the node has finished reading the volume. */
  start(): Promise<unknown>;
  /** Settles when the whole call has finished. */
  ended: Promise<void>;
}

/** Starts the call, and resolves when the node has reached the barrier. */
export async function prepareBackup(
  clock: Clock,
  call: (options: BarrierCallOptions) => Promise<void>,
): Promise<PreparedBackup> {
  const [upload, events] = [new PassThrough(), new EventEmitter()];
  let stopHeartbeats: Cancel;
  const sendHeartbeat = (): void => {
    upload.write('.');
    stopHeartbeats = clock.after(limits.node_call_beat_ms, sendHeartbeat);
  };
  const endUpload = (): void => {
    stopHeartbeats();
    upload.end();
  };
  sendHeartbeat();
  const ready = once(events, 'cue');
  const ended = call({ upload, download: () => Promise.resolve(void events.emit('cue')) }).finally(endUpload);
  await Promise.race([ready, ended]);
  return {
    ended,
    start() {
      endUpload();
      return Promise.race([once(events, 'cue'), ended]);
    },
  };
}

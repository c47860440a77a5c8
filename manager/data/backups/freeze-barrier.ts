/** The leader's side of coordinated calls of `freeze-copy`: it has the writers of several nodes frozen at one instant. */
import { PassThrough } from 'node:stream';
import { must } from '../../../lib/assert.js';
import type { Cancel, Clock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { FREEZE_SIGNALS } from '../../../model/volume/calls/freeze.js';
import type { NodeCallOptions } from '../../access/tunnels/node-calls.js';

const HEARTBEAT = '.';

type FreezeCall<Result> = (options: NodeCallOptions) => Promise<Result>;

/**
 * Runs `whileFrozen` when all nodes have frozen their writers, and before any may thaw them. The first failure ends all
 * calls, so that the other nodes thaw at once.
 */
export async function freezeTogether<Result>(
  { clock, signal: callerSignal }: { clock: Clock; signal: AbortSignal },
  calls: readonly FreezeCall<Result>[],
  whileFrozen: (signal: AbortSignal) => Promise<void>,
): Promise<Result[]> {
  const failure = new AbortController();
  const signal = AbortSignal.any([callerSignal, failure.signal]);
  const channels = calls.map(() => new SignalChannel(clock));
  const coordinate = async (): Promise<void> => {
    await Promise.all(channels.map((channel) => channel.waitFor(FREEZE_SIGNALS.ready)));
    for (const channel of channels) channel.send(FREEZE_SIGNALS.freeze);
    await Promise.all(channels.map((channel) => channel.waitFor(FREEZE_SIGNALS.frozen)));
    await whileFrozen(signal);
    for (const channel of channels) channel.close(FREEZE_SIGNALS.thaw);
  };
  try {
    const results = Promise.all(
      channels.map(({ options }, index) => must(calls[index], 'a call')({ ...options, signal })),
    );
    await Promise.all([results, coordinate()]);
    return await results;
  } catch (error) {
    failure.abort(error);
    throw error;
  } finally {
    for (const channel of channels) channel.close();
  }
}

/** The single bytes that are exchanged with one node. */
class SignalChannel {
  readonly #upload = new PassThrough();
  readonly #clock: Clock;
  #received = '';
  #onReceived: () => void = () => undefined;
  #stopHeartbeats: Cancel = () => undefined;

  readonly options: Pick<NodeCallOptions, 'upload' | 'download'> = {
    upload: this.#upload,
    download: (chunk) => {
      this.#received += chunk.toString();
      this.#onReceived();
      return Promise.resolve();
    },
  };

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sendHeartbeats();
  }

  async waitFor(byte: string): Promise<void> {
    while (!this.#received.includes(byte)) await new Promise<void>((resolve) => (this.#onReceived = resolve));
  }
  send(byte: string): void {
    if (this.#upload.writable) this.#upload.write(byte);
  }
  close(lastByte?: string): void {
    this.#stopHeartbeats();
    if (this.#upload.writable) this.#upload.end(lastByte);
  }

  #sendHeartbeats(): void {
    this.send(HEARTBEAT);
    this.#stopHeartbeats = this.#clock.after(limits.node_call_beat_ms, () => this.#sendHeartbeats());
  }
}

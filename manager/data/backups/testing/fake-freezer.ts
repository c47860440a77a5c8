import type { Clock, Millis } from '../../../../lib/clock.js';
import { raceWithAbort } from '../../../../lib/timeout.js';
import type { NodeCallRequest, NodeCallResult } from '../../../../model/volume/calls/calls.js';
import { FREEZE_SIGNALS } from '../../../../model/volume/calls/freeze.js';
import type { NodeCallOptions } from '../../../access/tunnels/node-calls.js';

/** For tests: the private copies of `FakeNodes`. A freeze takes no time, but is reported as 200 ms. */
export class FakeFreezer {
  /** By "NODE:VOLUME". */
  readonly copies = new Map<string, { id: string; data: string }>();
  readonly events: { type: 'freeze' | 'thaw'; at: Millis }[] = [];
  /** It gets the names of the volumes, and may throw. */
  onFrozen: (volumes: string[]) => void = () => undefined;
  readonly #clock: Clock;
  readonly #data: ReadonlyMap<string, string>;
  #ids = 0;

  constructor(clock: Clock, data: ReadonlyMap<string, string>) {
    this.#clock = clock;
    this.#data = data;
  }

  refresh({ volume }: NodeCallRequest<'freeze-refresh'>, node: string): NodeCallResult<'freeze-refresh'> {
    const key = `${node}:${volume.name}`;
    const copy = this.copies.get(key);
    return { bytes: 1, files: 1, ...(copy && copy.data === this.#data.get(key) && { unchanged: copy.id }) };
  }

  async copy(
    { volumes, coordinated }: NodeCallRequest<'freeze-copy'>,
    node: string,
    { upload, download, signal }: NodeCallOptions,
  ): Promise<NodeCallResult<'freeze-copy'>> {
    const signals = (async function* () {
      for await (const chunk of upload ?? []) yield* Buffer.from(chunk).toString();
    })();
    const exchange = async (sent: string, awaited: string): Promise<void> => {
      if (!coordinated) return;
      await download?.(Buffer.from(sent));
      for (let next; (next = await raceWithAbort(signals.next(), signal)).value !== awaited;)
        if (next.done) throw new Error('the leader has gone');
    };
    await exchange(FREEZE_SIGNALS.ready, FREEZE_SIGNALS.freeze);
    this.events.push({ type: 'freeze', at: this.#clock.now() });
    try {
      this.onFrozen(volumes.map(({ name }) => name));
      await exchange(FREEZE_SIGNALS.frozen, FREEZE_SIGNALS.thaw);
      const copies = volumes.map(({ name }) => {
        const id = `copy-${++this.#ids}`;
        this.copies.set(`${node}:${name}`, { id, data: this.#data.get(`${node}:${name}`)! });
        return { id, bytes: 1, files: 1 };
      });
      return { copies, pause: 200 };
    } finally {
      this.events.push({ type: 'thaw', at: this.#clock.now() });
    }
  }

  clean({ keep }: NodeCallRequest<'freeze-clean'>, node: string): object {
    for (const key of this.copies.keys())
      if (key.startsWith(`${node}:`) && !keep.some((name) => key === `${node}:${name}`)) this.copies.delete(key);
    return {};
  }

  read(id: string): string {
    return this.copies.values().find((copy) => copy.id === id)!.data;
  }
}

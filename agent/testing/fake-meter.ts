import type { Clock } from '../../lib/clock.js';
import type { UsageCounters } from '../../model/usage/use.js';
import type { UsageMeter, MeterReading, MeteredContainer } from '../usage/meter.js';

/** A kernel in which the host and each container keep half a processor busy, unless the test says otherwise. */
export class FakeMeter implements UsageMeter {
  readonly #clock: Clock;
  /** Undefined: the container's cgroups are not found. */
  totalsOf: (id: string) => UsageCounters | undefined = () => this.#steady();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  read(running: readonly MeteredContainer[]): Promise<MeterReading> {
    const at = this.#clock.monotonic();
    const found = running.flatMap(({ id }) => {
      const totals = this.totalsOf(id);
      return totals ? [[id, { totals, at }] as const] : [];
    });
    const host = { use: this.#steady(), engine_disk: null, state_disk: null };
    return Promise.resolve({ host, containers: new Map(found) });
  }

  #steady(): UsageCounters {
    return { cpu: this.#clock.monotonic() / 2_000, memory: 2 ** 20 };
  }
}

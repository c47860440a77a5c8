/** Simulates the cluster of one seed. */
import type { Millis } from '../../lib/clock.js';
import { DataWorld } from './data/world.js';
import { Run, violationOf } from './run.js';
import { ServiceWorld } from './world.js';

export const WORLDS = { services: ServiceWorld, data: DataWorld };
export type WorldName = keyof typeof WORLDS;

export interface Settings {
  /** Simulated time with faults. */
  seconds: number;
  /** Default: `services` for an odd seed, and `data` for an even seed. */
  world?: WorldName | undefined;
  /** Receives a line for each event, and what the daemons log. */
  trace?: ((line: string) => void) | undefined;
}

export interface Outcome {
  readonly seed: number;
  readonly world: WorldName;
  /** How often things have happened, by their names. */
  readonly counts: Readonly<Record<string, number>>;
  /** The broken rule with details, or undefined. */
  readonly failure: { readonly rule: string; readonly message: string; readonly at: Millis } | undefined;
}

/** The outcome depends only on the seed, the settings and the sources. One at a time in a thread. */
export async function simulateCluster(seed: number, settings: Settings): Promise<Outcome> {
  const { seconds, trace, world: name = seed % 2 === 1 ? 'services' : 'data' } = settings;
  const run = new Run(seed, trace);
  const world = new WORLDS[name](run);
  const onUncaught = (error: Error): void => run.around.onFatal('uncaught', error);
  let failure: Outcome['failure'];
  process.on('uncaughtException', onUncaught);
  try {
    await world.run(seconds);
  } catch (error) {
    const { rule, message } = violationOf('a timer', error);
    failure = { rule, message, at: run.now };
  } finally {
    process.off('uncaughtException', onUncaught);
  }
  return { seed, world: name, counts: { seconds: Math.round(run.now / 1000), ...world.counts }, failure };
}

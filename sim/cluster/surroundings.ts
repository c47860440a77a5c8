import type { SimClock } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import type { Dice } from '../dice.js';

/** Shared by all parts of one simulated cluster. */
export interface Surroundings {
  readonly clock: SimClock;
  readonly dice: Dice;
  readonly log: Log;
  /** Reports an unexpected error anywhere in the product. */
  readonly onFatal: (where: string, error: unknown) => void;
  readonly trace: (line: string) => void;
}

/** Sends a user's request. A refusal is only traced, and any other error ends the simulation. */
export function ask({ trace, onFatal }: Surroundings, what: string, request: () => Promise<unknown>): void {
  trace(`user: ${what}`);
  request().catch((error: unknown) => {
    if (error instanceof SwarmError) trace(`refused: ${what}: ${error.code}`);
    else onFatal('user', error);
  });
}

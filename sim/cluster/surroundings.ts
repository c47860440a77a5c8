import type { Clock } from '../../lib/clock.js';
import type { Dice } from '../dice.js';

/** Shared by all parts of one simulated cluster. */
export interface Surroundings {
  readonly clock: Clock;
  readonly dice: Dice;
  /** Reports an unexpected error anywhere in the product, or a Violation. */
  readonly onFatal: (where: string, error: unknown) => void;
  readonly trace: (line: string) => void;
  /** Whether the trace also gets what the daemons log. */
  readonly showsLogs: boolean;
}

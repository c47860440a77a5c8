import { parseTime, type Millis } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';

/** When the tasks of a drained node stop, even if they can run nowhere else. Infinity: never. */
export const drainDeadline = ({ spec }: Node): Millis =>
  spec.drain_deadline === '' ? Infinity : parseTime(spec.drain_deadline);

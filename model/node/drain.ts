import { parseTime, type Millis } from '../../lib/clock.js';
import type { Node } from '../../proto/types.js';

/** Returns when the tasks of a drained node are stopped, even if they can run nowhere else. Infinity means never. */
export const getDrainDeadline = ({ spec }: Node): Millis =>
  spec.drain_deadline === '' ? Infinity : parseTime(spec.drain_deadline);

/**
 * Chooses the status colour ("tone") of a timeline event. Red is reserved for current problems, so a failure is red
 * only while the health rules still report a critical problem for its object.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Happening } from '../../protocol/timeline.js';
import { troublesOf } from '../link/cluster.js';
import type { Tone } from '../ui/tone.js';

/** A health rule may date its problem slightly after the first failure. */
const EARLIER: Millis = 60_000;

export function toneOf(happening: Happening): Tone {
  if (happening.tone === 'bad') return isWrongNow(happening) ? 'bad' : 'warn';
  return happening.tone === 'good' ? 'good' : 'idle';
}

function isWrongNow(happening: Happening): boolean {
  const kind = (['volume', 'service', 'stack', 'node'] as const).find((each) => happening[each] !== '');
  const troubles = kind ? troublesOf(kind, happening[kind]) : [];
  return troubles.some(
    ({ since, severity }) => severity === 'critical' && parseTime(since) - EARLIER <= happening.until,
  );
}

/** The tone of a happening. Red means "wrong now", so a failure has it only while its trouble lasts. */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Happening } from '../../protocol/timeline.js';
import { troublesOf } from '../link/cluster.js';
import type { Tone } from '../ui/tone.js';

/** A rule may date its trouble a little after the first failure. */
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

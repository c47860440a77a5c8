import { swarmError } from '../../lib/errors.js';
import type { Canary } from '../../proto/types.js';
import { parseCsv } from './csv.js';
import { parseCount, parseDuration } from './units.js';

/**
 * Parses --canary, such as "tasks=1,promote=5m". Canaries are tasks of a new version that run beside the old tasks
 * until they are promoted. In the result, `tasks: 0` means all tasks, and `promote_after: 0` means that a user promotes
 * them. `traffic` is the percentage of requests that the canaries get. The managers validate the combination of
 * settings.
 */
export function parseCanary(flag: string, text: string): Canary {
  const canary: Canary = { tasks: 1, promote_after: 0 };
  const invalid = (expected: string): Error => swarmError('INVALID_FIELD', { field: flag, value: text, expected });
  for (const field of parseCsv(flag, text)) {
    const [, key, value = ''] = /^\s*(tasks|traffic|promote)\s*=\s*(.+?)\s*$/.exec(field.toLowerCase()) ?? [];
    if (key === 'tasks') {
      canary.tasks = value === 'all' ? 0 : parseCount(flag, value);
      if (canary.tasks === 0 && value !== 'all') throw invalid('tasks=all, or one or more tasks');
    } else if (key === 'promote') {
      canary.promote_after = value === 'manual' ? 0 : parseDuration(flag, value);
      if (canary.promote_after <= 0 && value !== 'manual')
        throw invalid('promote=manual, or a time such as promote=5m');
    } else if (key === 'traffic') canary.traffic = parseCount(flag, value.replace(/\s*%$/, ''));
    else throw invalid('settings such as tasks=1,promote=5m or tasks=all,traffic=0,promote=manual');
  }
  return canary;
}

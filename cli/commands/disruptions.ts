/** Reports how many HTTP requests the proxy held back or lost while a change restarted services. */
import { plural } from '../../lib/format.js';
import type { Service } from '../../proto/types.js';
import { watchDisruptions } from '../../stackfiles/deploy/disruptions.js';
import type { App } from '../app.js';
import { contextOf } from '../cluster-client.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { WaitFlags } from './await-services.js';

/**
 * Runs `change`, which must update `services` and wait for the result. Reports nothing with `--detach`, where `change`
 * does not wait.
 */
export async function reportingDisruptions(
  app: App,
  services: readonly Service[],
  { detach, quiet }: WaitFlags,
  change: () => Promise<ExitCode>,
): Promise<ExitCode> {
  if (detach) return change();
  const disruptions = watchDisruptions(contextOf(app), services);
  const code = await change();
  if (code === exitCodes.interrupted) return code;
  const requests = (count: number): string => `${count} ${plural(count, 'request')}`;
  for (const { service, held, lost, hasWaiting, uncounted } of await disruptions()) {
    const where = uncounted > 0 ? ` (not counted on ${uncounted} ${plural(uncounted, 'node')})` : '';
    const end = where + (hasWaiting ? '. Other held requests still wait for an answer' : '');
    if (lost > 0) {
      const others = held > 0 ? `. The proxy held and then served ${held} more` : '';
      app.warn([`${service} lost ${requests(lost)} during this change, since no task answered${others}${end}`]);
    } else if (!quiet) app.io.err(`The proxy held ${requests(held)} while ${service} restarted, and lost none${end}\n`);
  }
  return code;
}

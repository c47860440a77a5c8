/**
 * Reports what happened to HTTP requests while a change restarted services. While no task of a service can answer, the
 * cluster's reverse proxy queues its requests. A request counts as `held` if it was queued and then served, and as
 * `lost` if no task answered it. `hasWaiting` means that some requests are still queued, and `uncounted` is the number
 * of nodes whose proxy gave no counts.
 */
import { pluralize } from '../../lib/format.js';
import type { Service } from '../../proto/types.js';
import { watchDisruptions } from '../../client/disruptions.js';
import type { App } from '../app.js';
import { createClusterContext } from '../cluster-client.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { WaitFlags } from './await-services.js';

/**
 * Runs `change`, which must update `services` and wait for the result. Reports nothing with `--detach`, where `change`
 * does not wait.
 */
export async function runAndReportDisruptions(
  app: App,
  services: readonly Service[],
  { detach, quiet }: WaitFlags,
  change: () => Promise<ExitCode>,
): Promise<ExitCode> {
  if (detach) return change();
  const collectDisruptions = watchDisruptions(createClusterContext(app), services);
  const code = await change();
  if (code === exitCodes.interrupted) return code;
  const formatRequests = (count: number): string => `${count} ${pluralize(count, 'request')}`;
  for (const { service, held, lost, cut, hasWaiting, uncounted } of await collectDisruptions()) {
    const uncountedNote = uncounted > 0 ? ` (not counted on ${uncounted} ${pluralize(uncounted, 'node')})` : '';
    const suffix = uncountedNote + (hasWaiting ? '. Other held requests still wait for an answer' : '');
    if (cut > 0)
      app.warn([
        `${service} had ${formatRequests(cut)} cut, since an old task had to stop before the end of the transfer. For more time, raise stop_grace_period above the longest request`,
      ]);
    if (lost > 0) {
      const heldNote = held > 0 ? `. The proxy held and then served ${held} more` : '';
      app.warn([
        `${service} lost ${formatRequests(lost)} during this change, since no task answered${heldNote}${suffix}`,
      ]);
    } else if (!quiet && (held > 0 || hasWaiting)) {
      const lostNote = cut > 0 ? '' : ', and lost none';
      app.io.err(`The proxy held ${formatRequests(held)} while ${service} restarted${lostNote}${suffix}\n`);
    }
  }
  return code;
}

/**
 * Reports what happened to HTTP requests while a change restarted services. While no task of a service can answer, the
 * cluster's reverse proxy queues its requests. A request counts as `held` if it was queued and then served, and as
 * `lost` if no task answered it. `hasWaiting` means that some requests are still queued, and `uncounted` is the number
 * of nodes whose proxy gave no counts.
 */
import { pluralize } from '../../lib/format.js';
import { watchDisruptions, type DisruptedRequests, type StopScope } from '../../client/disruptions.js';
import type { App } from '../app.js';
import { createClusterContext } from '../cluster-client.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import type { WaitFlags } from './await-services.js';
import { createWarning } from '../../model/warnings/warning.js';

/**
 * Runs `change`, which must wait for the end of an action that stops what `scope` names. Reports nothing with
 * `--detach`, where `change` does not wait.
 */
export async function runAndReportDisruptions(
  app: App,
  scope: StopScope,
  { detach, quiet = false }: Pick<WaitFlags, 'detach' | 'quiet'>,
  change: () => Promise<ExitCode>,
): Promise<ExitCode> {
  if (detach) return change();
  const collectDisruptions = watchDisruptions(createClusterContext(app), scope);
  const code = await change();
  if (code === exitCodes.interrupted) return code;
  for (const requests of await collectDisruptions()) {
    const wasUpdated = scope.updated?.some(({ spec }) => spec.name === requests.service) ?? false;
    app.warn(listFailures(requests).map((text) => createWarning('requests_failed', text)));
    if (!quiet) for (const line of describeHold(requests, wasUpdated)) app.io.err(`${line}\n`);
  }
  return code;
}

const formatRequests = (count: number): string => `${count} ${pluralize(count, 'request')}`;

function formatLimitations({ uncounted, hasWaiting }: DisruptedRequests): string {
  const uncountedNote = uncounted > 0 ? ` (not counted on ${uncounted} ${pluralize(uncounted, 'node')})` : '';
  return uncountedNote + (hasWaiting ? '. Other held requests still wait for an answer' : '');
}

function listFailures(requests: DisruptedRequests): string[] {
  const { service, held, lost, cut, errors } = requests;
  const heldNote = held > 0 ? `. The proxy held and then served ${held} more` : '';
  return [
    cut > 0 &&
      `${service} had ${formatRequests(cut)} cut, since an old task had to stop before the end of the transfer. For more time, raise stop_grace_period above the longest request`,
    lost > 0 &&
      `${service} lost ${formatRequests(lost)} during this change, since no task answered${heldNote}${formatLimitations(requests)}`,
    errors > 0 &&
      `${service} answered ${formatRequests(errors)} with a status from 500 to 599 during this change. Use "swarm service logs ${service}" to see why`,
  ].filter((warning) => warning !== false);
}

function describeHold(requests: DisruptedRequests, wasUpdated: boolean): string[] {
  const { service, held, lost, cut, longestWait, hasWaiting } = requests;
  const occasion = wasUpdated ? `while ${service} restarted` : `for ${service} during this change`;
  return [
    lost === 0 &&
      (held > 0 || hasWaiting) &&
      `The proxy held ${formatRequests(held)} ${occasion}${cut > 0 ? '' : ', and lost none'}${formatLimitations(requests)}`,
    longestWait !== undefined &&
      `The longest wait for ${service} was ${longestWait > 0 ? `${longestWait / 1000}s` : 'under a second'}`,
  ].filter((line) => line !== false);
}

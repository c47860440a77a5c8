/** The last chapter of some seeds: the operator damages the data, notices that much later, and restores. */
import { formatRfc3339, MINUTE, SECOND, sleep, type Millis } from '../../lib/clock.js';
import { findData, RESTART_TIME } from '../check/facts.js';
import { isCoveredByDefault } from '../check/saved-data.js';
import type { MistakeRecord } from '../history.js';
import type { Monitor } from '../monitor.js';
import { MAIN_STACK } from '../project/stack-file.js';
import type { Operator } from './operator.js';

export interface MistakePlan {
  /** After the recovery, whose requested set would otherwise undo the mistake. */
  readonly after: Millis;
  readonly noticedAfter: Millis;
}

/** Visitors and the monitor come rarely, so that hours cost little. */
const VISIT_INTERVAL: Millis = 2 * MINUTE;

async function idle({ clients, backend: { clock } }: Operator, monitor: Monitor, duration: Millis): Promise<void> {
  clients.isPaused = monitor.isPaused = true;
  for (const end = clock.now() + duration; clock.now() < end; await monitor.sample()) {
    await sleep(clock, VISIT_INTERVAL);
    await clients.addNumbers();
    await clients.readNumbers();
  }
  clients.isPaused = monitor.isPaused = false;
}

/** A wrong number stands for any damage that the app accepts, such as an UPDATE without a WHERE. */
export async function makeMistake(
  operator: Operator,
  monitor: Monitor,
  { after, noticedAfter }: MistakePlan,
): Promise<MistakeRecord | undefined> {
  const { clock } = operator.backend;
  const servers = (await operator.backend.listRuns()).filter((run) => run.end === undefined && findData(run));
  if (servers.length === 0 || !servers.every((server) => isCoveredByDefault(operator, server))) return undefined;
  await idle(operator, monitor, after);
  const at = clock.now();
  const numbers = await operator.clients.addNumbers();
  await idle(operator, monitor, noticedAfter);
  await operator.waitUntilServing(RESTART_TIME);
  await operator.runWithConsent(`stack restore --yes --at ${formatRfc3339(at - SECOND)} ${MAIN_STACK}`, true);
  await operator.waitUntilSteady(RESTART_TIME);
  return { numbers };
}

/** Shows the preparation plans of hosts, asks for confirmation, and runs them in parallel. */
import { messageOf, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import type { App, Io } from '../../app.js';
import { confirm } from '../../commands/shared.js';
import { displayOf } from '../../progress/display.js';
import { asLines } from '../../render/visible.js';
import { inWords, isNeeded } from './plan.js';
import { carryOut } from './steps.js';
import type { HostPlan } from './survey.js';

export interface Job extends HostPlan {
  /** Installs swarm-ts after the steps. Unset for an existing node that only opens its firewall. */
  install?: () => Promise<void>;
}

/**
 * No host is changed before the user has confirmed, or if any host has an obstacle. `yes` skips the question. Throws
 * HOST_LACKS, NOT_PREPARED.
 */
export async function prepare(app: App, jobs: readonly Job[], yes: boolean): Promise<void> {
  const hindered = jobs.filter(({ obstacles }) => obstacles.length > 0);
  if (hindered.length > 0) {
    const named = ({ host }: Job, obstacle: string) => (hindered.length > 1 ? `${host.name}: ${obstacle}` : obstacle);
    throw lacks(
      hindered,
      hindered.flatMap((job) => job.obstacles.map((obstacle) => named(job, obstacle))),
    );
  }
  const planned = jobs.filter(({ steps }) => steps.length > 0);
  const unfit = planned.filter(({ steps }) => steps.some(isNeeded));
  const question = `Make these changes?${unfit.length > 0 ? '' : ' If not, the command goes on without them.'}`;
  show(app.io, planned);
  if (planned.length === 0 || yes || (await agrees(app, question))) return sideBySide(app.io, jobs);

  if (unfit.length > 0) throw lacks(unfit, ['To carry out the plan without the question, add --yes.']);
  app.io.err('Warning: going on without these changes. To make them without the question, add --yes.\n');
  const installs = jobs.filter(({ install }) => install).map((job) => ({ ...job, steps: [] }));
  return sideBySide(app.io, installs);
}

const lacks = (jobs: readonly Job[], lines: readonly string[]): SwarmError =>
  swarmError('HOST_LACKS', {
    host: jobs.map(({ host }) => host.name).join(', '),
    lines: lines.map((line) => `\n${line}`).join(''),
  });

function show(io: Io, plans: readonly HostPlan[]): void {
  for (const { host, distribution, steps } of plans)
    io.err(asLines([`On ${host.name}, ${distribution}:`, ...steps.map((step) => `  ${inWords(step)}`)]));
}

/** Asks only if stdin is a terminal. In a script, stdin may be the rest of that script. */
const agrees = async (app: App, question: string): Promise<boolean> =>
  (await app.io.terminal()).isTyped && confirm(app, question);

/** A failure on one host does not stop the others, so that the next run has less to do. */
async function sideBySide(io: Io, jobs: readonly Job[]): Promise<void> {
  const display = displayOf(io);
  const lines = new Map<Job, string>();
  // Warnings are printed at the end, since the progress display would overwrite them.
  const warnings: string[] = [];
  const failures = await mapConcurrently(jobs, limits.hosts_at_once_max, async (job) => {
    const { host, steps, install } = job;
    const say = (text: string): void => display.show([...lines.set(job, `${host.name}: ${text}`).values()]);
    const warn = (text: string): void => void warnings.push(`Warning: on ${host.name}, ${text}.`);
    try {
      for (const step of steps) await carryOut({ host, clock: io.clock, say, warn }, step);
      if (install) say('installing swarm-ts');
      await install?.();
      say('prepared');
      return [];
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      say('failed');
      return [`\n${messageOf(error)}`];
    }
  });
  if (warnings.length > 0) io.err(asLines(warnings));
  if (failures.flat().length > 0) throw swarmError('NOT_PREPARED', { lines: failures.flat().join('') });
}

/**
 * Prepares hosts to become nodes. Each host has a plan: steps such as installing Docker Engine or opening ports, and
 * obstacles that only the user can fix. Shows the plans, asks for confirmation, and then prepares the hosts in
 * parallel.
 */
import { getErrorMessage, SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { mapConcurrently } from '../../../lib/map-concurrently.js';
import type { App, Io } from '../../app.js';
import { confirm } from '../../confirm.js';
import { createDisplay } from '../../progress/display.js';
import { joinLines } from '../../render/escape.js';
import { describeStep, isRequiredStep } from './plan.js';
import { runStep } from './steps.js';
import type { HostPlan } from './survey.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning, printWarning } from '../../render/warning.js';

export interface PreparationJob extends HostPlan {
  /** Installs swarm-ts after the steps. Unset for an existing node that only opens its firewall. */
  install?: () => Promise<void>;
}

/**
 * No host is changed before the user has confirmed, or if any host has an obstacle. Throws
 * HOST_LACKS, NOT_PREPARED.
 */
export async function prepareHosts(app: App, jobs: readonly PreparationJob[]): Promise<void> {
  const blocked = jobs.filter(({ obstacles }) => obstacles.length > 0);
  if (blocked.length > 0) {
    const formatObstacle = ({ host }: PreparationJob, obstacle: string) =>
      blocked.length > 1 ? `${host.name}: ${obstacle}` : obstacle;
    throw hostLacksError(
      blocked,
      blocked.flatMap((job) => job.obstacles.map((obstacle) => formatObstacle(job, obstacle))),
    );
  }
  const planned = jobs.filter(({ steps }) => steps.length > 0);
  const withRequiredSteps = planned.filter(({ steps }) => steps.some(isRequiredStep));
  const question = `Make these changes?${withRequiredSteps.length > 0 ? '' : ' If not, the command goes on without them.'}`;
  printPlans(app.io, planned);
  if (planned.length === 0 || (await confirmInteractively(app, question))) return runJobs(app.io, jobs);

  if (withRequiredSteps.length > 0)
    throw hostLacksError(withRequiredSteps, ['To carry out the plan without the question, add --yes.']);
  printWarning(
    app.io,
    createWarning(
      'optional_steps_skipped',
      'going on without these changes. To make them without the question, add --yes.',
    ),
  );
  const installs = jobs.filter(({ install }) => install).map((job) => ({ ...job, steps: [] }));
  return runJobs(app.io, installs);
}

const hostLacksError = (jobs: readonly PreparationJob[], lines: readonly string[]): SwarmError =>
  swarmError('HOST_LACKS', {
    host: jobs.map(({ host }) => host.name).join(', '),
    lines: lines.map((line) => `\n${line}`).join(''),
  });

function printPlans(io: Io, plans: readonly HostPlan[]): void {
  for (const { host, distribution, steps } of plans)
    io.err(joinLines([`On ${host.name}, ${distribution}:`, ...steps.map((step) => `  ${describeStep(step)}`)]));
}

/** Asks only if stdin is a terminal. In a script, stdin may be the rest of that script. */
const confirmInteractively = async (app: App, question: string): Promise<boolean> =>
  (app.assumesYes || (await app.io.terminal()).isInputTty) && confirm(app, question);

/** A failure on one host does not stop the others, so that the next run has less to do. */
async function runJobs(io: Io, jobs: readonly PreparationJob[]): Promise<void> {
  const display = createDisplay(io);
  const lines = new Map<PreparationJob, string>();
  // Warnings are printed at the end, since the progress display would overwrite them.
  const warnings: string[] = [];
  const failures = await mapConcurrently(jobs, limits.hosts_at_once_max, async (job) => {
    const { host, steps, install } = job;
    const report = (text: string): void => display.show([...lines.set(job, `${host.name}: ${text}`).values()]);
    const warn = (text: string): void =>
      void warnings.push(formatWarning(createWarning('preparation_step_skipped', `on ${host.name}, ${text}.`)));
    try {
      for (const step of steps) await runStep({ host, clock: io.clock, showProgress: report, warn }, step);
      if (install) report('installing swarm-ts');
      await install?.();
      report('prepared');
      return [];
    } catch (error) {
      if (!(error instanceof SwarmError)) throw error;
      report('failed');
      return [`\n${getErrorMessage(error)}`];
    }
  });
  if (warnings.length > 0) io.err(joinLines(warnings));
  if (failures.flat().length > 0) throw swarmError('NOT_PREPARED', { lines: failures.flat().join('') });
}

/** `swarm stack deploy-commit`: the client that the leader starts for each commit of a followed branch. */
import { predictPlanImpact } from '../../../client/stack/impact.js';
import type { PlannedDeploy } from '../../../client/stack/make-plan.js';
import type { DeployOptions } from '../../../client/stack/submit-revision.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { describeDowntimes } from '../../../model/disruption/format.js';
import type { CommitDeployJob } from '../../../model/follow/job.js';
import { formatLoggedPlan, listPlanLines } from '../../../model/follow/logged-plan.js';
import { listConsents } from '../../../model/questions/consent.js';
import { selectShownQuestions } from '../../../model/follow/questions.js';
import { listAskedQuestions } from '../../../model/questions/question.js';
import { formatCommit, formatReleaseName } from '../../../model/revision/commit.js';
import { normalizeRemote } from '../../../model/revision/repository.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { StackFileError } from '../../../stackfiles/problems.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import type { ExitCode } from '../../exit-codes.js';
import { addResultFormat } from '../../flags/scripting.js';
import { CommitCheckoutGuard } from '../../follow/confined-checkout.js';
import type { AddCommand } from '../shared.js';
import { executePlan } from './execute-plan.js';
import { planFromFiles } from './plan-files.js';
import { buildDeployRequest } from './request.js';

/** Far more than the settings and consents of a job. */
const JOB_BYTES_MAX = 4 * 1024 * 1024;

export const addCommand: AddCommand = (command, app) => {
  addResultFormat(command, app)
    .addHelpText(
      'after',
      '\nTo deploy the newest commit of a followed branch now, use "swarm stack follow STACK --now".',
    )
    .action(
      app.action(async () => {
        const input = app.io.isOnTerminal ? '' : Buffer.from(await app.io.readStdinBytes(JOB_BYTES_MAX)).toString();
        if (!input.startsWith('{'))
          throw swarmError('USAGE', { why: 'only the leader runs this command. Use "swarm stack follow STACK --now"' });
        return deployCommit(app, JSON.parse(input) as CommitDeployJob).catch((error: unknown) => {
          const consents = listConsents(selectShownQuestions(listAskedQuestions(error)));
          if (consents.length > 0) app.result.add({ missing_consents: consents });
          throw toLoggedError(error);
        });
      }),
    );
};

function toLoggedError(error: unknown): unknown {
  // It would print the lines of the file, which may have passwords, and every role reads the log.
  if (error instanceof StackFileError) return new SwarmError(error.code, error.message, { cause: error });
  const questions = selectShownQuestions(listAskedQuestions(error)).map(({ text }) => text);
  // Users answer with `--approve`, so the flags of `stack deploy` are left out.
  if (error instanceof SwarmError && questions.length > 0)
    return new SwarmError(error.code, questions.join('. '), { cause: error });
  return error;
}

async function deployCommit(app: App, job: CommitDeployJob): Promise<ExitCode> {
  const { stack, spec, commit, consents } = job;
  app.io.err(`Commit ${formatCommit(commit)}\n`);
  const flags = {
    ...(spec.compose_files.length > 0 && { composeFile: spec.compose_files }),
    ...(spec.env_files.length > 0 && { envFile: spec.env_files }),
    ...(spec.profiles.length > 0 && { profile: spec.profiles }),
    skipsAncestors: true,
    commitId: commit.id,
    // A tag that has moved is no part of the commit.
    ...({ build: true, prune: true, withRegistryAuth: true, resolveImage: 'changed' } as const),
  };
  const { planned } = await planFromFiles(app, async (heldWarnings) => {
    const request = await buildDeployRequest(
      app,
      stack,
      { ...flags, heldWarnings },
      new CommitCheckoutGuard(app.io, job),
    );
    if (request.wanted.services.length === 0) throw swarmError('FOLLOW_NO_SERVICES', { stack });
    const sources = request.sources && {
      ...request.sources,
      is_from_branch: true,
      repository: { remote: normalizeRemote(spec.url), root_commit: '' },
    };
    // An image that was set by hand goes, like any other change by hand.
    const resolveImage = job.pullsImages ? ('always' as const) : ('differing' as const);
    return { ...request, resolveImage, ...(sources && { sources }) };
  });
  const specs = planned.plan.operations.flatMap((operation) => (operation.kind === 'service' && operation.spec) || []);
  checkCheckoutUnmounted(specs, job.checkout);
  const options: DeployOptions = {
    accept: consents,
    commit,
    message: formatReleaseName(commit),
    rollbackOnFailure: true,
  };
  return executePlan(app, planned, options).catch(async (error: unknown) => {
    if (listAskedQuestions(error).length > 0) await reportPlan(app, planned, options);
    throw error;
  });
}

async function reportPlan(app: App, planned: PlannedDeploy, options: DeployOptions): Promise<void> {
  const { operations } = planned.plan;
  const impact = await predictPlanImpact(createClusterContext(app), planned, { ...options, withNotes: false });
  const downtimes = describeDowntimes(impact.downtimes ?? []);
  app.io.err(formatLoggedPlan(operations, downtimes));
  app.result.add({ plan: listPlanLines(operations).join('\n'), downtimes });
}

/** With the role admin, `${PWD}` could get there, such as in the options of a volume's driver. */
function checkCheckoutUnmounted(specs: readonly ServiceSpec[], checkout: string): void {
  const service = specs.find(({ task_template }) =>
    task_template.container_spec.mounts.some(({ source, volume_options }) =>
      [source, ...Object.values(volume_options?.driver_config?.options ?? {})].some((path) => path.includes(checkout)),
    ),
  );
  if (service) throw swarmError('FOLLOW_CHECKOUT_MOUNTED', { service: service.name });
}

/**
 * Handles the web UI's deploy calls: `swarm stack deploy` with files that the browser has uploaded. `deploy.check`
 * validates the files, and returns errors and warnings as `remarks`. `deploy.plan` is a dry run. `deploy.run` plans
 * again, and deploys only if the plan's hash (`basis`) equals that of the plan that the user has seen.
 */
import * as v from 'valibot';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { maskValue } from '../../../model/access/passwords.js';
import { deploy } from '../../../client/stack/deploy.js';
import { planDeploy, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { formatDeployProgress } from '../../../client/stack/progress-lines.js';
import { fetchStoredVariables } from '../../../client/stack/variables.js';
import { NO_VARIABLES } from '../../../stackfiles/variables/stored.js';
import type { ActionPlan } from '../../protocol/actions.js';
import type { DeployCalls, UploadDeployRequest, StackUpload } from '../../protocol/deploy.js';
import { checkBasis } from '../actions/basis.js';
import { formatSwarmCommand } from '../actions/action-handler.js';
import { buildStackPlan } from '../actions/stack-plan.js';
import { withoutCancellation, type WebUiCallContext } from '../context.js';
import { defineQuery, type CallHandlerMap, type InputSchema } from '../call-handler.js';
import type { UploadReadResult } from './read-upload.js';
import { readUploadIsolated } from './reader.js';

const { page_upload_bytes_max: BYTES_MAX, page_upload_files_max: FILES_MAX } = limits;

const pathSchema = v.pipe(v.string(), v.nonEmpty(), v.maxLength(limits.page_path_max));
const uploadSchema: InputSchema<StackUpload> = v.object({
  files: v.pipe(
    v.array(v.object({ path: pathSchema, data: v.string() })),
    v.maxLength(FILES_MAX),
    v.check(
      (files) => files.reduce((sum, { data }) => sum + Buffer.byteLength(data, 'base64'), 0) <= BYTES_MAX,
      `they have more than ${BYTES_MAX} bytes`,
    ),
  ),
  compose: v.pipe(v.array(pathSchema), v.nonEmpty(), v.maxLength(FILES_MAX)),
  variables: v.pipe(v.string(), v.maxLength(limits.page_stack_bytes_max)),
  name: v.pipe(v.string(), v.maxLength(512), v.trim()),
});
const deployFields = { upload: uploadSchema, prune: v.boolean(), rollbackOnFailure: v.boolean() };

export const deployHandlers: CallHandlerMap<DeployCalls> = {
  'deploy.check': defineQuery(
    'deploy',
    uploadSchema,
    async (request, context) => (await readWithStoredVariables(request, context)).checked,
  ),
  'deploy.plan': defineQuery(
    'deploy',
    v.object(deployFields),
    async (request, context) => (await prepareDeploy(request, context)).plan,
  ),
  'deploy.run': {
    role: 'deploy',
    request: v.object({ ...deployFields, basis: v.string() }),
    async serve(request, tabContext, channel) {
      const context = withoutCancellation(tabContext);
      const { plan, planned } = await prepareDeploy(request, context);
      checkBasis(plan, request.basis);
      const { revision } = await deploy(context, planned, request, (progress) => {
        // The user has already seen the warnings of the check in the plan.
        if (progress.type !== 'checked') for (const line of formatDeployProgress(progress)) channel.write({ line });
      });
      channel.write({ stored: { stack: planned.plan.stack, revision: revision?.number ?? 0 } });
    },
  },
};

/**
 * Reads the files twice if the cluster stores variables for the stack, since the stack's name may be known only after
 * the first read.
 */
async function readWithStoredVariables(upload: StackUpload, context: WebUiCallContext): Promise<UploadReadResult> {
  const { clock, call } = context;
  const firstResult = await readUploadIsolated(upload, clock, call.signal);
  const { name } = firstResult.checked;
  const stored = name === '' ? NO_VARIABLES : await fetchStoredVariables(context, name);
  return stored.variables.length === 0
    ? firstResult
    : readUploadIsolated({ ...upload, name, stored }, clock, call.signal);
}

/**
 * Returns the deploy twice: `plan` for the user to review, and `planned` for its execution. `deployInput` is undefined
 * if the files have errors.
 */
async function prepareDeploy(
  request: UploadDeployRequest,
  context: WebUiCallContext,
): Promise<{ plan: ActionPlan; planned: PlannedDeploy }> {
  const { checked: checkResult, ready: deployInput } = await readWithStoredVariables(request.upload, context);
  const { name: stack, nameProblem, remarks } = checkResult;
  if (!deployInput)
    throw new SwarmError(
      'STACK_FILE_INVALID',
      remarks.find(({ severity }) => severity === 'error')?.text ?? nameProblem,
    );
  const warnings: string[] = [];
  const planned = await planDeploy(
    context,
    {
      stack,
      wanted: deployInput.specs,
      localValues: deployInput.localValues,
      prune: request.prune,
      resolveImage: 'always',
      credentials: () => Promise.resolve(''),
    },
    (progress) => warnings.push(...formatDeployProgress(progress).map(({ text }) => text)),
  );
  const plan = await buildStackPlan(context, planned, formatDeployCommand(request, stack, deployInput.env));
  return { planned, plan: { ...plan, warnings: [...warnings, ...plan.warnings] } };
}

function formatDeployCommand(request: UploadDeployRequest, stack: string, env: ReadonlyMap<string, string>): string {
  const flags = [
    ...request.upload.compose.flatMap((file) => ['-c', file]),
    ...(request.prune ? ['--prune'] : []),
    ...(request.rollbackOnFailure ? ['--rollback-on-failure'] : []),
  ];
  const command = formatSwarmCommand('stack', 'deploy', ...flags, stack);
  // Unlike a shell's own assignments, the `env` command accepts any variable name.
  return env.size === 0
    ? command
    : ['env', ...[...env].map(([key, value]) => shellQuote(`${key}=${maskValue(key, value)}`)), command].join(' ');
}

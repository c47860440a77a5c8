/** Plans the deploy of an upload, and says in the plan how the files differ from the swarm. */
import { shellQuote } from '../../../lib/shell-quote.js';
import { maskValue } from '../../../model/access/passwords.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import { fetchStackHistory } from '../../../client/history.js';
import { listUnstoredFileWarnings } from '../../../client/stack/file-warnings.js';
import { planDeploy, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { formatDeployProgress } from '../../../client/stack/progress-lines.js';
import { prepareRedeploy } from '../../../client/stack/redeploy.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { describeOrphans } from '../../../stackfiles/plan/format.js';
import type { DeployPlan, PlanOperation } from '../../../stackfiles/plan/operations.js';
import type { ActionPlan, PlannedChange } from '../../protocol/actions.js';
import type { UploadDeployRequest } from '../../protocol/deploy.js';
import { formatSwarmCommand } from '../actions/action-handler.js';
import { buildStackPlan } from '../actions/stack-plan.js';
import type { WebUiCallContext } from '../context.js';
import { identifyStoredFiles, withEditRecord, type UploadEdit } from './edit.js';
import { fromProjectMessage } from './project-transfer.js';
import { readValidStack, type ValidStack } from './read-stack.js';

/** Returns the deploy twice: `plan` for the user to review, and `planned` for its execution. */
export async function prepareDeploy(
  request: UploadDeployRequest,
  context: WebUiCallContext,
): Promise<{ plan: ActionPlan; planned: PlannedDeploy }> {
  const read = await readValidStack(request.upload, context);
  const { checked, ready, edited } = read;
  const { planned, warnings } = await planUpload(request, read, context);
  const plan = await buildStackPlan(
    context,
    planned,
    edited ? '' : formatDeployCommand(request, checked.name, ready.env),
    { rollbackOnFailure: request.rollbackOnFailure, skipBackup: request.skipBackup },
  );
  const changes = [...plan.changes, ...(edited ? listTextChanges(edited) : [])];
  const isNothing = changes.length === 0;
  const isTextOnly = plan.isNothing && !isNothing;
  const { orphans, inactive } = planned.plan;
  return {
    planned,
    plan: {
      ...plan,
      changes,
      isNothing,
      losses: [...(isNothing ? [] : listReplacedFiles(request, read, planned)), ...plan.losses],
      notes: [...(isTextOnly ? ['no service changes. Only the stored files do'] : []), ...plan.notes],
      warnings: [
        ...describeOrphans(orphans, inactive, 'Prune'),
        ...(edited?.leftOut ?? []).map((path) => `${path} is left out: the stack neither reads it, nor has it mounted`),
        ...warnings,
        // The plan has this warning if a service changes.
        ...(isTextOnly ? listUnstoredFileWarnings(planned.stackFiles) : []),
        ...plan.warnings,
      ],
    },
  };
}

async function planUpload(
  { upload, prune }: UploadDeployRequest,
  { checked: { name: stack }, ready, stored, storedFiles, edited }: ValidStack,
  context: WebUiCallContext,
): Promise<{ planned: PlannedDeploy; warnings: string[] }> {
  const { specs, edit, localValues, absent, mentions, env } = ready;
  const content = edit
    ? await prepareRedeploy(context, {
        stack,
        project: fromProjectMessage(edit.project, stored),
        builds: edit.builds,
        isRemote: storedFiles?.definition.files.is_remote === true,
        changes: edited?.fileChanges ?? [],
      })
    : ({ wanted: specs, resolveImage: 'always' } as const);
  const { stackFiles, warnings } =
    storedFiles && edited
      ? withEditRecord(ready.stackFiles, storedFiles, edited)
      : { stackFiles: ready.stackFiles, warnings: [] as string[] };
  const last = findDeploySources((await fetchStackHistory(context, stack, { withServices: false })).revisions);
  const isEdit = storedFiles !== undefined;
  const sources: DeploySources = {
    // A checkout names its files from the top of its repository, and the editor from the stack's folder.
    files: isEdit && last?.files.length === upload.compose.length ? last.files : upload.compose,
    variables: last?.variables ?? [],
    shell_variables: isEdit ? (last?.shell_variables ?? []) : [...env.keys()].sort(),
    unset_variables: [],
    absent,
    repository: last?.repository ?? null,
    definition_id: '',
    is_from_web_ui: true,
    is_from_branch: false,
    findings: null,
  };
  const planned = await planDeploy(
    context,
    {
      ...content,
      stack,
      localValues,
      sources,
      mentions,
      isEdit,
      stackFiles,
      prune,
      credentials: () => Promise.resolve(''),
    },
    (progress) => warnings.push(...formatDeployProgress(progress).map(({ text }) => text)),
  );
  return { planned: { ...planned, plan: withoutFinishedRollbacks(planned.plan) }, warnings };
}

/** A deploy clears the status that a rollback has left on a service. That alone is no change to a user. */
const withoutFinishedRollbacks = (plan: DeployPlan): DeployPlan => ({
  ...plan,
  operations: plan.operations.map((operation): PlanOperation => {
    if (operation.kind !== 'service' || operation.action !== 'update' || operation.changes.length > 1) return operation;
    const isRolledBack = operation.current.update_status?.state === 'rollback_completed';
    return isRolledBack && operation.differences.length === 0 ? { ...operation, action: 'unchanged' } : operation;
  }),
});

const listTextChanges = ({ changed, content }: UploadEdit): PlannedChange[] =>
  changed.map((name) => ({
    verb: 'update',
    kind: content.files.has(name) ? 'file' : 'variable',
    name,
    why: '',
    differences: [],
    effects: [],
  }));

/** Names the files that others have deployed since the editor was opened. */
function listReplacedFiles(
  { upload }: UploadDeployRequest,
  { storedFiles }: ValidStack,
  planned: PlannedDeploy,
): string[] {
  if (!storedFiles || identifyStoredFiles(storedFiles) === upload.base) return [];
  const { revisions } = planned.history;
  const author = storedFiles.edit?.author || revisions.at(-1)?.author;
  const changed = `stack ${planned.plan.stack} has got other files${author ? ` from ${author}` : ''} since you opened these`;
  return [`${changed}. This deploy replaces them`];
}

function formatDeployCommand(request: UploadDeployRequest, stack: string, env: ReadonlyMap<string, string>): string {
  const flags = [
    ...request.upload.compose.flatMap((file) => ['-c', file]),
    ...(request.prune ? ['--prune'] : []),
    ...(request.rollbackOnFailure ? ['--rollback-on-failure'] : []),
    ...(request.skipBackup ? ['--no-backup'] : []),
  ];
  const command = formatSwarmCommand('stack', 'deploy', ...flags, stack);
  // Unlike a shell's own assignments, the `env` command accepts any variable name.
  return env.size === 0
    ? command
    : ['env', ...[...env].map(([key, value]) => shellQuote(`${key}=${maskValue(key, value)}`)), command].join(' ');
}

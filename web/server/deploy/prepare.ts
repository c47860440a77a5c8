/** Plans the deploy of an upload, and says in the plan how the files differ from the swarm. */
import { posix } from 'node:path';
import { isWithin } from '../../../lib/relative-paths.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { maskValue } from '../../../model/access/passwords.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { findDeploySources } from '../../../model/revision/sources.js';
import { fetchStackHistory } from '../../../client/history.js';
import { listUnstoredFileWarnings } from '../../../client/stack/file-warnings.js';
import { planDeploy, type DeployRequest, type PlannedDeploy } from '../../../client/stack/make-plan.js';
import { formatDeployProgress } from '../../../client/stack/progress-lines.js';
import { prepareRedeploy, type UploadedMounts } from '../../../client/stack/redeploy.js';
import type { DeploySources } from '../../../proto/gen/swarm/v1/DeploySources.js';
import { describeOrphans } from '../../../stackfiles/plan/format.js';
import type { DeployPlan, PlanOperation } from '../../../stackfiles/plan/operations.js';
import { resolveProjectFiles } from '../../../stackfiles/project-files/resolve.js';
import type { ActionPlan, PlannedChange } from '../../protocol/actions.js';
import type { StackUpload, UploadDeployRequest } from '../../protocol/deploy.js';
import { formatSwarmCommand } from '../actions/action-handler.js';
import { computeBasis } from '../actions/basis.js';
import { buildStackPlan } from '../actions/stack-plan.js';
import type { WebUiCallContext } from '../context.js';
import { identifyStoredFiles, isFromFolder, withEditRecord, type UploadEdit } from './edit.js';
import { fromProjectMessage } from './project-transfer.js';
import { fetchDeclaredName, readValidStack, type ValidStack } from './read-stack.js';
import { createUploadedMounts } from './uploaded-mounts.js';
import { maskHiddenVariables } from './variables-field.js';

/** Returns the deploy twice: `plan` for the user to review, and `planned` for its execution. */
export async function prepareDeploy(
  request: UploadDeployRequest,
  context: WebUiCallContext,
): Promise<{ plan: ActionPlan; planned: PlannedDeploy }> {
  const read = await readValidStack(request.upload, context);
  const { checked, ready, edited, storedFiles } = read;
  const { planned, warnings } = await planUpload(request, read, context);
  const stackPlan = await buildStackPlan(
    context,
    planned,
    storedFiles ? '' : formatDeployCommand(request, checked.name, ready.env),
    { rollbackOnFailure: request.rollbackOnFailure, skipBackup: request.skipBackup },
  );
  const maskedPlan = maskHiddenVariables(stackPlan, storedFiles?.definition.files.variables ?? {});
  const plan = await withNameCheck(maskedPlan, read, planned, context);
  const changes = [...plan.changes, ...listTextChanges(edited)];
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
        ...edited.leftOut.map(
          (path) => `${path} is left out: the stack does not read it, and no mount that the editor shows has it`,
        ),
        ...warnings,
        // The plan has this warning if a service changes.
        ...(isTextOnly ? listUnstoredFileWarnings(planned.stackFiles) : []),
        ...plan.warnings,
      ],
    },
  };
}

/**
 * The field Name overrides the name in the files, and may be left over from other files. One project may run under
 * several names, so a stack whose own files declare the same name needs no confirmation.
 */
async function withNameCheck(
  plan: ActionPlan,
  { checked: { name: stack }, declaredName = stack }: ValidStack,
  { services, history }: PlannedDeploy,
  context: WebUiCallContext,
): Promise<ActionPlan> {
  if (declaredName === stack || declaredName === (await fetchDeclaredName(context, stack))) return plan;
  const mismatch = `these files name the stack ${declaredName}`;
  const exists = history.revisions.length > 0 || services.some(({ spec }) => spec.labels[STACK_LABEL] === stack);
  if (!exists) return { ...plan, warnings: [`${mismatch}, but will be deployed as ${stack}`, ...plan.warnings] };
  return {
    ...plan,
    losses: [`${mismatch}, but this deploy replaces stack ${stack} with them`, ...plan.losses],
    nameToConfirm: stack,
    basis: computeBasis([plan.basis, declaredName]),
  };
}

/** Returns the mounts that the upload sends whole, as a deploy from a checkout does. */
function findUploadedMounts(upload: StackUpload, read: ValidStack): UploadedMounts {
  const { checked, ready, edited, storedFiles, deployed } = read;
  const { top, project, ignoreTable } = ready;
  const isNew = (path: string): boolean =>
    storedFiles ? edited.fileChanges.some((change) => change.path === path && !change.before) : true;
  // A stored file may lack its sealed lines.
  const files = upload.files.filter(({ path }) => isFromFolder(upload, path) || isNew(path));
  const shown = [...(storedFiles?.mountedFiles.map(({ path }) => path) ?? []), ...(storedFiles?.omittedMounts ?? [])];
  // A file that the Compose files read, such as conf/app.env, does not stand for its whole folder.
  const isFilled = (mount: string): boolean =>
    !shown.some((path) => isWithin(path, mount)) &&
    files.some(({ path }) => path === mount || (isWithin(path, mount) && !checked.used.includes(path)));
  const covered = checked.mounts.flatMap(({ path }) =>
    isWithin(path, '.') && (isFromFolder(upload, path) || isFilled(path)) ? path : [],
  );
  const tree = { ...upload, files, top, projectFolder: project.source.folder, deployed };
  return createUploadedMounts(checked.name, tree, ignoreTable, covered);
}

async function resolveContent(
  upload: StackUpload,
  read: ValidStack,
  context: WebUiCallContext,
): Promise<Pick<DeployRequest, 'wanted' | 'files' | 'warnings' | 'resolveImage'>> {
  const { checked, ready, stored, storedFiles, edited } = read;
  const [stack, project] = [checked.name, fromProjectMessage(ready.project, stored)];
  const uploaded = findUploadedMounts(upload, read);
  if (!storedFiles) {
    const files = await resolveProjectFiles(context, { stack, project, isRemote: true, reader: uploaded.reader });
    return { wanted: files.convert(project), files, resolveImage: 'always' };
  }
  const sendsFiles = checked.mounts.some(({ path }) => uploaded.covers(posix.resolve(ready.top, path)));
  const content = await prepareRedeploy(context, {
    ...{ stack, project, uploaded, builds: ready.builds, changes: edited.fileChanges },
    // Only a remote deploy warns that a path stays on its host, and gets no files.
    isRemote: sendsFiles || storedFiles.definition.files.is_remote,
  });
  return upload.isCheckout ? { ...content, resolveImage: 'always' } : content;
}

async function planUpload(
  { upload, prune }: UploadDeployRequest,
  read: ValidStack,
  context: WebUiCallContext,
): Promise<{ planned: PlannedDeploy; warnings: string[] }> {
  const { checked, ready, storedFiles, edited } = read;
  const { localValues, absent, mentions, env } = ready;
  const stack = checked.name;
  const content = await resolveContent(upload, read, context);
  const { stackFiles, warnings } = withEditRecord(ready.stackFiles, edited);
  const last = findDeploySources((await fetchStackHistory(context, stack, { withServices: false })).revisions);
  const isEdit = storedFiles !== undefined;
  const sources: DeploySources = {
    // A checkout names its files from the top of its repository, and the editor from the stack's folder.
    files: isEdit && last?.files.length === upload.compose.length ? last.files : upload.compose,
    variables: last?.variables ?? [],
    shell_variables: isEdit ? (last?.shell_variables ?? []) : [...env.keys()].sort(),
    unset_variables: [],
    built_images: [],
    build_variables: [],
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
      // A folder may lack earlier edits, and its .env is not in view.
      isEdit: isEdit && !upload.isCheckout,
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

const listTextChanges = ({ changed }: UploadEdit): PlannedChange[] =>
  changed.map((change) => ({ ...change, why: '', differences: [], effects: [] }));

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

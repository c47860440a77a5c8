/**
 * Implements `swarm stack env set`, `rm` and `import`: changes the variables that the cluster stores for a stack, and
 * plans the revision that rolls the new values out to its services. A variable is plain, or sealed: secret, so that
 * only tasks get its value. Each value is stored as a secret of its own, so a new `secret_id` means a new version. A
 * variable's `shape` is 'empty' if its value is empty. A service's `environment_recipe` records how its environment was
 * computed from variables. A migration is a job that runs before the services that depend on it are updated.
 */
import { swarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { suggestName } from '../../lib/suggestion.js';
import { STACK_LABEL } from '../../model/labels.js';
import { hasRevisionFailed, formatRevisionTitle } from '../../model/revision/stack-history.js';
import { isSameTaskTemplate, isSameVersion } from '../../model/revision/version.js';
import { isMigration } from '../../model/service/migration.js';
import { isUpdatePaused } from '../../model/service/update-state.js';
import { sortForDeploy } from '../../model/stack/deploy-order.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { SetStackVariablesRequest } from '../../proto/gen/swarm/v1/SetStackVariablesRequest.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { Service, ServiceSpec } from '../../proto/types.js';
import { planServiceChange, resumeStoppedUpdate } from '../../stackfiles/plan/services.js';
import {
  describeDeferredVariables,
  findOverwritingVariables,
  listWordSplitWarnings,
  listUnappliedVariableWarnings,
  withLiteralsAsPlaceholders,
  withChangedVariables,
  type LocalCheckout,
} from '../../stackfiles/plan/variables.js';
import type { DeployContext } from '../context.js';
import { fetchStackHistory } from '../history.js';
import { fetchClusterObjects, type PlannedDeploy } from './make-plan.js';
import { fetchStoredVariables } from './variables.js';

export interface VariablesRequest extends Omit<SetStackVariablesRequest, 'dry_run'> {
  /**
   * The stack files on this machine, if any. They show where a value that is written literally in a running service
   * came from a variable, so that a stored variable can replace it.
   */
  checkout?: LocalCheckout | undefined;
  /** Only stores the values, and changes no service. */
  isStaged?: boolean | undefined;
  /** Allows an import to overwrite existing values. */
  mayReplace?: boolean | undefined;
}

export interface PlannedVariables {
  /** The plan has no operations if no service changes. */
  planned: PlannedDeploy;
  /** The name of the new revision. */
  message: string;
  /** The changed variables that no service uses afterwards. */
  unused: string[];
  stored: VariableList;
}

/** Shown when a stored variable replaces a literal value. */
const STILL_READABLE_WARNING = createWarning(
  'values_still_readable',
  'earlier revisions, stopped tasks and the timeline still have these values. Change a password that their readers must not know',
);

/** A dry run of the change. Throws the error with which the change would be refused. */
export async function previewVariables(
  context: DeployContext,
  request: VariablesRequest,
): Promise<PlannedVariables & { before: VariableList }> {
  const before = await fetchStoredVariables(context, request.stack);
  const names = before.variables.map(({ name }) => name);
  for (const ref of request.remove)
    if (!names.includes(ref))
      throw swarmError('NOT_FOUND', { kind: 'variable', ref }, { suggestion: suggestName(ref, names) });
  const preview = await planVariableChange(context, request, before, await storeVariables(context, request, true));
  // Dry-run an import once more, with each variable staying plain or sealed as it was. Switching between the two also
  // creates a new version, which the following check would mistake for a replaced value.
  const set = request.set.map((setting) => ({ ...setting, visibility: 'as_before' as const }));
  const stored =
    request.imported_file === '' ? preview.stored : await storeVariables(context, { ...request, set }, true);
  checkNothingReplaced(request, before, { ...preview, stored });
  return { ...preview, before };
}

/** Stores the variables, and returns the plan. Services keep their old values until the caller executes that plan. */
export async function commitVariables(context: DeployContext, request: VariablesRequest): Promise<PlannedVariables> {
  const before = await fetchStoredVariables(context, request.stack);
  return planVariableChange(context, request, before, await storeVariables(context, request, false));
}

const storeVariables = (
  { cluster, call }: DeployContext,
  { stack, set, remove, imported_file }: VariablesRequest,
  dry_run: boolean,
): Promise<VariableList> => cluster.setStackVariables({ stack, set, remove, imported_file, dry_run }, call);

async function planVariableChange(
  context: DeployContext,
  request: VariablesRequest,
  before: VariableList,
  stored: VariableList,
): Promise<PlannedVariables> {
  const { stack, set, remove, checkout, isStaged } = request;
  const history = await fetchStackHistory(context, stack);
  const { services, networks } = await fetchClusterObjects(context);
  const names = [...set.map(({ name }) => name), ...remove];
  const change = {
    stack,
    names,
    before: before.variables,
    stored: new Map(stored.variables.map((variable) => [variable.name, variable])),
  };
  /** `hasAdopted`: a literal value in the service's environment has become a reference to a stored variable. */
  const serviceChanges = services
    .filter(({ spec }) => !isStaged && spec.labels[STACK_LABEL] === stack)
    .map((current) => {
      const changed = withChangedVariables(current.spec, change);
      const spec = checkout ? withLiteralsAsPlaceholders(changed, checkout, change) : changed;
      return { current, spec, hasAdopted: !isSameTaskTemplate(changed.task_template, spec.task_template) };
    });
  const allOperations = sortForDeploy(serviceChanges).map(({ current, spec }) =>
    planServiceChange(current, spec, networks),
  );
  const specs = serviceChanges.map(({ spec }) => spec);
  const usedNames = new Set(
    specs.flatMap(({ task_template }) => task_template.container_spec.variables.map(({ name }) => name)),
  );
  const changed = stored.variables.filter(({ name }) => names.includes(name));
  const message = `${set.length > 0 ? 'Set' : 'Remove'} ${formatShortList(names)}`;
  const failedRevision = history.revisions.slice(-1).find(hasRevisionFailed);
  /** Whether the service is a failed migration that this change does not affect. */
  const isUnrelatedFailure = (current: Service, spec: ServiceSpec): boolean =>
    isUpdatePaused(current) &&
    isMigration(specs, spec.name) &&
    isSameVersion(current.spec, spec) &&
    !spec.task_template.container_spec.variables.some(({ name }) => names.includes(name));
  // The migrations that must not run again. One that a rollback has skipped (`run_skipped`) may be older than the
  // schema. One that has failed may have left the schema half changed.
  const skipped = serviceChanges
    .filter(({ current, spec }) => current.run_skipped || isUnrelatedFailure(current, spec))
    .map(({ spec }) => spec.name);
  // If any service changes, or this change repeats one that has failed, the revision covers all services of the stack,
  // and resumes their stopped updates. Otherwise the new revision could succeed while services of a failed deploy are
  // still broken.
  const operations =
    failedRevision?.name === message || allOperations.some(({ action }) => action === 'update')
      ? allOperations.map((item) => (skipped.includes(item.name) ? item : resumeStoppedUpdate(item)))
      : [];
  const staysFailed = serviceChanges.some(({ current, spec }) => isUnrelatedFailure(current, spec));
  const warnings = [
    ...(failedRevision && operations.length > 0
      ? [
          createWarning(
            'variables_retry_release',
            `${formatRevisionTitle(failedRevision)} has failed, and ${staysFailed ? 'so will this change: deploy again to repeat the migration' : 'this change tries its release again'}`,
          ),
        ]
      : []),
    ...listWordSplitWarnings(specs, changed),
    ...serviceChanges.flatMap(({ current }) => describeDeferredVariables(current.spec, change)),
    ...describeOutdatedDerivedVariables(request, before, changed),
    ...listUnappliedVariableWarnings(specs, names),
    ...(serviceChanges.some(({ hasAdopted: hasReplacedLiteral }) => hasReplacedLiteral)
      ? [STILL_READABLE_WARNING]
      : []),
  ];
  return {
    planned: {
      plan: { stack, operations, skipped, warnings },
      services,
      history,
      unstoredVariables: set,
      credentials: () => Promise.resolve(''),
    },
    message,
    unused: changed.filter(({ name, shape }) => shape !== 'empty' && !usedNames.has(name)).map(({ name }) => name),
    stored,
  };
}

/** Warns about variables that an import has computed from a variable that now changes. */
function describeOutdatedDerivedVariables(
  { set }: VariablesRequest,
  before: VariableList,
  requested: readonly StoredVariable[],
): Warning[] {
  const changed = requested.filter(({ secret_id }) => !before.variables.some((item) => item.secret_id === secret_id));
  return before.variables.flatMap(({ name, derived_from }) => {
    const sources = derived_from.filter((source) => changed.some((item) => item.name === source));
    if (sources.length === 0 || set.some((item) => item.name === name)) return [];
    return createWarning(
      'derived_variable_kept',
      `${name} keeps its value, although the import has built it from ${formatShortList(sources)}. Set it too`,
    );
  });
}

/**
 * Throws VARIABLE_DIFFERS if an import or a generated value would replace a value in use. A mistake, such as the import
 * of a developer's file, must not destroy a password.
 */
function checkNothingReplaced(
  { stack, set, imported_file, checkout, mayReplace }: VariablesRequest,
  before: VariableList,
  { planned, stored }: PlannedVariables,
): void {
  const indexByName = ({ variables }: VariableList) => new Map(variables.map((variable) => [variable.name, variable]));
  const [oldByName, newByName] = [indexByName(before), indexByName(stored)];
  const protectedSettings = set.filter(
    ({ name, generate }) =>
      (generate || imported_file !== '') && oldByName.get(name)?.secret_id !== newByName.get(name)?.secret_id,
  );
  if (mayReplace || protectedSettings.length === 0) return;
  const values = new Map(protectedSettings.map(({ name, value }) => [name, value]));
  const change = { stack, names: [...values.keys()], before: before.variables, stored: newByName };
  /**
   * The variables whose new value would replace a different value in a running service. They are found by comparing
   * each service with its spec after the change, and with its spec in the local stack files.
   */
  const overwritingNames = planned.services
    .filter(({ spec }) => spec.labels[STACK_LABEL] === stack)
    .flatMap(({ spec }) =>
      findOverwritingVariables(values, spec, [
        ...(spec.environment_recipe ? [withChangedVariables(spec, change)] : []),
        ...(checkout?.services ?? []).filter(({ name }) => name === spec.name),
      ]),
    );
  const sealed = before.variables.filter(
    ({ name, is_plain, shape }) => values.has(name) && !is_plain && shape !== 'empty',
  );
  const names = [...new Set([...sealed.map(({ name }) => name), ...overwritingNames])];
  const remedy =
    imported_file === ''
      ? 'To keep the running value, import it. To replace it, set a value of your own'
      : 'Check that you mean this stack and this file. If quotes or "$" belong to the values, add --raw. To replace the values, add --replace';
  if (names.length > 0) throw swarmError('VARIABLE_DIFFERS', { stack, names: formatShortList(names), remedy });
}

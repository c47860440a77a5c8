/**
 * The planning steps of a deploy that concern stored variables: the values that the cluster keeps for a stack, and that
 * its stack files refer to as `${NAME}`. `wanted` are the specifications that the stack files describe.
 */
import { swarmError } from '../../lib/errors.js';
import { findDeploySources } from '../../model/revision/sources.js';
import type { Warning } from '../../model/warnings/warning.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { toVariableReference } from '../../stackfiles/convert/variables.js';
import { findLostValues } from '../../stackfiles/plan/lost-values.js';
import type { DeployPlan } from '../../stackfiles/plan/operations.js';
import { listWordSplitWarnings } from '../../stackfiles/plan/variables.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import type { DeployContext } from '../context.js';
import type { StackHistory } from '../history.js';

export const fetchStoredVariables = (
  { cluster, call }: DeployContext<'listStackVariables'>,
  stack: string,
): Promise<VariableList> => cluster.listStackVariables({ stack }, call);

/** Returns the variables as they would be after a deploy that sets the values in `set`. Changes nothing. */
export const previewVariableChanges = (
  context: DeployContext,
  stack: string,
  set: VariableSetting[],
): Promise<VariableList> =>
  set.length > 0
    ? context.cluster.setStackVariables({ stack, set, remove: [], imported_file: '', dry_run: true }, context.call)
    : fetchStoredVariables(context, stack);

/**
 * Points the services to the latest versions of their variables. A colleague may have set a variable since the files
 * were read, such as during a build. `in_files` marks a variable that is used inside a secret or config of the task.
 * Warns about values that a shell would split into words. Throws NOT_FOUND if a variable is gone.
 */
export async function withLatestVariables(
  context: DeployContext,
  stack: string,
  wanted: StackSpecs,
  settings: VariableSetting[],
): Promise<{ wanted: StackSpecs; warnings: Warning[] }> {
  if (!wanted.services.some(({ task_template }) => task_template?.container_spec?.variables?.length))
    return { wanted, warnings: [] };
  const { variables: stored } = await previewVariableChanges(context, stack, settings);
  const services = wanted.services.map(({ task_template: task, ...spec }) => {
    const variables = (task?.container_spec?.variables ?? []).map(({ name = '', in_files = false }) => {
      const variable = stored.find((candidate) => candidate.name === name);
      if (!variable) throw swarmError('NOT_FOUND', { kind: 'variable', ref: name });
      return toVariableReference(variable, in_files);
    });
    return { ...spec, task_template: { ...task, container_spec: { ...task?.container_spec, variables } } };
  });
  return { wanted: { ...wanted, services }, warnings: listWordSplitWarnings(services.map(makeServiceSpec), stored) };
}

/**
 * Throws VARIABLE_UNSET if the deploy would drop a value that running services have, because a variable or an env file
 * is missing. A loss that may be intended is a question instead (findings.ts).
 */
export function checkNoValuesLost(plan: DeployPlan, wanted: StackSpecs, { revisions }: StackHistory): void {
  const losses = findLostValues(plan, wanted, findDeploySources(revisions)?.absent ?? []);
  if (losses.some(({ doubtful }) => !doubtful))
    throw swarmError('VARIABLE_UNSET', { stack: plan.stack, losses: losses.map(({ text }) => `\n  ${text}`).join('') });
}

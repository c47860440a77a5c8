/** What the plan of a deploy does about variables. */
import { hasCode, swarmError } from '../../lib/errors.js';
import { hasDefault } from '../../model/defaults.js';
import { sourcesOf } from '../../model/revision/sources.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { referenceTo } from '../convert/variables.js';
import { lossesOf } from '../plan/blanked.js';
import type { Plan } from '../plan/operations.js';
import { splitWarnings } from '../plan/variables.js';
import type { StackSpecs } from '../stack-specs.js';
import { NO_VARIABLES } from '../variables/stored.js';
import type { Context } from './context.js';
import type { History } from './history.js';

/** A manager of an earlier release stores none. */
export async function readStoredVariables(
  { cluster, call }: Context<'listStackVariables'>,
  stack: string,
): Promise<VariableList> {
  try {
    return await cluster.listStackVariables({ stack }, call);
  } catch (error) {
    if (hasCode(error, 'UNIMPLEMENTED')) return NO_VARIABLES;
    throw error;
  }
}

/** Returns the variables as a deploy with these settings leaves them. Changes nothing. */
export const previewSettings = (context: Context, stack: string, set: VariableSetting[]): Promise<VariableList> =>
  set.length > 0
    ? context.cluster.setStackVariables({ stack, set, remove: [], imported_file: '', dry_run: true }, context.call)
    : readStoredVariables(context, stack);

/** A colleague may have set a variable since the files were read, such as during a build. Throws NOT_FOUND. */
export async function withPresentValues(
  context: Context,
  stack: string,
  wanted: StackSpecs,
  settings: VariableSetting[],
): Promise<{ wanted: StackSpecs; warnings: string[] }> {
  if (!wanted.services.some(({ task_template }) => task_template?.container_spec?.variables?.length))
    return { wanted, warnings: [] };
  const { variables: stored } = await previewSettings(context, stack, settings);
  const services = wanted.services.map(({ task_template: task, ...spec }) => {
    const variables = (task?.container_spec?.variables ?? []).map(({ name = '', in_files = false }) => {
      const variable = stored.find((one) => one.name === name);
      if (!variable) throw swarmError('NOT_FOUND', { kind: 'variable', ref: name });
      return referenceTo(variable, in_files);
    });
    return { ...spec, task_template: { ...task, container_spec: { ...task?.container_spec, variables } } };
  });
  return { wanted: { ...wanted, services }, warnings: splitWarnings(services.map(makeServiceSpec), stored) };
}

/** Throws VARIABLE_UNSET, or returns warnings in a swarm with earlier defaults. */
export async function checkNothingBlanked(
  { cluster, call }: Context,
  plan: Plan,
  wanted: StackSpecs,
  { revisions }: History,
): Promise<string[]> {
  const losses = lossesOf(plan, wanted, sourcesOf(revisions)?.absent ?? []);
  if (
    losses.some(({ isDoubtful }) => !isDoubtful) &&
    hasDefault(await cluster.getCluster({}, call), 'unset_variables_refused')
  )
    throw swarmError('VARIABLE_UNSET', { stack: plan.stack, losses: losses.map(({ text }) => `\n  ${text}`).join('') });
  return losses.map(({ text }) => `this deploy loses the running value of ${text}`);
}

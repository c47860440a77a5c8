/**
 * The flag --set-env of `stack plan` and `stack deploy`, which sets one of the variables that the cluster stores for a
 * stack, as part of a deploy. Such a variable is sealed or plain (any key of a stack file can use it). The visibility
 * 'as_before' keeps a variable as it is, and seals a new one.
 */
import { swarmError } from '../../../lib/errors.js';
import { suggestName } from '../../../lib/suggestion.js';
import { splitVariableName } from '../../../model/variables/names.js';
import type { VariableSetting } from '../../../proto/gen/swarm/v1/VariableSetting.js';
import type { LoadInput } from '../../../stackfiles/load.js';
import { getVariable, type Environment } from '../../../stackfiles/origin.js';
import type { Project } from '../../../stackfiles/project.js';
import { listDerivedVariables } from '../../../stackfiles/variables/local-values.js';
import type { App } from '../../app.js';
import { parseAssignment } from './env/assignment.js';
import { unsealWhereRequired } from './env/checkout.js';

/**
 * A bare NAME takes its value from the shell. An empty value there is rejected, because in a CI pipeline it more likely
 * means a failed step. Throws USAGE.
 */
export function parseSetEnv(assignments: readonly string[], env: Environment): VariableSetting[] {
  const settings = assignments.map((assignment): VariableSetting => {
    const { name, value: givenValue } = parseAssignment(assignment);
    const inherited = getVariable(env, name);
    if (givenValue === undefined && !inherited)
      throw swarmError('USAGE', {
        why: `${name} is ${inherited === undefined ? 'not set' : 'empty'} in the shell. Write --set-env ${name}=VALUE`,
      });
    const { value = '' } = parseAssignment(`${name}=${givenValue ?? inherited}`);
    return { name, value, generate: false, visibility: 'as_before', derived_from: [] };
  });
  return [...new Map(settings.map((setting) => [setting.name, setting])).values()];
}

/**
 * Marks as plain the variables that the stack files use where a sealed value is not allowed, as `stack env set` does.
 */
export async function resolveSetEnvVisibility(
  app: App,
  stack: string,
  input: LoadInput,
  settings: VariableSetting[],
): Promise<VariableSetting[]> {
  if (settings.length === 0) return settings;
  // `toDeploy: false` avoids reading the contents of secrets here: they may come from a pipe, which the deploy still
  // has to read.
  const stackInput = { ...input, name: stack, toDeploy: false };
  return (await unsealWhereRequired(app, stackInput, { stack, set: settings, remove: [], imported_file: '' })).set;
}

/**
 * Throws USAGE for a variable that the loaded stack files (`project`) do not use, either directly or in the value of
 * another variable. With a misspelt name, the deploy would otherwise succeed with the old value.
 */
export function checkSettingsUsed(settings: readonly VariableSetting[], project: Project): void {
  const { source } = project;
  /**
   * The env files that the services list (`recipes` says for each service where its environment comes from). The name
   * of a stored variable may include the name of an env file, to which the variable then belongs. It counts as used if
   * a service lists that file.
   */
  const envFiles = new Set([...source.uses.recipes.values()].flatMap(({ env_files }) => env_files));
  const expandedNames = new Set(listDerivedVariables(project).flatMap(({ sources: expandedNames }) => expandedNames));
  for (const { name } of settings)
    if (!source.usedVariables.has(name) && !envFiles.has(splitVariableName(name).file) && !expandedNames.has(name))
      throw swarmError(
        'USAGE',
        { why: `the stack files do not use ${name}. To store it anyway, use "swarm stack env set"` },
        { suggestion: suggestName(name, [...source.usedVariables]) },
      );
}

/**
 * Before a deploy, compares the variables in the deploying machine's shell and env files with those that the cluster
 * stores for the stack. The stored values take precedence, so a difference is reported. A stored variable is either
 * plain or sealed. A sealed value cannot be read, so the managers compare it.
 *
 * An env file is "imported" if `swarm stack env import` has stored its variables in the cluster. A local value's
 * `origin` is `file`, `shell`, `login` (a shell variable that every login sets) or `derived` (an imported file computes
 * it from the shell).
 */
import { limits } from '../../lib/limits.js';
import { collectItems } from '../../lib/listing.js';
import { formatShortList } from '../../lib/short-list.js';
import { STACK_LABEL } from '../../model/labels.js';
import { mayBeImportedValue } from '../../model/variables/imported.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { LocalValue } from '../../stackfiles/variables/local-values.js';
import type { DeployContext } from '../context.js';
import { createConflictError, type ShellValue } from './shell-conflict.js';
import { previewVariableChanges, fetchStoredVariables } from './variables.js';

type StoredByName = ReadonlyMap<string, StoredVariable>;

/**
 * Returns warnings. Throws VARIABLE_CONFLICT if the shell contradicts a stored value. `setEnvVariables`: the
 * variables that this deploy sets with `--set-env`.
 */
export async function checkLocalValues(
  context: DeployContext,
  stack: string,
  localValues: readonly LocalValue[],
  setEnvVariables: readonly { name: string }[],
): Promise<Warning[]> {
  if (localValues.length === 0) return [];
  const { variables, removed_names } = await fetchStoredVariables(context, stack);
  const stored = new Map(variables.map((variable) => [variable.name, variable]));
  const unverified = localValues.filter((local) => {
    const wasRemoved = local.origin === 'file' && local.isImported && removed_names.includes(local.name);
    return !wasRemoved && !isKnownToMatch(local, stored.get(local.name));
  });
  const matching = await matchSealedValues(context, stack, unverified, stored);
  const differing = unverified.filter(({ name }) => !matching.has(name));
  const overridden = differing.filter(({ origin }) => origin === 'file' || origin === 'login');
  const warnings = [...Map.groupBy(overridden, describeOrigin)].map(([origin, locals]) => {
    const names = formatShortList(locals.map(({ name }) => name).sort());
    const isImported = locals.some((local) => local.origin === 'file' && local.isImported);
    const explanation = isImported ? 'Deploys ignore it since the import' : 'The stored values win';
    return createWarning(
      'local_value_ignored',
      `${origin} differs from the stored variables in ${names}. ${explanation}. "swarm stack env set" changes them`,
    );
  });
  const setNames = setEnvVariables.map(({ name }) => name);
  const conflicts: ShellValue[] = [];
  const isChanged = ({ dependents, readings: [value = ''] }: ShellValue & { origin: 'shell' }): boolean =>
    dependents.some((name) => stored.get(name)?.is_plain === true && !stored.get(name)?.value.includes(value));
  for (const local of differing) {
    // An imported env file has used this shell variable to compute others (its `dependents`). The shell variable itself
    // was not stored, so a change of its value shows only if a plain one of them lacks it.
    if (local.origin === 'shell' && !stored.has(local.name) && !setNames.includes(local.name) && !isChanged(local))
      warnings.push(
        createWarning(
          'shell_value_not_imported',
          `${local.name} of the shell does not change ${formatShortList(local.dependents)}, which the import has built from it. "--set-env NAME=VALUE" changes a stored value`,
        ),
      );
    else if (local.origin === 'shell' || local.origin === 'derived') conflicts.push(local);
  }
  if (conflicts.length === 0) return warnings;
  const { services } = await context.cluster.listServices({ filters: {} }, context.call);
  const specs = (await collectItems(services))
    .map(({ service }) => service.spec)
    .filter(({ labels }) => labels[STACK_LABEL] === stack);
  throw createConflictError({ stack, conflicts, stored, setNames, specs });
}

const describeOrigin = (local: LocalValue): string => (local.origin === 'file' ? local.file : 'the shell');

/**
 * Whether the values are known to match without asking the managers. `readings` are the ways in which the local text
 * can be parsed. The value in an imported file also matches if it may be the one that was imported, and was later
 * replaced in the cluster.
 */
function isKnownToMatch(local: LocalValue, variable: StoredVariable | undefined): boolean {
  if (!variable) return false;
  const isReadable = variable.is_plain || variable.shape === 'empty';
  const isImported = local.origin === 'file' && local.isImported;
  return local.readings.some(
    (value) => (isReadable && value === variable.value) || (isImported && mayBeImportedValue(variable, value)),
  );
}

/**
 * Returns the names of the sealed variables whose local value equals the stored value. To compare them, it asks for a
 * dry run of `swarm stack env set` with the local values: a variable keeps its `secret_id` if its value is unchanged.
 * So this reveals nothing that a caller who may set the variable could not find out anyway.
 */
export async function matchSealedValues(
  context: DeployContext,
  stack: string,
  locals: readonly Pick<LocalValue, 'name' | 'readings'>[],
  stored: Pick<StoredByName, 'get'>,
): Promise<Set<string>> {
  const matching = new Set<string>();
  const sealed = locals.filter(({ name }) => stored.get(name)?.is_plain === false);
  for (let index = 0; sealed.some(({ readings }) => index < readings.length); index++) {
    const trialSettings = sealed.flatMap(({ name, readings: { [index]: value } }) =>
      value === undefined || matching.has(name) || Buffer.byteLength(value) > limits.variable_bytes_max
        ? []
        : { name, value, generate: false, visibility: 'as_before' as const, derived_from: [] },
    );
    if (trialSettings.length === 0) continue;
    const { variables } = await previewVariableChanges(context, stack, trialSettings);
    const requestedNames = new Set(trialSettings.map(({ name }) => name));
    for (const { name, secret_id } of variables)
      if (requestedNames.has(name) && secret_id === stored.get(name)?.secret_id) matching.add(name);
  }
  return matching;
}

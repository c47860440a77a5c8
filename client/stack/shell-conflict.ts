/**
 * Builds the error for a deploy whose shell environment contradicts the variables that the cluster stores for the
 * stack. A stored variable is either plain or "sealed". Each suggested command works exactly as it is printed. Pure.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { formatShortList } from '../../lib/short-list.js';
import { maskValue } from '../../model/access/passwords.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { ServiceSpec } from '../../proto/types.js';
import type { LocalValue } from '../../stackfiles/variables/local-values.js';

/**
 * A variable's value on the user's machine. With the origin `shell`, the shell sets it, and `dependents` are the stored
 * variables that an earlier `swarm stack env import` has computed from it. With the origin `derived`, an imported env
 * file computes it from the shell's variables `sources`.
 */
export type ShellValue = Extract<LocalValue, { origin: 'shell' | 'derived' }>;

interface ShellConflict {
  stack: string;
  conflicts: readonly ShellValue[];
  stored: ReadonlyMap<string, StoredVariable>;
  /** The names of the variables that the deploy sets with `--set-env`. */
  setNames: readonly string[];
  /** The stack's running services. */
  specs: readonly ServiceSpec[];
}

export function createConflictError(conflict: ShellConflict): SwarmError {
  const { stack, conflicts } = conflict;
  const values = conflicts
    .map((shellValue) => `\n  ${describeValue(shellValue, conflict)}${describeDerivation(shellValue)}`)
    .join('');
  return swarmError('VARIABLE_CONFLICT', { stack, remedy: listRemedies(conflict).join('. '), values });
}

function listRemedies({ stack, conflicts, stored, setNames, specs }: ShellConflict): string[] {
  const listUnique = (names: string[]): string[] => [...new Set(names)].filter((name) => !setNames.includes(name));
  const shellNames = listUnique(
    conflicts.flatMap(({ name, origin }) => (origin === 'shell' && stored.has(name) ? name : [])),
  );
  const derivedNames = listUnique(
    conflicts.flatMap((shellValue) => (shellValue.origin === 'shell' ? shellValue.dependents : shellValue.name)),
  ).filter((name) => !shellNames.includes(name));
  const namesToUnset = listUnique(
    conflicts.flatMap((shellValue) => (shellValue.origin === 'shell' ? shellValue.name : shellValue.sources)),
  );
  const flags = [...shellNames, ...derivedNames.map((name) => `${name}=VALUE`)]
    .map((argument) => `--set-env ${argument}`)
    .join(' ');
  const keepAdvice =
    namesToUnset.length > 0 ? [`To keep the stored values, run "unset ${namesToUnset.join(' ')}"`] : [];
  const sealedNames = [...shellNames, ...derivedNames].filter((name) => stored.get(name)?.is_plain === false);
  if (sealedNames.length > 0)
    return [
      ...keepAdvice,
      `Data may depend on the stored ${formatShortList(sealedNames)}, as a database does on its password`,
      `Only to replace the stored values, add "${flags}"`,
    ];
  // Whether a service may use the stored variable. A variable whose value is empty (its `shape`) always counts as used,
  // because a service's specification has no reference to an empty variable, even if the service needs it.
  const isNeeded = (name: string): boolean =>
    stored.get(name)?.shape === 'empty' ||
    specs.some(({ task_template }) =>
      task_template.container_spec.variables.some((reference) => reference.name === name),
    );
  const removeAdvice = `To take them from the shell at each deploy, run "swarm stack env rm ${stack} ${shellNames.join(' ')}"`;
  const isRemovable = derivedNames.length === 0 && !shellNames.some(isNeeded);
  return [`To deploy and store the new values, add "${flags}"`, ...keepAdvice, ...(isRemovable ? [removeAdvice] : [])];
}

function describeDerivation(shellValue: ShellValue): string {
  if (shellValue.origin === 'derived')
    return ` (${shellValue.file} builds it from ${formatShortList(shellValue.sources)})`;
  return shellValue.dependents.length > 0
    ? ` (the import has built ${formatShortList(shellValue.dependents)} from it)`
    : '';
}

/** Describes one conflict. `readings` are the ways to parse the local value, of which the first is shown. */
function describeValue({ name, readings: [value = ''] }: ShellValue, { stored, setNames }: ShellConflict): string {
  const variable = stored.get(name);
  if (setNames.includes(name)) return `${name}: --set-env changes it`;
  if (!variable) return `${name}: another value in the shell than at the import`;
  if (!variable.is_plain) return `${name}: another value in the shell than the sealed one`;
  const [shellText, storedValue] = [value, variable.value].map((text) => JSON.stringify(maskValue(name, text)));
  return `${name}: ${shellText} in the shell, but ${storedValue} in the cluster`;
}

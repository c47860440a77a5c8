/** Checks the values that a user gives to a stack's variables, and computes what the stack has afterwards. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { REMOVED_VARIABLES_LEVEL } from '../../../model/features/table.js';
import { digestValue, SEALED_IMPORT } from '../../../model/variables/imported.js';
import { parseVariableName, splitVariableName } from '../../../model/variables/names.js';
import type { SetStackVariablesRequest } from '../../../proto/gen/swarm/v1/SetStackVariablesRequest.js';
import type { VariableSetting } from '../../../proto/gen/swarm/v1/VariableSetting.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import { checkCount } from './problem.js';
import { clusterLevel } from '../objects/levels.js';
import {
  contentOfValue,
  hasValue,
  keptValuesOf,
  nextValue,
  storedVariablesOf,
  variablesWrite,
  type StackVariables,
  type VariableValue,
} from '../objects/variables.js';

/** Letters and digits need no quoting in a URL, in SQL or in a shell. */
const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
/** Django wants 50 characters for its key, Phoenix wants 64, and bcrypt reads 72 at most. */
const PASSWORD_LENGTH = 64;

/** Validates the settings, and returns them with normalized names. Throws INVALID_FIELD and LIMIT_REACHED. */
export function parseSettings(set: readonly VariableSetting[]): VariableSetting[] {
  checkCount('stored variables', set, limits.stack_variables_max);
  const limit = limits.variable_bytes_max;
  for (const { name, value, derived_from } of set) {
    if (Buffer.byteLength(derived_from.join()) > limit)
      throw swarmError('LIMIT_REACHED', { what: `the size of the names that ${name} is built from, in bytes`, limit });
    if (Buffer.byteLength(value) > limit)
      throw swarmError('LIMIT_REACHED', { what: `the size of ${name} in bytes`, limit });
    if (value.includes('\0'))
      throw swarmError('INVALID_FIELD', {
        field: 'variable',
        value: name,
        expected: 'a value without a NUL character',
      });
  }
  return set.map((setting) => ({
    ...setting,
    name: parseVariableName(setting.name),
    derived_from: setting.derived_from.map(parseVariableName),
  }));
}

/** Returns the stack's variables after the request. Throws LIMIT_REACHED. */
export function applySettings(
  view: StoreView,
  { stack, set, remove, imported_file }: Omit<SetStackVariablesRequest, 'dry_run'>,
  { random, author }: { random: Random; author: string },
): StackVariables {
  const before = storedVariablesOf(view, stack);
  const kept = keptValuesOf(view, stack);
  const values = new Map([...before.values].filter(([name]) => !remove.includes(name)));
  for (const { name, value: text, generate, visibility, derived_from } of set) {
    const secret = values.get(name);
    const present = secret && contentOfValue(secret);
    if (generate && present?.data.length) continue;
    const isPlain = visibility === 'plain' || (visibility === 'as_before' && !generate && present?.isPlain === true);
    const data = Buffer.from(generate ? newPassword(random) : text);
    const replacesImport =
      present && imported_file === '' && before.importedFiles.includes(splitVariableName(name).file);
    const value = {
      stack,
      name,
      data,
      isPlain,
      author,
      importDigest: replacesImport ? digestImport(present, isPlain) : '',
      derivedFrom: imported_file === '' ? (present?.derivedFrom ?? []) : derived_from,
    };
    if (!secret || !hasValue(secret, value)) values.set(name, nextValue(newId(random), value, kept));
  }
  checkCount('stored variables', [...values], limits.stack_variables_max);
  const removed = [...new Set([...(before.removedNames ?? []), ...remove])].filter((name) => {
    const { file } = splitVariableName(name);
    return file !== imported_file && before.importedFiles.includes(file);
  });
  return {
    values,
    importedFiles: [...before.importedFiles, imported_file].filter(Boolean),
    removedNames: clusterLevel(view) < REMOVED_VARIABLES_LEVEL ? [] : removed.slice(-limits.stack_variables_max),
  };
}

/**
 * Returns the digest of an imported value that is being replaced. A sealed (secret) value gets a constant instead,
 * since its digest would let readers guess the password offline.
 */
function digestImport({ isPlain, importDigest, data }: VariableValue, staysPlain: boolean): string {
  return isPlain && staysPlain ? importDigest || digestValue(data) : SEALED_IMPORT;
}

/** Returns the writes that give a stack these variables, including the secrets for new values. */
export function storeVariables(view: StoreView, stack: string, next: StackVariables): StoreChange[] {
  const added = [...next.values.values()].filter(({ id }) => !view.secrets.get(id));
  return [
    ...added.map((object) => ({ action: 'create', kind: 'secret', object }) as const),
    ...variablesWrite(view, stack, next),
  ];
}

const newPassword = (random: Random): string =>
  Array.from({ length: PASSWORD_LENGTH }, () => ALPHABET.charAt(random.int(ALPHABET.length))).join('');

/**
 * Checks the values that a user gives to a stack's variables, and computes what the stack has afterwards. The cluster
 * stores these variables in place of a `.env` file. Users can read a "plain" value, while only tasks get a "sealed"
 * one. A request with `imported_file` imports an env file, which deploys then no longer read. Pure.
 */
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { digestValue, SEALED_IMPORT } from '../../../model/variables/imported.js';
import { parseVariableName, splitVariableName } from '../../../model/variables/names.js';
import type { SetStackVariablesRequest } from '../../../proto/gen/swarm/v1/SetStackVariablesRequest.js';
import type { VariableSetting } from '../../../proto/gen/swarm/v1/VariableSetting.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import { checkCount } from './errors.js';
import {
  toVariableValue,
  hasValue,
  listStoredValues,
  createValueSecret,
  readStackVariables,
  buildVariablesWrite,
  type StackVariables,
  type VariableValue,
} from '../objects/variables.js';

/** Letters and digits need no quoting in a URL, in SQL or in a shell. */
const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
/** Django wants 50 characters for its key, Phoenix wants 64, and bcrypt reads 72 at most. */
const PASSWORD_LENGTH = 64;

/**
 * Validates the settings, and returns them with normalized names. `derived_from` names the variables from which a line
 * of an imported file has computed the value. Throws INVALID_FIELD and LIMIT_REACHED.
 */
export function parseVariableSettings(settings: readonly VariableSetting[]): VariableSetting[] {
  checkCount('stored variables', settings, limits.stack_variables_max);
  const limit = limits.variable_bytes_max;
  for (const { name, value, derived_from } of settings) {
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
  return settings.map((setting) => ({
    ...setting,
    name: parseVariableName(setting.name),
    derived_from: setting.derived_from.map(parseVariableName),
  }));
}

/**
 * Returns the stack's variables after the request. With the visibility 'as_before', an existing variable stays plain or
 * sealed, and a new or generated one is sealed. `generate` creates a random password, unless the variable already has a
 * value. Throws LIMIT_REACHED.
 */
export function applyVariableSettings(
  view: StoreView,
  { stack, set, remove, imported_file }: Omit<SetStackVariablesRequest, 'dry_run'>,
  { random, author }: { random: Random; author: string },
): StackVariables {
  const before = readStackVariables(view, stack);
  const storedValues = listStoredValues(view, stack);
  const values = new Map([...before.values].filter(([name]) => !remove.includes(name)));
  for (const { name, value: text, generate, visibility, derived_from } of set) {
    const secret = values.get(name);
    const current = secret && toVariableValue(secret);
    if (generate && current?.data.length) continue;
    const isPlain = visibility === 'plain' || (visibility === 'as_before' && !generate && current?.isPlain === true);
    const data = Buffer.from(generate ? generatePassword(random) : text);
    const replacesImport =
      current && imported_file === '' && before.importedFiles.includes(splitVariableName(name).file);
    const value = {
      stack,
      name,
      data,
      isPlain,
      author,
      importDigest: replacesImport ? computeImportDigest(current, isPlain) : '',
      derivedFrom: imported_file === '' ? (current?.derivedFrom ?? []) : derived_from,
    };
    if (!secret || !hasValue(secret, value))
      values.set(name, createValueSecret(generateId(random), value, storedValues));
  }
  checkCount('stored variables', [...values], limits.stack_variables_max);
  /** The variables of imported files that users have removed since the import. */
  const removedImportedNames = [...new Set([...(before.removedNames ?? []), ...remove])].filter((name) => {
    const { file } = splitVariableName(name);
    return file !== imported_file && before.importedFiles.includes(file);
  });
  return {
    values,
    importedFiles: [...before.importedFiles, imported_file].filter(Boolean),
    removedNames: removedImportedNames.slice(-limits.stack_variables_max),
  };
}

/**
 * Returns the digest that is kept of an imported value when a user replaces that value. A sealed value gets a constant
 * instead, since anyone who can read a digest could guess the password offline.
 */
function computeImportDigest({ isPlain, importDigest, data }: VariableValue, staysPlain: boolean): string {
  return isPlain && staysPlain ? importDigest || digestValue(data) : SEALED_IMPORT;
}

/** Returns the writes that give a stack these variables, including the secrets for new values. */
export function buildVariableStoreWrites(view: StoreView, stack: string, next: StackVariables): StoreChange[] {
  const added = [...next.values.values()].filter(({ id }) => !view.secrets.get(id));
  return [
    ...added.map((object) => ({ action: 'create', kind: 'secret', object }) as const),
    ...buildVariablesWrite(view, stack, next),
  ];
}

const generatePassword = (random: Random): string =>
  Array.from({ length: PASSWORD_LENGTH }, () => ALPHABET.charAt(random.int(ALPHABET.length))).join('');

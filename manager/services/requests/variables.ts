/** Serves the users' requests for the stored variables of stacks. No answer has a sealed value. */
import { swarmError } from '../../../lib/errors.js';
import { naturalOrder } from '../../../lib/human.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { checkStackName } from '../../../model/stack/name.js';
import { parseEnvFilePath, parseVariableName } from '../../../model/variables/names.js';
import { shapeOf } from '../../../model/variables/placeholders.js';
import type { SetStackVariablesRequest } from '../../../proto/gen/swarm/v1/SetStackVariablesRequest.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import type { VariableSetting } from '../../../proto/gen/swarm/v1/VariableSetting.js';
import {
  contentOfValue,
  hasValue,
  keptValuesOf,
  nextValue,
  storedVariablesOf,
  variablesWrite,
  type StackVariables,
} from '../../rules/objects/variables.js';
import { checkCount } from '../../rules/validate/problem.js';
import type { StoreView } from '../../store/kinds.js';
import type { Store } from '../../store/types.js';

/** Letters and digits need no quoting in a URL, in SQL or in a shell. */
const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
/** Django wants 50 characters for its key, Phoenix wants 64, and bcrypt reads 72 at most. */
const PASSWORD_LENGTH = 64;

interface Options {
  store: Store;
  random: Random;
}

export const listVariables = (view: StoreView, stack: string): VariableList => listOf(storedVariablesOf(view, stack));

function listOf({ values, importedFiles }: StackVariables): VariableList {
  const variables = [...values.values()].map((secret) => {
    const { name, data, isPlain, author } = contentOfValue(secret);
    return {
      name,
      secret_id: secret.id,
      secret_name: secret.spec.name,
      shape: shapeOf(data.toString()),
      is_plain: isPlain,
      value: isPlain ? data.toString() : '',
      set_at: secret.created_at,
      author,
    };
  });
  return { variables: variables.sort((a, b) => naturalOrder(a.name, b.name)), imported_files: [...importedFiles] };
}

/** Throws INVALID_FIELD and LIMIT_REACHED before the first write. */
export async function setVariables(
  { store, random }: Options,
  asked: SetStackVariablesRequest,
  author = '',
): Promise<VariableList> {
  const request = checked(asked);
  const { stack } = request;
  const outcomeOn = (view: StoreView, part = request): StackVariables => afterRequest(view, part, { random, author });
  const outcome = outcomeOn(store.view);
  checkCount('stored variables', [...outcome.values], limits.stack_variables_max);
  if (request.dry_run) return listOf(outcome);
  const batches = inBatches(request.set);
  for (const set of batches) {
    // Deploys read the env file until all of its variables are stored.
    const imported_file = set === batches.at(-1) ? request.imported_file : '';
    await store.update((view) => {
      const next = outcomeOn(view, { ...request, set, imported_file });
      const added = [...next.values.values()].filter(({ id }) => !view.secrets.get(id));
      return [
        ...added.map((object) => ({ action: 'create', kind: 'secret', object }) as const),
        ...variablesWrite(view, stack, next),
      ];
    });
  }
  return listVariables(store.view, stack);
}

function checked({ stack, set, remove, imported_file, dry_run }: SetStackVariablesRequest): SetStackVariablesRequest {
  checkCount('stored variables', set, limits.stack_variables_max);
  const limit = limits.variable_bytes_max;
  for (const { name, value } of set) {
    if (Buffer.byteLength(value) > limit)
      throw swarmError('LIMIT_REACHED', { what: `the size of ${name} in bytes`, limit });
    if (value.includes('\0'))
      throw swarmError('INVALID_FIELD', {
        field: 'variable',
        value: name,
        expected: 'a value without a NUL character',
      });
  }
  return {
    stack: checkStackName(stack),
    set: set.map((setting) => ({ ...setting, name: parseVariableName(setting.name) })),
    remove: remove.map(parseVariableName),
    imported_file: imported_file && parseEnvFilePath(imported_file),
    dry_run,
  };
}

/** Each batch fits into a transaction. There is at least one. */
function inBatches(settings: readonly VariableSetting[]): VariableSetting[][] {
  const largest = Math.max(1, ...settings.map(({ value }) => Buffer.byteLength(value)));
  const size = Math.floor(Math.min(limits.transaction_changes_max, limits.raft_entry_bytes_max / largest) / 2);
  return Array.from({ length: Math.max(1, Math.ceil(settings.length / size)) }, (_, at) =>
    settings.slice(at * size, (at + 1) * size),
  );
}

function afterRequest(
  view: StoreView,
  { stack, set, remove, imported_file }: SetStackVariablesRequest,
  { random, author }: { random: Random; author: string },
): StackVariables {
  const before = storedVariablesOf(view, stack);
  const kept = keptValuesOf(view, stack);
  const values = new Map([...before.values].filter(([name]) => !remove.includes(name)));
  for (const { name, value: text, generate, visibility } of set) {
    const present = values.get(name);
    if (generate && present?.spec.data.length) continue;
    const staysPlain =
      visibility === 'as_before' && !generate && present !== undefined && contentOfValue(present).isPlain;
    const data = Buffer.from(generate ? newPassword(random) : text);
    const value = { stack, name, data, isPlain: visibility === 'plain' || staysPlain, author };
    if (!present || !hasValue(present, value)) values.set(name, nextValue(newId(random), value, kept));
  }
  return { values, importedFiles: [...before.importedFiles, imported_file].filter(Boolean) };
}

const newPassword = (random: Random): string =>
  Array.from({ length: PASSWORD_LENGTH }, () => ALPHABET.charAt(random.int(ALPHABET.length))).join('');

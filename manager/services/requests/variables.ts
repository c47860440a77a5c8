/**
 * Serves the users' requests for stored variables: values that the cluster keeps for a stack in place of an env file,
 * each as a secret. A value is either plain, or sealed so that only tasks get it. Only `readBuildSecrets` returns a
 * sealed value.
 */
import { swarmError } from '../../../lib/errors.js';
import { compareNaturally } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { validateStackName } from '../../../model/stack/name.js';
import { parseEnvFilePath, parseVariableName } from '../../../model/variables/names.js';
import { getValueShape } from '../../../model/variables/placeholders.js';
import type { GetBuildSecretsRequest } from '../../../proto/gen/swarm/v1/GetBuildSecretsRequest.js';
import type { SetStackVariablesRequest } from '../../../proto/gen/swarm/v1/SetStackVariablesRequest.js';
import type { VariableList } from '../../../proto/gen/swarm/v1/VariableList.js';
import type { VariableSetting } from '../../../proto/gen/swarm/v1/VariableSetting.js';
import {
  applyVariableSettings,
  parseVariableSettings,
  buildVariableStoreWrites,
} from '../../rules/validate/variable-settings.js';
import { toVariableValue, readStackVariables, type StackVariables } from '../../rules/objects/variables.js';
import type { StoreView } from '../../store/kinds.js';
import { writeNotes } from '../../store/origin.js';
import type { Store } from '../../store/types.js';

interface Options {
  store: Store;
  random: Random;
}

export const listVariables = (view: StoreView, stack: string): VariableList =>
  describeVariables(readStackVariables(view, stack));

/**
 * Only for a caller who may deploy the stack, and so could have any task print the values. That caller also writes the
 * stack's files, so a check of the names against those would prove nothing. No value leaves before the timeline has
 * who got it. Throws NOT_FOUND.
 */
export async function readBuildSecrets(
  store: Store,
  { stack, names }: GetBuildSecretsRequest,
): Promise<Record<string, string>> {
  const { values } = readStackVariables(store.view, stack);
  const found = Object.fromEntries(
    names.map((name) => {
      const secret = values.get(name);
      if (!secret) throw swarmError('NOT_FOUND', { kind: 'variable', ref: name });
      return [name, secret.spec.data.toString()];
    }),
  );
  const subject = { kind: 'variables', id: stack, name: stack };
  await writeNotes(store, { type: 'variables.read', subject, stack, facts: { names: Object.keys(found).join(', ') } });
  return found;
}

/**
 * Describes a stack's variables for a response. `shape` says whether a value is empty, one word or several. Two fields
 * concern values that were imported from an env file: `import_digest` identifies the imported value after a user has
 * replaced it, and `derived_from` names the variables that the file's line referred to.
 */
function describeVariables({ values, importedFiles, removedNames = [] }: StackVariables): VariableList {
  const variables = [...values.values()].map((secret) => {
    const { name, data, isPlain, author, importDigest, derivedFrom } = toVariableValue(secret);
    return {
      name,
      secret_id: secret.id,
      secret_name: secret.spec.name,
      shape: getValueShape(data.toString()),
      is_plain: isPlain,
      value: isPlain ? data.toString() : '',
      set_at: secret.created_at,
      author,
      import_digest: importDigest,
      derived_from: derivedFrom,
    };
  });
  return {
    variables: variables.sort((a, b) => compareNaturally(a.name, b.name)),
    imported_files: [...importedFiles],
    removed_names: [...removedNames],
  };
}

/**
 * Stores the variables in `set`, and removes those in `remove`. The whole request is tried first, so INVALID_FIELD and
 * LIMIT_REACHED are thrown before the first write.
 */
export async function setVariables(
  { store, random }: Options,
  rawRequest: SetStackVariablesRequest,
  author = '',
): Promise<VariableList> {
  const request = parseRequest(rawRequest);
  const { stack } = request;
  const result = applyVariableSettings(store.view, request, { random, author });
  if (request.dry_run) return describeVariables(result);
  const batches = splitIntoBatches(request.set);
  for (const batch of batches) {
    await store.update((view) => {
      const next = applyVariableSettings(view, { ...request, set: batch }, { random, author });
      // The env file is marked as imported only with the last batch, so deploys keep reading it until all its variables
      // are stored.
      const { importedFiles } = batch === batches.at(-1) ? next : readStackVariables(view, stack);
      return buildVariableStoreWrites(view, stack, { ...next, importedFiles });
    });
  }
  return listVariables(store.view, stack);
}

function parseRequest({
  stack,
  set,
  remove,
  imported_file,
  dry_run,
}: SetStackVariablesRequest): SetStackVariablesRequest {
  return {
    stack: validateStackName(stack),
    set: parseVariableSettings(set),
    remove: remove.map(parseVariableName),
    imported_file: imported_file && parseEnvFilePath(imported_file),
    dry_run,
  };
}

/** Each batch fits into one transaction. There is always at least one batch. */
function splitIntoBatches(settings: readonly VariableSetting[]): VariableSetting[][] {
  const largest = Math.max(
    1,
    ...settings.map(({ value, derived_from }) => Buffer.byteLength(value + derived_from.join())),
  );
  const size = Math.floor(Math.min(limits.transaction_changes_max, limits.raft_entry_bytes_max / largest) / 2);
  return Array.from({ length: Math.max(1, Math.ceil(settings.length / size)) }, (_, index) =>
    settings.slice(index * size, (index + 1) * size),
  );
}

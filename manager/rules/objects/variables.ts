/**
 * Reads and changes the stored variables of a stack: values that the cluster keeps for its stack file, in place of a
 * `.env` file. Each value is a hidden, versioned secret, and the stack's `VariableSet` record lists the current ones.
 * Users can read a "plain" value, while only tasks get a "sealed" one. A user can "import" an env file: its variables
 * are then stored, and deploys no longer read the file. Each deploy is stored as a revision, whose `deployed_values`
 * say which values it used. Pure.
 */
import { must } from '../../../lib/assert.js';
import { getServiceMasker } from '../../../model/access/log-masker.js';
import { PLAIN_VARIABLE_LABEL } from '../../../model/labels.js';
import { isRevisionInProgress } from '../../../model/revision/stack-history.js';
import {
  formatVariableSecretName,
  splitVariableName,
  parseVariableSecretName,
  type VariableVersionRef,
} from '../../../model/variables/names.js';
import { createValueRedactor, type TextRedactor } from '../../../model/variables/redact.js';
import { makeSecret, isSameMessage } from '../../../proto/objects.js';
import type { Secret, ServiceSpec, SetManifest, StackRevision } from '../../../proto/types.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';

const AUTHOR_LABEL = 'swarm-ts.variable.author';
const IMPORT_LABEL = 'swarm-ts.variable.import';
const DERIVED_LABEL = 'swarm-ts.variable.derived-from';

export const parseValueName = ({ spec }: Secret): VariableVersionRef =>
  must(parseVariableSecretName(spec.name), 'the value of a variable');
const isPlain = ({ spec }: Secret): boolean => PLAIN_VARIABLE_LABEL in spec.labels;

/** The variables of a stack at one point in time. */
export interface StackVariables {
  values: ReadonlyMap<string, Secret>;
  importedFiles: readonly string[];
  /** Variables of imported files that a user has removed since the import. If undefined, the stored list is kept. */
  removedNames?: readonly string[];
}

const mapValuesByName = (view: StoreView, ids: readonly string[]): Map<string, Secret> =>
  new Map(ids.flatMap((id) => view.secrets.get(id) ?? []).map((secret) => [parseValueName(secret).name, secret]));

export function readStackVariables(view: StoreView, stack: string): StackVariables {
  const { secret_ids = [], imported_files = [], removed_names = [] } = view.variableSets.get(stack) ?? {};
  return { values: mapValuesByName(view, secret_ids), importedFiles: imported_files, removedNames: removed_names };
}

/** Returns the stack's current values, and the earlier ones that are still stored. */
export const listStoredValues = (view: StoreView, stack: string): Secret[] =>
  [...view.secrets.values()].filter(({ spec }) => spec.name.startsWith(`${stack}/`));

/** Returns a redactor for logs that may quote the passwords of the stack's services, or any of its sealed values. */
export function createStackLogRedactor(view: StoreView, stack: string): TextRedactor {
  const values = listStoredValues(view, stack)
    .filter((secret) => !isPlain(secret))
    .map((secret) => [parseValueName(secret).name, secret.spec.data.toString()] as const);
  const redactors = [createValueRedactor(values), ...Array.from(view.services.byStack(stack), getServiceMasker)];
  return (text) => redactors.reduce((result, redact) => redact(result), text);
}

export interface VariableValue {
  stack: string;
  name: string;
  data: Buffer;
  isPlain: boolean;
  author: string;
  /**
   * If the value has replaced a value from an imported env file: the SHA-256 of the replaced value, or the word
   * "sealed". Otherwise "".
   */
  importDigest: string;
  /**
   * For an imported value: the names of the variables that its line in the env file referred to, as in `URL=${HOST}/x`.
   */
  derivedFrom: string[];
}

export const toVariableValue = (secret: Secret): VariableValue => ({
  ...parseValueName(secret),
  data: secret.spec.data,
  isPlain: isPlain(secret),
  author: secret.spec.labels[AUTHOR_LABEL] ?? '',
  importDigest: secret.spec.labels[IMPORT_LABEL] ?? '',
  derivedFrom: secret.spec.labels[DERIVED_LABEL]?.split(',') ?? [],
});

export const hasValue = (secret: Secret, value: VariableValue): boolean =>
  parseValueName(secret).name === value.name &&
  isPlain(secret) === value.isPlain &&
  secret.spec.data.equals(value.data);

/** Creates the secret for the next version of a variable. `storedValues` are all stored values of its stack. */
export function createValueSecret(id: string, value: VariableValue, storedValues: readonly Secret[]): Secret {
  const prefix = `${value.stack}/${value.name}.v`;
  const versions = storedValues
    .filter(({ spec }) => spec.name.startsWith(prefix))
    .map((secret) => parseValueName(secret).version);
  const name = formatVariableSecretName({ ...value, version: Math.max(0, ...versions) + 1 });
  const labels = {
    [AUTHOR_LABEL]: value.author,
    ...(value.isPlain && { [PLAIN_VARIABLE_LABEL]: 'true' }),
    ...(value.importDigest !== '' && { [IMPORT_LABEL]: value.importDigest }),
    ...(value.derivedFrom.length > 0 && { [DERIVED_LABEL]: value.derivedFrom.join() }),
  };
  return makeSecret({ id, spec: { name, labels, data: value.data } });
}

/**
 * Returns the write that gives a stack these variables. An env file with no variables left no longer counts as
 * imported, so deploys read it again.
 */
export function buildVariablesWrite(
  view: StoreView,
  stack: string,
  { values, importedFiles, removedNames }: StackVariables,
): StoreChange[] {
  const kind = 'variable_set';
  const stored = view.variableSets.get(stack);
  if (values.size === 0) return buildVariablesRemoval(view, stack);
  const files = new Set([...values.keys()].map((name) => splitVariableName(name).file));
  const object = {
    ...(stored ?? { id: stack, version: { index: 0 }, created_at: '', updated_at: '' }),
    secret_ids: [...values.values()].map(({ id }) => id).sort(),
    imported_files: [...files].filter((file) => importedFiles.includes(file)).sort(),
    removed_names: [...(removedNames ?? stored?.removed_names ?? [])],
  };
  return isSameMessage(stored, object) ? [] : [{ action: stored ? 'update' : 'create', kind, object }];
}

/** Removes the stack's variable set. The values are kept as long as a revision or a task refers to them. */
export function buildVariablesRemoval(view: StoreView, stack: string): StoreChange[] {
  const object = view.variableSets.get(stack);
  return object ? [{ action: 'remove', kind: 'variable_set', object }] : [];
}

export const listValueIds = ({ task_template }: Pick<ServiceSpec, 'task_template'>): string[] =>
  task_template.container_spec.variables.map(({ secret_id }) => secret_id);

/** Returns the ids of the values that the revision uses, or that a rollback from it or a failure at its gate needs. */
export function listNeededValueIds(revision: StackRevision): string[] {
  const replaced = isRevisionInProgress(revision) ? (revision.upgrade_gate?.replaced_variables ?? []) : [];
  return [
    ...revision.services.flatMap(listValueIds),
    ...[...revision.deployed_values, ...replaced].flatMap(({ secret_id, former_secret_id }) => [
      secret_id,
      former_secret_id,
    ]),
  ];
}

/**
 * Whether a rollback, rather than a user, removed the variable. An empty `secret_id` means that the variable was not
 * set. `history` holds the revisions before the current rollback.
 */
function wasRemovedByRollback(history: readonly StackRevision[], name: string): boolean {
  const lastStored = history.findLastIndex(({ deployed_values }) =>
    deployed_values.some((one) => one.name === name && one.secret_id !== ''),
  );
  return history[lastStored + 1]?.cause === 'rolled_back';
}

/**
 * Returns the write that makes the values of a rollback the stack's current ones, since the next deploy would otherwise
 * undo the rollback. There are two exceptions. A value that a user has set but not yet deployed is kept: no revision
 * has it, so it would be lost. A variable that a user has removed is restored only if a service refers to it.
 * Writes nothing unless the revision is a rollback that has not yet changed any service (`steps_done` is 0).
 */
export function buildVariablesRollback(
  view: StoreView,
  { stack, number, cause, services, deployed_values, steps_done }: StackRevision,
): StoreChange[] {
  if (cause !== 'rolled_back' || steps_done > 0) return [];
  const { values, importedFiles } = readStackVariables(view, stack);
  const deployed = new Set(view.stackRevisions.byStack(stack).flatMap(listNeededValueIds));
  const earlier = view.stackRevisions.byStack(stack).filter((revision) => revision.number < number);
  const next = new Map(values);
  for (const { name, secret_id } of deployed_values) {
    const [current, secret] = [values.get(name), view.secrets.get(secret_id)];
    if (current ? !deployed.has(current.id) : !wasRemovedByRollback(earlier, name)) continue;
    if (secret) next.set(name, secret);
    else if (secret_id === '') next.delete(name);
  }
  const referencedIds = services.flatMap(listValueIds);
  // A service that the stack file no longer has may still refer to an older value than the other services. Sort by age,
  // so that the newest value of each variable wins.
  const oldestFirst = referencedIds
    .flatMap((id) => view.secrets.get(id) ?? [])
    .sort((a, b) => a.version.index - b.version.index);
  const restored = [
    ...mapValuesByName(
      view,
      oldestFirst.map(({ id }) => id),
    ),
  ].filter(([name]) => {
    const current = values.get(name);
    // Restore the value if the variable is missing, or if its current value has been deployed or is empty. An empty
    // value needs its own test, because services never refer to empty values, so it may not appear in `deployed`.
    return !current?.spec.data.length || deployed.has(current.id);
  });
  return buildVariablesWrite(view, stack, { values: new Map([...next, ...restored]), importedFiles });
}

/**
 * Returns the write that restores the variables from the backup of a whole stack (a backup set), because the backed-up
 * data needs the values of that time, such as a database's password. Variables that the backup lacks are kept.
 */
export function buildVariablesRestore(
  view: StoreView,
  stack: string,
  backupVariables: SetManifest['variables'],
): StoreChange[] {
  if (!backupVariables) return [];
  const { values, importedFiles } = readStackVariables(view, stack);
  return buildVariablesWrite(view, stack, {
    values: new Map([...values, ...mapValuesByName(view, backupVariables.secret_ids)]),
    importedFiles: [...importedFiles, ...backupVariables.imported_files],
  });
}

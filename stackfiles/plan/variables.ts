/**
 * Applies a change of stored variables to its running services, without the stack's files. Pure.
 *
 * A service's spec normally has a placeholder for each variable, and a reference to its stored version. Nodes fill in
 * the value. But managers need some values, such as PGDATA, to decide whether a container is a database server, where
 * its data is, and whether it can have a standby. Such a "deciding" value, if it is plain (not secret), is "inlined":
 * written into the spec as text. To change it, the spec needs the original text from the stack file, such as
 * `${DIR}/data`. The spec's `environment_recipe` may have these "templates" for environment entries, but never has them
 * for the command. Without a template, the change is "deferred" until the next deploy.
 */
import { isDeepStrictEqual } from 'node:util';
import { swarmError } from '../../lib/errors.js';
import { fillDecidingValues, isDecidingInCommand } from '../../model/variables/deciding-values.js';
import { splitVariableName, formatVariableName } from '../../model/variables/names.js';
import {
  fillPlaceholders,
  formatPlaceholder,
  listPlaceholderNames,
  filterUsedReferences,
  collectVariableNames,
} from '../../model/variables/placeholders.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableReference } from '../../proto/gen/swarm/v1/VariableReference.js';
import type { ContainerSpec, ServiceSpec } from '../../proto/types.js';
import { convertEnvironment } from '../convert/container.js';
import { toVariableReference } from '../convert/variables.js';
import { interpolate, listTemplateVariables } from '../variables/interpolate.js';
import { getPlaceholderText } from '../variables/stored.js';

export interface VariableChange {
  stack: string;
  /** The names of the variables that are set or removed. Services keep their versions of all other variables. */
  names: readonly string[];
  /** All variables after the change. */
  stored: ReadonlyMap<string, StoredVariable>;
  /** All variables before the change. */
  before: readonly StoredVariable[];
}

type EnvEntries = Map<string, string | null>;

function parseEnvEntries({ env }: ContainerSpec): EnvEntries {
  return new Map(
    env.map((entry) => {
      const equals = entry.indexOf('=');
      return equals < 0 ? [entry, null] : [entry.slice(0, equals), entry.slice(equals + 1)];
    }),
  );
}

/** Keeps the existing list if the entries are unchanged, since a different order alone would restart the tasks. */
const toEnvList = (entries: EnvEntries, container: ContainerSpec): string[] =>
  isDeepStrictEqual(entries, parseEnvEntries(container))
    ? container.env
    : convertEnvironment(Object.fromEntries(entries));

/** Returns the references whose values are inlined, so that the container has no placeholder for them. */
function listInlinedReferences(container: ContainerSpec): VariableReference[] {
  const used = filterUsedReferences(container, container.variables);
  return container.variables.filter((reference) => !used.includes(reference));
}

/**
 * Returns the changed variables that must wait for the next deploy. Their old values are written into the spec as text,
 * and the spec lacks the templates that are needed to recompute that text.
 */
function listDeferredReferences(spec: ServiceSpec, { names, before }: VariableChange): VariableReference[] {
  const { container_spec: container } = spec.task_template;
  const { env, command, args } = container;
  const [placeholderNames, inlined] = [collectVariableNames({ env, command, args }), listInlinedReferences(container)];
  return container.variables.filter((reference) => {
    if (!names.includes(reference.name) || placeholderNames.has(reference.name)) return false;
    // Undefined if the service uses an older version of the variable than the store has.
    const value = before.find(({ secret_id, is_plain }) => is_plain && secret_id === reference.secret_id)?.value;
    if (inlined.includes(reference))
      return !spec.environment_recipe || [...command, ...args].some((arg) => arg.includes(value ?? ''));
    // `isDecidingInCommand`: whether the text occurs in the command or its arguments, and affects what managers
    // conclude about a database server, such as where its data is.
    if (value !== undefined) return value !== '' && isDecidingInCommand(container, value);
    const isPlain = before.some(({ name, is_plain }) => is_plain && name === reference.name);
    return isPlain && [...command, ...args].slice(1).some((arg) => isDecidingInCommand(container, arg));
  });
}

export const describeDeferredVariables = (spec: ServiceSpec, change: VariableChange): Warning[] =>
  listDeferredReferences(spec, change)
    .filter(({ name, secret_id }) => change.stored.get(name)?.secret_id !== secret_id)
    .map(({ name }) =>
      createWarning(
        'variable_awaits_deploy',
        `${spec.name}: ${name} changes only with the next deploy, since it decides how the database runs`,
      ),
    );

/**
 * Returns the specification that a deploy of the same files would produce, except for deferred variables. Throws
 * VARIABLE_IN_USE.
 */
export function withChangedVariables(spec: ServiceSpec, change: VariableChange): ServiceSpec {
  const deferred = listDeferredReferences(spec, change).map(({ name }) => name);
  const removed = deferred.find((name) => !change.stored.has(name));
  if (removed !== undefined) throw swarmError('VARIABLE_IN_USE', { service: spec.name, name: removed });
  const names = change.names.filter((name) => !deferred.includes(name));
  const { container_spec: container } = spec.task_template;
  // The inlined references are dropped here. The recipe then restores their placeholders.
  const outdated = listInlinedReferences(container).filter(({ name }) => names.includes(name));
  const variables = container.variables.filter((reference) => !outdated.includes(reference));
  return applyRecipe(withReferences(spec, variables), { ...change, names });
}

const withReferences = (spec: ServiceSpec, variables: VariableReference[]): ServiceSpec => ({
  ...spec,
  task_template: { ...spec.task_template, container_spec: { ...spec.task_template.container_spec, variables } },
});

/**
 * Recomputes the environment entries that depend on the changed variables. It uses the spec's `environment_recipe`,
 * which records how the last deploy computed the environment:
 *
 * - `templates`: the text of each `environment` entry in the stack file, before variables were substituted.
 * - `inherited`: the keys that the stack file lists without a value. Each takes the variable of the same name.
 * - `env_files`: the service's env files. A later file overrides an earlier one.
 * - `local_keys`: the keys whose values were read from an env file on the deploying machine, each with that file.
 * - `local_variables`: the variables in the templates whose values came from the deploying machine.
 */
function applyRecipe(spec: ServiceSpec, change: VariableChange): ServiceSpec {
  const { container_spec: container } = spec.task_template;
  const { environment_recipe: recipe } = spec;
  if (!recipe) return withContainerFields(spec, {}, change);
  const entries = parseEnvEntries(container);
  const findVariableText = (name: string): string | undefined => {
    const variable = change.stored.get(name);
    return variable && getPlaceholderText(variable);
  };
  const local_variables = recipe.local_variables.filter((name) => !change.names.includes(name));
  for (const [key, template] of Object.entries(recipe.templates)) {
    const [name] = listTemplateVariables(template).filter((item) => change.names.includes(item));
    if (name === undefined || listTemplateVariables(template).some((item) => local_variables.includes(item))) continue;
    const result = interpolate(template, (item) =>
      item === 'COMPOSE_PROJECT_NAME' ? change.stack : findVariableText(item),
    );
    const missingName = 'error' in result ? name : result.unset.find((item) => change.names.includes(item));
    if ('error' in result || missingName !== undefined)
      throw swarmError('VARIABLE_IN_USE', { service: spec.name, name: missingName ?? name });
    entries.set(key, result.text);
  }
  for (const key of recipe.inherited) if (change.names.includes(key)) entries.set(key, findVariableText(key) ?? null);
  const localKeys = new Map(Object.entries(recipe.local_keys));
  for (const { file, key } of change.names.map(splitVariableName)) {
    const files = recipe.env_files.slice(Math.max(0, recipe.env_files.indexOf(localKeys.get(key) ?? '')));
    if (!files.includes(file)) continue;
    const text = files.flatMap((item) => findVariableText(formatVariableName(item, key)) ?? []).at(-1);
    if (text !== undefined && localKeys.get(key) === file) localKeys.delete(key);
    if (Object.hasOwn(recipe.templates, key) || recipe.inherited.includes(key)) continue;
    if (text !== undefined) entries.set(key, text);
    else if (listPlaceholderNames(entries.get(key) ?? '').length > 0 || entries.get(key) === '' || !localKeys.has(key))
      entries.delete(key);
  }
  const environment_recipe = { ...recipe, local_variables, local_keys: Object.fromEntries(localKeys) };
  return withContainerFields({ ...spec, environment_recipe }, { env: toEnvList(entries, container) }, change);
}

/**
 * The services as the local stack files define them, and the new values that the user is storing in the cluster with
 * `swarm stack env import` or `swarm stack env set`.
 */
export interface LocalCheckout {
  services: readonly ServiceSpec[];
  values: ReadonlyMap<string, string>;
}

/**
 * Replaces literal values in a running service by placeholders, where they equal the new `values` that the user is
 * storing. The local stack files are only used to find those places. Nothing else from them is deployed, so the tasks
 * get the same values as before.
 */
export function withLiteralsAsPlaceholders(
  spec: ServiceSpec,
  { services, values }: LocalCheckout,
  change: VariableChange,
): ServiceSpec {
  const local = services.find(({ name }) => name === spec.name);
  if (!local) return spec;
  const [live, wanted] = [spec.task_template.container_spec, local.task_template.container_spec];
  const replaceLiterals = (texts: string[], candidates: readonly string[]): string[] =>
    texts.map((text) => candidates.find((item) => fillPlaceholders(item, (name) => values.get(name)) === text) ?? text);
  const replaceLiteralsByIndex = (texts: string[], candidates: readonly string[] = []): string[] =>
    texts.flatMap((text, index) => replaceLiterals([text], candidates.slice(index, index + 1)));
  const texts = {
    env: replaceLiterals(live.env, wanted.env),
    command: replaceLiteralsByIndex(live.command, wanted.command),
    args: replaceLiteralsByIndex(live.args, wanted.args),
    healthcheck: live.healthcheck && {
      ...live.healthcheck,
      test: replaceLiteralsByIndex(live.healthcheck.test, wanted.healthcheck?.test),
    },
  };
  const { environment_recipe } = isDeepStrictEqual(texts.env, wanted.env) ? local : spec;
  const hasText = (text: string): boolean => [...texts.env, ...texts.command, ...texts.args].includes(text);
  const inlined = listInlinedReferences(wanted).flatMap(({ name }) => {
    const [value, variable] = [values.get(name), change.stored.get(name)];
    if (value === undefined || !variable || live.variables.some((item) => item.name === name)) return [];
    const occurrences = [...wanted.env, ...wanted.command, ...wanted.args].filter((text) => text.includes(value));
    return occurrences.every(hasText) ? toVariableReference(variable, false) : [];
  });
  const deferred = listDeferredReferences(spec, change).map(({ name }) => name);
  const names = change.names.filter((name) => !deferred.includes(name));
  return withContainerFields(withReferences({ ...spec, environment_recipe }, [...live.variables, ...inlined]), texts, {
    ...change,
    names,
  });
}

/**
 * Returns the names of the variables in `values` that would overwrite a different, literal value in the running
 * service's environment. `newVersions` are specs of the service that show where the variables are used. If there are
 * none, environment variables of the same name are compared.
 */
export function findOverwritingVariables(
  values: ReadonlyMap<string, string>,
  live: ServiceSpec,
  newVersions: readonly ServiceSpec[],
): string[] {
  const running = parseEnvEntries(live.task_template.container_spec);
  const fill = (text: string): string => fillPlaceholders(text, (name) => values.get(name));
  const uses =
    newVersions.length > 0
      ? newVersions.flatMap(({ task_template }) => [...parseEnvEntries(task_template.container_spec)])
      : [...values.keys()].map((name) => [name, formatPlaceholder(name)] as const);
  return uses.flatMap(([key, text]) => {
    const value = running.get(key);
    if (!value || !text || fill(value) === fill(text)) return [];
    return listPlaceholderNames(text).filter((name) => values.has(name) && !listPlaceholderNames(value).includes(name));
  });
}

/**
 * Warns about environment variables that the cluster cannot recompute, because part of their value came from the
 * machine that deployed.
 */
export function listUnappliedVariableWarnings(specs: readonly ServiceSpec[], names: readonly string[]): Warning[] {
  return specs.flatMap(({ name: service, environment_recipe: recipe, task_template }) =>
    Object.entries(recipe?.templates ?? {}).flatMap(([key, template]) => {
      const local = listTemplateVariables(template).find((name) => recipe?.local_variables.includes(name));
      if (local === undefined) return [];
      const placeholders = listPlaceholderNames(parseEnvEntries(task_template.container_spec).get(key) ?? '');
      const isMissed = listTemplateVariables(template).some(
        (name) => names.includes(name) && !placeholders.includes(name),
      );
      return isMissed
        ? createWarning(
            'setting_awaits_deploy',
            `${service}: ${key} changes only with the next deploy, since ${local} is not stored`,
          )
        : [];
    }),
  );
}

/** Returns the specification with these container fields, and with the variable references that they need. */
function withContainerFields(
  spec: ServiceSpec,
  texts: Partial<ContainerSpec>,
  { names, stored }: VariableChange,
): ServiceSpec {
  const updated = { ...spec.task_template.container_spec, ...texts };
  const findPlainValue = (name: string): string | undefined =>
    names.includes(name) && stored.get(name)?.is_plain ? stored.get(name)?.value : undefined;
  const container = { ...updated, ...fillDecidingValues(updated, findPlainValue) };
  const kept = [
    ...listInlinedReferences(spec.task_template.container_spec),
    ...filterUsedReferences(updated, updated.variables),
  ];
  const referenceByName = new Map(kept.map((reference) => [reference.name, reference]));
  const variables = [...new Set([...referenceByName.keys(), ...collectVariableNames(updated)])]
    .sort()
    .flatMap((name) => {
      const [reference, variable] = [referenceByName.get(name), stored.get(name)];
      if (reference && !names.includes(name)) return reference;
      if (reference && !variable) throw swarmError('VARIABLE_IN_USE', { service: spec.name, name });
      // `in_files` says that one of the task's secrets or configs contains the variable's placeholder.
      return variable ? toVariableReference(variable, reference?.in_files ?? false) : [];
    });
  return { ...spec, task_template: { ...spec.task_template, container_spec: { ...container, variables } } };
}

/**
 * Warns if a value with spaces (the shape `words`) is a single argument of a command. Compose would have split it into
 * several arguments.
 */
export function listWordSplitWarnings(specs: readonly ServiceSpec[], stored: readonly StoredVariable[]): Warning[] {
  return stored
    .filter(({ shape }) => shape === 'words')
    .flatMap(({ name }) =>
      specs
        .filter(
          ({
            task_template: {
              container_spec: { command, args },
            },
          }) => [...command, ...args].includes(formatPlaceholder(name)),
        )
        .map((spec) =>
          createWarning(
            'variable_is_one_argument',
            `${spec.name}: ${name} has spaces, and is one argument of its command. For several, store it with --plain, and deploy`,
          ),
        ),
    );
}

/**
 * Fills a task's stored variables into its container spec. Each value arrives as a secret. A variable is "sealed"
 * unless it is labelled as plain. This file also redacts the sealed values from text that comes back from the container
 * or the engine. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { PLAIN_VARIABLE_LABEL, SEALED_COMMAND_LABEL, SEALED_ENV_LABEL } from '../../model/labels.js';
import { listCommandWords, fillPlaceholders } from '../../model/variables/placeholders.js';
import { redactValues, type SealedValues, type TextRedactor } from '../../model/variables/redact.js';
import type { ContainerSpec } from '../../proto/types.js';
import type { DependencyStore } from './store.js';

export type VariableValues = ReadonlyMap<string, string>;

/**
 * Returns the value of each variable by name, from the secrets that this node has received. Throws DEPENDENCY_MISSING
 * if one of those secrets is missing.
 */
export function resolveVariableValues(
  { variables }: ContainerSpec,
  secretStore: Pick<DependencyStore, 'secret'>,
): VariableValues {
  return new Map(
    variables.map(({ name, secret_id }) => {
      const secret = secretStore.secret(secret_id);
      if (!secret) throw swarmError('DEPENDENCY_MISSING', { what: `variable ${name}` });
      return [name, secret.spec.data.toString()];
    }),
  );
}

/**
 * Returns the spec with the variables' values in place of their placeholders, and with labels that tell the Docker API
 * which values to hide. Call this after the spec's Go templates are expanded, since braces in a value would be read as
 * a template.
 */
export function withVariableValues(spec: ContainerSpec, values: VariableValues): ContainerSpec {
  if (values.size === 0) return spec;
  const { labels, env, command, args, healthcheck } = spec;
  const fill = (text: string): string => fillPlaceholders(text, (name) => values.get(name));
  const containsVariable = (text: string): boolean => fill(text) !== text;
  return {
    ...spec,
    labels: {
      ...labels,
      [SEALED_ENV_LABEL]: JSON.stringify(env.filter(containsVariable).map((entry) => entry.split('=', 1)[0])),
      ...(listCommandWords(spec).some(containsVariable) && { [SEALED_COMMAND_LABEL]: 'true' }),
    },
    env: env.map(fill),
    command: command.map(fill),
    args: args.map(fill),
    healthcheck: healthcheck && { ...healthcheck, test: healthcheck.test.map(fill) },
  };
}

const WITHHELD_TEXT = '(hidden, since it may quote a stored variable that the node does not have at the moment)';

/** Returns undefined while the node lacks a value: between a restart and its first session with a manager. */
export function findSealedValues(
  spec: ContainerSpec,
  secretStore: Pick<DependencyStore, 'secret'>,
): SealedValues | undefined {
  const { variables, env, command, args, healthcheck } = spec;
  if (variables.some(({ secret_id }) => !secretStore.secret(secret_id))) return undefined;
  const plainVariables = variables.filter(
    ({ secret_id }) => secretStore.secret(secret_id)?.spec.labels[PLAIN_VARIABLE_LABEL],
  );
  return {
    values: resolveVariableValues(spec, secretStore),
    plainNames: new Set(plainVariables.map(({ name }) => name)),
    templates: [...env, [...command, ...args].join(' '), healthcheck?.test.slice(1).join(' ') ?? ''],
  };
}

/**
 * Returns a function that redacts sealed values from a text. The function looks up the values on each call, and does
 * not keep them. If the node lacks one, the whole text is withheld.
 */
export function createRedactor(spec: ContainerSpec, secretStore: Pick<DependencyStore, 'secret'>): TextRedactor {
  return (text) => {
    if (spec.variables.length === 0 || text.trim() === '') return text;
    const sealed = findSealedValues(spec, secretStore);
    return sealed ? redactValues(text, sealed) : WITHHELD_TEXT;
  };
}

/** Returns the labels that mark sealed values, for use on another container with the same environment. */
export const pickSealingLabels = (labels: Record<string, string>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(labels).filter(([key]) => key === SEALED_ENV_LABEL || key === SEALED_COMMAND_LABEL),
  );

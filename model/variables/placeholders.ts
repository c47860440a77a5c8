/**
 * Placeholders for stored variables. A specification contains `${stored:NAME}` in place of the value, and only the
 * task's node fills it in. Pure.
 */
import { swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableReference } from '../../proto/gen/swarm/v1/VariableReference.js';
import type { ContainerSpec } from '../../proto/types.js';
import { VARIABLES_LABEL } from '../labels.js';
import { ExpansionBudget } from './values.js';

const PLACEHOLDER = /\$\{stored:([^${}]+)\}/g;

export const formatPlaceholder = (name: string): string => `\${stored:${name}}`;

export const listPlaceholderNames = (text: string): string[] =>
  Array.from(text.matchAll(PLACEHOLDER), ([, name = '']) => name);

/**
 * A placeholder without a value is left as it is. Inserted values are not expanded again. Throws VARIABLES_TOO_LARGE.
 */
export function fillPlaceholders(text: string, getValue: (name: string) => string | undefined): string {
  const budget = new ExpansionBudget();
  return text.replace(PLACEHOLDER, (placeholder, name: string) => {
    const value = getValue(name) ?? placeholder;
    if (!budget.spend(value.length))
      throw swarmError('VARIABLES_TOO_LARGE', { limit: limits.expansion_characters_max });
    return value;
  });
}

/** The fields that may have placeholders. */
type PlaceholderFields = Pick<ContainerSpec, 'env' | 'command' | 'args'> & Partial<Pick<ContainerSpec, 'healthcheck'>>;

export const listCommandWords = ({ command, args, healthcheck }: PlaceholderFields): string[] => [
  ...command,
  ...args,
  ...(healthcheck?.test ?? []),
];

export const collectVariableNames = (texts: PlaceholderFields): Set<string> =>
  new Set([...texts.env, ...listCommandWords(texts)].flatMap(listPlaceholderNames));

/**
 * Returns the references (from a variable's name to the secret with its value) that a container needs: those with a
 * placeholder in these texts, or in one of its secrets or configs (`in_files`).
 */
export function filterUsedReferences(
  texts: PlaceholderFields,
  references: readonly VariableReference[],
): VariableReference[] {
  const named = collectVariableNames(texts);
  return references.filter(({ name, in_files }) => in_files || named.has(name));
}

/** Returns the stored variables that the data of a secret or config refers to, as listed in one of its labels. */
export const listPayloadVariables = ({ labels }: { labels: Record<string, string> }): string[] =>
  labels[VARIABLES_LABEL]?.split(',') ?? [];

/**
 * Classifies a value as empty, one word or several words. The client that interpolates a stack file cannot read a
 * secret value, and gets only this classification.
 */
export const getValueShape = (value: string): StoredVariable['shape'] =>
  value === '' ? 'empty' : /\s/.test(value) ? 'words' : 'word';

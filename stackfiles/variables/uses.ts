/**
 * Records where the merged files of a stack use variables, since the interpolated values no longer show it. Plans need
 * the gaps to detect lost values. Each service's recipe has the templates of its environment, so that a stored variable
 * can change without the files.
 */
import type { EnvironmentRecipe } from '../../proto/gen/swarm/v1/EnvironmentRecipe.js';
import { variable } from '../origin.js';
import { entry, type ReadContext } from '../schema/read.js';
import type { ScalarNode, StackNode } from '../yaml/parse.js';
import type { EnvFileUse } from './env-file.js';
import { interpolate, variablesIn } from './interpolate.js';

/** A setting that would have had another value if a missing variable or env file had been there. */
export interface VariableGap {
  /**
   * `unset`: the variable became empty. `default`: the file has a default for it. `file`: stored variables replace an
   * env file. `optional file`: an optional env file is missing.
   */
  kind: 'unset' | 'default' | 'file' | 'optional file';
  /** The name of the missing variable or env file. */
  source: string;
  /** The path of the setting, such as `['services', 'web', 'environment', 'URL']`. */
  keys: string[];
}

export interface VariableUses {
  gaps: VariableGap[];
  /** The environment recipes, by service key. Not every service has one. */
  recipes: Map<string, EnvironmentRecipe>;
}

type Context = Pick<ReadContext, 'stored' | 'envFiles'>;

/** These keys may be written as lists of NAME=value. */
const PAIRS: readonly unknown[] = ['environment', 'labels', 'annotations', 'sysctls'];

function* scalarsOf(node: StackNode, keys: string[]): Generator<[keys: string[], node: ScalarNode]> {
  if (node.kind === 'scalar') yield [keys, node];
  else if (node.kind === 'map') for (const [key, { value }] of node.entries) yield* scalarsOf(value, [...keys, key]);
  else
    for (const item of node.items) {
      const pair =
        item.kind === 'scalar' && PAIRS.includes(keys.at(-1)) && /^([^=]*)(?:=(.*))?$/s.exec(String(item.value));
      if (pair) yield [[...keys, pair[1] ?? ''], { ...item, value: pair[2] ?? null }];
      else for (const [, scalar] of scalarsOf(item, keys)) yield [keys, scalar];
    }
}

export function variableUsesOf(tree: StackNode | undefined, context: Context): VariableUses {
  const uses: VariableUses = { gaps: [], recipes: new Map() };
  for (const [keys, { value, template: written, origin }] of tree ? scalarsOf(tree, []) : []) {
    const isInherited = value === null && keys.length === 4 && keys[2] === 'environment';
    const template = written ?? (isInherited ? `\${${keys[3]}}` : undefined);
    if (template === undefined) continue;
    const absent = new Set<string>();
    const result = interpolate(template, (name) => variable(origin.env, name) ?? void absent.add(name));
    for (const source of absent)
      uses.gaps.push({ kind: 'unset' in result && result.unset.includes(source) ? 'unset' : 'default', source, keys });
  }
  const services = entry(tree, 'services');
  for (const [name, { value: service }] of services?.kind === 'map' ? services.entries : []) {
    const files = context.envFiles.get(service) ?? [];
    const keys = ['services', name, 'environment'];
    for (const { file, unset, gap } of files) {
      if (gap) uses.gaps.push({ kind: gap, source: file, keys });
      for (const [key, source] of unset) uses.gaps.push({ kind: 'unset', source, keys: [...keys, key] });
    }
    const recipe = context.stored.isEmpty ? undefined : recipeOf(entry(service, 'environment'), files, context);
    if (recipe) uses.recipes.set(name, recipe);
  }
  return uses;
}

/** Returns undefined if no stored variable could change the environment. */
function recipeOf(
  environment: StackNode | undefined,
  files: readonly EnvFileUse[],
  context: Context,
): EnvironmentRecipe | undefined {
  const entries = [...(environment ? scalarsOf(environment, ['environment']) : [])].flatMap(([[, key], node]) =>
    key === undefined ? [] : { key, node },
  );
  const inherited = entries
    .filter(({ node }) => node.value === null)
    .map(({ key }) => key)
    .sort();
  const templates = entries
    .filter(({ node }) => node.value !== null)
    .map(({ key, node }) => [key, templateOf(key, node)] as const);
  if (files.length + inherited.length === 0 && templates.every(([, template]) => template === '')) return undefined;
  const local = entries.flatMap(({ node: { template = '', origin } }) =>
    settableIn(template).filter((name) => !context.stored.get(name) && variable(origin.env, name) !== undefined),
  );
  return {
    local_variables: [...new Set(local)].sort(),
    templates: Object.fromEntries(templates),
    inherited,
    env_files: files.map(({ file }) => file),
    local_keys: Object.fromEntries(files.flatMap(({ file, localKeys }) => localKeys.map((key) => [key, file]))),
  };
}

const settableIn = (template: string): string[] =>
  variablesIn(template).filter((name) => name !== 'COMPOSE_PROJECT_NAME');

/**
 * Returns the template of an environment variable's value. Returns "" if the value has no variable, or if its name has
 * one.
 */
function templateOf(key: string, { template = '', path }: ScalarNode): string {
  const prefix = /\[\d+\]$/.test(path) ? `${key}=` : '';
  return template.startsWith(prefix) && settableIn(template).length > 0 ? template.slice(prefix.length) : '';
}

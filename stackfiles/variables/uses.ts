/**
 * Records where a stack's files use variables, since that cannot be seen after interpolation.
 *
 * A "gap" is a use of a variable or env file that is missing. A deploy checks the gaps, so that it does not
 * accidentally drop a value that a running service has.
 *
 * A service's "recipe" has its environment before interpolation. When a variable that the cluster stores changes later,
 * the environment is recomputed from the recipe, without the stack files.
 */
import { isPasswordName, maskPasswords } from '../../model/access/passwords.js';
import type { EnvironmentRecipe } from '../../proto/gen/swarm/v1/EnvironmentRecipe.js';
import type { VariableFinding } from '../../proto/gen/swarm/v1/VariableFinding.js';
import { getVariable } from '../origin.js';
import { findChild, type ReadContext } from '../schema/read.js';
import type { ScalarNode, StackNode } from '../yaml/parse.js';
import type { EnvFileUse } from './env-file.js';
import { interpolate, listTemplateVariables } from './interpolate.js';

/** A setting that would have had another value if a missing variable or env file had been there. */
export interface VariableGap {
  /**
   * `unset`: the variable became empty. `default`: the file has a default for it. `file`: an env file was not read,
   * since variables that the cluster stores replace it. `optional file`: an optional env file is missing.
   */
  kind: 'unset' | 'default' | 'file' | 'optional file';
  /** The name of the missing variable or env file. */
  source: string;
  /** The path of the setting, such as `['services', 'web', 'environment', 'URL']`. */
  keys: string[];
}

/** A setting that names a variable. */
export interface VariableMention {
  name: string;
  /** As in `VariableGap`. Empty if the place is not known, as for a default in an env file. */
  keys: string[];
  /** Set if the variable has become empty here, and the files do not call it optional: what it stands for. */
  unsetUse?: VariableFinding['use'];
  /** The variable has a line in an env file, which names an unset one. That name may be a part of a password. */
  isIncomplete?: boolean;
  /** It is part of a mount's source, which names a volume of the file even without it. */
  namesVolume?: boolean;
}

export interface VariableUses {
  gaps: VariableGap[];
  mentions: VariableMention[];
  /** The environment recipes, by service key. Not every service has one. */
  recipes: Map<string, EnvironmentRecipe>;
  /** The variables that `build.args` names. */
  buildArgVariables: Set<string>;
  /** The variables that any other setting names, even in a default that is not taken. An extension is no setting. */
  settingVariables: Set<string>;
}

/** Returns the variables and optional env files that the files name, and that are missing. */
export const listAbsentSources = ({ gaps }: VariableUses): string[] => [
  ...new Set(gaps.flatMap((gap) => (gap.kind === 'file' ? [] : gap.source))),
];

/** Adds the variables that the files use elsewhere than in a setting. */
export function listVariableMentions({
  uses: { mentions },
  usedVariables,
}: {
  uses: VariableUses;
  usedVariables: ReadonlySet<string>;
}): VariableMention[] {
  const unlocated = usedVariables.difference(new Set(mentions.map(({ name }) => name)));
  return [...mentions, ...[...unlocated].map((name) => ({ name, keys: [] }))];
}

type UsesContext = Pick<ReadContext, 'stored' | 'envFiles'>;

/** These keys may be written as lists of NAME=value. */
const PAIR_LIST_KEYS: readonly unknown[] = ['environment', 'labels', 'annotations', 'sysctls'];

function* walkScalars(node: StackNode, keys: string[]): Generator<[keys: string[], node: ScalarNode]> {
  if (node.kind === 'scalar') yield [keys, node];
  else if (node.kind === 'map') for (const [key, { value }] of node.entries) yield* walkScalars(value, [...keys, key]);
  else
    for (const item of node.items) {
      const pair =
        item.kind === 'scalar' &&
        PAIR_LIST_KEYS.includes(keys.at(-1)) &&
        /^([^=]*)(?:=(.*))?$/s.exec(String(item.value));
      if (pair) yield [[...keys, pair[1] ?? ''], { ...item, value: pair[2] ?? null }];
      else for (const [, scalar] of walkScalars(item, keys)) yield [keys, scalar];
    }
}

export function collectVariableUses(tree: StackNode | undefined, context: UsesContext): VariableUses {
  const uses: VariableUses = {
    gaps: [],
    mentions: [],
    recipes: new Map(),
    buildArgVariables: new Set(),
    settingVariables: new Set(),
  };
  const unusedMail = listUnusedMailSettings(tree);
  for (const [keys, { value, template: explicitTemplate, origin, path }] of tree ? walkScalars(tree, []) : []) {
    /** `services.NAME.environment.KEY` without a value takes the value of the variable KEY. */
    const isInherited = value === null && keys.length === 4 && keys[2] === 'environment';
    const template = explicitTemplate ?? (isInherited ? `\${${keys[3]}}` : undefined);
    const isBuildArg = keys[0] === 'services' && keys[2] === 'build' && keys[3] === 'args';
    if (isBuildArg && template === undefined) uses.buildArgVariables.add(keys[4] ?? String(value));
    if (template === undefined) continue;
    const isExtension = /^x-(?!backup$)/.test(keys[0] ?? '');
    for (const name of isExtension ? [] : listTemplateVariables(template))
      (isBuildArg ? uses.buildArgVariables : uses.settingVariables).add(name);
    const absent = new Set<string>();
    const result = interpolate(template, (name) => getVariable(origin.env, name) ?? void absent.add(name));
    const unset = 'unset' in result ? result.unset : [];
    for (const source of absent) uses.gaps.push({ kind: unset.includes(source) ? 'unset' : 'default', source, keys });
    for (const name of isExtension ? [] : new Set(listSettableVariables(template))) {
      // A key without a value asks for the variable only if there is one.
      const isUnset = unset.includes(name) && !isInherited && !unusedMail.has(keys.join());
      const isIncomplete = origin.diagnostics.get(name)?.unreadable === false;
      const unsetUse = isUnset || isIncomplete ? classifyUse(name, template, keys, path) : undefined;
      const namesVolume =
        unsetUse === 'mount_source' && keys[0] === 'services' && isDeclaredVolume(tree, String(value));
      uses.mentions.push({
        name,
        keys,
        ...(unsetUse && { unsetUse, isIncomplete }),
        ...(namesVolume && { namesVolume }),
      });
    }
  }
  const services = findChild(tree, 'services');
  for (const [name, { value: service }] of services?.kind === 'map' ? services.entries : []) {
    const files = context.envFiles.get(service) ?? [];
    const keys = ['services', name, 'environment'];
    for (const { file, unset, gap } of files) {
      if (gap) uses.gaps.push({ kind: gap, source: file, keys });
      for (const [key, source] of unset) {
        uses.gaps.push({ kind: 'unset', source, keys: [...keys, key] });
        const unsetUse = [key, source].some(isPasswordName) ? 'password' : 'other';
        uses.mentions.push({ name: key, keys: [...keys, key], unsetUse, isIncomplete: true });
      }
    }
    const recipe = context.stored.isEmpty ? undefined : buildRecipe(findChild(service, 'environment'), files, context);
    if (recipe) uses.recipes.set(name, recipe);
  }
  return uses;
}

/** `mount` is a mount in the short syntax, or only its source. */
const isDeclaredVolume = (tree: StackNode | undefined, mount: string): boolean =>
  findChild(findChild(tree, 'volumes'), mount.split(':', 1).join()) !== undefined;

/** The keys of `environment` by which an app reaches a mail server. Those of a mail server's own accounts differ. */
const MAIL_KEY = /^(?!.*(DB|DATABASE|SQL|ADMIN|ROOT)_).*(?<![a-z])(SMTP|E?MAIL|MAILER)_/i;
const ADDRESS_KEY = /(HOST|HOSTNAME|SERVER|ADDR|DOMAIN|URL|DSN|(SMTP|SERVER)_ADDRESS)$/i;

/**
 * Returns the joined keys of each service's mail settings, if they name no server and several variables, none of which is
 * set. That is how many apps are told to send no mail, so no password is missing.
 */
function listUnusedMailSettings(tree: StackNode | undefined): Set<string> {
  const settings = [...(tree ? walkScalars(tree, []) : [])]
    .filter(([keys]) => keys[0] === 'services' && keys[2] === 'environment' && MAIL_KEY.test(keys[3] ?? ''))
    .map(([keys, { value, template = '', origin }]) => {
      const variables = listSettableVariables(template);
      const isSet = variables.some((name) => getVariable(origin.env, name) !== undefined);
      return { keys, variables, isConfigured: isSet || (ADDRESS_KEY.test(keys[3] ?? '') && Boolean(value)) };
    });
  const unused = [...Map.groupBy(settings, ({ keys }) => keys[1]).values()].filter(
    (group) =>
      new Set(group.flatMap(({ variables }) => variables)).size > 1 && !group.some(({ isConfigured }) => isConfigured),
  );
  return new Set(unused.flat().map(({ keys }) => keys.join()));
}

/** Stands for a variable's value, to show where in a setting it ends up. */
const MARKER = 'value0of0variable';

/** `path` is the setting's YAML path, which unlike `keys` leads into the items of lists. */
function classifyUse(name: string, template: string, keys: readonly string[], path: string): VariableFinding['use'] {
  const result = interpolate(template, (other) => (other === name ? MARKER : 'other'));
  const text = 'text' in result ? result.text : '';
  const [section, , key, environmentKey = ''] = keys;
  const isInSource = path.endsWith('.source') || (path.endsWith(']') && text.split(':', 1).join().includes(MARKER));
  if (section === 'services' && key === 'volumes' && isInSource) return 'mount_source';
  if (section === 'volumes' && ['name', 'external', 'driver_opts'].includes(key ?? '')) return 'mount_source';
  const isMasked = text.includes(MARKER) && !maskPasswords(text).includes(MARKER);
  return isMasked || isPasswordName(name) || (key === 'environment' && isPasswordName(environmentKey))
    ? 'password'
    : 'other';
}

/**
 * Returns undefined if no stored variable could change the environment. `local_variables` and `local_keys` list the
 * values that come from the deploying user's machine instead of the cluster.
 */
function buildRecipe(
  environment: StackNode | undefined,
  files: readonly EnvFileUse[],
  context: UsesContext,
): EnvironmentRecipe | undefined {
  const entries = [...(environment ? walkScalars(environment, ['environment']) : [])].flatMap(([[, key], node]) =>
    key === undefined ? [] : { key, node },
  );
  const inherited = entries
    .filter(({ node }) => node.value === null)
    .map(({ key }) => key)
    .sort();
  const templates = entries
    .filter(({ node }) => node.value !== null)
    .map(({ key, node }) => [key, getValueTemplate(key, node)] as const);
  if (files.length + inherited.length === 0 && templates.every(([, template]) => template === '')) return undefined;
  const localNames = entries.flatMap(({ node: { template = '', origin } }) =>
    listSettableVariables(template).filter(
      (name) => !context.stored.get(name) && getVariable(origin.env, name) !== undefined,
    ),
  );
  return {
    local_variables: [...new Set(localNames)].sort(),
    templates: Object.fromEntries(templates),
    inherited,
    env_files: files.map(({ file }) => file),
    local_keys: Object.fromEntries(files.flatMap(({ file, localKeys }) => localKeys.map((key) => [key, file]))),
  };
}

const listSettableVariables = (template: string): string[] =>
  listTemplateVariables(template).filter((name) => name !== 'COMPOSE_PROJECT_NAME');

/**
 * Returns the template of an environment variable's value. Returns "" if the value has no variable, or if its name has
 * one.
 */
function getValueTemplate(key: string, { template = '', path }: ScalarNode): string {
  const prefix = /\[\d+\]$/.test(path) ? `${key}=` : '';
  return template.startsWith(prefix) && listSettableVariables(template).length > 0 ? template.slice(prefix.length) : '';
}

/**
 * Resolves a service's variables and labels from `env_file`, `label_file` and the environment of the user who deploys.
 * An env file can also be imported into the cluster, whose stored variables then replace or override it.
 */
import { placeholdersIn } from '../../model/variables/placeholders.js';
import { parseDotenv } from '../variables/dotenv.js';
import { parseEnvFile, type EnvFile, type EnvFileUse } from '../variables/env-file.js';
import { lookupIn, type Environment } from '../origin.js';
import type { StackNode } from '../yaml/parse.js';
import { cannotRead } from '../problems.js';
import { either, scalar } from './form.js';
import {
  absolute,
  accepting,
  compareText,
  entry,
  field,
  flag,
  list,
  missing,
  oneOf,
  record,
  required,
  text,
  textOrTexts,
  withZero,
  warnAt,
} from './read.js';
import type { ReadContext, Reader } from './read.js';

const envFileKeys = record({
  path: required(text, 'The file. In this form, its quotes, variables and comments are read as Compose does.'),
  required: field(withZero(flag), 'If false, the file may be missing. Default: true.'),
  format: field(oneOf('raw'), 'With `raw`, values are taken as they are written.'),
});
export type EnvFileConfig = string | NonNullable<ReturnType<typeof envFileKeys>>;

const envFileItem: Reader<EnvFileConfig> = accepting(either(scalar('path'), envFileKeys.form), (node, context) => {
  if (node.kind !== 'map') return text(node, context);
  const value = envFileKeys(node, context);
  if (!value || value.path !== undefined) return value;
  return missing(node, context, ['path'], '"path" must be given');
});
const envFileList = list(envFileItem);

export const envFile: Reader<EnvFileConfig[]> = accepting(either(scalar('path'), envFileList.form), (node, context) =>
  node.kind === 'list' ? envFileList(node, context) : textOrTexts(node, context),
);

/**
 * Allows duplicates, because the same relative path means different files if it comes from files in different folders.
 */
export const labelFile: Reader<string[]> = accepting(textOrTexts.form, (node, context) =>
  node.kind === 'list' ? list(text)(node, context) : textOrTexts(node, context),
);

/** Returns the env files with absolute paths. */
export function resolveEnvFiles(files: EnvFileConfig[], service: StackNode, context: ReadContext): EnvFileConfig[] {
  const nodes = items(entry(service, 'env_file'));
  return [files].flat().map((file, index) => {
    const node = nodes[index] ?? service;
    if (typeof file === 'string') return absolute(file, node, context);
    return { ...file, path: absolute(file.path ?? '', node, context) };
  });
}

/** Returns the label files with absolute paths. */
export function resolveLabelFiles(paths: string[], service: StackNode, context: ReadContext): string[] {
  const nodes = items(entry(service, 'label_file'));
  return [paths].flat().map((path, index) => absolute(path, nodes[index] ?? service, context));
}

/** Returns the variables of `env_file` and `environment`. Those of `environment` take precedence. */
export function resolveEnvironment(
  service: StackNode,
  { env_file = [], environment = {} }: { env_file?: EnvFileConfig[]; environment?: Record<string, string | null> },
  context: ReadContext,
): Record<string, string | null> {
  const written = entry(service, 'environment');
  if (env_file.length === 0 && Object.values(environment).every((value) => value !== null)) return environment;
  const known: Known = {
    own: context.skipInterpolation ? {} : withValue(environment),
    earlier: new Map(),
    unset: new Map(),
  };
  const files = items(entry(service, 'env_file'));
  context.envFiles.set(
    service,
    [env_file].flat().map((file, index) => readEnvFile(file, files[index] ?? service, context, known)),
  );
  const resolved = new Map<string, string | null>();
  for (const [name, value] of known.earlier) resolved.set(name, literal(value, context));
  for (const [name, value] of Object.entries(environment)) {
    const node = entry(written, name) ?? written ?? service;
    resolved.set(name, value ?? inherited(name, node, context));
  }
  return Object.fromEntries([...resolved].sort(([a], [b]) => compareText(a, b)));
}

/** The variables that an env file may refer to, in addition to those of the stack file. */
interface Known {
  /** The service's `environment`, which takes precedence over env files. */
  own: Environment;
  /** Variables of earlier env files. */
  earlier: Map<string, string>;
  /** Collects, by key, the names of the unset variables that its value refers to. */
  unset: Map<string, string>;
}

const withValue = (variables: Readonly<Record<string, string | null>>): Environment =>
  Object.fromEntries(Object.entries(variables).flatMap(([name, value]) => (value === null ? [] : [[name, value]])));

/**
 * Returns the value of a variable that the file lists without a value. The value comes from the environment of the user
 * who deploys, where an empty value counts too.
 */
export function inherited(name: string, node: StackNode, context: ReadContext): string | null {
  const value = lookupIn(node.origin, context.warnings)(name);
  if (typeof value !== 'object') return value === undefined ? null : literal(value, context);
  context.problems.add('VARIABLE', node.at, `${node.path}: ${value.error}`);
  return null;
}

/** Escapes `$` in a literal value if interpolation is skipped, since the values around it are still templates. */
function literal(value: string, { skipInterpolation }: ReadContext): string {
  return skipInterpolation ? value.replaceAll('$', '$$$$') : value;
}

/** Returns the labels of `label_file` and `labels`. Those of `labels` take precedence. */
export function resolveLabels(
  service: StackNode,
  { label_file = [], labels = {} }: { label_file?: string[]; labels?: Record<string, string> },
  context: ReadContext,
): Record<string, string> {
  const known: Known = { own: {}, earlier: new Map(), unset: new Map() };
  const files = items(entry(service, 'label_file'));
  for (const [index, path] of [label_file].flat().entries()) {
    const variables = readVariables(path, files[index] ?? service, context, known, parseDotenv);
    for (const [name, value] of variables)
      known.earlier.set(name, context.stored.literal(value, files[index] ?? service, context.problems));
  }
  const found = [...known.earlier].map(([name, value]) => [name, literal(value, context)] as const);
  return Object.fromEntries([...found, ...Object.entries(labels)].sort(([a], [b]) => compareText(a, b)));
}

function items(node: StackNode | undefined): StackNode[] {
  return node?.kind === 'list' ? node.items : node ? [node] : [];
}

/** Adds the file's variables to `scope`. Stored variables take precedence, and replace a file that is missing. */
function readEnvFile(config: EnvFileConfig, node: StackNode, context: ReadContext, known: Known): EnvFileUse {
  const { stored } = context;
  const { path = '', required = true, format } = typeof config === 'string' ? { path: config } : config;
  const whole = absolute(path, node, context);
  const file = stored.fileAt(whole);
  const ofCluster = stored.of(file);
  const isMissing = !stored.replaces(whole) && (!required || ofCluster.size > 0) && !context.fileExists(whole);
  const unset = new Map<string, string>();
  const read = (): Map<string, string> =>
    typeof config === 'string'
      ? shortEnvFile(path, node, context, { ...known, unset })
      : readVariables(path, node, context, { ...known, unset }, format === 'raw' ? parseEnvFile : parseDotenv);
  const local = isMissing || stored.replaces(whole) ? new Map<string, string>() : read();
  for (const [name, value] of [...local, ...ofCluster]) known.earlier.set(name, value);
  if (isMissing && required)
    context.warnings.add(`${file} is missing and was never imported, so services get only its stored variables.`);
  const gap = stored.replaces(whole) || (isMissing && required) ? 'file' : isMissing ? 'optional file' : undefined;
  return { file, gap, unset, localKeys: [...local.keys()].filter((key) => !ofCluster.has(key)) };
}

/**
 * Reads the short form as Docker does in stacks: values are literal. Warns if Compose would read them differently. A
 * file that Docker would refuse was written for Compose, so it is read as Compose does.
 */
function shortEnvFile(path: string, node: StackNode, context: ReadContext, known: Known): Map<string, string> {
  let isCompose = false;
  const variables = readVariables(path, node, context, known, (text, env, earlier) => {
    const asDocker = parseEnvFile(text, env);
    const [refused] = asDocker.errors;
    const asCompose = refused && parseDotenv(text, env, earlier);
    if (!asCompose || asCompose.errors.length > 0) return asDocker;
    isCompose = true;
    const why = `${refused.message}, which Docker refuses: the file is read as Compose does`;
    warnAt({ file: path, line: refused.line }, context, why);
    return asCompose;
  });
  if (isCompose) return variables;
  const isRead = /^[ \t"']|\$[\w{$]|[ \t](?:#|$)/;
  const differs = [...variables].filter(([, value]) => isRead.test(value)).map(([name]) => name);
  if (differs.length > 0) {
    context.warnings.add(
      `Values of ${path} are taken as they are written, with outer spaces, quotes, "$" and "#" (${differs.sort().join(', ')}). ` +
        `Write "- path: ${path}" to have them read as Compose does, and "format: raw" below it to keep them as they are.`,
    );
  }
  return variables;
}

function readVariables(
  path: string,
  node: StackNode,
  context: ReadContext,
  { own, earlier, unset }: Known,
  parse: (text: string, env: Environment, earlier: ReadonlyMap<string, string>) => EnvFile,
): Map<string, string> {
  if (context.skipInterpolation && path.includes('$')) return new Map();
  let content: string;
  try {
    content = context.readFile(absolute(path, node, context));
  } catch (error) {
    context.problems.add('ENV_FILE', node.at, `${node.path}: ${cannotRead(path, error)}`);
    return new Map();
  }
  const { variables, errors, warnings } = parse(content, { ...own, ...node.origin.env }, earlier);
  for (const { line, message } of errors) context.problems.add('ENV_FILE', { file: path, line, column: 1 }, message);
  for (const { line, message } of warnings) warnAt({ file: path, line }, context, message);
  for (const name of [...variables.values()].flatMap(placeholdersIn)) node.origin.used?.add(name);
  for (const warning of warnings) unset.set(warning.name, warning.unset.join(' or '));
  return variables;
}

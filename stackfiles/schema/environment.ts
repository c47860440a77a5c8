/**
 * Resolves a service's variables and labels from `env_file`, `label_file` and the environment of the user who deploys.
 * An env file can also be imported into the cluster. The variables that the cluster then stores (`context.stored`)
 * replace or override the file, and the services get placeholders, which the cluster's nodes fill in. A `ValueReader`
 * turns a YAML node (`StackNode`) into a value, and its `form` describes the accepted syntax.
 */
import { listPlaceholderNames } from '../../model/variables/placeholders.js';
import { createWarning } from '../../model/warnings/warning.js';
import { parseDotenv } from '../variables/dotenv.js';
import { parseEnvFile, type EnvFile, type EnvFileUse } from '../variables/env-file.js';
import { describeEncryptedEnvFile, findEncryptionTool } from '../encrypted-files.js';
import { createVariableLookup, type Environment } from '../origin.js';
import type { StackNode } from '../yaml/parse.js';
import { describeReadError } from '../problems.js';
import { either, scalar } from './form.js';
import {
  toAbsolutePath,
  defineReader,
  compareText,
  findChild,
  field,
  flag,
  list,
  reportMissing,
  oneOf,
  record,
  required,
  text,
  textOrList,
  withZero,
  warnAt,
} from './read.js';
import type { ReadContext, ValueReader } from './read.js';

const envFileKeys = record({
  path: required(text, 'The file. In this form, its quotes, variables and comments are read as Compose does.'),
  required: field(withZero(flag), 'If false, the file may be missing. Default: true.'),
  format: field(oneOf('raw'), 'With `raw`, values are taken as they are written.'),
});
export type EnvFileConfig = string | NonNullable<ReturnType<typeof envFileKeys>>;

const envFileItem: ValueReader<EnvFileConfig> = defineReader(
  either(scalar('path'), envFileKeys.form),
  (node, context) => {
    if (node.kind !== 'map') return text(node, context);
    const value = envFileKeys(node, context);
    if (!value || value.path !== undefined) return value;
    return reportMissing(node, context, ['path'], '"path" must be given');
  },
);
const envFileList = list(envFileItem);

export const envFile: ValueReader<EnvFileConfig[]> = defineReader(
  either(scalar('path'), envFileList.form),
  (node, context) => (node.kind === 'list' ? envFileList(node, context) : textOrList(node, context)),
);

/**
 * Allows duplicates, because the same relative path means different files if it comes from files in different folders.
 */
export const labelFile: ValueReader<string[]> = defineReader(textOrList.form, (node, context) =>
  node.kind === 'list' ? list(text)(node, context) : textOrList(node, context),
);

/** Returns the env files with absolute paths. */
export function resolveEnvFiles(files: EnvFileConfig[], service: StackNode, context: ReadContext): EnvFileConfig[] {
  const nodes = toNodeList(findChild(service, 'env_file'));
  return [files].flat().map((file, index) => {
    const node = nodes[index] ?? service;
    if (typeof file === 'string') return toAbsolutePath(file, node, context);
    return { ...file, path: toAbsolutePath(file.path ?? '', node, context) };
  });
}

/** Returns the label files with absolute paths. */
export function resolveLabelFiles(paths: string[], service: StackNode, context: ReadContext): string[] {
  const nodes = toNodeList(findChild(service, 'label_file'));
  return [paths].flat().map((path, index) => toAbsolutePath(path, nodes[index] ?? service, context));
}

/** Returns the variables of `env_file` and `environment`. Those of `environment` take precedence. */
export function resolveEnvironment(
  service: StackNode,
  { env_file = [], environment = {} }: { env_file?: EnvFileConfig[]; environment?: Record<string, string | null> },
  context: ReadContext,
): Record<string, string | null> {
  const environmentNode = findChild(service, 'environment');
  if (env_file.length === 0 && Object.values(environment).every((value) => value !== null)) return environment;
  const scope: EnvFileScope = {
    own: context.skipInterpolation ? {} : dropValueless(environment),
    earlier: new Map(),
    unset: new Map(),
  };
  const files = toNodeList(findChild(service, 'env_file'));
  context.envFiles.set(
    service,
    [env_file].flat().map((file, index) => readEnvFile(file, files[index] ?? service, context, scope)),
  );
  const resolved = new Map<string, string | null>();
  for (const [name, value] of scope.earlier) resolved.set(name, escapeLiteral(value, context));
  for (const [name, value] of Object.entries(environment)) {
    const node = findChild(environmentNode, name) ?? environmentNode ?? service;
    resolved.set(name, value ?? getInheritedValue(name, node, context));
  }
  return Object.fromEntries([...resolved].sort(([a], [b]) => compareText(a, b)));
}

/** The variables that an env file may refer to, in addition to those of the stack file. */
interface EnvFileScope {
  /** The service's `environment`, which takes precedence over env files. */
  own: Environment;
  /** Variables of earlier env files. */
  earlier: Map<string, string>;
  /** For each variable of the env file whose value refers to unset variables: the names of those. */
  unset: Map<string, string>;
}

const dropValueless = (variables: Readonly<Record<string, string | null>>): Environment =>
  Object.fromEntries(Object.entries(variables).flatMap(([name, value]) => (value === null ? [] : [[name, value]])));

/**
 * Returns the value of a variable that the file lists without a value. The value comes from the environment of the user
 * who deploys, where an empty value counts too.
 */
export function getInheritedValue(name: string, node: StackNode, context: ReadContext): string | null {
  const value = createVariableLookup(node.origin, context.warnings)(name);
  if (typeof value !== 'object') return value === undefined ? null : escapeLiteral(value, context);
  context.problems.add('VARIABLE', node.at, `${node.path}: ${value.error}`);
  return null;
}

/** Escapes `$` in a literal value if interpolation is skipped, since the values around it are still templates. */
function escapeLiteral(value: string, { skipInterpolation }: ReadContext): string {
  return skipInterpolation ? value.replaceAll('$', '$$$$') : value;
}

/** Returns the labels of `label_file` and `labels`. Those of `labels` take precedence. */
export function resolveLabels(
  service: StackNode,
  { label_file = [], labels = {} }: { label_file?: string[]; labels?: Record<string, string> },
  context: ReadContext,
): Record<string, string> {
  const scope: EnvFileScope = { own: {}, earlier: new Map(), unset: new Map() };
  const files = toNodeList(findChild(service, 'label_file'));
  for (const [index, path] of [label_file].flat().entries()) {
    const variables = readVariables(path, files[index] ?? service, context, scope, parseDotenv);
    for (const [name, value] of variables)
      scope.earlier.set(name, context.stored.resolveLiteral(value, files[index] ?? service, context.problems));
  }
  const fromFiles = [...scope.earlier].map(([name, value]) => [name, escapeLiteral(value, context)] as const);
  return Object.fromEntries([...fromFiles, ...Object.entries(labels)].sort(([a], [b]) => compareText(a, b)));
}

function toNodeList(node: StackNode | undefined): StackNode[] {
  return node?.kind === 'list' ? node.items : node ? [node] : [];
}

/**
 * Adds the file's variables to `scope`. Stored variables take precedence, and replace a file that is missing. In the
 * result, `gap` is set if the local file was not read: `file` if stored variables replace it, and `optional file` if it
 * is optional and missing.
 */
function readEnvFile(config: EnvFileConfig, node: StackNode, context: ReadContext, scope: EnvFileScope): EnvFileUse {
  const { stored } = context;
  const { path = '', required = true, format } = typeof config === 'string' ? { path: config } : config;
  const absolutePath = toAbsolutePath(path, node, context);
  const file = stored.toProjectFile(absolutePath);
  const storedValues = stored.getPlaceholders(file);
  const isMissing =
    !stored.isImported(absolutePath) && (!required || storedValues.size > 0) && !context.fileExists(absolutePath);
  const unset = new Map<string, string>();
  const read = (): Map<string, string> =>
    typeof config === 'string'
      ? readShortEnvFile(path, node, context, { ...scope, unset })
      : readVariables(path, node, context, { ...scope, unset }, format === 'raw' ? parseEnvFile : parseDotenv);
  const localValues = isMissing || stored.isImported(absolutePath) ? new Map<string, string>() : read();
  for (const [name, value] of [...localValues, ...storedValues]) scope.earlier.set(name, value);
  if (isMissing && required)
    context.warnings.add(
      createWarning(
        'env_file_missing',
        `${file} is missing and was never imported, so services get only its stored variables.`,
      ),
    );
  const gap =
    stored.isImported(absolutePath) || (isMissing && required) ? 'file' : isMissing ? 'optional file' : undefined;
  return { file, gap, unset, localKeys: [...localValues.keys()].filter((key) => !storedValues.has(key)) };
}

/**
 * Reads a file in the stack's dialect, and records the variables that the other one would read differently. A file
 * that Docker would refuse was written for Compose, so it is read as Compose does.
 */
function readShortEnvFile(
  path: string,
  node: StackNode,
  context: ReadContext,
  scope: EnvFileScope,
): Map<string, string> {
  return readVariables(path, node, context, scope, (text, env, earlier) => {
    const [asDocker, asCompose] = [parseEnvFile(text, env), parseDotenv(text, env, earlier)];
    const [dockerError] = asDocker.errors;
    const isComposeDialect = context.envFileDialect === 'compose';
    if (dockerError && isComposeDialect) return asCompose;
    if (dockerError && asCompose.errors.length === 0) {
      const reason = createWarning(
        'env_file_read_as_compose',
        `${dockerError.message}, which Docker refuses: the file is read as Compose does`,
      );
      warnAt({ file: path, line: dockerError.line }, context, reason);
      return asCompose;
    }
    const file = context.stored.toProjectFile(toAbsolutePath(path, node, context));
    const overridden = new Set([...Object.keys(scope.own), ...context.stored.getPlaceholders(file).keys()]);
    const names = [...asDocker.variables]
      .filter(([name, value]) => !overridden.has(name) && asCompose.variables.get(name) !== value)
      .map(([name]) => name);
    if (names.length > 0)
      context.ambiguousEnvFiles.set(file, new Set([...(context.ambiguousEnvFiles.get(file) ?? []), ...names]));
    return isComposeDialect ? asCompose : asDocker;
  });
}

function readVariables(
  path: string,
  node: StackNode,
  context: ReadContext,
  { own, earlier, unset }: EnvFileScope,
  parse: (text: string, env: Environment, earlier: ReadonlyMap<string, string>) => EnvFile,
): Map<string, string> {
  if (context.skipInterpolation && path.includes('$')) return new Map();
  let content: string;
  try {
    content = context.readFile(toAbsolutePath(path, node, context));
  } catch (error) {
    context.problems.add('ENV_FILE', node.at, `${node.path}: ${describeReadError(path, error)}`);
    return new Map();
  }
  const tool = findEncryptionTool(content);
  if (tool) {
    const file = context.stored.toProjectFile(toAbsolutePath(path, node, context));
    context.problems.add('ENV_FILE', node.at, `${node.path}: ${describeEncryptedEnvFile({ path: file, tool }, file)}`);
    return new Map();
  }
  const { variables, errors, warnings } = parse(content, { ...own, ...node.origin.env }, earlier);
  for (const { line, message } of errors) context.problems.add('ENV_FILE', { file: path, line, column: 1 }, message);
  for (const { line, message } of warnings)
    warnAt({ file: path, line }, context, createWarning('env_file_variable_unset', message));
  for (const name of [...variables.values()].flatMap(listPlaceholderNames)) node.origin.used?.add(name);
  for (const warning of warnings) unset.set(warning.name, warning.unset.join(' or '));
  return variables;
}

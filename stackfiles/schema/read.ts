/**
 * Parser combinators from which the schema of stack files is built. A "reader" is a function that validates a YAML node
 * (`StackNode`), and returns its value in normal form. For an invalid value, it reports a problem with its position and
 * returns undefined, so that the rest is still read. Each reader also has a `form`, which describes what it accepts for
 * the generated docs (form.ts).
 */
import { isAbsolute, join } from 'node:path';
import { findNearestWords, suggestWord } from '../../lib/suggestion.js';
import { createWarning, prefixWarning, type Warning } from '../../model/warnings/warning.js';
import type { EnvFileDialect, EnvFileUse } from '../variables/env-file.js';
import type { StoredVariables } from '../variables/stored.js';
import { either, empty, toCaseInsensitivePattern, listOf, numeric, scalar, keywords } from './form.js';
import type { FieldForm, ValueForm, RecordForm } from './form.js';
import { getVariable } from '../origin.js';
import { formatNumberLikeGo, type ScalarValue } from '../yaml/plain-scalar.js';
import { toPlainValue, type MapNode, type ScalarNode, type StackNode } from '../yaml/parse.js';
import type { SourcePosition, ProblemCode, ProblemCollector } from '../problems.js';

export interface ReadContext {
  problems: ProblemCollector;
  /** Returns the text of a file. `path` is absolute. */
  readFile(path: string): string;
  fileExists(path: string): boolean;
  /** Keeps variables as they are written. */
  skipInterpolation: boolean;
  /** The stack files were uploaded, and so have no folder that a cluster node could mount. */
  isUploaded: boolean;
  /** The stack files are on a machine that is not a cluster node. */
  isRemote: boolean;
  /** Collects the sources of the bind mounts that refer to files or folders beside the stack files. */
  projectPaths: Set<string>;
  /** Collects the sources of the short-form bind mounts that begin with `~`. */
  homePaths: Set<string>;
  /** Positions of list items that are checked after everything is read. */
  itemPositions: WeakMap<object, SourcePosition>;
  /**
   * The values of the variables that provide the content of secrets and configs, by the YAML path of the key that names
   * the variable.
   */
  variables: Map<string, string | undefined>;
  /** The variables that the cluster stores for the stack. */
  stored: StoredVariables;
  /** The env files that each service has used, by the service's YAML node. */
  envFiles: WeakMap<StackNode, EnvFileUse[]>;
  envFileDialect: EnvFileDialect;
  /** Collects `ProjectSource.ambiguousEnvFiles`. */
  ambiguousEnvFiles: Map<string, Set<string>>;
  /** Seccomp profiles, by absolute path. */
  seccompProfiles: Map<string, string>;
  /** Warnings for the user. */
  warnings: Set<Warning>;
  /** The position and the bare message of each warning that has a position, by the warning's full text. */
  warningPositions: Map<string, SourcePosition & { message: string }>;
  /**
   * The YAML paths of keys whose values were invalid or whose names were misspelled. They are not reported again as
   * missing.
   */
  refused: Set<string>;
}

/** Adds a warning with a position. Positions in env files have no column. */
export function warnAt(
  at: Omit<SourcePosition, 'column'> & Partial<SourcePosition>,
  context: ReadContext,
  message: Warning,
): void {
  const { file, line, column } = at;
  const warning = prefixWarning(`${file}:${line}${column === undefined ? '' : `:${column}`}`, message);
  context.warnings.add(warning);
  context.warningPositions.set(warning, { file, line, column: column ?? 1, message });
}

/** Returns an absolute path. Relative paths start at the folder of the file that contains them, and ~ is $HOME. */
export function toAbsolutePath(path: string, { origin }: StackNode, { skipInterpolation }: ReadContext): string {
  if (isAbsolute(path) || (skipInterpolation && path.startsWith('$'))) return path;
  const home = /^~(\/|$)/.test(path) ? getVariable(origin.env, 'HOME') : undefined;
  return (home === undefined ? join(origin.folder, path) : join(home, path.slice(1))).replace(/(.)\/$/, '$1');
}

/**
 * Like `toAbsolutePath`, for a path that a cluster node mounts. `isUploadedByDeploy`: a deploy uploads the files at
 * that path.
 */
export function toMountPath(
  path: string,
  node: StackNode,
  context: ReadContext,
  isUploadedByDeploy = false,
): string | undefined {
  const resolved = toAbsolutePath(path, node, context);
  const start = /^~(\/|$)/.test(path) ? getVariable(node.origin.env, 'HOME') : path;
  const advice = 'write an absolute path on the nodes, or use a config for a single file';
  if (isUploadedByDeploy) return resolved;
  if (context.isUploaded && !isAbsolute(start ?? ''))
    return reportInvalid(
      node,
      context,
      `"${path}" is relative, but uploaded files have no folder on the nodes: ${advice}`,
    );
  if (context.isRemote && !isAbsolute(path))
    warnAt(
      node.at,
      context,
      createWarning(
        'path_not_copied',
        `"${path}" is on this machine, and is not copied. The nodes mount their own ${resolved}: ${advice}`,
      ),
    );
  return resolved;
}

/** Returns the value of a key, if the node has it. */
export function findChild(node: StackNode | undefined, key: string): StackNode | undefined {
  return node?.kind === 'map' ? node.entries.get(key)?.value : undefined;
}

/** Whether a problem has already been reported for the key, because its value is invalid or its name is misspelled. */
export function hasReportedProblem(node: StackNode, key: string, { refused }: ReadContext): boolean {
  return refused.has(findChild(node, key)?.path ?? getChildPath(node, key));
}

const getChildPath = ({ path }: StackNode, key: string): string => (path === '' ? key : `${path}.${key}`);

/** Reports that something is missing, unless a problem has already been reported for one of `keys`. */
export function reportMissing(
  node: StackNode,
  context: ReadContext,
  keys: readonly string[],
  message: string,
): undefined {
  if (keys.some((key) => hasReportedProblem(node, key, context))) return undefined;
  return context.problems.add('MISSING', node.at, `${node.path}: ${message}`);
}

export type ReadFunction<T> = (node: StackNode, context: ReadContext) => T | undefined;

export interface ValueReader<T> extends ReadFunction<T> {
  form: ValueForm;
  /** Keeps zero values ('', 0, false, [] and {}). By default, they mean "not given", like docker/cli's "omitempty". */
  keepsZero?: boolean;
  /** Reports problems at the key instead of the value. */
  atKey?: boolean;
  /** Calls the reader for an empty value too. By default, a key without a value is the same as no key. */
  readsEmpty?: boolean;
}

/** The reader of a key in a record. */
export type FieldReader<T> = ValueReader<T> & FieldForm;

/**
 * Returns a copy of the function with more properties. The original is not modified, because several keys share a
 * reader.
 */
function withProperties<T, Properties extends object>(
  read: ReadFunction<T>,
  properties: Properties,
): ReadFunction<T> & Properties {
  return Object.assign((node: StackNode, context: ReadContext) => read(node, context), properties);
}

/** Creates a reader from the description of what it accepts, and the function that reads it. */
export function defineReader<T>(form: ValueForm, read: ReadFunction<T>): ValueReader<T> {
  return withProperties(read, { form });
}

function extendReader<T, Properties extends object>(
  reader: ValueReader<T>,
  properties: Properties,
): ValueReader<T> & Properties {
  return Object.assign(defineReader(reader.form, reader), reader, properties);
}

/** Defines a key of a record. `about`: what the key does, in Markdown, for the reference and for editors. */
export function field<T>(reader: ValueReader<T>, description: string): FieldReader<T> {
  return extendReader(reader, { description });
}

/**
 * Documents a key as required wherever its record is written, also in an override file. The record's own reader must
 * check that.
 */
export function required<T>(reader: ValueReader<T>, description: string): FieldReader<T> {
  return extendReader(reader, { description, isRequired: true as const });
}

/** A key that is accepted, but has no effect in a stack. */
export function ignored<T>(reader: ValueReader<T>, reason: string): FieldReader<T> {
  return extendReader(reader, { description: reason, isIgnored: true as const });
}

/** Marks a reader whose zero values have a meaning: `replicas: 0`, `init: false`. */
export function withZero<T>(reader: ValueReader<T>): ValueReader<T> {
  return extendReader(reader, { keepsZero: true });
}

/** Marks a reader that handles empty values, because they have a meaning or are a mistake. */
export function withEmpty<T>(reader: ValueReader<T>): ValueReader<T> {
  return extendReader(reader, { readsEmpty: true });
}

/** Refuses a key, whatever its value is. The message is "PATH verdict: reason". */
export function refuse(code: ProblemCode, verdict: string, reason: string): FieldReader<never> {
  const reader = defineReader<never>({ kind: 'refused' }, (node, context) =>
    context.problems.add(code, node.at, `${node.path} ${verdict}${reason && `: ${reason}`}`),
  );
  return extendReader(reader, { atKey: true, description: reason || 'services do not support it' });
}

/** Refuses a key or value that the Compose Specification has, but services do not support. */
export function unsupported(reason = ''): FieldReader<never> {
  return refuse('UNSUPPORTED', 'is unsupported', reason);
}

export function reportWrongType(node: StackNode, context: ReadContext, expected: string): undefined {
  if (isRefused(node)) return undefined;
  return context.problems.add(
    'TYPE',
    node.at,
    `${node.path} must be ${expected}, not ${describeActualValue(node, expected)}`,
  );
}
export function reportInvalid(node: StackNode, context: ReadContext, message: string): undefined {
  if (isRefused(node)) return undefined;
  return context.problems.add('VALUE', node.at, `${node.path}: ${message}`);
}

/** Whether this scalar's variables could not be replaced. That has been reported, so it gets no further problems. */
function isRefused(node: StackNode): boolean {
  return node.kind === 'scalar' && node.refused === true;
}

function describeActualValue(node: StackNode, expected: string): string {
  if (node.kind !== 'scalar') return node.kind === 'map' ? 'a mapping' : 'a list';
  if (node.value === null) return 'empty';
  if (typeof node.value === 'string') {
    const isPair = expected === 'a mapping' && !node.interpolated && /^[\w.-]+:[^\s:/]/.test(node.value);
    return `the text "${node.value}"${isPair ? ' (a space must follow the colon)' : ''}`;
  }
  if (typeof node.value === 'boolean') return `the boolean ${node.value} (to mean text, quote it)`;
  return `the number ${formatNumberLikeGo(node.value)} (to mean text, quote it)`;
}

export const text: ValueReader<string> = defineReader(scalar('text'), (node, context) =>
  node.kind === 'scalar' && typeof node.value === 'string' && !node.refused
    ? node.value
    : reportWrongType(node, context, 'text'),
);

/**
 * Reads a value. If interpolation is skipped, a string with a variable is kept as it is written, since its type is not
 * known yet.
 */
function readValue<T>(reader: ValueReader<T>, node: StackNode, context: ReadContext): T | undefined {
  const isUninterpolated = context.skipInterpolation && node.kind === 'scalar' && typeof node.value === 'string';
  return isUninterpolated && String(node.value).includes('$') ? (node.value as T) : reader(node, context);
}

/** Returns a reader for strings of a certain format. `parse` returns undefined for any other string. */
export function textAs<T>(
  expected: string,
  parse: (text: string) => T | undefined,
  form: ValueForm = scalar(expected),
): ValueReader<T> {
  return defineReader(form, (node, context) => {
    const value = text(node, context);
    if (value === undefined) return undefined;
    return parse(value) ?? reportInvalid(node, context, `"${value}" is not ${expected}`);
  });
}

export function oneOf<const T extends string>(...allowed: T[]): ValueReader<T> {
  return textAs(
    `one of ${allowed.join(', ')}`,
    (value) => allowed.find((known) => known === value),
    keywords(...allowed),
  );
}

/** Reads a number, or text that contains one: in quotes, or from a variable. */
export const decimal: ValueReader<number> = defineReader(numeric('number'), (node, context) => {
  const value = coerceScalar(node, (source) => (source.trim() === '' ? undefined : Number(source)));
  return typeof value === 'number' && Number.isFinite(value) ? value : reportWrongType(node, context, 'a number');
});

export const wholeNumber: ValueReader<number> = defineReader(
  numeric('integer', { whole: true, minimum: 0 }),
  (node, context) => {
    const value = decimal(node, context);
    if (value === undefined || (Number.isSafeInteger(value) && value >= 0)) return value;
    return reportInvalid(node, context, `${value} is not a whole number from 0 up`);
  },
);

const TRUE_WORDS = new Set(['y', 'yes', 'true', 'on']);
const FALSE_WORDS = new Set(['n', 'no', 'false', 'off']);

/** Whether the text means true. */
export const isYes = (text = ''): boolean => TRUE_WORDS.has(text.toLowerCase());
export const isNo = (text: string): boolean => FALSE_WORDS.has(text.toLowerCase());

export const flagForm = scalar('boolean', {
  pattern: toCaseInsensitivePattern([...TRUE_WORDS, ...FALSE_WORDS]),
  booleans: true,
});

export const flag: ValueReader<boolean> = defineReader(flagForm, (node, context) => {
  const value = coerceScalar(node, (source) => {
    return isYes(source) ? true : isNo(source) ? false : undefined;
  });
  return typeof value === 'boolean' ? value : reportWrongType(node, context, 'true or false');
});

function coerceScalar<T>(node: StackNode, parse: (text: string) => T): ScalarValue | T | undefined {
  if (node.kind !== 'scalar') return undefined;
  return typeof node.value === 'string' ? parse(node.value) : node.value;
}

export function list<T>(item: ValueReader<T>): ValueReader<T[]> {
  return defineReader(listOf(item.form), (node, context) => {
    if (node.kind !== 'list') return reportWrongType(node, context, 'a list');
    return node.items.map((entry) => readValue(item, entry, context)).filter((value) => value !== undefined);
  });
}

/** Removes duplicates, as Compose does for most lists. */
export function distinct<T>(reader: ValueReader<T[]>): ValueReader<T[]> {
  return defineReader(reader.form, (node, context) => {
    const seen = new Set<string>();
    return reader(node, context)?.filter((value) => seen.size < seen.add(JSON.stringify(value)).size);
  });
}

export const textList: ValueReader<string[]> = distinct(list(text));

/** Reads a list of unique names. Duplicates are an error, as in Compose, because another name may be meant. */
export const uniqueNames: ValueReader<string[]> = defineReader(listOf(scalar('name')), (node, context) => {
  const values = list(text)(node, context);
  if (values && node.kind === 'list') reportDuplicates(node.items, context);
  return values;
});

function reportDuplicates(items: StackNode[], context: ReadContext): void {
  const seen = new Set<ScalarValue>();
  for (const item of items) {
    if (item.kind !== 'scalar') continue;
    if (seen.has(item.value)) reportInvalid(item, context, `"${String(item.value)}" is in the list twice`);
    seen.add(item.value);
  }
}

export const textOrList: ValueReader<string[]> = defineReader(either(text.form, textList.form), (node, context) => {
  if (node.kind === 'list') return textList(node, context);
  const value = text(node, context);
  return value === undefined ? undefined : [value];
});

/** Reads text or a number. Returns text. */
export const textOrNumber: ValueReader<string> = defineReader(
  scalar('text or number', { numbers: {} }),
  (node, context) => {
    if (node.kind !== 'scalar' || node.value === null || typeof node.value === 'boolean') {
      return reportWrongType(node, context, 'text or a number');
    }
    return typeof node.value === 'string' ? node.value : formatNumberLikeGo(node.value);
  },
);

const anyScalar = either(scalar('value', { numbers: {}, booleans: true }), empty);

/** Reads a scalar as a string. An empty value becomes `whenEmpty`, and a boolean becomes "true" or "false". */
export function textOrEmpty<E extends string | null>(whenEmpty: E): ValueReader<string | E> {
  return defineReader(anyScalar, (node, context) => {
    if (isEmptyScalar(node)) return whenEmpty;
    return node.kind === 'scalar' && typeof node.value === 'boolean' ? String(node.value) : textOrNumber(node, context);
  });
}

export function isEmptyScalar(node: StackNode): node is ScalarNode & { value: null } {
  return node.kind === 'scalar' && node.value === null;
}

/** Whether a key with this value is the same as no key: `restart:`, or `restart: "${RESTART:-}"`. */
export function isBlankScalar(node: StackNode): boolean {
  return node.kind === 'scalar' && (node.value === null || node.value === '');
}

/** Reads a mapping with any keys and values of one kind. Sorts the result by key. */
export function mapOf<T>(value: ValueReader<T>): ValueReader<Record<string, T>> {
  return defineReader({ kind: 'map', value: value.form }, (node, context) => {
    if (node.kind !== 'map') return reportWrongType(node, context, 'a mapping');
    const pairs: [string, T][] = [];
    for (const entry of getSortedEntries(node)) {
      const result = readValue(value, entry.value, context);
      if (result === undefined) context.refused.add(entry.value.path);
      else pairs.push([entry.key, result]);
    }
    return Object.fromEntries(pairs);
  });
}

/** Reads a mapping, or a list of "key=value" strings. A key without a value gets `whenEmpty`. */
export function mapOrPairs<E extends string | null>(whenEmpty: E): ValueReader<Record<string, string | E>> {
  const mapping = mapOf(textOrEmpty(whenEmpty));
  return defineReader(either(mapping.form, listOf(scalar('`NAME=VALUE`'))), (node, context) => {
    if (node.kind !== 'list') return mapping(node, context);
    const pairs = (list(text)(node, context) ?? []).map((pair): [string, string | E] => {
      const equals = pair.indexOf('=');
      return equals === -1 ? [pair, whenEmpty] : [pair.slice(0, equals), pair.slice(equals + 1)];
    });
    return Object.fromEntries(pairs.sort(([a], [b]) => compareText(a, b)));
  });
}

export function getSortedEntries(node: MapNode): MapNode['entries'] extends Map<string, infer E> ? E[] : never {
  return [...node.entries.values()].sort((a, b) => compareText(a.key, b.key));
}

export function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

type Fields = Record<string, FieldReader<unknown>>;
type RecordReader<T> = ValueReader<T> & { form: RecordForm };
type RecordValue<F extends Fields> = { -readonly [K in keyof F]?: F[K] extends ValueReader<infer T> ? T : never };
/** Keys that start with "x-", as they were written. YAML files may use them for any purpose. */
export type Extensions = Record<`x-${string}`, unknown>;

/**
 * Reads a mapping with known keys. Refuses all keys except those of `fields` and "x-…". The result lists the keys in
 * the order of `fields`.
 */
export function record<F extends Fields>(fields: F): RecordReader<RecordValue<F>> {
  const extensionKeys = Object.keys(fields).filter((key) => key.startsWith('x-'));
  const read: ReadFunction<RecordValue<F>> = (node, context) => {
    if (node.kind !== 'map') return reportWrongType(node, context, 'a mapping');
    for (const { key, keyAt } of node.entries.values()) {
      if (Object.hasOwn(fields, key)) continue;
      const prefix = node.path === '' ? '' : `${node.path}: `;
      if (key.startsWith('x-')) {
        const similar = suggestWord(key, extensionKeys);
        if (similar !== '')
          warnAt(keyAt, context, createWarning('misspelled_extension', `${prefix}"${key}" has no effect${similar}`));
        continue;
      }
      const names = Object.keys(fields);
      context.problems.add('UNKNOWN_KEY', keyAt, `${prefix}unknown key "${key}"${suggestWord(key, names)}`);
      for (const similar of findNearestWords(key, names))
        if (!node.entries.has(similar)) context.refused.add(getChildPath(node, similar));
    }
    const pairs = Object.entries(fields).flatMap(([key, reader]): [string, unknown][] => {
      const entry = node.entries.get(key);
      if (!entry || (!reader.readsEmpty && isBlankScalar(entry.value))) return [];
      const value = readValue(reader, reader.atKey ? { ...entry.value, at: entry.keyAt } : entry.value, context);
      if (value === undefined) context.refused.add(entry.value.path);
      return value === undefined || (!reader.keepsZero && isZero(value)) ? [] : [[key, value]];
    });
    return Object.fromEntries(pairs) as RecordValue<F>;
  };
  return withProperties(read, { form: { kind: 'record' as const, fields } });
}

/** Reads a record and keeps its extension fields ("x-…"). */
export function extensible<F extends Fields>(fields: F): RecordReader<RecordValue<F> & Extensions> {
  const recordReader = record(fields);
  const read: ReadFunction<RecordValue<F> & Extensions> = (node, context) => {
    const value = recordReader(node, context);
    if (node.kind !== 'map') return undefined;
    const isExtension = (key: string): boolean => key.startsWith('x-') && !Object.hasOwn(fields, key);
    const extensions = getSortedEntries(node).filter(({ key }) => isExtension(key));
    return value && { ...value, ...Object.fromEntries(extensions.map((e) => [e.key, toPlainValue(e.value)])) };
  };
  return withProperties(read, { form: recordReader.form });
}

function isZero(value: unknown): boolean {
  if (value === '' || value === 0 || value === false) return true;
  return typeof value === 'object' && value !== null && Object.keys(value).length === 0;
}

/** Like `defineReader`, but records the position of each value, for the checks in stackfiles/check/check.ts. */
export function defineLocatedReader<T extends object>(form: ValueForm, read: ReadFunction<T>): ValueReader<T> {
  return defineReader(form, (node, context) => {
    const item = read(node, context);
    if (typeof item === 'object') context.itemPositions.set(item, node.at);
    return item;
  });
}

/**
 * Converts YAML text to a tree in which every key and value knows its position. Resolves aliases and merge keys (`<<`),
 * so that the rest of the folder only handles plain mappings, lists and scalars.
 */
import { isAlias, isMap, isScalar, isSeq, Scalar as YamlScalar } from 'yaml';
import type { Alias, Pair, YAMLMap } from 'yaml';
import { limits } from '../../lib/limits.js';
import { describeEncryptedStackFile, findEncryptionTool } from '../encrypted-files.js';
import type { FileOrigin } from '../origin.js';
import { parsePlainScalar, type ScalarValue } from './plain-scalar.js';
import type { SourcePosition, ProblemCode, ProblemCollector, StackFile } from '../problems.js';
import { mergeTags, readYaml, type MergeTag, type YamlFile } from './file.js';
import { TOO_MANY_VALUES } from './tokens.js';

interface NodeBase {
  at: SourcePosition;
  /** The path for messages, such as "services.web.ports[0]". */
  path: string;
  origin: FileOrigin;
  /** How the value changes that of an earlier file: `!reset` removes it, `!override` replaces it. */
  tag?: MergeTag;
}
export interface ScalarNode extends NodeBase {
  kind: 'scalar';
  value: ScalarValue;
  /** The value was interpolated, so it is a string even if it looks like a number or a boolean. */
  interpolated?: true;
  /** The text before its variables were replaced. */
  template?: string;
  /**
   * The value's variables could not be replaced. That has been reported, so no further problems are reported for the
   * value.
   */
  refused?: true;
  /** The positions of the `$` signs in a string, in order. */
  dollars: SourcePosition[];
}
export interface ListNode extends NodeBase {
  kind: 'list';
  items: StackNode[];
}
export interface MapEntry {
  key: string;
  keyAt: SourcePosition;
  value: StackNode;
}
export interface MapNode extends NodeBase {
  kind: 'map';
  entries: Map<string, MapEntry>;
  /** The mapping defines a YAML anchor. This is not set on an alias of it. */
  isAnchored?: true;
}
export type StackNode = ScalarNode | ListNode | MapNode;

/**
 * Returns the top-level mapping of each non-empty document. If the file cannot be read, adds the reasons to `problems`
 * and returns an empty list.
 */
export function parseStackFile(file: StackFile, origin: FileOrigin, problems: ProblemCollector): MapNode[] {
  const tool = findEncryptionTool(file.text);
  const start = { file: file.name, line: 1, column: 1 };
  const yaml = tool
    ? problems.add('FILE', start, describeEncryptedStackFile({ path: file.name, tool }))
    : readYaml(file, problems);
  if (!yaml) return [];
  try {
    const builder = new TreeBuilder(yaml, origin, problems);
    const roots = yaml.contents.map((document) => builder.build(document, '', yaml.getPosition(0), 0));
    const nonEmpty = roots.length > 1 ? roots.filter((root) => !isEmpty(root)) : roots;
    const [invalidRoot] = nonEmpty.length === 0 ? roots : nonEmpty.filter(({ kind }) => kind !== 'map');
    if (invalidRoot) problems.add('TYPE', invalidRoot.at, 'a stack file must be a mapping with the key "services"');
    return invalidRoot ? [] : nonEmpty.filter((root) => root.kind === 'map');
  } catch (error) {
    if (!(error instanceof TreeBuildError)) throw error;
    problems.add(error.code, error.at, error.message);
    return [];
  }
}

/** Stops the construction of a tree that is too large, or that cannot be completed. */
class TreeBuildError extends Error {
  readonly code: ProblemCode;
  readonly at: SourcePosition;
  constructor(code: ProblemCode, at: SourcePosition, message: string) {
    super(message);
    this.code = code;
    this.at = at;
  }
}

class TreeBuilder {
  readonly #file: YamlFile;
  readonly #getPosition: (offset: number) => SourcePosition;
  readonly #origin: FileOrigin;
  readonly #problems: ProblemCollector;
  #nodeCount = 0;

  constructor(file: YamlFile, origin: FileOrigin, problems: ProblemCollector) {
    this.#file = file;
    this.#getPosition = file.getPosition;
    this.#origin = origin;
    this.#problems = problems;
  }

  build(node: unknown, path: string, fallback: SourcePosition, depth: number): StackNode {
    const at = this.#findPosition(node) ?? fallback;
    if (++this.#nodeCount > limits.stack_file_nodes_max) {
      throw new TreeBuildError('LIMIT', at, TOO_MANY_VALUES);
    }
    if (depth > limits.stack_file_depth_max) {
      throw new TreeBuildError(
        'LIMIT',
        at,
        `nested deeper than ${limits.stack_file_depth_max}: does an alias contain itself?`,
      );
    }
    if (isAlias(node)) {
      return this.build(this.#resolveAlias(node, at), path, at, depth + 1);
    }
    const base = { at, path, origin: this.#origin, ...getMergeTag(node) };
    if (isMap(node)) return { kind: 'map', ...base, entries: this.#buildEntries(node, path, depth) };
    if (isSeq(node)) {
      const items = node.items.map((item, index) => this.build(item, `${path}[${index}]`, at, depth + 1));
      return { kind: 'list', ...base, items };
    }
    return this.#buildScalar(node, base);
  }

  #resolveAlias(alias: Alias, at: SourcePosition): unknown {
    const node = this.#file.anchored.get(alias);
    if (!node) throw new TreeBuildError('YAML', at, `there is no anchor "${alias.source}" before this alias`);
    return node;
  }

  #buildScalar(node: unknown, base: NodeBase): ScalarNode {
    const { at } = base;
    if (!isScalar(node)) return { kind: 'scalar', ...base, value: null, dollars: [] };
    const untagged = node.type === YamlScalar.PLAIN && (node.tag === undefined || base.tag !== undefined);
    const value = untagged ? parsePlainScalar(node.source ?? '') : (node.value ?? null);
    if (!isScalarValue(value))
      throw new TreeBuildError('TYPE', at, `a value of type ${node.tag} has no place in a stack file`);
    return {
      kind: 'scalar',
      ...base,
      at: value === null ? at : (this.#findPosition(node) ?? at),
      value,
      dollars: this.#findDollarSigns(node),
    };
  }

  #findDollarSigns(node: YamlScalar): SourcePosition[] {
    const [start, end] = node.range ?? [0, 0];
    const source = this.#file.text.slice(start, end);
    const positions: SourcePosition[] = [];
    for (let index = source.indexOf('$'); index !== -1; index = source.indexOf('$', index + 1))
      positions.push(this.#getPosition(start + index));
    return positions;
  }

  /**
   * The mapping's own keys take precedence over merged ones. If several mappings are merged, the first one takes
   * precedence (YAML 1.1, type/merge).
   */
  #buildEntries(map: YAMLMap, path: string, depth: number): Map<string, MapEntry> {
    const entries = new Map<string, MapEntry>();
    const merged: MapEntry[] = [];
    let merges = 0;
    for (const pair of map.items) {
      const key = this.#readKey(pair);
      const keyAt = this.#findPosition(pair.key) ?? this.#findPosition(map) ?? this.#getPosition(0);
      const isMerge = key === '<<' && isScalar(pair.key) && pair.key.type === YamlScalar.PLAIN;
      if (key !== undefined && (isMerge ? merges++ > 0 : entries.has(key))) {
        const hint = isMerge ? ': write "<<: [*a, *b]" to merge several mappings' : ': keys must be unique';
        this.#problems.add('DUPLICATE_KEY', keyAt, `this key is already in the mapping${hint}`);
      }
      if (isMerge) {
        for (const entry of this.#buildMergedEntries(pair.value, path, keyAt, depth)) merged.push(entry);
        continue;
      }
      if (key === undefined || key === '__proto__') {
        this.#problems.add('TYPE', keyAt, key === undefined ? 'a key must be text' : 'a key cannot be "__proto__"');
        continue;
      }
      const value = this.build(pair.value, path === '' ? key : `${path}.${key}`, keyAt, depth + 1);
      if (value.kind === 'map' && isMap(pair.value) && pair.value.anchor) value.isAnchored = true;
      entries.set(key, { key, keyAt, value: isEmpty(value) ? { ...value, at: keyAt } : value });
    }
    for (const entry of merged) if (!entries.has(entry.key)) entries.set(entry.key, entry);
    return entries;
  }

  #buildMergedEntries(value: unknown, path: string, keyAt: SourcePosition, depth: number): MapEntry[] {
    const node = this.build(value, path, keyAt, depth + 1);
    const sources = node.kind === 'list' ? node.items : [node];
    return sources.flatMap((source) => {
      if (source.kind === 'map') return [...this.#rebase(source, path)];
      this.#problems.add('TYPE', keyAt, 'a merge key (<<) takes a mapping or a list of mappings');
      return [];
    });
  }

  /**
   * Corrects the paths of merged entries. The entries from a list of mappings were built under "path[0]", but belong to
   * `path`.
   */
  #rebase(source: MapNode, path: string): Iterable<MapEntry> {
    if (source.path === path) return source.entries.values();
    const move = (node: StackNode): StackNode => {
      const moved = { ...node, path: path + node.path.slice(source.path.length) };
      if (moved.kind === 'list') return { ...moved, items: moved.items.map(move) };
      if (moved.kind === 'scalar') return moved;
      return { ...moved, entries: new Map([...moved.entries].map(([k, e]) => [k, { ...e, value: move(e.value) }])) };
    };
    return [...source.entries.values()].map((entry) => ({ ...entry, value: move(entry.value) }));
  }

  #readKey({ key }: Pair): string | undefined {
    const node = isAlias(key) ? this.#file.anchored.get(key) : key;
    if (!isScalar(node)) return undefined;
    return node.type === YamlScalar.PLAIN ? node.source : String(node.value);
  }

  #findPosition(node: unknown): SourcePosition | undefined {
    const range = isMap(node) || isSeq(node) || isScalar(node) || isAlias(node) ? node.range : undefined;
    return range ? this.#getPosition(range[0]) : undefined;
  }
}

function getMergeTag(node: unknown): { tag?: MergeTag } {
  const tagText = isMap(node) || isSeq(node) || isScalar(node) ? node.tag : undefined;
  const tag = mergeTags.find((name) => tagText === `!${name}`);
  return tag ? { tag } : {};
}

/**
 * Replaces each value in the node by the result of `change`, or removes it if that is undefined. Returns the node
 * itself if nothing changes, as in most trees: copying every node would double the time for thousands of keys.
 */
export function mapChildren(
  node: MapNode | ListNode,
  change: (value: StackNode, key: string | number) => StackNode | undefined,
): MapNode | ListNode {
  if (node.kind === 'list') {
    const items = node.items.map(change);
    if (items.every((item, index) => item === node.items[index])) return node;
    return { ...node, items: items.filter((item) => item !== undefined) };
  }
  let entries: Map<string, MapEntry> | undefined;
  for (const [key, entry] of node.entries) {
    const value = change(entry.value, key);
    if (value === entry.value) continue;
    entries ??= new Map(node.entries);
    if (value) entries.set(key, { ...entry, value });
    else entries.delete(key);
  }
  return entries ? { ...node, entries } : node;
}

function isEmpty(node: StackNode): boolean {
  return node.kind === 'scalar' && node.value === null;
}

function isScalarValue(value: unknown): value is ScalarValue {
  return value === null || ['string', 'number', 'boolean', 'bigint'].includes(typeof value);
}

/** Converts the tree to plain values, for extension fields. */
export function toPlainValue(node: StackNode): unknown {
  if (node.kind === 'scalar') return node.value;
  if (node.kind === 'list') return node.items.map(toPlainValue);
  return Object.fromEntries([...node.entries.values()].map(({ key, value }) => [key, toPlainValue(value)]));
}

/**
 * Builds the tree of a stack: reads its files, replaces variables, resolves `extends` and `include` (Compose
 * Specification) and merges the files. The values of each file keep the folder and the variables of that file.
 */
import { dirname, isAbsolute, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { isStackPolicy } from '../schema/stack-backup.js';
import { ExpansionBudget } from '../../model/variables/values.js';
import { addEnvFiles, remoteFile, shownPath } from '../variables/env-files.js';
import { Extender, type OpenServices } from './extends.js';
import { interpolateTree } from '../variables/interpolate.js';
import { Sections } from './include.js';
import { mergeFiles } from './merge.js';
import type { Environment, Origin, Variables } from '../origin.js';
import { parseStackFile, type MapEntry, type MapNode, type StackNode } from '../yaml/parse.js';
import { cannotRead, type Position, type Problems, type StackFile } from '../problems.js';
import { isEmptyScalar, missing, text, warnAt, type ReadContext } from '../schema/read.js';
import { includeKeys } from '../schema/reuse.js';

/** A file, or one document of it, with variables that are not replaced yet. */
export interface ParsedFile {
  name: string;
  tree: MapNode;
  /** Whether the file has several YAML documents. Each document is treated like a file. */
  isPart: boolean;
}

export class ModelReader {
  /** Every file that was read, including extended and included files. Errors quote their lines. */
  readonly files: StackFile[] = [];
  /** Variables without a value or a default, each with the position of its first use. */
  readonly unset = new Map<string, Position>();
  /** Extended files, by path. */
  readonly #opened = new Memory<Extender>();
  /** Included trees, by their files and folder. The same files may be included in several places. */
  readonly #imported = new Memory<MapNode>();
  /** Variables of included files, by their env files. */
  readonly #variables = new Memory<Variables>();
  readonly #budget = new ExpansionBudget();
  readonly #context: ReadContext;
  readonly #problems: Problems;

  constructor(context: ReadContext) {
    this.#context = context;
    this.#problems = context.problems;
  }

  /** Parses files. Reports a problem for a file that is not valid YAML, and leaves it out. */
  parse(files: readonly StackFile[], origin: Origin): ParsedFile[] {
    return files.flatMap((file) => {
      this.files.push(file);
      const trees = parseStackFile(file, origin, this.#problems);
      return trees.map((tree) => ({ name: file.name, tree, isPart: trees.length > 1 }));
    });
  }

  /**
   * Merges the files. `includeChain`: the absolute paths of the files that have included these files, to detect cycles.
   */
  read(files: readonly ParsedFile[], including: readonly string[] = []): MapNode | undefined {
    // Each file is first combined with its own includes, so that its services can extend included services, and a later
    // file can change them. `!reset` and `!override` remove earlier includes.
    const lastReset = files.findLastIndex(({ tree }) => tree.entries.get('include')?.value.tag !== undefined);
    const [first, ...others] = files.map((file, index) => {
      const tree = this.#interpolated(file.tree);
      return this.#extended(index < lastReset ? without(tree, 'include') : this.#included(tree, including), file);
    });
    return first && others.reduce(mergeFiles, first);
  }

  #interpolated(tree: MapNode): MapNode {
    const { problems, warnings, stored, skipInterpolation } = this.#context;
    return skipInterpolation
      ? tree
      : interpolateTree(tree, { problems, warnings, stored, unset: this.unset, budget: this.#budget });
  }

  /** Reads a file that `node` refers to. Reports a problem if that fails. */
  #file(path: string, node: StackNode): StackFile | undefined {
    const name = shownPath(path);
    try {
      return { name, text: this.#context.readFile(path) };
    } catch (error) {
      return this.#problems.add('FILE', node.at, `${node.path}: ${cannotRead(name, error)}`);
    }
  }

  // ------------------------------------------------------------------------------------------------------ extends

  #extended(tree: MapNode, { name: file, isPart }: ParsedFile): MapNode {
    const services = tree.entries.get('services');
    if (services?.value.kind !== 'map') return tree;
    const here = isPart ? 'this YAML document' : 'this file';
    const extender = new Extender(services.value, file, here, this.#open, this.#context);
    const entries = [...services.value.entries].map(([name, entry]): [string, MapEntry] => {
      return [name, { ...entry, value: extender.service(name) ?? entry.value }];
    });
    return withEntry(tree, { ...services, value: { ...services.value, entries: new Map(entries) } });
  }

  /** An extended file has its own folder, but uses the variables of the file that refers to it. */
  readonly #open: OpenServices = (path, node) => {
    const { env } = node.origin;
    const known = this.#opened.get(env, path);
    if (known) return known;
    const file = this.#file(path, node);
    const parsed = file ? this.parse([file], { ...node.origin, folder: dirname(path) }) : [];
    const [first, ...others] = parsed.map(({ tree }) => this.#interpolated(tree));
    const tree = first && others.reduce(mergeFiles, first);
    const services = tree?.entries.get('services')?.value;
    if (!tree) return undefined;
    const own = services?.kind === 'map' ? services : { ...tree, entries: new Map() };
    const extender = new Extender(own, path, 'this file', this.#open, this.#context);
    this.#opened.set(env, path, extender);
    return extender;
  };

  // ------------------------------------------------------------------------------------------------------ include

  #included(tree: MapNode, including: readonly string[]): MapNode {
    const include = tree.entries.get('include')?.value;
    if (!include) return tree;
    const sections = new Sections(without(tree, 'include'), this.#context.warnings);
    if (include.kind !== 'list' && !isEmptyScalar(include)) {
      this.#problems.add('TYPE', include.at, 'include must be a list');
    }
    for (const item of include.kind === 'list' ? include.items : []) {
      const imported = this.#import(item, including);
      if (imported) sections.add(imported);
      const backup = imported?.entries.get('x-backup');
      if (backup && isStackPolicy(backup.value))
        warnAt(
          backup.keyAt,
          this.#context,
          '"x-backup" has no effect in an included file: only that of the main file backs up the stack',
        );
    }
    return sections.tree;
  }

  #import(item: StackNode, including: readonly string[]): MapNode | undefined {
    const long = item.kind === 'map' ? includeKeys(item, this.#context) : { path: [text(item, this.#context) ?? ''] };
    const { folder } = item.origin;
    const remote = long?.path?.map((path) => remoteFile(path, folder, this.#context)).find((why) => why !== undefined);
    if (remote !== undefined) return this.#problems.add('FILE', item.at, `${item.path}: ${remote}`);
    const paths = (long?.path ?? []).map((path) => from(folder, path));
    const [main] = paths;
    if (!long || main === undefined || paths.includes(folder)) {
      return missing(item, this.#context, ['path'], '"path" must be given');
    }
    if (including.length >= limits.stack_file_depth_max) {
      const message = `${item.path}: files include each other more than ${limits.stack_file_depth_max} deep`;
      return this.#problems.add('LIMIT', item.at, message);
    }
    if (including.includes(main)) {
      return this.#problems.add(
        'CYCLE',
        item.at,
        `${item.path}: ${main} includes itself: ${[...including, main].join(' > ')}`,
      );
    }
    const directory = long.project_directory === undefined ? dirname(main) : from(folder, long.project_directory);
    const envFiles = long.env_file?.map((path) => from(folder, path)) ?? this.#defaultEnvFile(directory);
    const variables = this.#withEnvFiles(item.origin, envFiles, item);
    const key = JSON.stringify([directory, ...paths]);
    const known = this.#imported.get(variables.env, key);
    if (known) return known;
    const files = paths.map((path) => this.#file(path, item)).filter((file) => file !== undefined);
    const parsed = this.parse(files, {
      ...item.origin,
      folder: directory,
      env: variables.env,
      remarks: variables.remarks,
    });
    const tree = this.read(parsed, [...including, main]);
    if (tree) this.#imported.set(variables.env, key, tree);
    return tree;
  }

  #defaultEnvFile(folder: string): string[] {
    const path = join(folder, '.env');
    return this.#context.fileExists(path) ? [path] : [];
  }

  #withEnvFiles(base: Variables, paths: readonly string[], node: StackNode): Variables {
    const key = JSON.stringify(paths);
    const known = this.#variables.get(base.env, key);
    if (known) return known;
    const files = paths.filter((path) => path !== '/dev/null').map((path) => this.#file(path, node));
    const variables = addEnvFiles(
      base,
      files.filter((file) => file !== undefined),
      this.#context.warnings,
    );
    this.#variables.set(base.env, key, variables);
    return variables;
  }
}

/** Caches results that depend on files and on variables. */
class Memory<T> {
  readonly #known = new Map<Environment, Map<string, T>>();

  get(env: Environment, key: string): T | undefined {
    return this.#known.get(env)?.get(key);
  }
  set(env: Environment, key: string, value: T): void {
    const known = this.#known.get(env) ?? new Map<string, T>();
    this.#known.set(env, known.set(key, value));
  }
}

function from(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

function without(tree: MapNode, key: string): MapNode {
  const entries = new Map(tree.entries);
  entries.delete(key);
  return { ...tree, entries };
}

function withEntry(tree: MapNode, entry: MapEntry): MapNode {
  return { ...tree, entries: new Map(tree.entries).set(entry.key, entry) };
}

/**
 * Builds the single YAML tree that describes a stack: reads its files, replaces variables, resolves `extends` and
 * `include` (Compose Specification) and merges the files. Each value remembers the folder and the variables of the file
 * that it came from (its `origin`), for resolving relative paths later.
 */
import { dirname, isAbsolute, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { createWarning } from '../../model/warnings/warning.js';
import { isStackPolicy } from '../schema/stack-backup.js';
import { ExpansionBudget } from '../../model/variables/values.js';
import { addEnvFiles, findRemoteFileProblem, toDisplayPath } from '../variables/env-files.js';
import { ExtendsResolver, type OpenExtendedFile } from './extends.js';
import { interpolateTree } from '../variables/interpolate.js';
import { IncludeMerger } from './include.js';
import { mergeFiles } from './merge.js';
import type { Environment, FileOrigin, VariableScope } from '../origin.js';
import { parseStackFile, type MapEntry, type MapNode, type StackNode } from '../yaml/parse.js';
import { describeReadError, type SourcePosition, type ProblemCollector, type StackFile } from '../problems.js';
import { isEmptyScalar, reportMissing, text, warnAt, type ReadContext } from '../schema/read.js';
import { includeKeys } from '../schema/reuse.js';

/** A file, or one document of it, with variables that are not replaced yet. */
export interface ParsedFile {
  name: string;
  tree: MapNode;
  /** Whether the file has several YAML documents. Each document is treated like a file. */
  isPart: boolean;
}

export class StackTreeReader {
  /** Every file that was read, including extended and included files. Errors quote their lines. */
  readonly files: StackFile[] = [];
  /** Variables without a value or a default, each with the position of its first use. */
  readonly unset = new Map<string, SourcePosition>();
  /** Extended files, by path. */
  readonly #extendedFiles = new ResultCache<ExtendsResolver>();
  /** Included trees, by their files and folder. The same files may be included in several places. */
  readonly #includedTrees = new ResultCache<MapNode>();
  /** Variables of included files, by their env files. */
  readonly #includeVariables = new ResultCache<VariableScope>();
  /** Limits how much the replacement of variables may expand the files. */
  readonly #budget = new ExpansionBudget();
  readonly #context: ReadContext;
  readonly #problems: ProblemCollector;

  constructor(context: ReadContext) {
    this.#context = context;
    this.#problems = context.problems;
  }

  /** Parses files. Reports a problem for a file that is not valid YAML, and leaves it out. */
  parse(files: readonly StackFile[], origin: FileOrigin): ParsedFile[] {
    return files.flatMap((file) => {
      this.files.push(file);
      const trees = parseStackFile(file, origin, this.#problems);
      return trees.map((tree) => ({ name: file.name, tree, isPart: trees.length > 1 }));
    });
  }

  /**
   * Merges the files. `includeChain`: the absolute paths of the files that have included these files, to detect cycles.
   */
  read(files: readonly ParsedFile[], includeChain: readonly string[] = []): MapNode | undefined {
    // Each file is first combined with its own includes, so that its services can extend included services, and a later
    // file can change them. `!reset` and `!override` remove earlier includes.
    const lastReset = files.findLastIndex(({ tree }) => tree.entries.get('include')?.value.tag !== undefined);
    const [first, ...others] = files.map((file, index) => {
      const tree = this.#interpolate(file.tree);
      return this.#resolveExtends(
        index < lastReset ? withoutKey(tree, 'include') : this.#resolveIncludes(tree, includeChain),
        file,
      );
    });
    return first && others.reduce(mergeFiles, first);
  }

  /** Replaces the variables. `stored` are the variables that the cluster stores for the stack. */
  #interpolate(tree: MapNode): MapNode {
    const { problems, warnings, stored, skipInterpolation } = this.#context;
    return skipInterpolation
      ? tree
      : interpolateTree(tree, { problems, warnings, stored, unset: this.unset, budget: this.#budget });
  }

  /** Reads a file that `node` refers to. Reports a problem if that fails. */
  #readFile(path: string, node: StackNode): StackFile | undefined {
    const name = toDisplayPath(path);
    try {
      return { name, text: this.#context.readFile(path) };
    } catch (error) {
      return this.#problems.add('FILE', node.at, `${node.path}: ${describeReadError(name, error)}`);
    }
  }

  // ------------------------------------------------------------------------------------------------------ extends

  #resolveExtends(tree: MapNode, { name: file, isPart }: ParsedFile): MapNode {
    const services = tree.entries.get('services');
    if (services?.value.kind !== 'map') return tree;
    const displayName = isPart ? 'this YAML document' : 'this file';
    const resolver = new ExtendsResolver(services.value, file, displayName, this.#openExtendedFile, this.#context);
    const entries = [...services.value.entries].map(([name, entry]): [string, MapEntry] => {
      return [name, { ...entry, value: resolver.resolveService(name) ?? entry.value }];
    });
    return withEntry(tree, { ...services, value: { ...services.value, entries: new Map(entries) } });
  }

  /** An extended file has its own folder, but uses the variables of the file that refers to it. */
  readonly #openExtendedFile: OpenExtendedFile = (path, node) => {
    const { env } = node.origin;
    const cached = this.#extendedFiles.get(env, path);
    if (cached) return cached;
    const file = this.#readFile(path, node);
    const parsed = file ? this.parse([file], { ...node.origin, folder: dirname(path) }) : [];
    const [first, ...others] = parsed.map(({ tree }) => this.#interpolate(tree));
    const tree = first && others.reduce(mergeFiles, first);
    const services = tree?.entries.get('services')?.value;
    if (!tree) return undefined;
    const serviceMap = services?.kind === 'map' ? services : { ...tree, entries: new Map() };
    const resolver = new ExtendsResolver(serviceMap, path, 'this file', this.#openExtendedFile, this.#context);
    this.#extendedFiles.set(env, path, resolver);
    return resolver;
  };

  // ------------------------------------------------------------------------------------------------------ include

  #resolveIncludes(tree: MapNode, includeChain: readonly string[]): MapNode {
    const include = tree.entries.get('include')?.value;
    if (!include) return tree;
    const merger = new IncludeMerger(withoutKey(tree, 'include'), this.#context.warnings);
    if (include.kind !== 'list' && !isEmptyScalar(include)) {
      this.#problems.add('TYPE', include.at, 'include must be a list');
    }
    for (const item of include.kind === 'list' ? include.items : []) {
      const included = this.#readInclude(item, includeChain);
      if (included) merger.add(included);
      /** A top-level `x-backup` is the backup policy of the whole stack, unless it is only a YAML template. */
      const backup = included?.entries.get('x-backup');
      if (backup && isStackPolicy(backup.value))
        warnAt(
          backup.keyAt,
          this.#context,
          createWarning(
            'included_backup',
            '"x-backup" has no effect in an included file: only that of the main file backs up the stack',
          ),
        );
    }
    return merger.tree;
  }

  #readInclude(item: StackNode, includeChain: readonly string[]): MapNode | undefined {
    const options =
      item.kind === 'map' ? includeKeys(item, this.#context) : { path: [text(item, this.#context) ?? ''] };
    const { folder } = item.origin;
    const remoteError = options?.path
      ?.map((path) => findRemoteFileProblem(path, folder, this.#context))
      .find((error) => error !== undefined);
    if (remoteError !== undefined) return this.#problems.add('FILE', item.at, `${item.path}: ${remoteError}`);
    const paths = (options?.path ?? []).map((path) => resolvePath(folder, path));
    const [mainFile] = paths;
    if (!options || mainFile === undefined || paths.includes(folder)) {
      return reportMissing(item, this.#context, ['path'], '"path" must be given');
    }
    if (includeChain.length >= limits.stack_file_depth_max) {
      const message = `${item.path}: files include each other more than ${limits.stack_file_depth_max} deep`;
      return this.#problems.add('LIMIT', item.at, message);
    }
    if (includeChain.includes(mainFile)) {
      return this.#problems.add(
        'CYCLE',
        item.at,
        `${item.path}: ${mainFile} includes itself: ${[...includeChain, mainFile].join(' > ')}`,
      );
    }
    const directory =
      options.project_directory === undefined ? dirname(mainFile) : resolvePath(folder, options.project_directory);
    const envFiles = options.env_file?.map((path) => resolvePath(folder, path)) ?? this.#findDefaultEnvFile(directory);
    const variables = this.#withEnvFiles(item.origin, envFiles, item);
    const key = JSON.stringify([directory, ...paths]);
    const cached = this.#includedTrees.get(variables.env, key);
    if (cached) return cached;
    const files = paths.map((path) => this.#readFile(path, item)).filter((file) => file !== undefined);
    const parsed = this.parse(files, {
      ...item.origin,
      folder: directory,
      env: variables.env,
      diagnostics: variables.diagnostics,
    });
    const tree = this.read(parsed, [...includeChain, mainFile]);
    if (tree) this.#includedTrees.set(variables.env, key, tree);
    return tree;
  }

  #findDefaultEnvFile(folder: string): string[] {
    const path = join(folder, '.env');
    return this.#context.fileExists(path) ? [path] : [];
  }

  #withEnvFiles(base: VariableScope, paths: readonly string[], node: StackNode): VariableScope {
    const key = JSON.stringify(paths);
    const cached = this.#includeVariables.get(base.env, key);
    if (cached) return cached;
    const files = paths.filter((path) => path !== '/dev/null').map((path) => this.#readFile(path, node));
    const variables = addEnvFiles(
      base,
      files.filter((file) => file !== undefined),
      this.#context.warnings,
    );
    this.#includeVariables.set(base.env, key, variables);
    return variables;
  }
}

/** Caches results that depend on files and on variables. */
class ResultCache<T> {
  readonly #results = new Map<Environment, Map<string, T>>();

  get(env: Environment, key: string): T | undefined {
    return this.#results.get(env)?.get(key);
  }
  set(env: Environment, key: string, value: T): void {
    const cached = this.#results.get(env) ?? new Map<string, T>();
    this.#results.set(env, cached.set(key, value));
  }
}

function resolvePath(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

function withoutKey(tree: MapNode, key: string): MapNode {
  const entries = new Map(tree.entries);
  entries.delete(key);
  return { ...tree, entries };
}

function withEntry(tree: MapNode, entry: MapEntry): MapNode {
  return { ...tree, entries: new Map(tree.entries).set(entry.key, entry) };
}

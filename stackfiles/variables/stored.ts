/**
 * Lets stack files use the variables that the cluster stores for their stack. A reference to such a variable becomes a
 * placeholder, which a node replaces with the value when it starts a task. Nodes do that only in some settings, such as
 * the environment and the command.
 *
 * In other settings, the value must be inlined now. That works for a plain variable, whose value the client can read. A
 * sealed variable is secret, so it is an error there. A variable's `shape` tells, without revealing the value, whether
 * it is `empty`, one `word` or several `words`.
 */
import { relative, resolve } from 'node:path';
import { splitVariableName } from '../../model/variables/names.js';
import { fillPlaceholders, formatPlaceholder, listPlaceholderNames } from '../../model/variables/placeholders.js';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';
import type { VariableList } from '../../proto/gen/swarm/v1/VariableList.js';
import type { ProblemCollector } from '../problems.js';
import { mapChildren, type StackNode } from '../yaml/parse.js';

/** The path to a value in a stack file. Numbers are list indexes. */
export type KeyPath = readonly (string | number)[];

export const NO_VARIABLES: VariableList = { variables: [], imported_files: [], removed_names: [] };

/** The keys whose values are command lines. `x-pre-deploy` runs as a job before its service is updated. */
const COMMAND_KEYS: readonly unknown[] = ['command', 'entrypoint', 'x-pre-deploy'];

/** An empty value has no placeholder, so that `${NAME:-default}` sees that it is empty. */
export const getPlaceholderText = ({ name, shape }: StoredVariable): string =>
  shape === 'empty' ? '' : formatPlaceholder(name);

/** Whether nodes fill in the placeholders in the value at this path. */
function isFilledByNodes([section, , key, childKey, index]: KeyPath, text: string): boolean {
  if (section !== 'services') return false;
  if (key === 'environment') return typeof childKey === 'string' || /^[^$=]+=/.test(text);
  // The first item of a health check's `test` (CMD, CMD-SHELL) says how the test runs.
  return COMMAND_KEYS.includes(key) || (key === 'healthcheck' && childKey === 'test' && index !== 0);
}

export class StoredVariables {
  /** The names of the sealed variables that the files use where only a plain variable is allowed. */
  readonly misplaced = new Set<string>();
  readonly #byName: ReadonlyMap<string, StoredVariable>;
  readonly importedFiles: readonly string[];
  readonly #folder: string;

  constructor({ variables, imported_files }: VariableList, projectFolder: string) {
    this.#byName = new Map(variables.map((variable) => [variable.name, variable]));
    this.importedFiles = imported_files;
    this.#folder = projectFolder;
  }

  get isEmpty(): boolean {
    return this.#byName.size === 0;
  }
  get(name: string): StoredVariable | undefined {
    return this.#byName.get(name);
  }
  listPlainValues(): Map<string, string> {
    return new Map(
      [...this.#byName.values()].flatMap(({ name, is_plain, value }) => (is_plain ? [[name, value]] : [])),
    );
  }
  listReferenced(text: string): StoredVariable[] {
    return listPlaceholderNames(text).flatMap((name) => this.get(name) ?? []);
  }

  /** Returns an env file's path relative to the folder of the stack files, which is the same in all checkouts. */
  toProjectFile(path: string): string {
    return relative(this.#folder, resolve(this.#folder, path));
  }
  /**
   * Whether the env file has been imported into the cluster (`swarm stack env import`). Such a file is not read, since
   * a developer's own copy has settings that must not reach the cluster.
   */
  isImported(path: string): boolean {
    return this.importedFiles.includes(this.toProjectFile(path));
  }
  /** Returns the placeholders of an env file's stored variables, by their keys. */
  getPlaceholders(file: string): Map<string, string> {
    return new Map(
      [...this.#byName.values()].flatMap((variable) => {
        const { file: variableFile, key } = splitVariableName(variable.name);
        return variableFile === file ? [[key, getPlaceholderText(variable)] as const] : [];
      }),
    );
  }

  withPlainValues(text: string, shouldInline: (variable: StoredVariable) => boolean = () => true): string {
    return fillPlaceholders(text, (name) => {
      const variable = this.get(name);
      return variable?.is_plain && shouldInline(variable) ? variable.value : undefined;
    });
  }

  /**
   * Inlines the plain values that the value at this path needs now. Where nodes fill in values, plain variables stay
   * placeholders too, so that they can change without the files.
   */
  inlineAt(keys: KeyPath, text: string): string {
    if (!isFilledByNodes(keys, text)) return this.withPlainValues(text);
    /**
     * A path of three keys, such as services.web.command, is a command that is written as one string. It is split into
     * arguments before it reaches a node, so a value with several words must be inlined now.
     */
    const isSplitIntoWords = keys.length === 3;
    return this.withPlainValues(text, ({ shape }) => isSplitIntoWords && shape === 'words');
  }

  /**
   * Inlines all plain values, for a setting that nodes do not fill in. Reports a problem if the text has a sealed
   * variable.
   */
  resolveLiteral(text: string, { at, path }: Pick<StackNode, 'at' | 'path'>, problems: ProblemCollector): string {
    const filled = this.withPlainValues(text);
    for (const { name } of this.listReferenced(filled)) {
      this.misplaced.add(name);
      problems.add(
        'VARIABLE',
        at,
        `${path}: ${name} is sealed, so it can only be in environment, command, entrypoint, healthcheck.test, and the secrets and configs of tasks. If it is no password, store it with "swarm stack env set --plain"`,
      );
    }
    return filled;
  }

  /**
   * Reports each value of the tree that has a sealed variable where nodes do not fill it in, and marks it as refused.
   * Skips keys without effect: top-level `x-` keys except `x-backup` (the stack's backup policy), and `build` unless
   * images are built (`toBuild`). Also skips the `content` of secrets and configs, where sealed variables are allowed.
   */
  checkSealedUses<Node extends StackNode>(
    node: Node,
    options: { problems: ProblemCollector; toBuild: boolean },
    keys?: KeyPath,
  ): Node;
  checkSealedUses(
    node: StackNode,
    options: { problems: ProblemCollector; toBuild: boolean },
    keys: KeyPath = [],
  ): StackNode {
    const [section = '', , key] = keys;
    const hasNoEffect = /^x-(?!backup$)/.test(String(section)) || (key === 'build' && !options.toBuild);
    if (this.isEmpty || hasNoEffect || key === 'content') return node;
    if (node.kind !== 'scalar')
      return mapChildren(node, (child, childKey) => this.checkSealedUses(child, options, [...keys, childKey]));
    const text = String(node.value);
    if (this.listReferenced(text).length === 0 || isFilledByNodes(keys, text)) return node;
    return { ...node, value: this.resolveLiteral(text, node, options.problems), refused: true };
  }
}

/** Collects and formats the mistakes found in stack files, each with its file, line and column. */
import { hasCode, getErrorMessage, SwarmError } from '../lib/errors.js';
import type { Warning } from '../model/warnings/warning.js';
import { escapeInvisible } from './visible.js';

/** A position in a stack file. Lines and columns count from 1. */
export interface SourcePosition {
  file: string;
  line: number;
  column: number;
}

/** The kinds of mistakes a stack file can have. */
export type ProblemCode =
  | 'YAML' // cannot be read as YAML
  | 'DUPLICATE_KEY' // a key occurs twice in a mapping
  | 'UNKNOWN_KEY' // no such key
  | 'UNSUPPORTED' // a key or value that Docker knows and we cannot express
  | 'FORBIDDEN' // a key that Docker refuses in a stack
  | 'TYPE' // the wrong type, such as a mapping instead of a list
  | 'VALUE' // the right type, but an invalid value
  | 'MISSING' // something required is missing
  | 'REFERENCE' // refers to something that is not defined
  | 'CYCLE' // extends or includes itself
  | 'VARIABLE' // interpolation: bad syntax, or a required variable without a value
  | 'ENV_FILE' // an env_file that cannot be read or understood
  | 'FILE' // another file that cannot be read
  | 'LIMIT'; // larger than lib/limits/files.ts allows

/** One mistake in a stack file, with its position. */
export interface StackFileProblem extends SourcePosition {
  code: ProblemCode;
  message: string;
}

export interface StackFile {
  /** The file's name as the user gave it, for error messages. */
  name: string;
  text: string;
}

/**
 * Lines up to this length are shown in full. Longer lines, such as JSON, are cut to CONTEXT_CHARS characters before and
 * after the problem.
 */
const LINE_LENGTH_MAX = 240;
const CONTEXT_CHARS = 60;

/** Maximum number of reported problems per file. The others are only counted. */
const PROBLEMS_PER_FILE_MAX = 20;

/** The stack cannot be deployed. The message lists the problems in the order of the files. */
export class StackFileError extends SwarmError {
  /** All problems, including those that the message leaves out. */
  readonly problems: readonly StackFileProblem[];
  /** Warnings that may explain the problems, one per line, such as variables without a value. */
  readonly warnings: readonly Warning[];
  readonly #files: readonly StackFile[];

  constructor(problems: readonly StackFileProblem[], files: readonly StackFile[], warnings: readonly Warning[]) {
    super('STACK_FILE_INVALID', summarizeProblems(problems, formatProblem).join('\n'));
    this.problems = problems;
    this.warnings = warnings;
    this.#files = files;
  }

  /** Formats the problems, each with its source line and a caret under the position. */
  format(): string {
    return summarizeProblems(this.problems, (problem) => formatProblem(problem) + this.#formatSourceLine(problem)).join(
      '\n\n',
    );
  }

  #formatSourceLine({ file, line, column }: StackFileProblem): string {
    const lines = this.#files.find(({ name }) => name === file)?.text.split(/\r?\n/);
    const fullLine = lines?.[line - 1];
    if (fullLine === undefined) return '';
    const gutter = String(line);
    const start = fullLine.length > LINE_LENGTH_MAX ? Math.max(0, column - 1 - CONTEXT_CHARS) : 0;
    const text = fullLine.length > LINE_LENGTH_MAX ? fullLine.slice(start, column - 1 + CONTEXT_CHARS) : fullLine;
    // Tabs are kept in the caret's line, so that the caret is in the right column on any terminal.
    const indent = escapeInvisible(text.slice(0, column - 1 - start)).replace(/[^\t]/g, ' ');
    return `\n  ${gutter} | ${escapeInvisible(text)}\n  ${' '.repeat(gutter.length)} | ${indent}^`;
  }
}

/**
 * Formats the first problems of each file. Problems that differ only in the name of the service or the index of the
 * item are combined.
 */
function summarizeProblems(
  problems: readonly StackFileProblem[],
  format: (problem: StackFileProblem) => string,
): string[] {
  const groups = new Map<string, { first: StackFileProblem; count: number }>();
  for (const problem of problems) {
    const key = `${problem.file} ${problem.message.replace(/^(\w+)\.[\w.-]*?(?=[.:[ ])/, '$1').replace(/\[\d+\]/g, '[]')}`;
    const group = groups.get(key);
    if (group) group.count++;
    else groups.set(key, { first: problem, count: 1 });
  }
  const files = new Map<string, { lines: string[]; omitted: number }>();
  for (const { first, count } of groups.values()) {
    const file = files.get(first.file) ?? { lines: [], omitted: 0 };
    files.set(first.file, file);
    const message = count > 1 ? `${first.message} (and ${count - 1} more like this)` : first.message;
    if (file.lines.length < PROBLEMS_PER_FILE_MAX) file.lines.push(format({ ...first, message }));
    else file.omitted += count;
  }
  return [...files].flatMap(([name, { lines, omitted }]) =>
    omitted > 0 ? [...lines, `${name}: ${omitted} more problems`] : lines,
  );
}

export function formatProblem({ file, line, column, message }: StackFileProblem): string {
  return `${file}:${line}:${column}: ${message}`;
}

/** Returns the message for a file that cannot be read. A FILE_UNREADABLE error already has a complete message. */
export function describeReadError(path: string, error: unknown): string {
  return hasCode(error, 'FILE_UNREADABLE') ? getErrorMessage(error) : `cannot read ${path}: ${getErrorMessage(error)}`;
}

/** Collects problems, so that the user sees all of them at once. */
export class ProblemCollector {
  readonly #problems = new Map<string, StackFileProblem>();

  /** Adds a problem. Duplicates are ignored, since a value with a YAML anchor is read again at every alias. */
  add(code: ProblemCode, { file, line, column }: SourcePosition, message: string): undefined {
    const problem: StackFileProblem = { code, file, line, column, message: escapeInvisible(message) };
    const key = formatProblem(problem);
    if (!this.#problems.has(key)) this.#problems.set(key, problem);
  }

  /** Whether all problems have one of these codes. */
  hasOnlyCodes(...codes: readonly ProblemCode[]): boolean {
    return [...this.#problems.values()].every(({ code }) => codes.includes(code));
  }

  /**
   * Returns all problems, in the order of these files and of their lines. Those of env files come first, since missing
   * variables cause other problems.
   */
  listSorted(files: readonly StackFile[]): StackFileProblem[] {
    const order = new Map(files.map(({ name }, index) => [name, index]));
    const rank = ({ file }: StackFileProblem): number => order.get(file) ?? -1;
    return [...this.#problems.values()].sort((a, b) => rank(a) - rank(b) || a.line - b.line || a.column - b.column);
  }

  /** Throws an error with all problems, if there are any. */
  throwIfAny(files: readonly StackFile[]): void {
    if (this.#problems.size > 0) throw new StackFileError(this.listSorted(files), files, []);
  }
}

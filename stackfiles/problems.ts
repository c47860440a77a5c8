/** Collects and formats the mistakes found in stack files, each with its file, line and column. */
import { hasCode, messageOf, SwarmError } from '../lib/errors.js';
import { visible } from './visible.js';

/** A position in a stack file. Lines and columns count from 1. */
export interface Position {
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
export interface Problem extends Position {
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
const LINE_WHOLE = 240;
const LINE_AROUND = 60;

/** Maximum number of reported problems per file. The others are only counted. */
const TOLD_MAX = 20;

/** The stack cannot be deployed. The message lists the problems in the order of the files. */
export class StackFileError extends SwarmError {
  /** All problems, including those that the message leaves out. */
  readonly problems: readonly Problem[];
  /** Warnings that may explain the problems, one per line, such as variables without a value. */
  readonly warnings: readonly string[];
  readonly #files: readonly StackFile[];

  constructor(problems: readonly Problem[], files: readonly StackFile[], warnings: readonly string[]) {
    super('STACK_FILE_INVALID', tell(problems, formatProblem).join('\n'));
    this.problems = problems;
    this.warnings = warnings;
    this.#files = files;
  }

  /** Formats the problems, each with its source line and a caret under the position. */
  format(): string {
    return tell(this.problems, (problem) => formatProblem(problem) + this.#frame(problem)).join('\n\n');
  }

  #frame({ file, line, column }: Problem): string {
    const lines = this.#files.find(({ name }) => name === file)?.text.split(/\r?\n/);
    const whole = lines?.[line - 1];
    if (whole === undefined) return '';
    const gutter = String(line);
    const from = whole.length > LINE_WHOLE ? Math.max(0, column - 1 - LINE_AROUND) : 0;
    const text = whole.length > LINE_WHOLE ? whole.slice(from, column - 1 + LINE_AROUND) : whole;
    // Tabs are kept in the caret's line, so that the caret is in the right column on any terminal.
    const indent = visible(text.slice(0, column - 1 - from)).replace(/[^\t]/g, ' ');
    return `\n  ${gutter} | ${visible(text)}\n  ${' '.repeat(gutter.length)} | ${indent}^`;
  }
}

/**
 * Formats the first problems of each file. Problems that differ only in the name of the service or the index of the
 * item are combined.
 */
function tell(problems: readonly Problem[], format: (problem: Problem) => string): string[] {
  const groups = new Map<string, { first: Problem; count: number }>();
  for (const problem of problems) {
    const key = `${problem.file} ${problem.message.replace(/^(\w+)\.[\w.-]*?(?=[.:[ ])/, '$1').replace(/\[\d+\]/g, '[]')}`;
    const group = groups.get(key);
    if (group) group.count++;
    else groups.set(key, { first: problem, count: 1 });
  }
  const files = new Map<string, { told: string[]; more: number }>();
  for (const { first, count } of groups.values()) {
    const file = files.get(first.file) ?? { told: [], more: 0 };
    files.set(first.file, file);
    const message = count > 1 ? `${first.message} (and ${count - 1} more like this)` : first.message;
    if (file.told.length < TOLD_MAX) file.told.push(format({ ...first, message }));
    else file.more += count;
  }
  return [...files].flatMap(([name, { told, more }]) =>
    more > 0 ? [...told, `${name}: ${more} more problems`] : told,
  );
}

export function formatProblem({ file, line, column, message }: Problem): string {
  return `${file}:${line}:${column}: ${message}`;
}

/** Returns the message for a file that cannot be read. A FILE_UNREADABLE error already has a complete message. */
export function cannotRead(path: string, error: unknown): string {
  return hasCode(error, 'FILE_UNREADABLE') ? messageOf(error) : `cannot read ${path}: ${messageOf(error)}`;
}

/** Collects problems, so that the user sees all of them at once. */
export class Problems {
  readonly #found = new Map<string, Problem>();

  /** Adds a problem. Duplicates are ignored, since a value with a YAML anchor is read again at every alias. */
  add(code: ProblemCode, { file, line, column }: Position, message: string): undefined {
    const problem: Problem = { code, file, line, column, message: visible(message) };
    const key = formatProblem(problem);
    if (!this.#found.has(key)) this.#found.set(key, problem);
  }

  /** Whether all problems have one of these codes. */
  areOnly(...codes: readonly ProblemCode[]): boolean {
    return [...this.#found.values()].every(({ code }) => codes.includes(code));
  }

  /** Returns all problems, in the order of these files and of their lines. */
  inOrder(files: readonly StackFile[]): Problem[] {
    const order = new Map(files.map(({ name }, index) => [name, index]));
    const rank = ({ file }: Problem): number => order.get(file) ?? files.length;
    return [...this.#found.values()].sort((a, b) => rank(a) - rank(b) || a.line - b.line || a.column - b.column);
  }

  /** Throws an error with all problems, if there are any. */
  throwIfAny(files: readonly StackFile[]): void {
    if (this.#found.size > 0) throw new StackFileError(this.inOrder(files), files, []);
  }
}

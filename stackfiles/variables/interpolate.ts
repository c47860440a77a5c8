/**
 * Interpolates variables in stack files: $NAME, ${NAME} and, in braces, a default (- :-), a required value (? :?) and a
 * replacement (+ :+). The operators with a colon treat an empty value as unset. The word after the operator may contain
 * variables too. `$$` is a literal dollar sign. So is a `$` without a name or brace after it, and a `$` in a password
 * hash. Docker reference: Compose file, "Interpolation".
 */
import { limits } from '../../lib/limits.js';
import { EXPANSION_EXCEEDED_MESSAGE, ExpansionBudget } from '../../model/variables/values.js';
import type { Warning } from '../../model/warnings/warning.js';
import { createVariableLookup, type VariableLookup } from '../origin.js';
import { mapChildren, type ScalarNode, type StackNode } from '../yaml/parse.js';
import type { SourcePosition, ProblemCollector } from '../problems.js';
import type { StoredVariables } from './stored.js';
import { type KeyPath } from './stored.js';

export type InterpolationResult =
  | { text: string; unset: string[] }
  /** `at`: which of the text's `$` signs caused the error, counted from 0. */
  | { error: string; at: number };

class InterpolationError extends Error {
  readonly offset: number;
  constructor(offset: number, message: string) {
    super(message);
    this.offset = offset;
  }
}

const NAME_PATTERN = /[_a-zA-Z][_a-zA-Z0-9]*/y;
const OPERATOR_PATTERN = /:?[-?+]/y;
/** Matches a password hash, such as "$2y$05$abc" or "$apr1$x$abc". Its parts are not meant as variables. */
const PASSWORD_HASH_PATTERN = /\$(?:\d[a-z]?|apr1|argon2(?:id|i|d))\$(?:[./\w=,+-]|\$(?![{$]))*/y;

/**
 * Replaces the variables of `text`. `unset` lists names without a value or a default, which are replaced by nothing.
 */
export function interpolate(text: string, lookup: VariableLookup, budget = new ExpansionBudget()): InterpolationResult {
  const unset: string[] = [];
  try {
    const source = { text, closed: findClosedBraces(text), budget };
    return { text: new TemplateExpander(source, lookup, unset, 0).expand(0, '').value, unset };
  } catch (error) {
    if (!(error instanceof InterpolationError)) throw error;
    return { error: error.message, at: text.slice(0, error.offset).split('$').length - 1 };
  }
}

interface TemplateSource {
  text: string;
  /** The indexes of the opening braces that have a closing one. */
  closed: ReadonlySet<number>;
  /** Limits the total size of the expanded text. */
  budget: ExpansionBudget;
}

/** Returns the indexes of the opening braces that have a closing one. */
function findClosedBraces(text: string): ReadonlySet<number> {
  const closed = new Set<number>();
  const open: number[] = [];
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    const opening = brace === '}' ? open.pop() : undefined;
    if (opening !== undefined) closed.add(opening);
    if (brace === '{') open.push(index);
  }
  return closed;
}

class TemplateExpander {
  readonly #source: TemplateSource;
  readonly #text: string;
  readonly #lookup: VariableLookup;
  readonly #unset: string[];
  /** How many variables enclose this text. */
  readonly #depth: number;

  constructor(source: TemplateSource, lookup: VariableLookup, unset: string[], depth: number) {
    this.#source = source;
    this.#text = source.text;
    this.#lookup = lookup;
    this.#unset = unset;
    this.#depth = depth;
  }

  /**
   * Expands the text from `from` to the first `stop` outside of variables. An empty `stop` means the end of the text.
   * With `hasBraces`, a `stop` inside inner braces does not count, because a default may be JSON.
   */
  expand(from: number, stop: string, hasBraces = false): { value: string; end: number } {
    let openBraces = 0;
    let value = '';
    let index = from;
    while (index < this.#text.length && (stop === '' || openBraces > 0 || this.#text[index] !== stop)) {
      const char = this.#text[index] ?? '';
      if (char !== '$') {
        if (hasBraces) openBraces += char === '{' ? 1 : char === '}' ? -1 : 0;
        value += char;
        index++;
      } else {
        const variable = this.#expandVariable(index);
        value += variable.value;
        index = variable.end;
      }
    }
    return { value, end: index };
  }

  #expandVariable(dollar: number): { value: string; end: number } {
    const next = this.#text[dollar + 1];
    if (next === '$') return { value: '$', end: dollar + 2 };
    const hash = this.#match(PASSWORD_HASH_PATTERN, dollar);
    if (hash !== undefined) return { value: hash, end: dollar + hash.length };
    const isBraced = next === '{';
    const name = this.#match(NAME_PATTERN, dollar + (isBraced ? 2 : 1));
    if (name === undefined) {
      if (!isBraced) return { value: '$', end: dollar + 1 };
      throw this.#createSyntaxError(dollar, 'after ${ a variable name must follow: write $$ for a dollar sign');
    }
    if (!isBraced) return { value: this.#getValueOrEmpty(dollar, name), end: dollar + 1 + name.length };
    const afterName = dollar + 2 + name.length;
    if (this.#text[afterName] === '}') return { value: this.#getValueOrEmpty(dollar, name), end: afterName + 1 };
    const operator = this.#match(OPERATOR_PATTERN, afterName);
    if (operator === undefined)
      throw this.#createSyntaxError(dollar, `after \${${name} one of } - ? + :- :? :+ must follow`);
    return this.#expandOperator(dollar, name, operator, afterName + operator.length);
  }

  #expandOperator(dollar: number, name: string, operator: string, from: number): { value: string; end: number } {
    const value = this.#findValue(dollar, name);
    const isSet = value !== undefined && !(operator.startsWith(':') && value === '');
    // As in a shell, the word after the operator may go unused. Its variables then cause no warnings and are not
    // required, so they get the dummy value 'set' below.
    const isWordUsed = operator.endsWith('+') ? isSet : !isSet;
    const depth = this.#depth + 1;
    if (depth > limits.interpolation_depth_max) {
      throw this.#createSyntaxError(dollar, `variables are nested more than ${limits.interpolation_depth_max} deep`);
    }
    const inner = new TemplateExpander(
      this.#source,
      isWordUsed ? this.#lookup : () => 'set',
      isWordUsed ? this.#unset : [],
      depth,
    );
    const word = inner.expand(from, '}', this.#source.closed.has(dollar + 1));
    if (word.end >= this.#text.length) throw this.#createSyntaxError(dollar, 'the closing } is missing');
    const end = word.end + 1;
    if (operator.endsWith('+')) return { value: isSet ? word.value : '', end };
    if (isSet) return { value, end };
    if (operator.endsWith('-')) return { value: word.value, end };
    throw new InterpolationError(
      dollar,
      `required variable ${name} is missing a value${word.value === '' ? '' : `: ${word.value}`}`,
    );
  }

  #getValueOrEmpty(dollar: number, name: string): string {
    const value = this.#findValue(dollar, name);
    if (value === undefined) this.#unset.push(name);
    return value ?? '';
  }

  #findValue(dollar: number, name: string): string | undefined {
    const value = this.#lookup(name);
    if (typeof value === 'object') throw new InterpolationError(dollar, value.error);
    if (!this.#source.budget.spend(value?.length ?? 0))
      throw new InterpolationError(dollar, EXPANSION_EXCEEDED_MESSAGE);
    return value;
  }

  #createSyntaxError(dollar: number, hint: string): InterpolationError {
    return new InterpolationError(dollar, `invalid interpolation format: ${hint}`);
  }

  #match(pattern: RegExp, index: number): string | undefined {
    pattern.lastIndex = index;
    return pattern.exec(this.#text)?.[0];
  }
}

export interface InterpolationContext {
  problems: ProblemCollector;
  warnings: Set<Warning>;
  /** Names without a value or a default, each with the position of its first use. */
  unset: Map<string, SourcePosition>;
  /**
   * The variables that the cluster stores for the stack. They expand to placeholders, and `inlineAt` fills in the
   * non-secret values that are needed before a task starts.
   */
  stored: StoredVariables;
  budget: ExpansionBudget;
}

/**
 * Interpolates all strings of the tree, each with the variables of the file that it came from. Like Docker, leaves keys
 * unchanged.
 */
export function interpolateTree<N extends StackNode>(node: N, context: InterpolationContext, keys?: KeyPath): N;
export function interpolateTree(node: StackNode, context: InterpolationContext, keys: KeyPath = []): StackNode {
  if (node.kind !== 'scalar') return mapChildren(node, (child, key) => interpolateTree(child, context, [...keys, key]));
  if (typeof node.value !== 'string' || !node.value.includes('$')) return node;
  return interpolateScalar(node, node.value, context, keys);
}

function interpolateScalar(node: ScalarNode, text: string, context: InterpolationContext, keys: KeyPath): ScalarNode {
  const { budget } = context;
  // The exceeded limit has been reported already, and is reported only once. `refused` suppresses further problems for
  // a value.
  if (budget.isExceeded) return { ...node, refused: true };
  const result = interpolate(text, createVariableLookup(node.origin, context.warnings), budget);
  if ('error' in result) {
    context.problems.add('VARIABLE', node.dollars[result.at] ?? node.at, `${node.path}: ${result.error}`);
    return { ...node, refused: true };
  }
  for (const name of result.unset) if (!context.unset.has(name)) context.unset.set(name, node.at);
  const value = context.stored.inlineAt(keys, result.text);
  if (!budget.spend(value.length - result.text.length))
    context.problems.add('VARIABLE', node.at, `${node.path}: ${EXPANSION_EXCEEDED_MESSAGE}`);
  return { ...node, value, interpolated: true, template: text };
}

/** Returns the names of all variables in a template, including those in defaults that are not used. */
export const listTemplateVariables = (template: string): string[] =>
  Array.from(template.matchAll(/\$(?:\$|\{?([_a-zA-Z]\w*))/g)).flatMap(([, name]) => name ?? []);

/**
 * Interpolates variables in stack files: $NAME, ${NAME} and, in braces, a default (- :-), a required value (? :?) and a
 * replacement (+ :+). The operators with a colon treat an empty value as unset. The word after the operator may contain
 * variables too. `$$` is a literal dollar sign. So is a `$` without a name or brace after it, and a `$` in a password
 * hash. Docker reference: Compose file, "Interpolation".
 */
import { limits } from '../../lib/limits.js';
import { EXPANSION_EXCEEDED, ExpansionBudget } from '../../model/variables/values.js';
import { lookupIn, type Lookup } from '../origin.js';
import { withValues, type ScalarNode, type StackNode } from '../yaml/parse.js';
import type { Position, Problems } from '../problems.js';
import type { StoredVariables } from './stored.js';
import { type Keys } from './stored.js';

export type Interpolation =
  | { text: string; unset: string[] }
  /** `at`: which of the text's `$` signs caused the error, counted from 0. */
  | { error: string; at: number };

class Refusal extends Error {
  readonly offset: number;
  constructor(offset: number, message: string) {
    super(message);
    this.offset = offset;
  }
}

const nameAt = /[_a-zA-Z][_a-zA-Z0-9]*/y;
const operatorAt = /:?[-?+]/y;
/** Matches a password hash, such as "$2y$05$abc" or "$apr1$x$abc". Its parts are not meant as variables. */
const hashAt = /\$(?:\d[a-z]?|apr1|argon2(?:id|i|d))\$(?:[./\w=,+-]|\$(?![{$]))*/y;

/**
 * Replaces the variables of `text`. `unset` lists names without a value or a default, which are replaced by nothing.
 */
export function interpolate(text: string, lookup: Lookup, budget = new ExpansionBudget()): Interpolation {
  const unset: string[] = [];
  try {
    const source = { text, closed: closedBraces(text), budget };
    return { text: new Template(source, lookup, unset, 0).words(0, '').value, unset };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { error: error.message, at: text.slice(0, error.offset).split('$').length - 1 };
  }
}

interface Source {
  text: string;
  closed: ReadonlySet<number>;
  budget: ExpansionBudget;
}

/** Returns the indexes of the opening braces that have a closing one. */
function closedBraces(text: string): ReadonlySet<number> {
  const closed = new Set<number>();
  const open: number[] = [];
  for (const { 0: brace, index } of text.matchAll(/[{}]/g)) {
    const opening = brace === '}' ? open.pop() : undefined;
    if (opening !== undefined) closed.add(opening);
    if (brace === '{') open.push(index);
  }
  return closed;
}

class Template {
  readonly #source: Source;
  readonly #text: string;
  readonly #lookup: Lookup;
  readonly #unset: string[];
  /** How many variables enclose this text. */
  readonly #depth: number;

  constructor(source: Source, lookup: Lookup, unset: string[], depth: number) {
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
  words(from: number, stop: string, hasBraces = false): { value: string; end: number } {
    let open = 0;
    let value = '';
    let at = from;
    while (at < this.#text.length && (stop === '' || open > 0 || this.#text[at] !== stop)) {
      const char = this.#text[at] ?? '';
      if (char !== '$') {
        if (hasBraces) open += char === '{' ? 1 : char === '}' ? -1 : 0;
        value += char;
        at++;
      } else {
        const variable = this.#variable(at);
        value += variable.value;
        at = variable.end;
      }
    }
    return { value, end: at };
  }

  #variable(dollar: number): { value: string; end: number } {
    const next = this.#text[dollar + 1];
    if (next === '$') return { value: '$', end: dollar + 2 };
    const hash = this.#match(hashAt, dollar);
    if (hash !== undefined) return { value: hash, end: dollar + hash.length };
    const braced = next === '{';
    const name = this.#match(nameAt, dollar + (braced ? 2 : 1));
    if (name === undefined) {
      if (!braced) return { value: '$', end: dollar + 1 };
      throw this.#malformed(dollar, 'after ${ a variable name must follow: write $$ for a dollar sign');
    }
    if (!braced) return { value: this.#value(dollar, name), end: dollar + 1 + name.length };
    const afterName = dollar + 2 + name.length;
    if (this.#text[afterName] === '}') return { value: this.#value(dollar, name), end: afterName + 1 };
    const operator = this.#match(operatorAt, afterName);
    if (operator === undefined) throw this.#malformed(dollar, `after \${${name} one of } - ? + :- :? :+ must follow`);
    return this.#withOperator(dollar, name, operator, afterName + operator.length);
  }

  #withOperator(dollar: number, name: string, operator: string, from: number): { value: string; end: number } {
    const value = this.#find(dollar, name);
    const present = value !== undefined && !(operator.startsWith(':') && value === '');
    // As in a shell, an unused word causes no warnings about its variables, and does not require them.
    const used = operator.endsWith('+') ? present : !present;
    const depth = this.#depth + 1;
    if (depth > limits.interpolation_depth_max) {
      throw this.#malformed(dollar, `variables are nested more than ${limits.interpolation_depth_max} deep`);
    }
    const inner = new Template(this.#source, used ? this.#lookup : () => 'set', used ? this.#unset : [], depth);
    const word = inner.words(from, '}', this.#source.closed.has(dollar + 1));
    if (word.end >= this.#text.length) throw this.#malformed(dollar, 'the closing } is missing');
    const end = word.end + 1;
    if (operator.endsWith('+')) return { value: present ? word.value : '', end };
    if (present) return { value, end };
    if (operator.endsWith('-')) return { value: word.value, end };
    throw new Refusal(
      dollar,
      `required variable ${name} is missing a value${word.value === '' ? '' : `: ${word.value}`}`,
    );
  }

  #value(dollar: number, name: string): string {
    const value = this.#find(dollar, name);
    if (value === undefined) this.#unset.push(name);
    return value ?? '';
  }

  #find(dollar: number, name: string): string | undefined {
    const value = this.#lookup(name);
    if (typeof value === 'object') throw new Refusal(dollar, value.error);
    if (!this.#source.budget.spend(value?.length ?? 0)) throw new Refusal(dollar, EXPANSION_EXCEEDED);
    return value;
  }

  #malformed(dollar: number, hint: string): Refusal {
    return new Refusal(dollar, `invalid interpolation format: ${hint}`);
  }

  #match(pattern: RegExp, at: number): string | undefined {
    pattern.lastIndex = at;
    return pattern.exec(this.#text)?.[0];
  }
}

export interface InterpolationContext {
  problems: Problems;
  warnings: Set<string>;
  /** Names without a value or a default, each with the position of its first use. */
  unset: Map<string, Position>;
  stored: StoredVariables;
  budget: ExpansionBudget;
}

/**
 * Interpolates all strings of the tree, each with the variables of the file that it came from. Like Docker, leaves keys
 * unchanged.
 */
export function interpolateTree<N extends StackNode>(node: N, context: InterpolationContext, keys?: Keys): N;
export function interpolateTree(node: StackNode, context: InterpolationContext, keys: Keys = []): StackNode {
  if (node.kind !== 'scalar') return withValues(node, (child, key) => interpolateTree(child, context, [...keys, key]));
  if (typeof node.value !== 'string' || !node.value.includes('$')) return node;
  return interpolateScalar(node, node.value, context, keys);
}

function interpolateScalar(node: ScalarNode, text: string, context: InterpolationContext, keys: Keys): ScalarNode {
  const { budget } = context;
  // The exceeded limit has been reported already, and is reported only once.
  if (budget.isExceeded) return { ...node, refused: true };
  const result = interpolate(text, lookupIn(node.origin, context.warnings), budget);
  if ('error' in result) {
    context.problems.add('VARIABLE', node.dollars[result.at] ?? node.at, `${node.path}: ${result.error}`);
    return { ...node, refused: true };
  }
  for (const name of result.unset) if (!context.unset.has(name)) context.unset.set(name, node.at);
  const value = context.stored.textAt(keys, result.text);
  if (!budget.spend(value.length - result.text.length))
    context.problems.add('VARIABLE', node.at, `${node.path}: ${EXPANSION_EXCEEDED}`);
  return { ...node, value, interpolated: true, template: text };
}

/** Returns the names of all variables in a template, including those in defaults that are not used. */
export const variablesIn = (template: string): string[] =>
  Array.from(template.matchAll(/\$(?:\$|\{?([_a-zA-Z]\w*))/g)).flatMap(([, name]) => name ?? []);

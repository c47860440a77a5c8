/**
 * Evaluates a parsed Go template. Pure: it only sees the context and the functions that it is given. The `at` of a
 * syntax node is its offset in the template's source, for error messages. `dot` is the current value, which templates
 * write as ".".
 */
import { limits } from '../../lib/limits.js';
import { TemplateError } from './error.js';
import { isList, formatTemplateValue, isTruthy, type TemplateFunction, type TemplateValue } from './functions.js';
import type { TemplateCommand, TemplateAstNode, Operand, Pipeline } from './parse.js';

/**
 * How many characters the functions and conditions of one expansion may read. A limit on steps is not enough: a single
 * step can read a long text or list the keys of a large map, and a loop can repeat that.
 */
const READ_CHARACTERS_MAX = 16 * limits.template_output_max;
/** Listing one key of a map takes as long as reading about this many characters. */
const KEY_COST = 32;

/**
 * The variables of nested scopes, outermost first. Names have no "$", so "" is the variable `$`, which holds the root
 * value.
 */
type Scope = Map<string, TemplateValue>[];

/** Returns a value for the field `name` that `holder` lacks. */
export type MissingFieldHandler = (name: string, holder: TemplateValue, sourceOffset: number) => TemplateValue;

/** Go's option missingkey=error, which Docker sets for tasks: a missing label is an error, not an empty text. */
const throwOnMissingField: MissingFieldHandler = (name, _, sourceOffset) => {
  throw new TemplateError(sourceOffset, `can't evaluate field ${name}`);
};

/** Throws TemplateError. */
export function evaluateTemplate(
  nodes: readonly TemplateAstNode[],
  root: TemplateValue,
  functions: Readonly<Record<string, TemplateFunction>>,
  onMissingField: MissingFieldHandler = throwOnMissingField,
): string {
  return new TemplateEvaluator(root, functions, onMissingField).run(nodes);
}

class TemplateEvaluator {
  readonly #root: TemplateValue;
  readonly #functions: Readonly<Record<string, TemplateFunction>>;
  readonly #onMissingField: MissingFieldHandler;
  readonly #output: string[] = [];
  #outputLength = 0;
  /** Number of characters in all texts that functions have created. */
  #createdLength = 0;
  #steps = 0;
  #readLength = 0;

  constructor(
    root: TemplateValue,
    functions: Readonly<Record<string, TemplateFunction>>,
    onMissingField: MissingFieldHandler,
  ) {
    this.#root = root;
    this.#functions = functions;
    this.#onMissingField = onMissingField;
  }

  run(nodes: readonly TemplateAstNode[]): string {
    this.#walk(nodes, this.#root, [new Map([['', this.#root]])]);
    return this.#output.join('');
  }

  #walk(nodes: readonly TemplateAstNode[], dot: TemplateValue, scope: Scope): void {
    for (const node of nodes) {
      if (node.kind === 'text') {
        this.#write(node.text, 0);
        continue;
      }
      const { pipeline } = node;
      const inner = node.kind === 'action' ? scope : [...scope, new Map<string, TemplateValue>()];
      const value = this.#evaluatePipeline(pipeline, dot, inner);
      if (node.kind === 'action') {
        if (pipeline.variables.length === 0) this.#write(formatTemplateValue(value), pipeline.at);
      } else if (node.kind === 'range') {
        const entries = listSortedEntries(value, pipeline.at);
        this.#countSteps(entries.length, pipeline.at);
        if (entries.length === 0) this.#walk(node.otherwise, dot, inner);
        for (const [key, entry] of entries) {
          const [first, second] = pipeline.variables;
          if (first !== undefined) setVariable(inner, first, second === undefined ? entry : key, true);
          if (second !== undefined) setVariable(inner, second, entry, true);
          this.#walk(node.then, entry, [...inner, new Map<string, TemplateValue>()]);
        }
      } else if (isTruthy(this.#countRead(value, pipeline.at)))
        this.#walk(node.then, node.kind === 'with' ? value : dot, inner);
      else this.#walk(node.otherwise, dot, inner);
    }
  }

  #evaluatePipeline(pipeline: Pipeline, dot: TemplateValue, scope: Scope): TemplateValue {
    let value: TemplateValue;
    for (const command of pipeline.commands) value = this.#evaluateCommand(command, dot, scope, value);
    const [variable] = pipeline.variables;
    if (variable !== undefined && !setVariable(scope, variable, value, pipeline.declares)) {
      throw new TemplateError(pipeline.at, `undefined variable "$${variable}"`);
    }
    return value;
  }
  #evaluateCommand(command: TemplateCommand, dot: TemplateValue, scope: Scope, piped: TemplateValue): TemplateValue {
    const [first, ...rest] = command;
    if (first?.kind !== 'function') return first ? this.#evaluateOperand(first, dot, scope) : null;
    const args: TemplateValue[] = [];
    for (const operand of rest) {
      const value = this.#evaluateOperand(operand, dot, scope);
      args.push(value);
      if (shortCircuits(first.name, value)) return this.#call(first, dot, args);
    }
    return this.#call(first, dot, piped === undefined ? args : [...args, piped]);
  }
  #evaluateOperand(operand: Operand, dot: TemplateValue, scope: Scope): TemplateValue {
    this.#countSteps(1, operand.at);
    switch (operand.kind) {
      case 'literal':
        return this.#resolveFields(operand.value, operand);
      case 'dot':
        return this.#resolveFields(dot, operand);
      case 'variable': {
        const variables = scope.findLast((level) => level.has(operand.name));
        if (!variables) throw new TemplateError(operand.at, `undefined variable "$${operand.name}"`);
        return this.#resolveFields(variables.get(operand.name), operand);
      }
      case 'pipeline':
        return this.#resolveFields(this.#evaluatePipeline(operand.pipeline, dot, scope), operand);
      case 'function':
        return this.#call(operand, dot, []);
    }
  }
  #call(operand: Operand & { kind: 'function' }, dot: TemplateValue, args: readonly TemplateValue[]): TemplateValue {
    const fn = this.#functions[operand.name];
    if (!fn) throw new TemplateError(operand.at, `function "${operand.name}" not defined`);
    // `index` looks up its keys, and does not read the rest of the map.
    for (const value of operand.name === 'index' ? args.slice(1) : args) this.#countRead(value, operand.at);
    const result = fn(isMethod(operand.name) ? [dot, ...args] : args, operand.at);
    if (typeof result === 'string') this.#createdLength += result.length;
    if (this.#createdLength > limits.template_output_max)
      throw new TemplateError(operand.at, 'makes more text than the limit');
    return this.#resolveFields(result, operand);
  }

  #resolveFields(value: TemplateValue, { at: sourceOffset, path }: Operand): TemplateValue {
    return path.reduce((holder, name): TemplateValue => {
      const isStruct = typeof holder === 'object' && holder !== null && !isList(holder);
      const next = isStruct && Object.hasOwn(holder, name) ? holder[name] : undefined;
      return next === undefined ? this.#onMissingField(name, holder, sourceOffset) : next;
    }, value);
  }

  #countSteps(count: number, sourceOffset: number): void {
    this.#steps += count;
    if (this.#steps > limits.template_steps_max) throw new TemplateError(sourceOffset, 'takes too many steps');
  }
  /** Returns the value, after counting the work of reading it. */
  #countRead(value: TemplateValue, sourceOffset: number): TemplateValue {
    if (typeof value === 'string') this.#readLength += value.length;
    else if (typeof value === 'object' && value !== null) this.#readLength += KEY_COST * Object.keys(value).length;
    if (this.#readLength > READ_CHARACTERS_MAX) throw new TemplateError(sourceOffset, 'reads more text than the limit');
    return value;
  }
  #write(text: string, sourceOffset: number): void {
    this.#outputLength += text.length;
    if (this.#outputLength > limits.template_output_max)
      throw new TemplateError(sourceOffset, 'expands to more than the limit');
    this.#output.push(text);
  }
}

/**
 * Whether `and` or `or` short-circuits at this argument. As in Go, later arguments are not evaluated, since they may
 * depend on this one.
 */
const shortCircuits = (name: string, value: TemplateValue): boolean =>
  (name === 'and' && !isTruthy(value)) || (name === 'or' && isTruthy(value));

/** Whether the function is called as `.Name`. Its first argument is the value of the dot. */
const isMethod = (name: string): boolean => name.startsWith('.');

/**
 * Declares a variable in the innermost scope (if `declares` is true), or assigns an existing one. Returns false for an
 * assignment to an undeclared variable.
 */
function setVariable(scope: Scope, name: string, value: TemplateValue, declares: boolean): boolean {
  const variables = declares ? scope.at(-1) : scope.findLast((level) => level.has(name));
  variables?.set(name, value);
  return variables !== undefined;
}

/** Returns the entries in the order of their keys, as in Go. */
function listSortedEntries(value: TemplateValue, sourceOffset: number): [TemplateValue, TemplateValue][] {
  if (value === undefined || value === null) return [];
  if (isList(value)) return [...value.entries()];
  if (typeof value !== 'object') throw new TemplateError(sourceOffset, "range can't iterate over this value");
  return Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
}

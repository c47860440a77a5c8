/**
 * Parses a template into a syntax tree. The grammar is that of Go's text/template, without `define`, `template` and
 * `block`. Fields named `at` are offsets in the template's source, for error messages. An operand's `path` lists the
 * fields that follow it, as in `$x.Spec.Name`. A token of the kind `sign` is punctuation, such as `|` or `:=`.
 */
import { limits } from '../../lib/limits.js';
import { TemplateError } from './error.js';
import { lexTemplate, type TemplatePiece, type PositionedToken } from './lex.js';

export type Operand = { at: number; path: readonly string[] } & (
  | { kind: 'literal'; value: string | number | boolean | null }
  | { kind: 'dot' }
  | { kind: 'variable'; name: string }
  | { kind: 'pipeline'; pipeline: Pipeline }
  | { kind: 'function'; name: string }
);
/** A function and its arguments, or a single operand. */
export type TemplateCommand = readonly Operand[];
export interface Pipeline {
  at: number;
  /** Variables that get the value. `range` may have two: the first one gets the key. */
  variables: readonly string[];
  /** True for `:=`, false for `=`. */
  declares: boolean;
  commands: readonly TemplateCommand[];
}
export type BranchKind = 'if' | 'with' | 'range';
export type TemplateAstNode =
  | { kind: 'text'; text: string }
  | { kind: 'action'; pipeline: Pipeline }
  | { kind: BranchKind; pipeline: Pipeline; then: readonly TemplateAstNode[]; otherwise: readonly TemplateAstNode[] };

const BRANCHES: readonly string[] = ['if', 'with', 'range'] satisfies BranchKind[];
const isBranch = (word: string): word is BranchKind => BRANCHES.includes(word);
const isPunctuation = (token: PositionedToken | undefined, text: string): boolean =>
  token?.kind === 'sign' && token.text === text;

/**
 * Throws TemplateError. `functions` are the names of the functions that may be called. If `actionStarts` is given,
 * actions begin only at these offsets, and other braces are literal text.
 */
export function parseTemplateAst(
  source: string,
  functions: ReadonlySet<string>,
  actionStarts?: readonly number[],
): readonly TemplateAstNode[] {
  const parser = new TemplateParser(lexTemplate(source, actionStarts), functions);
  return parser.parse();
}

const CONSTANTS: ReadonlyMap<string, boolean | null> = new Map([
  ['true', true],
  ['false', false],
  ['nil', null],
]);

class TemplateParser {
  readonly #pieces: readonly TemplatePiece[];
  readonly #functions: ReadonlySet<string>;
  #position = 0;
  #depth = 0;

  constructor(pieces: readonly TemplatePiece[], functions: ReadonlySet<string>) {
    this.#pieces = pieces;
    this.#functions = functions;
  }

  parse(): readonly TemplateAstNode[] {
    const { nodes, end } = this.#parseList();
    if (end) throw new TemplateError(end[0]?.at ?? 0, `unexpected {{${getLeadingWord(end)}}}`);
    return nodes;
  }

  /** Parses up to the `end` or `else` that closes this list, and returns that action's tokens as `end`. */
  #parseList(): { nodes: TemplateAstNode[]; end?: readonly PositionedToken[] } {
    const nodes: TemplateAstNode[] = [];
    for (let piece = this.#pieces[this.#position]; piece; piece = this.#pieces[this.#position]) {
      this.#position++;
      if (piece.kind === 'text') {
        nodes.push(piece);
        continue;
      }
      const word = getLeadingWord(piece.tokens);
      if (word === 'end' || word === 'else') return { nodes, end: piece.tokens };
      nodes.push(isBranch(word) ? this.#parseBranch(word, piece.tokens) : this.#parseAction(piece));
    }
    return { nodes };
  }

  #parseAction({ tokens }: { tokens: readonly PositionedToken[] }): TemplateAstNode {
    return { kind: 'action', pipeline: this.#parseFullPipeline(tokens, 1) };
  }
  #parseBranch(kind: BranchKind, tokens: readonly PositionedToken[]): TemplateAstNode {
    const at = tokens[0]?.at ?? 0;
    this.#enterNesting(at);
    const pipeline = this.#parseFullPipeline(tokens.slice(1), kind === 'range' ? 2 : 1, at);
    const { nodes: then, end } = this.#parseList();
    if (!end) throw new TemplateError(at, `{{${kind}}} has no {{end}}`);
    let otherwise: readonly TemplateAstNode[] = [];
    if (getLeadingWord(end) === 'end') expectNoMoreTokens(end, 1);
    else if (end.length > 1) {
      // {{else if x}} … {{end}} is {{else}}{{if x}} … {{end}}{{end}}
      if (getLeadingWord(end.slice(1)) !== kind || kind === 'range') throw new TemplateError(at, 'malformed {{else}}');
      otherwise = [this.#parseBranch(kind, end.slice(1))];
    } else {
      const rest = this.#parseList();
      if (!rest.end || getLeadingWord(rest.end) !== 'end') throw new TemplateError(at, `{{else}} has no {{end}}`);
      expectNoMoreTokens(rest.end, 1);
      otherwise = rest.nodes;
    }
    this.#depth--;
    return { kind, pipeline, then, otherwise };
  }

  #parseFullPipeline(tokens: readonly PositionedToken[], variablesMax: number, at = tokens[0]?.at ?? 0): Pipeline {
    const { pipeline, rest } = this.#parsePipeline(tokens, variablesMax, at);
    const [extra] = rest;
    if (extra) throw new TemplateError(extra.at, 'unexpected token');
    return pipeline;
  }
  #parsePipeline(
    tokens: readonly PositionedToken[],
    variablesMax: number,
    at: number,
  ): { pipeline: Pipeline; rest: readonly PositionedToken[] } {
    const { variables, declares, length } = parseDeclaration(tokens, variablesMax);
    let rest: readonly PositionedToken[] = tokens.slice(length);
    const commands: TemplateCommand[] = [];
    for (;;) {
      const operands: Operand[] = [];
      while (rest.length > 0 && !isPunctuation(rest[0], '|') && !isPunctuation(rest[0], ')')) {
        const parsed = this.#parseOperand(rest);
        operands.push(parsed.operand);
        rest = parsed.rest;
      }
      const [first, second] = operands;
      if (!first) throw new TemplateError(rest[0]?.at ?? at, 'missing value for command');
      if (second && first.kind !== 'function') throw new TemplateError(second.at, 'only a function takes arguments');
      if (commands.length > 0 && first.kind !== 'function') {
        throw new TemplateError(first.at, 'only a function can follow a |');
      }
      commands.push(operands);
      if (!isPunctuation(rest[0], '|')) break;
      rest = rest.slice(1);
    }
    return { pipeline: { at, variables, declares, commands }, rest };
  }

  #parseOperand(tokens: readonly PositionedToken[]): { operand: Operand; rest: readonly PositionedToken[] } {
    const [first] = tokens;
    if (!first) throw new TemplateError(0, 'missing value for command');
    const { at } = first;
    let rest: readonly PositionedToken[] = tokens.slice(1);
    const path: string[] = [];
    /** Adds the fields that follow without a space, since they belong to the operand. */
    const withPath = <T extends object>(
      operand: T,
    ): { operand: T & { at: number; path: string[] }; rest: readonly PositionedToken[] } => {
      for (let next = rest[0]; next?.kind === 'field' && !next.spaced && next.text !== ''; next = rest[0]) {
        path.push(next.text);
        rest = rest.slice(1);
      }
      return { operand: { ...operand, at, path }, rest };
    };
    switch (first.kind) {
      case 'string':
        return withPath({ kind: 'literal', value: first.text });
      case 'number':
        return withPath({ kind: 'literal', value: first.value });
      case 'field':
        if (this.#functions.has(`.${first.text}`)) return withPath({ kind: 'function', name: `.${first.text}` });
        if (first.text !== '') path.push(first.text);
        return withPath({ kind: 'dot' });
      case 'variable':
        return withPath({ kind: 'variable', name: first.text });
      case 'word': {
        const constant = CONSTANTS.get(first.text);
        if (constant !== undefined) return withPath({ kind: 'literal', value: constant });
        if (!this.#functions.has(first.text)) throw new TemplateError(at, `function "${first.text}" not defined`);
        return withPath({ kind: 'function', name: first.text });
      }
      case 'sign': {
        if (first.text !== '(') throw new TemplateError(at, `unexpected "${first.text}"`);
        this.#enterNesting(at);
        const inner = this.#parsePipeline(rest, 0, at);
        if (!isPunctuation(inner.rest[0], ')')) throw new TemplateError(at, 'unclosed left paren');
        this.#depth--;
        rest = inner.rest.slice(1);
        return withPath({ kind: 'pipeline', pipeline: inner.pipeline });
      }
    }
  }

  #enterNesting(at: number): void {
    if (++this.#depth > limits.template_depth_max)
      throw new TemplateError(at, `nested deeper than ${limits.template_depth_max}`);
  }
}

const getLeadingWord = ([first]: readonly PositionedToken[]): string => (first?.kind === 'word' ? first.text : '');

function expectNoMoreTokens(tokens: readonly PositionedToken[], length: number): void {
  const extra = tokens[length];
  if (extra) throw new TemplateError(extra.at, 'unexpected token');
}

/** Parses `$x :=` and `$x =`, and for `range` also `$key, $value :=`. */
function parseDeclaration(
  tokens: readonly PositionedToken[],
  variablesMax: number,
): { variables: string[]; declares: boolean; length: number } {
  const variables: string[] = [];
  for (let at = 0; variables.length < variablesMax; at += 2) {
    const [variable, sign] = [tokens[at], tokens[at + 1]];
    if (variable?.kind !== 'variable') break;
    variables.push(variable.text);
    if (isPunctuation(sign, ':=') || isPunctuation(sign, '='))
      return { variables, declares: isPunctuation(sign, ':='), length: at + 2 };
    if (!isPunctuation(sign, ',')) break;
  }
  return { variables: [], declares: false, length: 0 };
}

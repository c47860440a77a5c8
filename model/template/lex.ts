/**
 * Splits a Go template into pieces: the literal text between the actions ("{{ … }}"), and the tokens of each action.
 */
import { limits } from '../../lib/limits.js';
import { TemplateError } from './error.js';

export type TemplateToken =
  | { kind: 'word'; text: string } // if, else, end, functions, true, false, nil
  | { kind: 'field'; text: string } // ".Name" without the dot; "" is a lone dot
  | { kind: 'variable'; text: string } // "$x" without the "$"; "" is a lone "$"
  | { kind: 'string'; text: string }
  | { kind: 'number'; value: number }
  | { kind: 'sign'; text: string }; // | ( ) , := =

/** A token with its offset in the source, and whether white space precedes it. */
export type PositionedToken = TemplateToken & { at: number; spaced: boolean };

export type TemplatePiece = { kind: 'text'; text: string } | { kind: 'action'; at: number; tokens: PositionedToken[] };

const OPEN = '{{';
/** `{{- ` and ` -}}` remove the white space beside them. */
const TRIM_LEFT = /^-(?=[ \t\r\n])/;
const CLOSE = /([ \t\r\n]+-)?\}\}/y;
const COMMENT = /^\s*\/\*[^]*?\*\/(?=(?:[ \t\r\n]-)?\}\})/;
const TOKEN =
  /(\s+)|(:=|[|(),=])|\.([A-Za-z_][A-Za-z0-9_]*)?|\$([A-Za-z0-9_]*)|([A-Za-z_][A-Za-z0-9_]*)|([+-]?\d+(?:\.\d+)?)|("(?:[^"\\\n]|\\.)*")|`([^`]*)`/y;

/**
 * `actionStarts` lists the only positions at which an action may begin, in order. Other braces are then literal text.
 */
export function lexTemplate(source: string, actionStarts?: readonly number[]): TemplatePiece[] {
  const pieces: TemplatePiece[] = [];
  let at = 0;
  let trimNext = false;
  let tokenCount = 0;
  let startIndex = 0;
  const findNextOpen = (): number => {
    if (!actionStarts) return source.indexOf(OPEN, at);
    while ((actionStarts[startIndex] ?? Infinity) < at) startIndex++;
    return actionStarts[startIndex] ?? -1;
  };
  const emitText = (until: number, trimEnd: boolean): void => {
    let part = source.slice(at, until);
    if (trimNext) part = part.trimStart();
    if (trimEnd) part = part.trimEnd();
    if (part !== '') pieces.push({ kind: 'text', text: part });
  };
  for (;;) {
    const open = findNextOpen();
    if (open < 0) {
      emitText(source.length, false);
      return pieces;
    }
    let inside = open + OPEN.length;
    const trimsLeft = TRIM_LEFT.test(source.slice(inside, inside + 2));
    if (trimsLeft) inside += 1;
    emitText(open, trimsLeft);
    const comment = source.startsWith('/*', inside + countLeadingSpace(source, inside))
      ? COMMENT.exec(source.slice(inside))
      : null;
    const lexed = comment ? { tokens: [], end: inside + comment[0].length } : lexAction(source, inside);
    if (!comment && lexed.tokens.length === 0) throw new TemplateError(open, 'missing value for command');
    tokenCount += lexed.tokens.length;
    if (tokenCount > limits.template_tokens_max) {
      throw new TemplateError(open, `more than ${limits.template_tokens_max} tokens in its actions`);
    }
    if (!comment) pieces.push({ kind: 'action', at: open, tokens: lexed.tokens });
    const [closeDelimiter = '', trim] = matchClose(source, lexed.end) ?? [];
    trimNext = trim !== undefined;
    at = lexed.end + closeDelimiter.length;
  }
}

function matchClose(source: string, at: number): RegExpExecArray | null {
  CLOSE.lastIndex = at;
  return CLOSE.exec(source);
}

const countLeadingSpace = (source: string, from: number): number =>
  /^\s?/.exec(source.slice(from, from + 1))?.[0].length ?? 0;

/** `end` is the start of the closing delimiter, including its white space if it trims. */
function lexAction(source: string, from: number): { tokens: PositionedToken[]; end: number } {
  const tokens: PositionedToken[] = [];
  let at = from;
  let spaced = true;
  while (at < source.length) {
    if (matchClose(source, at)) return { tokens, end: at };
    TOKEN.lastIndex = at;
    const match = TOKEN.exec(source);
    if (!match) throw new TemplateError(at, 'unexpected character in an action');
    const [whole, space, sign, , variable, word, number, quoted, raw] = match;
    if (space === undefined) {
      const token = ((): TemplateToken => {
        if (sign !== undefined) return { kind: 'sign', text: sign };
        if (variable !== undefined) return { kind: 'variable', text: variable };
        if (word !== undefined) return { kind: 'word', text: word };
        if (number !== undefined) return { kind: 'number', value: Number(number) };
        if (quoted !== undefined) return { kind: 'string', text: unquote(quoted, at) };
        if (raw !== undefined) return { kind: 'string', text: raw };
        return { kind: 'field', text: whole.slice(1) };
      })();
      tokens.push({ ...token, at, spaced });
      if (tokens.length > limits.template_action_tokens_max) {
        throw new TemplateError(at, `more than ${limits.template_action_tokens_max} tokens in one action`);
      }
    }
    spaced = space !== undefined;
    at += whole.length;
  }
  throw new TemplateError(from, 'unclosed action');
}

/** Supports the escapes of Go that JSON has as well. */
function unquote(quoted: string, at: number): string {
  try {
    return JSON.parse(quoted) as string;
  } catch {
    throw new TemplateError(at, 'malformed string');
  }
}

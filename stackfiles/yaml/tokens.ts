/**
 * Splits a YAML file into tokens. Stops as soon as the file exceeds a limit, since the later stages cost far more time
 * than tokenizing.
 */
import { CST, Lexer, Parser, type LineCounter } from 'yaml';
import { limits } from '../../lib/limits.js';

/** The file exceeds a limit at `offset`. */
export class Excess extends Error {
  readonly offset: number;
  constructor(offset: number, message: string) {
    super(message);
    this.offset = offset;
  }
}

export const TOO_MANY_VALUES = `the file has more than ${limits.stack_file_nodes_max} values: each text, number, list and mapping counts, and what an alias stands for counts at each alias`;
const TOO_MANY_DOCUMENTS = `the file has more than ${limits.stack_file_documents_max} documents: each "---" begins one. Write their services into fewer`;

/** The token types that begin a key, a value or a list item. */
const BEGINNINGS: ReadonlySet<CST.TokenType | null> = new Set<CST.TokenType>([
  ...(['scalar', 'single-quoted-scalar', 'double-quoted-scalar', 'alias'] as const),
  ...(['seq-item-ind', 'flow-seq-start', 'flow-map-start'] as const),
]);
/** A value has one start token of its own, and may have a second: its key, or the "-" before it. */
const BEGINNINGS_EACH = 2;

/** Throws YamlLimitError. */
export function tokensOf(text: string, lines: LineCounter): CST.Token[] {
  const tokens: CST.Token[] = [];
  let documents = 0;
  for (const token of parsed(text, lines)) {
    if (token.type === 'document' && ++documents > limits.stack_file_documents_max)
      throw new Excess(token.offset, TOO_MANY_DOCUMENTS);
    tokens.push(token);
  }
  return tokens;
}

/**
 * Does the same as the parser's own `parse`, but throws YamlLimitError in the middle of a document with too many
 * values.
 */
function* parsed(text: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  let beginnings = 0;
  for (const word of new Lexer().lex(text)) {
    if (BEGINNINGS.has(CST.tokenType(word)) && ++beginnings > BEGINNINGS_EACH * limits.stack_file_nodes_max)
      throw new Excess(parser.offset, TOO_MANY_VALUES);
    yield* parser.next(word);
  }
  yield* parser.end();
}

/**
 * Splits a YAML file into tokens. Stops as soon as the file exceeds a limit, since the later stages cost far more time
 * than tokenizing.
 */
import { CST, Lexer, Parser, type LineCounter } from 'yaml';
import { limits } from '../../lib/limits.js';

/** The file exceeds a limit at `offset`. */
export class YamlLimitError extends Error {
  readonly offset: number;
  constructor(offset: number, message: string) {
    super(message);
    this.offset = offset;
  }
}

export const TOO_MANY_VALUES = `the file has more than ${limits.stack_file_nodes_max} values: each text, number, list and mapping counts, and what an alias stands for counts at each alias`;
const TOO_MANY_DOCUMENTS = `the file has more than ${limits.stack_file_documents_max} documents: each "---" begins one. Write their services into fewer`;

/** The token types that begin a key, a value or a list item. */
const START_TOKENS: ReadonlySet<CST.TokenType | null> = new Set<CST.TokenType>([
  ...(['scalar', 'single-quoted-scalar', 'double-quoted-scalar', 'alias'] as const),
  ...(['seq-item-ind', 'flow-seq-start', 'flow-map-start'] as const),
]);
/** A value has one start token of its own, and may have a second: its key, or the "-" before it. */
const START_TOKENS_PER_VALUE = 2;

/** Throws YamlLimitError. */
export function tokenizeYaml(text: string, lines: LineCounter): CST.Token[] {
  const tokens: CST.Token[] = [];
  let documents = 0;
  for (const token of parseWithValueLimit(text, lines)) {
    if (token.type === 'document' && ++documents > limits.stack_file_documents_max)
      throw new YamlLimitError(token.offset, TOO_MANY_DOCUMENTS);
    tokens.push(token);
  }
  return tokens;
}

/**
 * Does the same as the parser's own `parse`, but throws YamlLimitError in the middle of a document with too many
 * values.
 */
function* parseWithValueLimit(text: string, lines: LineCounter): Generator<CST.Token> {
  const parser = new Parser(lines.addNewLine);
  lines.addNewLine(0);
  let startTokens = 0;
  for (const lexeme of new Lexer().lex(text)) {
    if (START_TOKENS.has(CST.tokenType(lexeme)) && ++startTokens > START_TOKENS_PER_VALUE * limits.stack_file_nodes_max)
      throw new YamlLimitError(parser.offset, TOO_MANY_VALUES);
    yield* parser.next(lexeme);
  }
  yield* parser.end();
}

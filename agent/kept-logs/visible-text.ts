/** Strips colour escape sequences from a block of log lines. Searches match the text as the user sees it. */
import { ESCAPE_BYTE, stripColours } from '../../lib/ansi.js';
import type { LogBlock } from './block.js';

/** The lines have the same indexes as in the block. */
export type VisibleText = Pick<LogBlock, 'text' | 'getOffset'>;

/** A block without colours is not copied. Latin-1 keeps all other bytes as they are, whatever their encoding. */
export function toVisibleText(block: LogBlock): VisibleText {
  if (!block.text.includes(ESCAPE_BYTE)) return block;
  const raw = block.text.toString('latin1');
  const starts = [0];
  let text = '';
  for (let line = 0; line < block.count; line++) {
    text += stripColours(raw.slice(block.getOffset(line), block.getOffset(line + 1)));
    starts.push(text.length);
  }
  return { text: Buffer.from(text, 'latin1'), getOffset: (line) => starts[line] ?? text.length };
}

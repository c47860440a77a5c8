/** Renders text tables in the style of the Docker CLI. */
import { escapeToOneLine } from './escape.js';

const CELL_WIDTH_MIN = 10; // width and gap are those of Docker's tables
const CELL_GAP = 3;

/** Pads columns to their widest cell, except for the last one. */
export function renderTable(headers: readonly string[], rows: readonly (readonly string[])[]): string {
  const lines = [headers, ...rows.map((row) => row.map(escapeToOneLine))];
  const widths = headers.map((_, column) =>
    lines.reduce((width, line) => Math.max(width, [...(line[column] ?? '')].length + CELL_GAP), CELL_WIDTH_MIN),
  );
  const text = lines.map((line) =>
    line.map((cell, column) => (column === line.length - 1 ? cell : pad(cell, widths[column] ?? 0))).join(''),
  );
  return `${text.join('\n')}\n`;
}

const pad = (text: string, width: number): string => text + ' '.repeat(width - [...text].length);

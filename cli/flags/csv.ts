import { swarmError } from '../../lib/errors.js';

/**
 * Returns the fields of one line of CSV (RFC 4180), Docker's syntax of --mount and --publish. A field in quotes may
 * contain commas.
 */
export function parseCsv(flag: string, line: string): string[] {
  const fields: string[] = [];
  let position = 0;
  for (;;) {
    const quoted = /^"((?:[^"]|"")*)"(?=,|$)/.exec(line.slice(position));
    const plain = /^[^",]*(?=,|$)/.exec(line.slice(position));
    const match = quoted ?? plain;
    if (!match) {
      throw swarmError('INVALID_FIELD', {
        field: flag,
        value: line,
        expected: 'fields separated by commas, quotes only around a whole field',
      });
    }
    fields.push(quoted ? (quoted[1] ?? '').replaceAll('""', '"') : match[0]);
    position += match[0].length;
    if (position >= line.length) return fields;
    position++;
  }
}

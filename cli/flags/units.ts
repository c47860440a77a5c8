import { DAY, type Millis, type Nanos } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { parseTimeSpan } from '../../lib/moment.js';
import * as units from '../../lib/units.js';

/**
 * Parsers for single values of flags, with the same syntax as in stack files. Each takes the flag's name for its error,
 * and throws INVALID_FIELD.
 */

/** Parses Go's notation: "1h30m", "1.5s", "0". */
export function parseDuration(flag: string, text: string): Nanos {
  const nanos = units.parseDuration(text);
  if (nanos === undefined || nanos < 0) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a duration such as 500ms, 10s or 1h30m' });
  }
  return nanos;
}

/** Parses a size. As in Docker, units count in 1024s, whatever their name: "512m", "1.5GiB", "4096". */
export function parseBytes(flag: string, text: string): number {
  const bytes = units.parseBytes(text);
  if (bytes === undefined) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a size such as 512m, 1.5GiB or 4194304' });
  }
  return bytes;
}

/**
 * Like `parseBytes`, but rejects a small number without a unit, such as "512", where the user has probably forgotten
 * the unit.
 */
export function parseMemory(flag: string, text: string): number {
  const bytes = parseBytes(flag, text);
  if (String(bytes) !== text || !units.lacksUnit(bytes)) return bytes;
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a size with a unit, such as 64m' });
}

/** Returns CPUs in billionths: 500000000 for "0.5". */
export function parseCpus(flag: string, text: string): number {
  const nanos = units.parseCpus(text);
  if (nanos === undefined) {
    throw swarmError('INVALID_FIELD', {
      field: flag,
      value: text,
      expected: 'a number of CPUs such as 0.5 or 2, with at most nine digits after the point',
    });
  }
  return nanos;
}

export function parseCount(flag: string, text: string): number {
  const count = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(count)) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a whole number, zero or more' });
  }
  return count;
}

export function parseRatio(flag: string, text: string): number {
  const ratio = Number(text);
  if (text.trim() === '' || !(ratio >= 0 && ratio <= 1)) {
    throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a number from 0 to 1' });
  }
  return ratio;
}

export function parseBool(flag: string, text: string): boolean {
  if (text === 'true' || text === '1') return true;
  if (text === 'false' || text === '0') return false;
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'true or false' });
}

/**
 * Returns the choice that `text` names. `choices` are spelled as in the .proto files, but the user writes "-" for "_".
 */
export function parseChoice<W extends string>(flag: string, text: string, choices: readonly W[]): W {
  const normalized = text.toLowerCase().replaceAll('-', '_');
  const found = choices.find((choice) => choice === normalized && !text.includes('_'));
  if (found !== undefined) return found;
  const expected = choices.map((choice) => choice.replaceAll('_', '-')).join(', ');
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: `one of ${expected}` });
}

/**
 * Parses a positive duration that may include days, such as "7d". It is limited to 100 years, so that its nanoseconds
 * fit into 64 bits.
 */
export function parseLongDuration(flag: string, text: string): Millis {
  const span = parseTimeSpan(text);
  if (span && span <= 100 * 365 * DAY) return span;
  throw swarmError('INVALID_FIELD', { field: flag, value: text, expected: 'a duration such as 30m, 12h or 7d' });
}

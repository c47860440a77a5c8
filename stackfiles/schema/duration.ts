import { formatDuration, parseDuration } from '../../lib/units.js';
import { scalar } from './form.js';
import { defineReader, reportInvalid, textOrNumber, type ValueReader } from './read.js';

const durationForm = scalar('duration', {
  pattern: /^[-+]?(0|([\d.]+([nuµμm]?s|m|h))+)$/,
  numbers: { minimum: 0, maximum: 0 },
});

/** Reads a duration such as "1m30s". Returns nanoseconds. */
export const duration: ValueReader<number> = defineReader(durationForm, (node, context) => {
  const value = textOrNumber(node, context);
  if (value === undefined) return undefined;
  if (/^[1-9]\d*$/.test(value))
    return reportInvalid(node, context, `${value} has no unit: write ${value}s for seconds`);
  const parsed = parseDuration(value);
  if (parsed === undefined) {
    return context.problems.add(
      'VALUE',
      node.at,
      `${node.path}: "${value}" is not a duration such as 1m30s, 500ms or 2h`,
    );
  }
  if (parsed >= 0) return parsed;
  return context.problems.add('VALUE', node.at, `${node.path}: the duration ${formatDuration(parsed)} is negative`);
});

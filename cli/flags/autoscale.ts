import { swarmError } from '../../lib/errors.js';
import type { Autoscale } from '../../proto/gen/swarm/v1/Autoscale.js';
import { parseCsv } from './csv.js';
import { parseCount } from './units.js';

/**
 * Parses a service's autoscaling limits, such as "min=2,max=10,cpu=70%". `max` and `cpu` are required: 0 means that
 * they were not given. The managers validate the numbers.
 */
export function parseAutoscale(flag: string, text: string): Autoscale {
  const numbers = { min: 1, max: 0, cpu: 0 };
  for (const field of parseCsv(flag, text)) {
    const [, key = '', value = ''] = /^\s*(min|max|cpu)\s*=\s*(.*?)\s*$/i.exec(field) ?? [];
    const name = key.toLowerCase() as keyof typeof numbers | '';
    if (name === '') throw createInvalidError(flag, text);
    numbers[name] = parseCount(flag, name === 'cpu' ? value.replace(/\s*%$/, '') : value);
  }
  if (numbers.max === 0 || numbers.cpu === 0) throw createInvalidError(flag, text);
  return { min: numbers.min, max: numbers.max, cpu_percent: numbers.cpu };
}

const createInvalidError = (field: string, value: string): Error =>
  swarmError('INVALID_FIELD', { field, value, expected: 'limits such as min=2,max=10,cpu=70' });

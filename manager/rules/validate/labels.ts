import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { specError } from './errors.js';

/** Checks the labels of any object. Each needs a name, and together they must leave room for the rest of the object. */
export function checkLabels(labels: Readonly<Record<string, string>>, kind = 'label'): void {
  let bytes = 0;
  for (const [name, value] of Object.entries(labels)) {
    if (name.trim() === '') throw specError(`invalid ${kind} '${name}=${value}': empty name`);
    bytes += Buffer.byteLength(name) + Buffer.byteLength(value);
  }
  if (bytes > limits.labels_bytes_max) {
    throw swarmError('LIMIT_REACHED', {
      what: `the size of the ${kind}s (${bytes} bytes)`,
      limit: limits.labels_bytes_max,
    });
  }
}

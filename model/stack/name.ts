import { swarmError } from '../../lib/errors.js';

/** Throws for a bad name of a stack, which becomes part of the names of services and of DNS names. */
export function checkStackName(name: string): string {
  if (!/^[a-zA-Z0-9][a-zA-Z0-9_-]*$/.test(name)) {
    throw swarmError('INVALID_FIELD', {
      field: 'stack name',
      value: name,
      expected: 'letters, digits, "-" and "_", a letter or digit first',
    });
  }
  return name;
}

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

/**
 * Returns the name that Docker Compose gives the project in a folder, so that the stack's volumes have the names of
 * the project's. "": nothing of the folder's name is left.
 */
export const stackNameOfFolder = (folder: string): string =>
  folder
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');

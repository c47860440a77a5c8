import { swarmError } from '../../lib/errors.js';

export const isValidStackName = (name: string): boolean => /^[a-zA-Z0-9][a-zA-Z0-9_-]*$/.test(name);

/** Throws INVALID_FIELD for an invalid stack name. The name becomes part of service names and DNS names. */
export function validateStackName(name: string): string {
  if (!isValidStackName(name)) {
    throw swarmError('INVALID_FIELD', {
      field: 'stack name',
      value: name,
      expected: 'letters, digits, "-" and "_", a letter or digit first',
    });
  }
  return name;
}

/**
 * Returns the project name that Docker Compose derives from a folder name, so that the stack's volumes get the same
 * names as the Compose project's. Returns "" if the folder name has no usable characters.
 */
export const deriveStackName = (folder: string): string =>
  folder
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '')
    .replace(/^[_-]+/, '');

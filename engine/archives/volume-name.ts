/**
 * Validates the volume names given to `swarm volume cp`. Without this check, a bad name would fail later with a
 * misleading error.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';

/** The engine's local driver makes a folder with this name, so it has at most 255 characters. */
const VALID_NEW_NAME = /^[a-zA-Z0-9][\w.-]{0,254}$/;
/** In a request URL, a name that looks like a path would select another API route. */
const PATH_LIKE = /\/|^\.\.?$/;

/** Throws INVALID_FIELD for a path. Allows all other names, since the volumes of plugins may have any name. */
export function checkVolumeName(name: string): void {
  if (PATH_LIKE.test(name))
    throw createInvalidNameError(name, 'only whole volumes are copied, so name one without a path');
}

/** Throws INVALID_FIELD if a copy cannot create a volume with this name. */
export function checkNewVolumeName(name: string): void {
  checkVolumeName(name);
  if (!VALID_NEW_NAME.test(name))
    throw createInvalidNameError(
      name,
      'use at most 255 letters, digits, "_", "." and "-", and begin with a letter or a digit',
    );
}

const createInvalidNameError = (value: string, expected: string): SwarmError =>
  swarmError('INVALID_FIELD', { field: 'volume name', value, expected });

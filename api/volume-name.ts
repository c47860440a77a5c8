/** Checks names of volumes before a copy, since an engine would only refuse one after the whole archive has arrived. */
import { swarmError } from '../lib/errors.js';

/** The engine's local driver makes a folder with this name, so it has at most 255 characters. */
const NAME = /^[a-zA-Z0-9][\w.-]{0,254}$/;

/** Throws INVALID_FIELD if a copy cannot create a volume with this name. */
export function checkVolumeName(name: string): void {
  if (NAME.test(name)) return;
  const expected = name.includes('/')
    ? 'a copy fills a whole volume, so name it without a path'
    : 'use at most 255 letters, digits, "_", "." and "-", and begin with a letter or a digit';
  throw swarmError('INVALID_FIELD', { field: 'volume name', value: name, expected });
}

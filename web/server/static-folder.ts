import { join } from 'node:path';

/**
 * The folder with the web UI's built files. The relative path also works in the bundle, where this file is at the same
 * depth as in dist/web.
 */
export const STATIC_FOLDER = join(import.meta.dirname, '../static');

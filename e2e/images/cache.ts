import { join } from 'node:path';

/** Cache for images, by their content. */
export const CACHE = join(import.meta.dirname, '../../../node_modules/.cache/images');

import { join } from 'node:path';

/** Where the built page is. In the bundle, this file is as deep as it is in dist/web. */
export const STATIC_FOLDER = join(import.meta.dirname, '../static');

/** What a site without data does with files: it reads its code, and writes logs, sessions and a cache. */
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Answer } from './numbers.js';

export function writeScratchFiles(paths: readonly string[]): void {
  for (const path of paths) {
    mkdirSync(dirname(path), { recursive: true });
    appendFileSync(path, 'a request\n');
  }
}

/** Without a folder, the code is in no volume, and so is that of the image. */
export const readVersions = (codeFolder: string | undefined, imageVersion: number): Answer => ({
  imageVersion,
  version: codeFolder ? Number(readFileSync(join(codeFolder, 'version'), 'utf8')) : imageVersion,
});

/** A schema that only moves forward: each version converts older data at its start, and cannot read newer data. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFile } from './memory.js';
import { EXIT_CONVERTED, EXIT_NEWER_DATA } from './numbers.js';

/** The first version leaves no file, so that it touches nothing before the first request. */
export function convertData(folder: string, version: number): void {
  const path = join(folder, 'schema');
  const stored = existsSync(path) ? Number(readFileSync(path, 'utf8')) : 1;
  if (stored > version) process.exit(EXIT_NEWER_DATA);
  if (stored === version) return;
  mkdirSync(folder, { recursive: true });
  replaceFile(folder, path, String(version));
  if (process.env['EXITS_AFTER_CONVERSION']) process.exit(EXIT_CONVERTED);
}

/** restic spends half a second of each run on its password. A scenario with hundreds of runs needs a cheaper key. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rewrapKey } from '../../agent/backups/key-file.js';
import { resticProgram } from '../images/restic.js';
import { must } from '../lab/run.js';

/** Creates an ordinary repository, whose key file asks for the least work of scrypt. */
export async function initWithCheapKey(repository: string, passwordFile: string): Promise<void> {
  await must([await resticProgram(), '--no-cache', '--repo', repository, '--password-file', passwordFile, 'init']);
  const keys = join(repository, 'keys');
  const path = join(keys, readdirSync(keys)[0] ?? '');
  const file = await rewrapKey(readFileSync(path, 'utf8'), readFileSync(passwordFile, 'utf8'));
  if (!file) throw new Error(`cannot open ${path}`);
  writeFileSync(join(keys, createHash('sha256').update(file).digest('hex')), file);
  rmSync(path);
}

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../e2e/lab/run.js';
import { ROOT } from '../tidy/project.js';

/** The script contains the checksums, so it installs nothing but its own release, also from a mirror. */
export function installerWith(values: Record<'VERSION' | 'URL' | 'CHECKSUMS', string>): string {
  const template = readFileSync(join(ROOT, 'scripts/release/install.sh'), 'utf8');
  return template.replace(/'@(\w+)@'/g, (_, name: keyof typeof values) => shellWord(values[name]));
}

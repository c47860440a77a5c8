/** Reads the commands of the guides, so that scenarios run them as they are printed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../lib/assert.js';
import { CHECKOUT } from '../lab/programs.js';

/** Returns the first block of this language after `mark`, which is a heading or the end of another line of the page. */
export function printedIn(page: string, mark: string, language = 'sh'): string {
  const text = readFileSync(join(CHECKOUT, 'docs/guides', page), 'utf8').split(`${mark}\n`)[1] ?? '';
  return must(new RegExp(`^\`\`\`${language}\\n(.*?)^\`\`\`$`, 'ms').exec(text)?.[1], `a block below ${mark}`);
}

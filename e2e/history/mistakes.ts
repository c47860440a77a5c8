/** Mistakes that only real disks can show, planted in a copy of the programs that hosts run. */
import { cpSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CHECKOUT, isPacked } from '../lab/programs.js';

/** `find` is code of the bundle, which has no white space, and must occur exactly once. */
const MISTAKES = {
  'a move that does not sync its files': { find: /syncToDisk\(clock,rootFolder\)\]/g, replace: 'undefined]' },
};

export type Mistake = keyof typeof MISTAKES;

/** Copies the bundle into `folder`, and returns the release for `Lab.install`. */
export function plantMistake(mistake: Mistake, folder: string): string {
  if (!isPacked()) throw new Error('a mistake is planted in the bundle, which is outdated: npm run bundle');
  const { find, replace } = MISTAKES[mistake];
  const release = join(folder, 'dist/bundle');
  cpSync(join(CHECKOUT, 'dist/bundle'), release, { recursive: true });
  symlinkSync(join(CHECKOUT, 'package.json'), join(folder, 'package.json')); // it declares the programs as modules
  let count = 0;
  for (const name of readdirSync(release, { recursive: true, encoding: 'utf8' })) {
    if (!name.endsWith('.js')) continue;
    const code = readFileSync(join(release, name), 'utf8');
    const matches = code.match(find)?.length ?? 0;
    if (matches > 0) writeFileSync(join(release, name), code.replace(find, replace));
    count += matches;
  }
  if (count !== 1) throw new Error(`the code for "${mistake}" occurs ${count} times in the bundle, and not once`);
  return release;
}

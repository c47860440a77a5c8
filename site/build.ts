import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'vitepress';
import { addressesOf } from './addresses.js';
import { problemsOf } from './check.js';
import { llmsText } from './contents.js';
import {
  filesIn,
  isPage,
  OUTPUT,
  published,
  read,
  relink,
  ROOT,
  sitePath,
  STAGE,
  withInstallAddress,
} from './manual.js';

const addresses = addressesOf(process.env);

for (const folder of [STAGE, OUTPUT]) rmSync(folder, { recursive: true, force: true });
for (const path of published) {
  const staged = join(STAGE, sitePath(path));
  cpSync(join(ROOT, path), staged);
  if (isPage(path)) writeFileSync(staged, withInstallAddress(relink(path, read(path), addresses), addresses));
}

await build(import.meta.dirname);

// Pages link to files such as the JSON Schema, and llms.txt to the Markdown.
cpSync(STAGE, OUTPUT, { recursive: true });
cpSync(join(ROOT, 'web/page/icon.svg'), join(OUTPUT, 'icon.svg'));
writeFileSync(join(OUTPUT, 'llms.txt'), llmsText(addresses));

const problems = problemsOf(filesIn(OUTPUT), (path) => readFileSync(join(OUTPUT, path), 'utf8'), addresses.site);
for (const problem of problems) console.error(problem);
console.log(`dist/site: ${published.filter(isPage).length} pages, broken links: ${problems.length}`);
if (problems.length > 0) process.exitCode = 1;

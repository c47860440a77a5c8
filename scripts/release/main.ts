/**
 * `npm run release -- [--repository URL] [--tag TAG] [--out FOLDER] [PATH...]`: PATH is an archive of nodejs.org, or a
 * folder with some.
 */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { readPackageFolder } from '../../cli/hosts/archive.js';
import { findArchives } from '../../cli/hosts/runtime/archives.js';
import { NodejsMirror } from '../../cli/hosts/runtime/mirror.js';
import { getNodejsOrigin } from '../../cli/hosts/runtime/origin.js';
import { PINNED } from '../../cli/hosts/runtime/pinned.js';
import { VERSION } from '../../lib/version.js';
import { ROOT } from '../tidy/project.js';
import { writeRelease } from './archives.js';
import { buildReleaseNotes, formatReleaseTag } from './notes.js';
import type { BundledPackage } from './sbom.js';
import { CWD, IO, runScript } from './script.js';

const USUAL_OUT = join(ROOT, 'dist/release');

const read = (...path: string[]): string => readFileSync(join(ROOT, ...path), 'utf8');

const bundledPackages = (): BundledPackage[] =>
  read('dist/bundled-packages.txt')
    .trim()
    .split('\n')
    .map((folder) => JSON.parse(read(folder, 'package.json')) as BundledPackage);

await runScript(async () => {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      repository: { type: 'string', default: '' },
      tag: { type: 'string', default: formatReleaseTag(VERSION) },
      out: { type: 'string' },
      mirror: { type: 'string', default: getNodejsOrigin(process.env) },
    },
  });
  if (values.tag !== formatReleaseTag(VERSION))
    throw new Error(`the tag is ${values.tag}, but this commit is ${formatReleaseTag(VERSION)}`);
  const repository = values.repository.replace(/(\.git)?\/*$/, '');
  const notes = repository && buildReleaseNotes(read('CHANGELOG.md'), VERSION, repository);
  const runtimes =
    positionals.length > 0
      ? positionals.flatMap((path) => findArchives(resolve(CWD, path), PINNED))
      : new NodejsMirror(values.mirror, IO).listArchives(PINNED);
  if (runtimes.length === 0) throw new Error('no Node.js is pinned: run "npm run release:pin", or name its archives');
  for (const { name } of runtimes)
    if (!(name in PINNED)) IO.err(`Warning: ${name} is not pinned, and so not checked.\n`);

  if (values.out === undefined) rmSync(USUAL_OUT, { recursive: true, force: true });
  const out = resolve(CWD, values.out ?? USUAL_OUT);
  const contents = {
    version: VERSION,
    repository,
    files: readPackageFolder(ROOT),
    packages: bundledPackages(),
    runtimes,
  };
  for (const name of await writeRelease(out, contents)) console.log(join(out, name));
  if (notes) writeFileSync(join(out, 'notes.md'), notes);
});

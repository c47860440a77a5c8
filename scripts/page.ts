import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build, type Metafile } from 'esbuild';
import { must } from '../lib/assert.js';
import { STATIC_FOLDER } from '../web/server/static-folder.js';

/* Builds web/page for browsers. Each file but index.html has its hash in its name, so browsers may keep it for ever. */

const ROOT = join(import.meta.dirname, '../..');
const ENTRY = 'web/page/main.tsx';

const { metafile, outputFiles } = await build({
  absWorkingDir: ROOT,
  entryPoints: [ENTRY],
  outdir: STATIC_FOLDER,
  entryNames: '[name]-[hash]',
  chunkNames: '[name]-[hash]',
  bundle: true,
  splitting: true, // a view is loaded when it is opened
  format: 'esm',
  target: ['chrome123', 'firefox128', 'safari17.5'],
  minify: true,
  legalComments: 'none', // the bundle's licences.txt has the full texts
  metafile: true,
  write: false,
  logLevel: 'warning',
});

const [script, { cssBundle }] = must(
  Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint === ENTRY),
  'the first script',
);
const style = basename(must(cssBundle, 'the style sheet'));
const icon = readFileSync(join(ROOT, 'web/page/icon.svg'));
const iconName = `icon-${createHash('sha256').update(icon).digest('hex').slice(0, 8)}.svg`;

/** Returns the scripts that `path` cannot start without. */
function neededBy(path: string, outputs: Metafile['outputs'], found = new Set<string>()): Set<string> {
  for (const { path: other, kind } of outputs[path]?.imports ?? [])
    if (kind === 'import-statement' && !found.has(other)) neededBy(other, outputs, found.add(other));
  return found;
}

const head = [
  `<link rel="icon" href="/static/${iconName}" />`,
  `<link rel="stylesheet" href="/static/${style}" />`,
  `<script type="module" src="/static/${basename(script)}"></script>`,
  ...[...neededBy(script, metafile.outputs)].map(
    (path) => `<link rel="modulepreload" href="/static/${basename(path)}" />`,
  ),
];

rmSync(STATIC_FOLDER, { recursive: true, force: true });
mkdirSync(STATIC_FOLDER, { recursive: true });
// The first style sheet contains those of all views.
for (const { path, contents } of outputFiles)
  if (path.endsWith('.js') || basename(path) === style) writeFileSync(path, contents);
writeFileSync(join(STATIC_FOLDER, iconName), icon);
writeFileSync(
  join(STATIC_FOLDER, 'index.html'),
  readFileSync(join(ROOT, 'web/page/index.html'), 'utf8').replace('<!-- files -->', head.join('\n    ')),
);
writeFileSync(join(ROOT, 'dist/page-inputs.json'), JSON.stringify(Object.keys(metafile.inputs))); // for bundle.ts

import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type BuildOptions, type Plugin } from 'esbuild';
import { INSTALLER_FILE, RELEASE_FILE, type Release } from '../cli/hosts/release.js';
import { buildOf, FEATURE_LEVEL } from '../lib/version.js';
import { STATIC_FOLDER } from '../web/server/static-folder.js';
import { commonModulesTogether } from './bundle-common.js';
import { ROOT } from './tidy/project.js';

/*
 * Makes dist/bundle from the compiled files: `npm run bundle`. The npm package contains this folder: the programs
 * with the packages that they use, in a few files, because finding hundreds of files takes longer than a command's
 * work.
 */

const OUT = 'dist/bundle';
const COMMAND = 'dist/cli/main.js';
const COMMIT = commit();

/** Variables that packages for CommonJS expect. The database looks for its native code below `__dirname`. */
const COMMON_JS = `import { createRequire } from 'node:module';
const require = createRequire(import.meta.url);
const __dirname = import.meta.dirname + '/..';`;

/**
 * Importing a module of Node.js reads all its exports, also those that it would load only on demand. For `node:http`,
 * that loads the whole of `fetch`. With `require`, only what is used is read.
 */
const LAZY_BUILTINS: Plugin = {
  name: 'lazy builtins',
  setup: (bundler) => {
    bundler.onResolve({ filter: /^node:http$/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'builtin' } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require('${path}');`,
    }));
  },
};

rmSync(join(ROOT, OUT), { recursive: true, force: true }); // files of an earlier bundle have other names

const PROGRAM = {
  absWorkingDir: ROOT,
  outbase: 'dist',
  outdir: OUT,
  bundle: true,
  splitting: true, // a command loads no code that only others need
  format: 'esm',
  platform: 'node',
  target: 'node20',
  chunkNames: 'shared/[name]-[hash]', // as deep as the programs, because the banner relies on it
  minifySyntax: true,
  minifyWhitespace: true, // names stay, for stack traces in the log
  legalComments: 'none', // licences.txt has the full texts
  banner: { js: COMMON_JS },
  // When it is loaded, the package "long" compiles WebAssembly for divisions that nothing here makes. Without
  // WebAssembly, it uses JavaScript.
  define: { WebAssembly: 'undefined', COMMIT: JSON.stringify(COMMIT) },
  metafile: true,
  logLevel: 'warning',
} as const satisfies BuildOptions;

// The command and the daemon share no files, because each would cut the other's files into more pieces.
const daemon = await build({
  ...PROGRAM,
  plugins: [LAZY_BUILTINS],
  entryPoints: [
    'dist/node/main.js',
    'dist/node/trial.js',
    'dist/node/pattern-thread.js',
    { in: 'dist/web/server/deploy/main.js', out: 'server/deploy/main' },
  ],
});
const plain = await build({ ...PROGRAM, entryPoints: [COMMAND], write: false });
await build({ ...PROGRAM, entryPoints: [COMMAND], plugins: [commonModulesTogether(ROOT, COMMAND, plain.metafile)] });
// One file without imports, because it is sent to hosts that do not have the package.
await build({
  absWorkingDir: ROOT,
  entryPoints: ['dist/cli/hosts/installer/main.js'],
  outfile: INSTALLER_FILE,
  bundle: true,
  format: 'cjs',
  platform: 'node',
  target: 'node20',
  minifySyntax: true,
  minifyWhitespace: true,
  legalComments: 'none',
  logLevel: 'warning',
});
const release: Release = { build: buildOf(COMMIT), level: FEATURE_LEVEL };
writeFileSync(join(ROOT, RELEASE_FILE), `${JSON.stringify(release)}\n`);
copyNativeCode();
cpSync(STATIC_FOLDER, join(ROOT, OUT, 'static'), { recursive: true });
const ofPage = JSON.parse(readFileSync(join(ROOT, 'dist/page-inputs.json'), 'utf8')) as string[];
const packages = packagesIn([...Object.keys({ ...daemon.metafile.inputs, ...plain.metafile.inputs }), ...ofPage]);
writeFileSync(join(ROOT, OUT, 'licences.txt'), licences(packages));
writeFileSync(join(ROOT, 'dist/bundled-packages.txt'), `${packages.join('\n')}\n`); // for audit.ts

/** Returns "" if this is not a clone, for example in an unpacked archive. */
function commit(): string {
  if (!existsSync(join(ROOT, '.git'))) return '';
  const { stdout } = spawnSync('git', ['rev-parse', '--short=8', 'HEAD'], { cwd: ROOT, encoding: 'utf8' });
  return (stdout as string | null)?.trim() ?? '';
}

/**
 * Copies the database's native code, which comes compiled for each kind of machine. So an install neither compiles nor
 * downloads anything.
 */
function copyNativeCode(): void {
  const prebuilds = join(ROOT, 'node_modules/classic-level/prebuilds');
  for (const kind of readdirSync(prebuilds).filter((name) => name.startsWith('linux-'))) {
    cpSync(join(prebuilds, kind), join(ROOT, OUT, 'prebuilds', kind), { recursive: true });
  }
}

/** Returns the folders of the packages in the bundle. */
function packagesIn(inputs: readonly string[]): string[] {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []);
  return [...new Set(folders)].sort();
}

/** Returns the licences of these packages, as they require. */
function licences(folders: readonly string[]): string {
  return folders
    .map((folder) => {
      const { name, version, license } = JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8')) as Record<
        string,
        string
      >;
      const files = readdirSync(join(ROOT, folder)).filter((file) => /^(licen[cs]e|notice|copying)/i.test(file));
      const texts = files.map((file) => readFileSync(join(ROOT, folder, file), 'utf8').trim());
      return [`${name} ${version} (${license})`, ...texts].join('\n\n');
    })
    .join(`\n\n${'-'.repeat(80)}\n\n`);
}

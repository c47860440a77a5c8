import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { build, type BuildOptions, type Metafile, type Plugin } from 'esbuild';
import { INSTALLER_FILE, RELEASE_FILE, type Release } from '../cli/hosts/release.js';
import { CACHE_FOLDER, CHUNK_FOLDER } from '../host/loader/layout.js';
import type { BundledProgram } from '../host/loader/main.js';
import { must } from '../lib/assert.js';
import { formatBuildVersion, FEATURE_LEVEL } from '../lib/version.js';
import { STATIC_FOLDER } from '../web/server/static-folder.js';
import { commonModulesTogether } from './bundle-common.js';
import { linked } from './bundle-link.js';
import { ROOT } from './tidy/project.js';

/*
 * Makes dist/bundle from the compiled files: `npm run bundle`. The npm package contains this folder: the programs
 * with the packages that they use, in a few files, because finding hundreds of files takes longer than a command's
 * work.
 */

const OUT = 'dist/bundle';
const COMMIT = commit();

interface Entry extends Pick<BundledProgram, 'name' | 'saveAt'> {
  source: string;
  /** Its main file in the bundle. */
  main: string;
}
const COMMAND: Entry = { name: 'swarm', source: 'dist/cli/start.js', main: 'cli/main.js', saveAt: 'exit' };
const SERVERS: readonly Entry[] = [
  { name: 'swarmd', source: 'dist/node/start.js', main: 'node/main.js', saveAt: 'load' },
  { name: 'trial', source: 'dist/node/trial.js', main: 'node/trial.js', saveAt: 'load' },
  { name: 'pattern', source: 'dist/node/pattern-thread.js', main: 'node/pattern-thread.js', saveAt: 'load' },
  { name: 'reader', source: 'dist/web/server/deploy/main.js', main: 'server/deploy/main.js', saveAt: 'load' },
];

const FOR_NODE = {
  absWorkingDir: ROOT,
  bundle: true,
  platform: 'node',
  target: 'node26',
  // grpc-js requires it only for channelz and ORCA, which we do not serve. Even source that never runs stays in memory.
  external: ['@grpc/proto-loader'],
  legalComments: 'none', // licences.txt has the full texts
  logLevel: 'warning',
} as const satisfies BuildOptions;
const ONE_FILE = { ...FOR_NODE, format: 'cjs', minifySyntax: true, minifyWhitespace: true } as const;

// Files of an earlier bundle have other names.
for (const folder of [CACHE_FOLDER, '.']) rmSync(join(ROOT, OUT, folder), { recursive: true, force: true });
mkdirSync(join(ROOT, OUT, CHUNK_FOLDER), { recursive: true });
// The loader of ES modules takes long to start.
writeFileSync(join(ROOT, OUT, 'package.json'), '{ "type": "commonjs" }\n');

// The command and the daemon share no files, because each would cut the other's files into more pieces.
const daemon = await writePrograms(SERVERS);
const { metafile: plain } = await split([COMMAND]);
await writePrograms([COMMAND], [commonModulesTogether(ROOT, COMMAND.source, plain)]);
// One file without imports, because it is sent to hosts that do not have the package.
await build({ ...ONE_FILE, entryPoints: ['dist/cli/hosts/installer/main.js'], outfile: INSTALLER_FILE });
const release: Release = { build: formatBuildVersion(COMMIT), level: FEATURE_LEVEL };
writeFileSync(join(ROOT, RELEASE_FILE), `${JSON.stringify(release)}\n`);
copyNativeCode();
cpSync(STATIC_FOLDER, join(ROOT, OUT, 'static'), { recursive: true });
const ofPage = JSON.parse(readFileSync(join(ROOT, 'dist/page-inputs.json'), 'utf8')) as string[];
const packages = listBundledPackages([...Object.keys({ ...daemon.inputs, ...plain.inputs }), ...ofPage]);
writeFileSync(join(ROOT, OUT, 'licences.txt'), licences(packages));
writeFileSync(join(ROOT, 'dist/bundled-packages.txt'), `${packages.join('\n')}\n`); // for audit.ts

/** Divides programs into chunks, so that each loads no code that only other commands or unused features need. */
function split(entries: readonly Entry[], plugins: Plugin[] = []) {
  return build({
    ...FOR_NODE,
    entryPoints: entries.map(({ source, name }) => ({ in: source, out: name })),
    outdir: join(OUT, CHUNK_FOLDER),
    entryNames: '[name]-[hash]',
    splitting: true,
    format: 'esm',
    // When it is loaded, the package "long" compiles WebAssembly for divisions that nothing here makes. Without
    // WebAssembly, it uses JavaScript.
    define: { WebAssembly: 'undefined', COMMIT: JSON.stringify(COMMIT) },
    plugins: [reflectPolyfillFirst(), ...plugins],
    metafile: true,
    write: false,
  });
}

/**
 * @peculiar/x509 throws if it is loaded before reflect-metadata. When esbuild splits a program, it does not keep the
 * order of the imports in proto/x509.ts. So the library gets that import itself.
 */
function reflectPolyfillFirst(): Plugin {
  return {
    name: 'reflect polyfill first',
    setup: (bundler) =>
      bundler.onLoad({ filter: /node_modules\/@peculiar\/x509\/.*\.js$/ }, ({ path }) => ({
        contents: `import 'reflect-metadata';\n${readFileSync(path, 'utf8')}`,
      })),
  };
}

async function writePrograms(entries: readonly Entry[], plugins?: Plugin[]): Promise<Metafile> {
  const { outputFiles, metafile } = await split(entries, plugins);
  await Promise.all(outputFiles.map(async ({ path, text }) => writeFileSync(path, await linked(basename(path), text))));
  for (const entry of entries) await writeMainFile(entry, metafile);
  return metafile;
}

async function writeMainFile({ name, source, main, saveAt }: Entry, { outputs }: Metafile): Promise<void> {
  const chunk = Object.keys(outputs).find((path) => outputs[path]?.entryPoint === source);
  const program: BundledProgram = {
    name,
    saveAt,
    bundle: relative(dirname(main), '.'),
    chunk: basename(must(chunk, source)),
  };
  const unbundled = join(ROOT, dirname(source), basename(main));
  const shebang = /^#!.*/.exec(readFileSync(unbundled, 'utf8'))?.[0] ?? '';
  const contents = `${shebang}
import { acceptNodejs } from './dist/host/nodejs-version.js';
if (acceptNodejs(PROGRAM.name)) require('./dist/host/loader/main.js');`;
  await build({
    ...ONE_FILE,
    target: 'es2018', // an old Node.js must parse the whole file to print its refusal
    stdin: { contents, resolveDir: ROOT },
    outfile: join(OUT, main),
    define: { PROGRAM: JSON.stringify(program) },
  });
}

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
function listBundledPackages(inputs: readonly string[]): string[] {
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

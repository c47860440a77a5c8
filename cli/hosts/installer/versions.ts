/**
 * The versions of swarm-ts on a host, below npm's prefix:
 *
 *     lib/swarm-ts/BUILD/           a version, with its own Node.js if the host has none (runtime/layout.ts)
 *     lib/node_modules/swarm-ts     a link to the installed version, or the folder that npm has installed
 *     bin/swarm, bin/swarmd         links through lib/node_modules/swarm-ts
 *
 * The last two are laid out as npm does it, so `npm install -g` can replace them at any time.
 */
import {
  copyFileSync,
  existsSync,
  linkSync,
  statSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { RUNTIME_FILE } from '../../../host/runtime-file.js';
import { MINUTE, type Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { ellipsis } from '../../../lib/human.js';
import { trySystemCall } from '../../../lib/system-errors.js';
import type { DaemonIo } from '../../system-service.js';
import { modeOf, type Files } from '../archive.js';
import { isBuild, PROGRAMS } from '../release.js';
import { LAUNCHERS } from '../runtime/layout.js';

/**
 * The timeout for the test start of a package. It is long, since a small, busy host is slow even if the package is
 * fine.
 */
const START_TIMEOUT: Millis = 3 * MINUTE;

/**
 * Returns the prefix below which npm or `InstalledVersions` has installed `program`, the main file of swarmd. Returns
 * undefined if neither has installed it.
 */
export const prefixOf = (program: string): string | undefined =>
  /^(.*)\/lib\/(?:node_modules\/swarm-ts|swarm-ts\/[^/]+)\/dist\/bundle\/node\/main\.js$/.exec(program)?.[1];

/** Returns the top folder of `program`, the main file of swarmd, if a release archive was unpacked there by hand. */
export function unpackedAt(program: string): string | undefined {
  const folder = program.slice(0, -`/${PROGRAMS.swarmd}`.length);
  return program !== '' && prefixOf(program) === undefined && runtimeOf(folder) !== undefined ? folder : undefined;
}

/** Returns the Node.js that is bundled in a version's folder, if there is one. */
export const runtimeOf = (folder: string): string | undefined => [join(folder, RUNTIME_FILE)].find(existsSync);

/** Returns the Node.js that runs a version. */
export const nodeOf = (folder: string): string => runtimeOf(folder) ?? process.execPath;

export class InstalledVersions {
  readonly bin: string;
  readonly root: string;
  readonly #installed: string;
  readonly #run: DaemonIo['runHelper'];

  constructor(prefix: string, run: DaemonIo['runHelper']) {
    this.bin = `${prefix}/bin`;
    this.root = `${prefix}/lib/swarm-ts`;
    this.#installed = `${prefix}/lib/node_modules/swarm-ts`;
    this.#run = run;
  }

  /** Returns the folder of each build. `extraFolder` has a version that is installed elsewhere. */
  async folders(other?: string): Promise<Map<string, string>> {
    const folders = new Map(this.#kept().map((build) => [build, join(this.root, build)]));
    for (const folder of [isLink(this.#installed) ? undefined : this.#installed, other]) {
      if (folder === undefined) continue;
      const build = await this.#buildIn(folder);
      if (build !== undefined && !folders.has(build)) folders.set(build, folder);
    }
    return folders;
  }

  /** Adds a version atomically, with `runtime` as its Node.js. Returns the version's build. Throws PACKAGE_INVALID. */
  async add(files: Files, runtime?: string): Promise<string> {
    const draft = join(this.root, '.draft');
    const placeOf = (path: string): string => {
      mkdirSync(dirname(join(draft, path)), { recursive: true });
      return join(draft, path);
    };
    remove(draft);
    try {
      for (const [path, data] of files) writeFileSync(placeOf(path), data, { mode: modeOf(path) });
      if (runtime !== undefined) {
        share(runtime, placeOf(RUNTIME_FILE));
        for (const [path, text] of Object.entries(LAUNCHERS))
          writeFileSync(placeOf(path), text, { mode: modeOf(path) });
      }
      const trial = await this.#try(draft);
      if ('failure' in trial) throw swarmError('PACKAGE_INVALID', { what: 'this', why: trial.failure });
      const { build } = trial;
      await this.#run('sync', ['-f', draft], ''); // a power failure must not leave empty files
      this.#place(draft, build);
      return build;
    } finally {
      remove(draft);
    }
  }

  /** Makes a version the installed one. Keeps the previous version, and removes all others. */
  async install(build: string): Promise<void> {
    for (const path of Object.keys(PROGRAMS).map((name) => join(this.bin, name)))
      if (existsSync(path) && !isLink(path)) throw new Error(`${path} is another program: move it away`);
    const before = await this.#buildIn(this.#installed);
    if (!isLink(this.#installed) && before !== undefined && !this.#kept().includes(before))
      this.#place(this.#installed, before);
    if (!isLink(this.#installed)) remove(this.#installed);
    link(this.#installed, join(this.root, build));
    const hasRuntime = runtimeOf(this.#installed) !== undefined;
    for (const [name, main] of Object.entries(PROGRAMS))
      link(join(this.bin, name), join(this.#installed, hasRuntime ? `bin/${name}` : main));
    if (before === build) return;
    for (const other of this.#kept()) if (other !== build && other !== before) remove(join(this.root, other));
  }

  /** Returns the build in a folder, or undefined if the folder has no version that starts. */
  async #buildIn(folder: string): Promise<string | undefined> {
    if (!existsSync(folder)) return undefined;
    const trial = await this.#try(folder);
    return 'build' in trial ? trial.build : undefined;
  }

  #kept(): string[] {
    return existsSync(this.root) ? readdirSync(this.root).filter(isBuild) : [];
  }

  #place(folder: string, build: string): void {
    mkdirSync(this.root, { recursive: true });
    remove(join(this.root, build));
    renameSync(folder, join(this.root, build));
  }

  /** Starts both programs of a package. swarmd loads its native code even for `--version`. */
  async #try(folder: string): Promise<{ build: string } | { failure: string }> {
    const start = (main: string) =>
      this.#run(nodeOf(folder), ['--', join(folder, main), '--version'], '', START_TIMEOUT);
    const [swarm, swarmd] = await Promise.all([start(PROGRAMS.swarm), start(PROGRAMS.swarmd)]);
    const build = swarmd.output.trim();
    if (swarm.code === 0 && swarmd.code === 0 && isBuild(build)) return { build };
    const [name, { output }] = swarm.code === 0 ? ['swarmd', swarmd] : ['swarm', swarm];
    // Picks the error's line, since Node.js first prints the failing source line, which in a bundle is the whole file.
    const said = /^\w*Error\b.*/m.exec(output)?.[0] ?? ellipsis(output.trim(), 300);
    return { failure: `its ${name} does not start (${said})` };
  }
}

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/**
 * Hard-links a file, to save space. Copies the file instead if it is on another file system, or if another user could
 * change it.
 */
function share(file: string, path: string): void {
  const copy = (): void => copyFileSync(file, path);
  if (statSync(file).uid === process.getuid?.()) trySystemCall(() => linkSync(file, path), copy);
  else copy();
}

/** Creates or replaces a symlink atomically. */
function link(path: string, target: string): void {
  const draft = join(dirname(path), '.swarm-ts-link');
  mkdirSync(dirname(path), { recursive: true });
  remove(draft);
  symlinkSync(relative(dirname(path), target), draft);
  renameSync(draft, path);
}

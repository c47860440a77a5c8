/**
 * The versions of swarm-ts on a host, below the prefix of npm:
 *
 *     lib/swarm-ts/BUILD/           a version
 *     lib/node_modules/swarm-ts     a link to the installed version, or the folder that npm has installed
 *     bin/swarm, bin/swarmd         links through it
 *
 * The last two lines are as npm has them, so `npm install -g` can replace them at any time.
 */
import { existsSync, lstatSync, mkdirSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { swarmError } from '../../../lib/errors.js';
import { ellipsis } from '../../../lib/human.js';
import type { DaemonIo } from '../../system-service.js';
import type { Files } from '../archive.js';
import { isBuild, PROGRAMS } from '../release.js';

/** Returns the prefix below which npm or a `Shelf` has put this main file, or undefined if neither has. */
export const prefixOf = (program: string): string | undefined =>
  /^(.*)\/lib\/(?:node_modules\/swarm-ts|swarm-ts\/[^/]+)\/dist\/bundle\/node\/main\.js$/.exec(program)?.[1];

export class Shelf {
  readonly bin: string;
  readonly versions: string;
  readonly #installed: string;
  readonly #run: DaemonIo['runHelper'];

  constructor(prefix: string, run: DaemonIo['runHelper']) {
    this.bin = `${prefix}/bin`;
    this.versions = `${prefix}/lib/swarm-ts`;
    this.#installed = `${prefix}/lib/node_modules/swarm-ts`;
    this.#run = run;
  }

  /** Returns the folder of each build. */
  async folders(): Promise<Map<string, string>> {
    const folders = new Map(this.#kept().map((build) => [build, join(this.versions, build)]));
    const ofNpm = isLink(this.#installed) ? undefined : await this.#installedBuild();
    return ofNpm === undefined || folders.has(ofNpm) ? folders : folders.set(ofNpm, this.#installed);
  }

  /** Adds a version, whole or not at all. Returns its build. Throws PACKAGE_INVALID. */
  async add(files: Files): Promise<string> {
    const draft = join(this.versions, '.draft');
    remove(draft);
    try {
      for (const [path, data] of files) {
        mkdirSync(dirname(join(draft, path)), { recursive: true });
        writeFileSync(join(draft, path), data, { mode: path.endsWith('/main.js') ? 0o755 : 0o644 });
      }
      const trial = await this.#try(draft);
      if ('failure' in trial) throw swarmError('PACKAGE_INVALID', { what: 'this', why: trial.failure });
      const { build } = trial;
      await this.#run('sync', ['-f', draft], ''); // after a power failure, the unit must not name empty files
      this.#place(draft, build);
      return build;
    } finally {
      remove(draft);
    }
  }

  /** Makes a version the installed one. Keeps the one before it, and removes the others. */
  async install(build: string): Promise<void> {
    for (const path of Object.keys(PROGRAMS).map((name) => join(this.bin, name)))
      if (existsSync(path) && !isLink(path)) throw new Error(`${path} is another program: move it away`);
    const before = await this.#installedBuild();
    if (!isLink(this.#installed) && before !== undefined && !this.#kept().includes(before))
      this.#place(this.#installed, before);
    if (!isLink(this.#installed)) remove(this.#installed);
    link(this.#installed, join(this.versions, build));
    for (const [name, main] of Object.entries(PROGRAMS)) link(join(this.bin, name), join(this.#installed, main));
    if (before === build) return;
    for (const other of this.#kept()) if (other !== build && other !== before) remove(join(this.versions, other));
  }

  /** Returns the build that `swarm` is, or undefined if none starts. */
  async #installedBuild(): Promise<string | undefined> {
    if (!existsSync(this.#installed)) return undefined;
    const trial = await this.#try(this.#installed);
    return 'build' in trial ? trial.build : undefined;
  }

  #kept(): string[] {
    return existsSync(this.versions) ? readdirSync(this.versions).filter(isBuild) : [];
  }

  #place(folder: string, build: string): void {
    mkdirSync(this.versions, { recursive: true });
    remove(join(this.versions, build));
    renameSync(folder, join(this.versions, build));
  }

  /** Starts both programs of a package. swarmd loads its native code even for `--version`. */
  async #try(folder: string): Promise<{ build: string } | { failure: string }> {
    const start = (main: string) => this.#run(process.execPath, ['--', join(folder, main), '--version'], '');
    const [swarm, swarmd] = await Promise.all([start(PROGRAMS.swarm), start(PROGRAMS.swarmd)]);
    const build = swarmd.output.trim();
    if (swarm.code === 0 && swarmd.code === 0 && isBuild(build)) return { build };
    const [name, { output }] = swarm.code === 0 ? ['swarmd', swarmd] : ['swarm', swarm];
    // Node.js prints the line of code first, which is a whole file in a bundle.
    const said = /^\w*Error\b.*/m.exec(output)?.[0] ?? ellipsis(output.trim(), 300);
    return { failure: `its ${name} does not start (${said})` };
  }
}

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/** Creates or replaces a link in one step. */
function link(path: string, target: string): void {
  const draft = join(dirname(path), '.swarm-ts-link');
  mkdirSync(dirname(path), { recursive: true });
  remove(draft);
  symlinkSync(relative(dirname(path), target), draft);
  renameSync(draft, path);
}

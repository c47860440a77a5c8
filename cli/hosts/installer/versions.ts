/**
 * Manages the versions of swarm-ts on a host. A "build" is the exact name of a version, such as "1.2.3+1a2b3c4d". The
 * layout below npm's prefix:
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
import { truncateToWidth } from '../../../lib/human.js';
import { trySystemCall } from '../../../lib/system-errors.js';
import type { DaemonIo } from '../../system-service.js';
import { getFileMode, type PackageFiles } from '../archive.js';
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
export const findInstallPrefix = (program: string): string | undefined =>
  /^(.*)\/lib\/(?:node_modules\/swarm-ts|swarm-ts\/[^/]+)\/dist\/bundle\/node\/main\.js$/.exec(program)?.[1];

/** Returns the top folder of `program`, the main file of swarmd, if a release archive was unpacked there by hand. */
export function findUnpackedFolder(program: string): string | undefined {
  const folder = program.slice(0, -`/${PROGRAMS.swarmd}`.length);
  return program !== '' && findInstallPrefix(program) === undefined && findBundledNodejs(folder) !== undefined
    ? folder
    : undefined;
}

/** Returns the Node.js that is bundled in a version's folder, if there is one. */
export const findBundledNodejs = (folder: string): string | undefined => [join(folder, RUNTIME_FILE)].find(existsSync);

/** Returns the Node.js that runs a version. */
export const resolveNodejs = (folder: string): string => findBundledNodejs(folder) ?? process.execPath;

export class InstalledVersions {
  readonly bin: string;
  readonly root: string;
  readonly #installedPath: string;
  readonly #run: DaemonIo['runHelper'];

  constructor(prefix: string, run: DaemonIo['runHelper']) {
    this.bin = `${prefix}/bin`;
    this.root = `${prefix}/lib/swarm-ts`;
    this.#installedPath = `${prefix}/lib/node_modules/swarm-ts`;
    this.#run = run;
  }

  /**
   * Returns the folder of each build. `extraFolder` is one more folder to include, for a version that is installed
   * outside the prefix.
   */
  async listFolders(extraFolder?: string): Promise<Map<string, string>> {
    const folders = new Map(this.#listBuilds().map((build) => [build, join(this.root, build)]));
    for (const folder of [isLink(this.#installedPath) ? undefined : this.#installedPath, extraFolder]) {
      if (folder === undefined) continue;
      const build = await this.#detectBuild(folder);
      if (build !== undefined && !folders.has(build)) folders.set(build, folder);
    }
    return folders;
  }

  /**
   * Adds a version atomically. `nodejsPath` is the Node.js program to bundle with it, if any. The version then also
   * gets the launcher scripts that start its programs with that Node.js. Returns the version's build. Throws
   * PACKAGE_INVALID.
   */
  async add(files: PackageFiles, nodejsPath?: string): Promise<string> {
    const stagingFolder = join(this.root, '.draft');
    const prepareStagingPath = (path: string): string => {
      mkdirSync(dirname(join(stagingFolder, path)), { recursive: true });
      return join(stagingFolder, path);
    };
    remove(stagingFolder);
    try {
      for (const [path, data] of files) writeFileSync(prepareStagingPath(path), data, { mode: getFileMode(path) });
      if (nodejsPath !== undefined) {
        linkOrCopy(nodejsPath, prepareStagingPath(RUNTIME_FILE));
        for (const [path, text] of Object.entries(LAUNCHERS))
          writeFileSync(prepareStagingPath(path), text, { mode: getFileMode(path) });
      }
      const testResult = await this.#testPrograms(stagingFolder);
      if ('failure' in testResult) throw swarmError('PACKAGE_INVALID', { what: 'this', why: testResult.failure });
      const { build } = testResult;
      await this.#run('sync', ['-f', stagingFolder], ''); // a power failure must not leave empty files
      this.#moveIntoPlace(stagingFolder, build);
      return build;
    } finally {
      remove(stagingFolder);
    }
  }

  /** Makes a version the installed one. Keeps the previous version, and removes all others. */
  async install(build: string): Promise<void> {
    for (const path of Object.keys(PROGRAMS).map((name) => join(this.bin, name)))
      if (existsSync(path) && !isLink(path)) throw new Error(`${path} is another program: move it away`);
    const previousBuild = await this.#detectBuild(this.#installedPath);
    if (!isLink(this.#installedPath) && previousBuild !== undefined && !this.#listBuilds().includes(previousBuild))
      this.#moveIntoPlace(this.#installedPath, previousBuild);
    if (!isLink(this.#installedPath)) remove(this.#installedPath);
    replaceSymlink(this.#installedPath, join(this.root, build));
    const hasBundledNodejs = findBundledNodejs(this.#installedPath) !== undefined;
    for (const [name, main] of Object.entries(PROGRAMS))
      replaceSymlink(join(this.bin, name), join(this.#installedPath, hasBundledNodejs ? `bin/${name}` : main));
    if (previousBuild === build) return;
    for (const other of this.#listBuilds())
      if (other !== build && other !== previousBuild) remove(join(this.root, other));
  }

  /** Returns the build in a folder, or undefined if the folder has no version that starts. */
  async #detectBuild(folder: string): Promise<string | undefined> {
    if (!existsSync(folder)) return undefined;
    const testResult = await this.#testPrograms(folder);
    return 'build' in testResult ? testResult.build : undefined;
  }

  #listBuilds(): string[] {
    return existsSync(this.root) ? readdirSync(this.root).filter(isBuild) : [];
  }

  #moveIntoPlace(folder: string, build: string): void {
    mkdirSync(this.root, { recursive: true });
    remove(join(this.root, build));
    renameSync(folder, join(this.root, build));
  }

  /** Starts both programs of a package. swarmd loads its native code even for `--version`. */
  async #testPrograms(folder: string): Promise<{ build: string } | { failure: string }> {
    const start = (main: string) =>
      this.#run(resolveNodejs(folder), ['--', join(folder, main), '--version'], '', START_TIMEOUT);
    const [swarm, swarmd] = await Promise.all([start(PROGRAMS.swarm), start(PROGRAMS.swarmd)]);
    const build = swarmd.output.trim();
    if (swarm.code === 0 && swarmd.code === 0 && isBuild(build)) return { build };
    const [name, { output }] = swarm.code === 0 ? ['swarmd', swarmd] : ['swarm', swarm];
    // Picks the error's line, since Node.js first prints the failing source line, which in a bundle is the whole file.
    const errorLine = /^\w*Error\b.*/m.exec(output)?.[0] ?? truncateToWidth(output.trim(), 300);
    return { failure: `its ${name} does not start (${errorLine})` };
  }
}

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;
const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/**
 * Hard-links a file, to save space. Copies the file instead if it is on another file system, or if another user could
 * change it.
 */
function linkOrCopy(file: string, path: string): void {
  const copy = (): void => copyFileSync(file, path);
  if (statSync(file).uid === process.getuid?.()) trySystemCall(() => linkSync(file, path), copy);
  else copy();
}

/** Creates or replaces a symlink atomically. */
function replaceSymlink(path: string, target: string): void {
  const temporaryLink = join(dirname(path), '.swarm-ts-link');
  mkdirSync(dirname(path), { recursive: true });
  remove(temporaryLink);
  symlinkSync(relative(dirname(path), target), temporaryLink);
  renameSync(temporaryLink, path);
}

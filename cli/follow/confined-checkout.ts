/**
 * Keeps the deploy of a followed branch within its checkout. Whoever can push to the branch writes its stack files and
 * its links, and the deploy runs as root on a manager.
 */
import { existsSync, lstatSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import type { CommitDeployJob } from '../../model/follow/job.js';
import { listUnfetchedPaths } from '../../model/follow/listings.js';
import { isEnvFile } from '../../model/project/manifest.js';
import type { ServiceBuild } from '../../stackfiles/builds.js';
import { getSubpath } from '../../stackfiles/project-files/paths.js';
import type { ProjectReader } from '../../stackfiles/project-files/reader.js';
import type { Io } from '../app.js';
import { createIgnoreMatcher, readIgnoreFile } from '../build/context-files.js';
import type { ConfinedCheckout } from '../commands/stack/request.js';
import { checkBuildSettings, listBuildFiles, listContextFolders } from './build-rules.js';

type CheckoutDescription = Pick<
  CommitDeployJob,
  'checkout' | 'listingsFolder' | 'spec' | 'buildLimits' | 'pullsImages'
>;

export class CommitCheckoutGuard implements ConfinedCheckout {
  readonly folder: string;
  readonly io: Io;
  readonly buildLimits: CommitDeployJob['buildLimits'];
  readonly pullsImages: boolean;
  readonly #job: CheckoutDescription;
  readonly #unfetchedPaths: readonly string[];

  constructor(io: Io, job: CheckoutDescription) {
    const { listingsFolder: listings } = job;
    this.#job = job;
    this.#unfetchedPaths =
      listings === undefined ? [] : listUnfetchedPaths((name) => readFileSync(join(listings, name), 'utf8'));
    this.folder = job.checkout;
    this.buildLimits = job.buildLimits;
    this.pullsImages = job.pullsImages === true;
    const cwd = this.#checkInside(join(job.checkout, job.spec.folder));
    if (!existsSync(cwd))
      throw swarmError('FILE_UNREADABLE', { path: job.spec.folder, detail: 'the repository has no such folder' });
    const refuseInput = (): never => {
      throw swarmError('FILE_UNREADABLE', { path: '-', detail: 'a followed branch has no standard input' });
    };
    this.io = {
      ...io,
      cwd,
      env: { PWD: cwd },
      readFile: (path) => io.readFile(this.#checkCommitted(resolve(cwd, path))),
      readBytes: (path, maxBytes) => io.readBytes(this.#checkCommitted(resolve(cwd, path)), maxBytes),
      isFolder: (path) => this.#isFolder(io, resolve(cwd, path)),
      readStdin: refuseInput,
      readStdinBytes: refuseInput,
      runHelper: (program) => Promise.resolve({ code: undefined, output: `a followed branch cannot run ${program}` }),
    };
  }

  confineReader(reader: ProjectReader, projectFolder: string): ProjectReader {
    const isInside = (path: string): boolean => this.#isInside(resolve(projectFolder, path));
    return {
      exists: (path) => isInside(path) && reader.exists(path),
      isFile: (path) => (isInside(path) ? reader.isFile(path) : undefined),
      list: (path, options) => {
        this.#checkInside(resolve(projectFolder, path));
        const listing = reader.list(path, options);
        const isLeftOut = (inner: string, isFolder: boolean): boolean =>
          typeof listing === 'object' && listing.getTracking(inner, isFolder) === 'left out';
        if (listing !== 'ignored') this.#checkReadable(resolve(projectFolder, path), isLeftOut);
        return listing;
      },
    };
  }

  checkBuild(build: ServiceBuild): void {
    checkBuildSettings(build, this.#job.spec.role);
    for (const folder of listContextFolders(build)) this.#checkInside(folder);
    for (const path of listBuildFiles(build)) this.#checkReadable(path);
    for (const folder of listContextFolders(build))
      this.#checkReadable(folder, createIgnoreMatcher(readIgnoreFile(build, folder)));
  }

  /** What is beside or above the checkout does not exist, but the top of the repository is known by its `.git`. */
  #isFolder(io: Io, path: string): boolean {
    if (path === join(this.folder, '.git')) return true;
    if (getSubpath(this.folder, path) !== undefined) return io.isFolder(this.#checkInside(path));
    throw createMissingFileError(path, 'it is outside the repository');
  }

  /** The usual cause is a file that git ignores, and that the developer's own checkout has. */
  #checkCommitted(path: string): string {
    if (existsSync(this.#checkReadable(path))) return path;
    const advice = isEnvFile(path) ? '. Commit it, or store its values with "swarm stack env import"' : '';
    throw createMissingFileError(relative(this.folder, path), `the commit has no such file${advice}`);
  }

  /** Some readers resolve ".." before links, and the kernel does it after them, so both results must be inside. */
  #isInside(path: string): boolean {
    return [path, resolveLinks(path), resolveLinks(resolve(path))].every(
      (each) => getSubpath(this.folder, each) !== undefined,
    );
  }

  #checkInside(path: string): string {
    if (this.#isInside(path)) return path;
    const name = getSubpath(this.folder, path);
    const detail = name === undefined ? 'it is outside the repository' : 'a link leads out of the repository';
    throw swarmError('FILE_UNREADABLE', { path: name ?? path, detail });
  }

  /**
   * Also refuses a path with content that was not fetched, since it would be deployed as empty without a word.
   * `isLeftOut` tells which paths within a folder nothing reads.
   */
  #checkReadable(path: string, isLeftOut?: (inner: string, isFolder: boolean) => boolean): string {
    const real = resolveLinks(this.#checkInside(path));
    const unfetched = this.#unfetchedPaths.find((name) => {
      const other = join(this.folder, name);
      if (!other.startsWith(`${real}/`)) return real === other || real.startsWith(`${other}/`);
      const isFolder = lstatSync(other, { throwIfNoEntry: false })?.isFile() !== true;
      return !isLeftOut?.(other.slice(real.length + 1), isFolder);
    });
    if (unfetched !== undefined) throw swarmError('FOLLOW_NOT_FETCHED', { path: unfetched });
    return path;
  }
}

/** `isMissingFile` knows such an error by its cause. */
function createMissingFileError(path: string, detail: string): Error {
  const cause = Object.assign(new Error('no such file'), { code: 'ENOENT' });
  return swarmError('FILE_UNREADABLE', { path, detail }, { cause });
}

/** Resolves the links in the part of the path that exists. */
function resolveLinks(path: string): string {
  if (existsSync(path)) return realpathSync.native(path);
  const parent = dirname(path);
  return join(resolveLinks(parent), path.slice(parent.length));
}

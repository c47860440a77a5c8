/** What the app's program does with its data. e2e/history/app/ has the real one. */
import { posix } from 'node:path';
import { EXIT_CONVERTED, EXIT_NEWER_DATA, LOG_ENTRIES_MAX, LOG_ENTRY_BYTES } from '../../../e2e/history/app/numbers.js';
import { CODE_FOLDER, getAppVersion, type ContainerRun, type SiteResponse } from '../../../history/backend.js';
import { must } from '../../../lib/assert.js';
import type { Clock } from '../../../lib/clock.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import { openDirectory } from '../host/directories.js';
import type { Content, Writes } from '../host/disk.js';
import { listMounts, type ContainerMount } from '../host/engine.js';
import type { Host } from '../host/host.js';
import type { Container } from '../postgres/programs.js';

export interface NumberStore {
  add(number: number): void;
  read(): Writes;
  /** Returns what is wrong with the data, or "". */
  check(): string;
  /** Call it when the program ends, unless it is killed. */
  close?(): void;
}

interface Program {
  readonly host: Host;
  readonly container: Container;
  readonly run: ContainerRun;
}

const toBit = (number: number): Writes => 1n << BigInt(number);
const listNumbers = (bits: Writes): number[] =>
  Array.from(bits.toString(2))
    .reverse()
    .flatMap((digit, number) => (digit === '1' ? number : []));

function findMount({ container }: Program, path: string): ContainerMount {
  const mounts = listMounts(container.config).filter(({ target }) => isWithin(path, target));
  const [innermost] = mounts.sort((a, b) => b.target.length - a.target.length);
  return must(innermost, 'the mount of a data folder');
}

/** The result is valid until another folder of the same volume is opened. No write passes a read-only mount. */
function openFolder(program: Program, path: string): Content {
  const mount = findMount(program, path);
  const content = openDirectory(program.host, mount, path);
  return mount.isReadOnly ? { ...content } : content;
}

/** The managers forget a split copy that is empty, so a cache must leave a file in its volume, as Redis does. */
export function writeCacheFile(program: Program, clock: Clock): void {
  for (const { target, isReadOnly, directory } of program.run.mounts)
    if (!isReadOnly && directory.includes(':volume/'))
      Object.assign(openFolder(program, target), { writes: toBit(0), modified: clock.now() });
}

/** An engine fills only a new volume with the files of the image. */
export function copyCode(program: Program): void {
  program.host.disk.mount(findMount(program, CODE_FOLDER).source).code ??= getAppVersion(program.run);
}

/** Writes the sessions, logs and cache of a stateless site, and returns its versions. */
export function serveStatelessSite(program: Program, clock: Clock): Pick<SiteResponse, 'version' | 'imageVersion'> {
  const { host, run } = program;
  const findVolume = (path: string): string | undefined =>
    run.mounts.find(({ target }) => isWithin(path, target))?.source;
  for (const path of run.env['SCRATCH_FILES']?.split(',').filter(findVolume) ?? [])
    Object.assign(openFolder(program, posix.dirname(path)), { writes: toBit(0), modified: clock.now() });
  const imageVersion = getAppVersion(run);
  return { imageVersion, version: host.disk.volumes.get(findVolume(CODE_FOLDER) ?? '')?.code ?? imageVersion };
}

function findDataFolder({ run, container: { config, id } }: Program): string | undefined {
  const { DATA_DIR, DATA_BY_HOSTNAME } = run.env;
  return DATA_DIR && DATA_BY_HOSTNAME ? posix.join(DATA_DIR, config.Hostname || id.slice(0, 12)) : DATA_DIR;
}

/** Converts the data to the version of the image. Returns the exit code of a program that ends there, or else 0. */
export function convertData(program: Program, clock: Clock): number {
  const folder = findDataFolder(program);
  // The copy for a restore test lacks the mounts of host folders.
  if (folder === undefined || !program.run.mounts.some(({ target }) => isWithin(folder, target))) return 0;
  const [content, version] = [openFolder(program, folder), getAppVersion(program.run)];
  const { schema = 1 } = content;
  if (schema >= version) return schema > version ? EXIT_NEWER_DATA : 0;
  if (findMount(program, folder).isReadOnly) return 1;
  Object.assign(content, { schema: version, modified: clock.now() });
  return program.run.env['EXITS_AFTER_CONVERSION'] ? EXIT_CONVERTED : 0;
}

/** Returns undefined for a program without data. */
export function openStore(program: Program, clock: Clock): NumberStore | undefined {
  const folder = findDataFolder(program);
  if (folder === undefined) return undefined;
  return (program.run.env['SAVES_AT_STOP'] ? openMemoryStore : openSqliteStore)(program, folder, clock);
}

function openMemoryStore(program: Program, folder: string, clock: Clock): NumberStore {
  let { writes } = openFolder(program, folder);
  return {
    add: (number) => void (writes |= toBit(number)),
    read: () => writes,
    check: () => '',
    close: () => void Object.assign(openFolder(program, folder), { writes, modified: clock.now() }),
  };
}

/** Without UPLOAD_DIR, a row and its upload are always together, and count as one write. */
function openSqliteStore(program: Program, folder: string, clock: Clock): NumberStore {
  const { UPLOAD_DIR: uploads = folder, COMPACTS_LOG } = program.run.env;
  const readBoth = () => [openFolder(program, uploads).writes, openFolder(program, folder).writes] as const;
  const write = (path: string, number: number): Content => {
    const content = openFolder(program, path);
    return Object.assign(content, { writes: content.writes | toBit(number), modified: clock.now() });
  };
  return {
    add(number) {
      write(uploads, number);
      const rows = write(folder, number);
      if (COMPACTS_LOG) rows.logBytes = ((rows.logBytes ?? 0) + LOG_ENTRY_BYTES) % (LOG_ENTRIES_MAX * LOG_ENTRY_BYTES);
    },
    read() {
      const [files, rows] = readBoth();
      return rows & files;
    },
    check() {
      const [files, rows] = readBoth();
      const missing = listNumbers(rows & ~files);
      return missing.length === 0 ? '' : `rows without an intact upload: ${missing.join(' ')}`;
    },
  };
}

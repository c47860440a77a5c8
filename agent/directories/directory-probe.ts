/** Looks at the files of a task's directory: whether one has changed, and whether they are a database's. */
import { spawn } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { usesCustomDriver, type EngineVolume } from '../../engine/archives/volume-folder.js';
import type { Clock, Millis } from '../../lib/clock.js';
import { detectDatabaseFile, HEAD_BYTES } from '../../lib/database-files.js';
import { limits } from '../../lib/limits.js';
import { PROGRAMS, SERVER_KINDS } from '../../lib/programs.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { resolveDevice } from '../../model/directories/directory.js';
import type { DataLocation } from '../../model/directories/write-records.js';
import { isOnSharedMount, parseMountInfo } from '../host-paths/mount-table.js';
import { LINK_PROBE, PathInspector } from '../host-paths/path-inspector.js';

export interface DirectoryFacts {
  /** Also true if the node cannot tell. */
  mayHaveChanged: boolean;
  /** The name of the database, "" if there is none, or undefined if the node cannot tell. */
  database: string | undefined;
  /** Set if there is a database that is one file, such as SQLite's. */
  hasDatabaseFile?: true;
}

export interface DirectoryProbe {
  /** Without `since`, it does not look for changes. Never rejects. */
  inspect(location: DataLocation, since: Millis | undefined): Promise<DirectoryFacts>;
  /** Returns the real paths, by path, without those of which the node cannot tell. Never rejects. */
  resolveLinks(paths: readonly string[]): Promise<Map<string, string>>;
  /** Returns the paths whose file system does not respond, as far as the node can tell. Never rejects. */
  listUnresponsive(paths: readonly string[]): Promise<string[]>;
}

const UNKNOWN: DirectoryFacts = { mayHaveChanged: true, database: undefined };

/** For a node that cannot see the files of its engine. */
export const BLIND_PROBE: DirectoryProbe = {
  inspect: () => Promise.resolve(UNKNOWN),
  resolveLinks: () => Promise.resolve(new Map()),
  listUnresponsive: () => Promise.resolve([]),
};

/** The server of each marker file. A cache's snapshot does not make its directory a database's. */
const SERVER_BY_FILE = new Map(
  SERVER_KINDS.flatMap(({ name, markerFiles = [], mayBeCache }) =>
    mayBeCache ? [] : markerFiles.map((file) => [file, name] as const),
  ),
);
const EXTENSIONS = new Set(PROGRAMS.flatMap(({ file }) => file?.extensions ?? []));

/**
 * Prints the real path, the file of a database, whether a file has changed, and the first bytes of files that are named
 * like a database, each before a zero byte. Only the usual data folders count: a database somewhere below a mount says
 * nothing about the program that mounts it. The time of a folder shows new and deleted files, and the time of birth those
 * that were copied with their old times. A `chown`, as in many entrypoints, changes neither.
 */
const SCRIPT = String.raw`
top=$1 data=$2 since=$3
shift 3
[ -e "$top" ] || exit
printf '%s\0' "$(readlink -f "$top")"
found=
for folder in "$top$data" "$top/data" "$top/pgdata" "$top/data/pgdata" "$top"/[0-9]*/docker; do
  for file; do [ -f "$folder/$file" ] && found=$file; done
done
printf '%s\0' "$found"
[ -n "$since" ] && changed=$(find -H "$top" -newermt "@$since" -print -quit) || changed=unknown
[ -n "$changed" ] || changed=$(find -H "$top" -type f -newerct "@$since" -exec stat -c %.3W {} + |
  awk -v since="$since" '$1 > since { print "born"; exit }')
printf '%s\0' "${'$'}{changed:+changed}"
find -H "$top" -mindepth 1 -maxdepth 2 -iname '*cache*' -prune -o \
  -type f \( ${[...EXTENSIONS].map((extension) => `-iname '*.${extension}'`).join(' -o ')} \) -print0 |
  head -z -n 16 | xargs -0 -r -n 1 od -An -v -tx1 -w${HEAD_BYTES} -N${HEAD_BYTES}
printf '\0'`;

const isDatabaseHead = (hexadecimal: string): boolean =>
  detectDatabaseFile(Buffer.from(hexadecimal.replaceAll(' ', ''), 'hex')) !== undefined;

interface FileProbeOptions {
  findVolume: (name: string) => Promise<EngineVolume | undefined>;
  seesEngineFiles: () => Promise<boolean>;
  clock: Clock;
}

/** Uses a process for each look, since a system call on a dead network mount never returns. */
export class FileProbe implements DirectoryProbe {
  readonly #options: FileProbeOptions;
  /** Folders whose process has not exited even after SIGKILL. */
  readonly #stuck = new Set<string>();
  readonly #links: PathInspector;

  constructor(options: FileProbeOptions) {
    this.#options = options;
    this.#links = new PathInspector(options.clock, LINK_PROBE);
  }

  async inspect(location: DataLocation, since: Millis | undefined): Promise<DirectoryFacts> {
    const [result] = await Promise.allSettled([this.#inspect(location, since)]);
    return result.status === 'fulfilled' ? result.value : UNKNOWN;
  }

  async resolveLinks(paths: readonly string[]): Promise<Map<string, string>> {
    const [result] = await Promise.allSettled([this.#resolveLinks(paths)]);
    return result.status === 'fulfilled' ? result.value : new Map();
  }

  async listUnresponsive(paths: readonly string[]): Promise<string[]> {
    const [result] = await Promise.allSettled([this.#listUnresponsive(paths)]);
    return result.status === 'fulfilled' ? result.value : [];
  }

  async #listUnresponsive(paths: readonly string[]): Promise<string[]> {
    if (!(await this.#options.seesEngineFiles())) return [];
    const answers = await this.#links.inspect(paths);
    return paths.filter((path) => !answers.has(path));
  }

  async #resolveLinks(paths: readonly string[]): Promise<Map<string, string>> {
    if (!(await this.#options.seesEngineFiles())) return new Map();
    return new Map([...(await this.#links.inspect(paths))].map(([path, { realPath }]) => [path, realPath]));
  }

  async #inspect(location: DataLocation, since: Millis | undefined): Promise<DirectoryFacts> {
    const { findVolume, seesEngineFiles, clock } = this.#options;
    if (!(await seesEngineFiles())) return UNKNOWN;
    const real = resolveDevice(location);
    const volume = real.volume === '' ? undefined : await findVolume(location.volume);
    if (real.volume !== '' && !volume?.Mountpoint) return UNKNOWN;
    const folder = volume ? posix.join(volume.Mountpoint, location.path) : real.path;
    // A driver's files are there only while a container has them.
    const hasDriver = volume !== undefined && usesCustomDriver(volume);
    const canCompare = since !== undefined && since <= clock.now() && !hasDriver;
    const [realPath, file, changed, heads] = await this.#run(
      folder,
      location.data_folder,
      canCompare ? since : undefined,
    );
    if (realPath === undefined || file === undefined) return UNKNOWN;
    // The times of a shared file system are those of another clock.
    const isShared = isOnSharedMount(realPath, parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8')));
    return {
      mayHaveChanged: changed !== '' || isShared,
      database: SERVER_BY_FILE.get(file) ?? (hasDriver ? undefined : ''),
      ...(heads?.split('\n').some(isDatabaseHead) && { hasDatabaseFile: true }),
    };
  }

  /** Returns what the script has printed in time. */
  async #run(folder: string, dataFolder: string, since: Millis | undefined): Promise<string[]> {
    if (this.#stuck.has(folder)) return [];
    const seconds = since === undefined ? '' : (since / 1000).toFixed(3);
    const child = spawn('sh', ['-c', SCRIPT, 'sh', folder, dataFolder, seconds, ...SERVER_BY_FILE.keys()], {
      stdio: ['ignore', 'pipe', 'ignore'],
      detached: true,
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
    const closed = new Promise((resolve, reject) => child.on('close', resolve).on('error', reject));
    const { pid } = child;
    if (!(await resolvesWithin(this.#options.clock, limits.host_path_look_ms, closed)) && pid !== undefined) {
      this.#stuck.add(folder);
      child.on('close', () => this.#stuck.delete(folder));
      trySystemCall(
        () => process.kill(-pid, 'SIGKILL'),
        () => false, // the processes have just exited
      );
    }
    return output.split('\0').slice(0, -1);
  }
}

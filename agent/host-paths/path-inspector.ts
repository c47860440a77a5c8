/**
 * Finds out what is at given file system paths of this host. A system call on a dead network mount never returns, and
 * four such calls would use up all threads that Node.js has for file I/O. So each path is inspected by a separate
 * process.
 */
import { spawn } from 'node:child_process';
import type { Clock, Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { trySystemCall } from '../../lib/system-errors.js';
import { resolvesWithin } from '../../lib/timeout.js';
import { cleanPath } from '../../model/host-paths/entries.js';
import type { HostPath } from '../../proto/types.js';

export interface PathInspection {
  /**
   * What is at the path: `missing`, `empty` (a file or a folder), `file`, `files` (a folder with files), `special`
   * (such as a socket or a device) or `unknown`.
   */
  content: HostPath['content'];
  /** The path without symbolic links, as far as it exists. */
  realPath: string;
}

/** How to classify a folder: a shell fragment that sets `content` for the folder `at`, and its timeout. */
interface FolderProbe {
  script: string;
  timeout: Millis;
}

/** Checks whether a folder contains files. Git's placeholder files do not count. */
const FILE_PROBE: FolderProbe = {
  script: `content=files
    first=$(find "$at/" ! -type d ! -name .gitkeep ! -name .keep ! -name .gitignore -print -quit) &&
      [ -z "$first" ] && content=empty`,
  timeout: limits.host_path_look_ms,
};

/** A folder is `special` if it has a socket or a named pipe at any depth. */
export const SOCKET_PROBE: FolderProbe = {
  script: `content=unknown
    first=$(find "$at/" '(' -type s -o -type p ')' -print -quit) && content=files
    [ -z "$first" ] || content=special`,
  timeout: limits.host_socket_search_ms,
};

/** Does not look into folders, for callers that need only the real paths. */
export const LINK_PROBE: FolderProbe = { script: 'content=unknown', timeout: limits.host_path_look_ms };

/** Returns a script that prints "INDEX CONTENT REAL_PATH" and a zero byte for each argument. */
const buildScript = (probe: FolderProbe): string => String.raw`
look() {
  at=$2
  while [ ! -e "$at/" ] && [ ! -e "$at" ]; do at=${'$'}{at%/*}; done
  if [ "$at" != "$2" ]; then
    if [ -x "$at/" ] || [ ! -d "$at/" ]; then content=missing; else content=unknown; fi
  elif [ -d "$at" ]; then
    ${probe.script}
  elif [ ! -f "$at" ]; then content=special
  elif [ -s "$at" ]; then content=file
  else content=empty
  fi
  printf '%s %s %s\0' "$1" "$content" "$(readlink -f "${'$'}{at:-/}")${'$'}{2#"$at"}"
}
index=0
for path; do
  look "$index" "$path" &
  index=$((index + 1))
done
wait`;

const RECORD = /(\d+) (\w+) ([^\0]*)\0/g;

export class PathInspector {
  readonly #clock: Clock;
  readonly #probe: FolderProbe;
  /** Paths whose process has not exited even after SIGKILL. They are skipped, since another process would hang too. */
  readonly #stuck = new Set<string>();

  constructor(clock: Clock, probe = FILE_PROBE) {
    this.#probe = probe;
    this.#clock = clock;
  }

  /** `paths` must be absolute. The result leaves out the paths that time out. */
  async inspect(paths: readonly string[]): Promise<Map<string, PathInspection>> {
    const requested = paths.filter((path) => !this.#stuck.has(path));
    const child = spawn('sh', ['-c', buildScript(this.#probe), 'sh', ...requested], {
      stdio: ['ignore', 'pipe', 'ignore'],
      detached: true,
    });
    let output = '';
    child.stdout.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
    const closed = new Promise((resolve, reject) => child.on('close', resolve).on('error', reject));
    const isDone = await resolvesWithin(this.#clock, this.#probe.timeout, closed);
    const results = new Map<string, PathInspection>();
    for (const [, index, content, real = ''] of output.matchAll(RECORD))
      results.set(requested[Number(index)] ?? '', {
        content: content as PathInspection['content'],
        realPath: cleanPath(real),
      });
    if (isDone || child.pid === undefined) return results;

    const timedOut = requested.filter((path) => !results.has(path));
    for (const path of timedOut) this.#stuck.add(path);
    child.on('close', () => timedOut.forEach((path) => this.#stuck.delete(path)));
    const processGroup = -child.pid;
    trySystemCall(
      () => process.kill(processGroup, 'SIGKILL'),
      () => false, // the processes have just exited
    );
    return results;
  }
}

/**
 * Spares restic its scrypt for a folder as the target. A person may have chosen that password, so the repository keeps
 * its costly key file. The node opens that file once, and gives restic a folder in the container's tmpfs, beside the
 * password. It has a cheap key file, and links to all else in the repository.
 */
import { readLines } from '../../engine/streams/lines.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { Mutex } from '../../lib/mutex.js';
import { raceWithAbort, runWithTimeout } from '../../lib/timeout.js';
import type { BackupTargetSpec } from '../../proto/types.js';
import { streamExec } from '../exec/exec.js';
import { computeFileName, rewrapKey } from './key-file.js';
import type { ResticContainerLayout } from './target-access.js';
import type { ToolContainer } from './tool-container.js';

const END_OF_KEYS = 'end';
/** A key file has about 500 bytes. Each costs one scrypt, so restic itself must try any further ones. */
const KEY_BYTES_MAX = 2048;

/**
 * Prints the key files of the repository in $1, reads the name and the content of a cheap one, and fills $2. restic
 * creates a missing folder when it needs it, which it cannot do through a link.
 */
const LINK_SCRIPT = `
if cd "$1" && [ -f config ] && [ -d data ] && [ -d index ] && [ -d snapshots ] && [ -d locks ]; then
  for file in keys/*; do cat "$file"; echo; done | head -c ${KEY_BYTES_MAX}
fi
printf '\\n${END_OF_KEYS}\\n'
read -r name key || exit 0
mkdir -p "$2/keys" && printf %s "$key" >"$2/keys/$name" &&
  ln -s "$1/config" "$1/data" "$1/index" "$1/snapshots" "$1/locks" "$2"`;

/** Kept in memory only. A key file that is replaced, damaged or removed, or another password, finds no entry. */
class CheapKeyCache {
  readonly #keys = new Map<string, string | undefined>();
  /** Also bounds the memory of scrypt, and leaves the other threads of libuv to the raft log. */
  readonly #mutex = new Mutex();

  /** Returns a cheap form of the first file that the password opens. */
  find(files: readonly string[], password: string): Promise<string | undefined> {
    return this.#mutex.run(async () => {
      for (const file of files) {
        const id = JSON.stringify([file, password]);
        if (!this.#keys.has(id)) this.#keys.set(id, await rewrapKey(file, password));
        const [key, [oldest = '']] = [this.#keys.get(id), this.#keys.keys()];
        if (this.#keys.size > limits.restic_keys_max) this.#keys.delete(oldest);
        if (key !== undefined) return key;
      }
      return undefined;
    });
  }
}

/** Its entries depend on nothing but their inputs, so one serves the whole process. */
const cheapKeys = new CheapKeyCache();

/**
 * Fills the repository's folder below `layout.links`. Unless the result is 'linked', restic gets the repository itself,
 * and reports what is wrong with it, if anything.
 */
export async function linkRepository(
  container: ToolContainer & { layout: ResticContainerLayout; target: BackupTargetSpec },
  folder: string,
  callerSignal: AbortSignal,
): Promise<'linked' | 'missing' | 'failed'> {
  const { deps, layout, target } = container;
  const files: string[] = [];
  const cheapKey = Promise.withResolvers<string | undefined>();
  const exec = {
    containerId: container.id,
    command: ['sh', '-c', LINK_SCRIPT, 'sh', `${layout.target}/${folder}`, `${layout.links}/${folder}`],
    name: 'sh',
    async *input(signal: AbortSignal) {
      const key = await raceWithAbort(cheapKey.promise, signal);
      if (key !== undefined) yield Buffer.from(`${computeFileName(key)} ${key}\n`);
    },
    failure: (code: number) => new Error(`exit code ${code}`),
  };
  try {
    await runWithTimeout(deps.commandClock, { ms: limits.restic_link_ms, signal: callerSignal }, async (signal) => {
      for await (const line of readLines(streamExec(deps, exec, signal)))
        if (line === END_OF_KEYS) cheapKey.resolve(cheapKeys.find([...files], target.credentials?.password ?? ''));
        else if (line !== '') files.push(line);
    });
  } catch (error) {
    callerSignal.throwIfAborted();
    deps.log.debug({ folder, reason: getErrorMessage(error) }, 'cannot give restic a cheap key');
    return 'failed';
  }
  if (files.length === 0) return 'missing';
  return (await cheapKey.promise) === undefined ? 'failed' : 'linked';
}

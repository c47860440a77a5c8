/**
 * Freezes the processes of a container with the kernel's freezer, in cgroup v1 or v2.
 *
 * runc refuses to exec into a frozen container, which would fail its health checks. So the container's own cgroup is
 * never frozen: its processes are moved into a frozen child, and back. That also leaves no way to freeze them again
 * once the child is thawed, whatever a stalled swarmd does when it continues.
 */
import { mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises';
import { sleep, type Clock, type Millis } from '../../lib/clock.js';
import { ignoreSystemCodes } from '../../lib/system-errors.js';

/** The cgroup of a container, in the hierarchy that has the freezer. */
export interface FreezerCgroup {
  version: 1 | 2;
  folder: string;
}

const CHILD_NAME = 'swarm-freeze';
/** With systemd's cgroup driver, crun puts a container into this child of the cgroup that has its id. */
const CRUN_SUBGROUP = 'container';
const POLL_INTERVAL: Millis = 2;
const FIRST_PATIENCE: Millis = 50;

const INTERFACES = {
  1: { control: 'freezer.state', freeze: 'FROZEN', thaw: 'THAWED', status: 'freezer.state', frozen: /^FROZEN$/m },
  2: { control: 'cgroup.freeze', freeze: '1', thaw: '0', status: 'cgroup.events', frozen: /^frozen 1$/m },
} as const;

/** The methods throw the errors of the file system. The cgroup disappears when its container exits. */
export class Freezer {
  readonly #parent: string;
  readonly #child: string;
  readonly #interface: (typeof INTERFACES)[1 | 2];

  constructor({ version, folder }: FreezerCgroup) {
    this.#parent = folder;
    this.#child = `${folder}/${CHILD_NAME}`;
    this.#interface = INTERFACES[version];
  }

  /** Writing `value` to `file` thaws the processes. */
  get thawCommand(): { file: string; value: string } {
    return { file: `${this.#child}/${this.#interface.control}`, value: this.#interface.thaw };
  }

  /** Whether the container has made cgroups of its own, as systemd does. Their processes would not be frozen. */
  async hasNestedCgroups(): Promise<boolean> {
    return (await listChildren(this.#parent)).some((name) => name !== CHILD_NAME);
  }

  async listProcesses(): Promise<string[]> {
    return [...(await readPids(this.#parent)), ...((await readPids(this.#child).catch(ignoreGone)) ?? [])];
  }

  /** Creates the frozen child, which is empty. */
  async prepare(): Promise<void> {
    await this.release();
    // `recursive` would create the cgroup of a container that has exited, and nobody would remove it.
    await mkdir(this.#child).catch(ignoreSystemCodes('EEXIST'));
    await writeFile(this.thawCommand.file, this.#interface.freeze);
  }

  /** Resolves when all processes have stopped. A process first completes its system call, such as a write. */
  async freeze(clock: Clock, signal: AbortSignal): Promise<void> {
    for (let patience = FIRST_PATIENCE; ; patience *= 2) {
      await moveProcesses(this.#parent, this.#child, signal);
      const deadline = clock.monotonic() + patience;
      do {
        if (await this.isFrozen()) return;
        await sleep(clock, POLL_INTERVAL, signal);
      } while (clock.monotonic() < deadline);
      // A process may be waiting in the kernel for a frozen one, as in vfork(2). Let both go on, and try again.
      await moveProcesses(this.#child, this.#parent, signal);
    }
  }

  async isFrozen(): Promise<boolean> {
    return this.#interface.frozen.test(await readFile(`${this.#child}/${this.#interface.status}`, 'utf8'));
  }

  async thaw(): Promise<void> {
    const { file, value } = this.thawCommand;
    await writeFile(file, value, { flag: 'r+' }).catch(ignoreGone);
  }

  /** Thaws the processes, moves them back, and removes the child. Does nothing if there is none. */
  async release(): Promise<void> {
    await this.thaw();
    await moveProcesses(this.#child, this.#parent).catch(ignoreGone);
    // A process that is exiting keeps the child busy. It does no harm, and the next freeze uses it.
    await Promise.allSettled([rmdir(this.#child)]);
  }
}

/** Returns crun's child of a container's cgroup if that has all of the processes, and otherwise the cgroup itself. */
export async function findProcessCgroup(folder: string): Promise<string> {
  const [child, ...others] = await listChildren(folder);
  const isWrapper = child === CRUN_SUBGROUP && others.length === 0 && (await readPids(folder)).length === 0;
  return isWrapper ? `${folder}/${child}` : folder;
}

const listChildren = async (cgroup: string): Promise<string[]> =>
  (await readdir(cgroup, { withFileTypes: true })).filter((entry) => entry.isDirectory()).map(({ name }) => name);

const readPids = async (cgroup: string): Promise<string[]> =>
  (await readFile(`${cgroup}/cgroup.procs`, 'utf8')).match(/\d+/g) ?? [];

/** Repeats until `from` is empty, since a process may fork before it is moved. */
async function moveProcesses(from: string, to: string, signal?: AbortSignal): Promise<void> {
  const moved = new Set<string>();
  for (;;) {
    // A process that is exiting cannot be moved, and is listed until it has exited.
    const pids = (await readPids(from)).filter((pid) => !moved.has(pid));
    if (pids.length === 0) return;
    for (const pid of pids) {
      signal?.throwIfAborted();
      await writeFile(`${to}/cgroup.procs`, pid, { flag: 'r+' }).catch(ignoreSystemCodes('ESRCH'));
      moved.add(pid);
    }
  }
}

/** Whether the error says that a cgroup or a process no longer exists. */
export const isGone = (error: unknown): boolean =>
  error instanceof Error && 'code' in error && ['ENOENT', 'ENODEV', 'ESRCH'].includes(String(error.code));

export function ignoreGone(error: unknown): undefined {
  if (isGone(error)) return undefined;
  throw error;
}

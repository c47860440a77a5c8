/**
 * Keeps swarmd's Docker API sockets usable in containers that bind-mount the socket file itself. Most containers get
 * the socket's folder mounted, and a symlink in place of the file. This class is for those in which no symlink can be
 * written. A mount of the file goes stale when swarmd restarts and recreates the socket, so the current socket is
 * mounted over it.
 *
 * The class does this for all running containers, and for each container that starts later. It also starts the
 * containers that the engine could not start at boot, since swarmd had not created the sockets' folder yet.
 */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { basename, dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import { sleep, type Clock } from '../lib/clock.js';
import { toReadOnlySocketPath } from '../engine/address.js';
import { findCurrentSocketPath } from '../engine/docker-socket.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { EngineClient } from '../engine/client.js';
import { readLines } from '../engine/streams/lines.js';
import { formatFilters } from '../engine/http/query.js';

const RETRY_MS = 2_000;

/**
 * Bind-mounts `file` over `target`, in the mount namespace of the process `pid`. Rejects with the reason if that fails.
 */
export type MountOver = (pid: number, file: string, target: string) => Promise<void>;

/** The error of mount(8) if the engine has mounted a new folder in place of the socket, which did not exist yet. */
const NO_SOCKET_ERROR = 'mount point is not a directory';

const execFileAsync = promisify(execFile);
export const mountOver: MountOver = async (pid, file, target) => {
  // Nothing can be mounted over a deleted socket, such as the socket of the previous swarmd process.
  for (const path of findDeletedMounts(await readFile(`/proc/${pid}/mountinfo`, 'utf8'), basename(target))) {
    // This runs the host's `umount`, and the container cannot see that process.
    const nsenterArgs = ['--target', String(pid), '--mount', '--root=/', '--wd=/'];
    await execFileAsync('nsenter', [...nsenterArgs, 'umount', '--no-canonicalize', `/proc/${pid}/root${path}`]);
  }
  await execFileAsync('env', ['LC_ALL=C', 'mount', '--namespace', String(pid), '--bind', file, target]);
};

/**
 * Returns the mount points with this name whose file was deleted, the uppermost first (proc(5), mountinfo). The paths
 * contain no symlinks.
 */
export function findDeletedMounts(mountinfo: string, name: string): string[] {
  return mountinfo
    .split('\n')
    .map((line) => line.split(' '))
    .flatMap(([, , , file = '', path = '']) => (file.endsWith('//deleted') && basename(path) === name ? [path] : []))
    .reverse();
}

export interface SocketRemounterOptions {
  engine: EngineClient;
  /** Path of swarmd's socket on this host. */
  socket: string;
  mountOver: MountOver;
  clock: Clock;
  log: Log;
}

interface ListedContainer {
  Id: string;
  Mounts: { Source?: string; Destination: string }[];
}
interface ContainerState {
  State: { Pid: number; Error: string };
  HostConfig: { RestartPolicy?: { Name?: string } };
}

/** Whether the engine restarts the container by itself. It never restarts the containers of tasks. */
const hasRestartPolicy = ({ HostConfig }: ContainerState): boolean =>
  !['', 'no'].includes(HostConfig.RestartPolicy?.Name ?? '');

export class SocketRemounter {
  readonly #options: SocketRemounterOptions;
  readonly #stop = new AbortController();
  /**
   * Containers that were restarted to get their socket. Each is restarted only once, since a second restart would not
   * help.
   */
  readonly #restarted = new Set<string>();

  constructor(options: SocketRemounterOptions) {
    this.#options = options;
  }

  /** Call this when the sockets exist. */
  start(): void {
    void this.#run();
  }
  close(): void {
    this.#stop.abort(new Error('swarmd ends'));
  }

  async #run(): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#stop;
    let hasStartedBlockedContainers = false;
    for (let attempt = 0; ; attempt++) {
      try {
        if (attempt > 0) await sleep(clock, RETRY_MS, signal);
        if (!hasStartedBlockedContainers) await this.#startBlockedContainers();
        hasStartedBlockedContainers = true;
        await this.#watchContainerStarts();
      } catch (error) {
        if (signal.aborted) return;
        log.debug({ reason: getErrorMessage(error) }, 'cannot watch for containers that start');
      }
    }
  }

  /** Resolves when the engine ends its stream of events. */
  async #watchContainerStarts(): Promise<void> {
    const { engine, clock } = this.#options;
    // The engine sends the response headers before it starts to collect events for this request. `since` makes it
    // replay the events of that gap.
    const since = Math.floor(clock.now() / 1000);
    const filters = formatFilters({ type: { values: ['container'] }, event: { values: ['start'] } });
    const { signal } = this.#stop;
    const events = await engine.open('GET', `/events?since=${since}&filters=${encodeURIComponent(filters)}`, {
      signal,
    });
    try {
      await this.#remountAll({ status: { values: ['running', 'paused'] } });
      for await (const line of readLines(events)) {
        const { Actor } = JSON.parse(line || '{}') as { Actor?: { ID: string } };
        if (Actor) await this.#remountAll({ id: { values: [Actor.ID] } });
      }
    } finally {
      events.destroy();
    }
  }

  /**
   * Mounts the current sockets over the stale mounts, in the containers that match the filters. `socketPath` is the
   * current socket's path inside the container, which exists only if the container also mounts the sockets' folder.
   */
  async #remountAll(filters: Parameters<typeof formatFilters>[0]): Promise<void> {
    for (const container of await this.#listContainers(filters)) {
      const mountPoints = new Set(container.Mounts.map(({ Destination }) => Destination));
      for (const { Source = '', Destination: path } of container.Mounts) {
        const socketPath = findCurrentSocketPath(Source, this.#options.socket);
        if (socketPath !== undefined && mountPoints.has(dirname(socketPath)))
          await this.#remount(container.Id, socketPath, path);
      }
    }
  }
  async #remount(container: string, file: string, path: string): Promise<void> {
    const { engine, log } = this.#options;
    try {
      const inspected = await engine.find<ContainerState>(`/containers/${container}/json`);
      if (!inspected?.State.Pid) return;
      try {
        await this.#options.mountOver(inspected.State.Pid, file, path);
      } catch (error) {
        if (
          !getErrorMessage(error).includes(NO_SOCKET_ERROR) ||
          !hasRestartPolicy(inspected) ||
          this.#restarted.has(container)
        )
          throw error;
        this.#restarted.add(container);
        log.info({ container, path }, 'restarting a container that started before there was a socket to mount');
        await this.#postAction(container, 'restart?t=1');
      }
    } catch (error) {
      log.warn({ container, path, reason: getErrorMessage(error) }, 'a container cannot reach the swarm at its socket');
    }
  }

  /**
   * Starts the containers that failed to start at boot because the sockets' folder did not exist yet. Other folders
   * below it have their own owners: the agent replaces the container of the reverse proxy, whose files are gone.
   */
  async #startBlockedContainers(): Promise<void> {
    const { engine, socket, log } = this.#options;
    const folder = dirname(socket);
    const socketFolders = [folder, dirname(toReadOnlySocketPath(socket))];
    const isSocketOrItsFolder = (path: string): boolean =>
      socketFolders.includes(resolve(path)) || socketFolders.includes(dirname(path));
    for (const { Id: id, Mounts } of await this.#listContainers({ status: { values: ['exited', 'created'] } })) {
      if (!Mounts.some(({ Source = '/' }) => isSocketOrItsFolder(Source))) continue;
      const inspected = await engine.find<ContainerState>(`/containers/${id}/json`);
      if (!inspected || !hasRestartPolicy(inspected) || !inspected.State.Error.includes(folder)) continue;
      log.info({ container: id }, 'starting a container that the engine could not start before swarmd');
      await this.#postAction(id, 'start');
    }
  }

  /** Starts or restarts a container. An error reply of the engine is only logged. */
  async #postAction(container: string, action: string): Promise<void> {
    const { engine, log } = this.#options;
    const { status, bytes } = await engine.fetch('POST', `/containers/${container}/${action}`);
    if (status >= 400) log.warn({ container, reason: bytes.toString() }, 'the engine cannot start a container');
  }

  async #listContainers(filters: Parameters<typeof formatFilters>[0]): Promise<ListedContainer[]> {
    const url = `/containers/json?all=1&filters=${encodeURIComponent(formatFilters(filters))}`;
    return (await this.#options.engine.find<ListedContainer[]>(url)) ?? [];
  }
}

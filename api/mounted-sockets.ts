/**
 * Keeps swarmd's sockets usable in containers that mount a socket file directly, because they cannot have a symlink to
 * it (see engine/docker-socket.ts). Such a mount goes stale when swarmd restarts, so the current socket is mounted over
 * it.
 *
 * Owns: the mounts of these sockets in running containers. Watches: the engine, for containers that start. Writes:
 * starts containers that the engine could not start at boot, since swarmd had not created the sockets' folder yet.
 */
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { promisify } from 'node:util';
import { sleep, type Clock } from '../lib/clock.js';
import { currentSocket } from '../engine/docker-socket.js';
import { messageOf } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { EngineClient } from '../engine/client.js';
import { linesOf } from '../engine/streams/lines.js';
import { filtersText } from '../engine/http/query.js';

const RETRY_MS = 2_000;

/**
 * Bind-mounts `file` over `target`, in the mount namespace of the process `pid`. Rejects with the reason if that fails.
 */
export type MountOver = (pid: number, file: string, over: string) => Promise<void>;

/** The error of mount(8) if the engine has mounted a new folder in place of the socket, which did not exist yet. */
const NO_SOCKET = 'mount point is not a directory';

const run = promisify(execFile);
export const mountOver: MountOver = async (pid, file, over) => {
  // Nothing can be mounted over a deleted socket, such as the socket of the previous swarmd process.
  for (const path of deadMounts(await readFile(`/proc/${pid}/mountinfo`, 'utf8'), basename(over))) {
    // This runs the host's `umount`, and the container cannot see that process.
    const enter = ['--target', String(pid), '--mount', '--root=/', '--wd=/'];
    await run('nsenter', [...enter, 'umount', '--no-canonicalize', `/proc/${pid}/root${path}`]);
  }
  await run('env', ['LC_ALL=C', 'mount', '--namespace', String(pid), '--bind', file, over]);
};

/**
 * Returns the mount points with this name whose file was deleted, the uppermost first (proc(5), mountinfo). The paths
 * contain no symlinks.
 */
export function deadMounts(mountinfo: string, name: string): string[] {
  return mountinfo
    .split('\n')
    .map((line) => line.split(' '))
    .flatMap(([, , , file = '', path = '']) => (file.endsWith('//deleted') && basename(path) === name ? [path] : []))
    .reverse();
}

export interface MountedSocketsOptions {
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
const restarts = ({ HostConfig }: ContainerState): boolean =>
  !['', 'no'].includes(HostConfig.RestartPolicy?.Name ?? '');

export class MountedSockets {
  readonly #options: MountedSocketsOptions;
  readonly #stop = new AbortController();
  /**
   * Containers that were restarted to get their socket. Each is restarted only once, since a second restart would not
   * help.
   */
  readonly #restarted = new Set<string>();

  constructor(options: MountedSocketsOptions) {
    this.#options = options;
  }

  /** Call this when the sockets exist. */
  start(): void {
    void this.#follow();
  }
  close(): void {
    this.#stop.abort(new Error('swarmd ends'));
  }

  async #follow(): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#stop;
    let hasStarted = false;
    for (let tries = 0; ; tries++) {
      try {
        if (tries > 0) await sleep(clock, RETRY_MS, signal);
        if (!hasStarted) await this.#startWaiting();
        hasStarted = true;
        await this.#watch();
      } catch (error) {
        if (signal.aborted) return;
        log.debug({ reason: messageOf(error) }, 'cannot watch for containers that start');
      }
    }
  }

  /** Resolves when the engine ends its stream of events. */
  async #watch(): Promise<void> {
    const { engine, clock } = this.#options;
    // The engine answers before it subscribes to its own events. `since` makes it replay the events in between.
    const since = Math.floor(clock.now() / 1000);
    const filters = filtersText({ type: { values: ['container'] }, event: { values: ['start'] } });
    const { signal } = this.#stop;
    const events = await engine.open('GET', `/events?since=${since}&filters=${encodeURIComponent(filters)}`, {
      signal,
    });
    try {
      await this.#renew({ status: { values: ['running', 'paused'] } });
      for await (const line of linesOf(events)) {
        const { Actor } = JSON.parse(line || '{}') as { Actor?: { ID: string } };
        if (Actor) await this.#renew({ id: { values: [Actor.ID] } });
      }
    } finally {
      events.destroy();
    }
  }

  /** Mounts the current sockets over the stale mounts, in the containers that match the filters. */
  async #renew(filters: Parameters<typeof filtersText>[0]): Promise<void> {
    for (const container of await this.#list(filters)) {
      const folders = new Set(container.Mounts.map(({ Destination }) => Destination));
      for (const { Source = '', Destination: path } of container.Mounts) {
        const to = currentSocket(Source, this.#options.socket);
        if (to !== undefined && folders.has(dirname(to))) await this.#mount(container.Id, to, path);
      }
    }
  }
  async #mount(container: string, file: string, path: string): Promise<void> {
    const { engine, log } = this.#options;
    try {
      const found = await engine.find<ContainerState>(`/containers/${container}/json`);
      if (!found?.State.Pid) return;
      try {
        await this.#options.mountOver(found.State.Pid, file, path);
      } catch (error) {
        if (!messageOf(error).includes(NO_SOCKET) || !restarts(found) || this.#restarted.has(container)) throw error;
        this.#restarted.add(container);
        log.info({ container, path }, 'restarting a container that started before there was a socket to mount');
        await this.#act(container, 'restart?t=1');
      }
    } catch (error) {
      log.warn({ container, path, reason: messageOf(error) }, 'a container cannot reach the swarm at its socket');
    }
  }

  /** Starts the containers that failed to start at boot because the sockets' folder did not exist yet. */
  async #startWaiting(): Promise<void> {
    const { engine, socket, log } = this.#options;
    const folder = dirname(socket);
    for (const { Id: id, Mounts } of await this.#list({ status: { values: ['exited', 'created'] } })) {
      if (!Mounts.some(({ Source }) => Source?.startsWith(folder))) continue;
      const found = await engine.find<ContainerState>(`/containers/${id}/json`);
      if (!found || !restarts(found) || !found.State.Error.includes(folder)) continue;
      log.info({ container: id }, 'starting a container that the engine could not start before swarmd');
      await this.#act(id, 'start');
    }
  }

  /** Starts or restarts a container. An error reply of the engine is only logged. */
  async #act(container: string, action: string): Promise<void> {
    const { engine, log } = this.#options;
    const { status, bytes } = await engine.ask('POST', `/containers/${container}/${action}`);
    if (status >= 400) log.warn({ container, reason: bytes.toString() }, 'the engine cannot start a container');
  }

  async #list(filters: Parameters<typeof filtersText>[0]): Promise<ListedContainer[]> {
    const url = `/containers/json?all=1&filters=${encodeURIComponent(filtersText(filters))}`;
    return (await this.#options.engine.find<ListedContainer[]>(url)) ?? [];
  }
}

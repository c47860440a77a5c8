/**
 * The container in which restic runs for one call. Its first process only waits for the end of its input, which is a
 * connection of swarmd. So when the call ends or swarmd dies, it interrupts restic, and the engine removes it.
 *
 * Never: puts credentials anywhere but into a tmpfs of the container.
 */
import type { Duplex } from 'node:stream';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { MountSettings } from 'dockerode';
import { pack } from 'tar-stream';
import { hasCode, messageOf, swarmError } from '../../lib/errors.js';
import { randomBase36 } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin, unlessAborted } from '../../lib/within.js';
import { DEFAULT_RESTIC_IMAGE } from '../../model/volume/repository.js';
import type { BackupTargetSpec } from '../../proto/types.js';
import { engineError } from '../engine/docker-errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { accessTo, SECRETS, type Access } from './access.js';
import { BACKUP_LABEL, type BackupDeps } from './deps.js';
import { executeToEnd, type Source } from '../exec/exec.js';
import { runName } from './locks.js';
import { isRecentEnough } from './output.js';

/** The volume with restic's cache. It spares downloads, is encrypted, and can be removed at any time. */
export const CACHE_VOLUME = 'swarm-restic-cache';
export const CACHE = '/cache';

const WAIT_FOR_SWARMD = `
stop() {
  kill -INT $(pidof restic) 2>/dev/null
  left=${limits.restic_stop_ms / 1000}
  while [ $left -gt 0 ] && pidof restic >/dev/null; do sleep 1; left=$((left - 1)); done
  exit 0
}
trap stop TERM
read -r _
stop`;

export interface ContainerOptions {
  target: BackupTargetSpec;
  signal: AbortSignal;
  mounts?: MountSettings[];
  /** restic writes it into its locks. Default: the container's name. */
  hostname?: string;
  /** Runs before the container starts. */
  onCreated?: () => Promise<void>;
}

export class ResticContainer {
  readonly deps: BackupDeps;
  readonly target: BackupTargetSpec;
  readonly access: Access;
  /** That of the call. */
  readonly signal: AbortSignal;
  readonly name: string;
  readonly #image: string;
  #id = '';
  #input: Duplex | undefined;
  #removed: Promise<void> | undefined;

  private constructor(deps: BackupDeps, { target, signal }: ContainerOptions) {
    this.deps = deps;
    this.target = target;
    this.access = accessTo(target);
    this.signal = signal;
    this.name = runName(deps.nodeId, randomBase36(deps.random, 10));
    this.#image = target.image || DEFAULT_RESTIC_IMAGE;
  }

  /** Runs `use` with a new container, and removes it. Throws RESTIC_IMAGE, RESTIC_UNUSABLE, TARGET_FOLDER_MISSING. */
  static async use<Result>(
    deps: BackupDeps,
    options: ContainerOptions,
    use: (container: ResticContainer) => Promise<Result>,
  ): Promise<Result> {
    const container = new ResticContainer(deps, options);
    deps.used.add(container.name);
    try {
      await container.#create(options);
      await options.onCreated?.();
      await container.#start();
      return await use(container);
    } finally {
      await container.remove();
    }
  }

  get id(): string {
    return this.#id;
  }

  /** Returns the end of the output of a short script. Throws RESTIC_UNUSABLE. */
  shell(script: string, input?: Source): Promise<string> {
    const failure = (code: number, said: string): Error => this.#unusable(said || `exit code ${code}`);
    return executeToEnd(
      this.deps,
      { containerId: this.#id, command: ['sh', '-c', script], name: 'sh', input, failure },
      this.signal,
    );
  }

  /** Interrupts restic if it runs, and waits until the container is gone. Never fails, and can be called again. */
  remove(): Promise<void> {
    this.#removed ??= this.#remove()
      .catch((error: unknown) =>
        this.deps.log.warn({ name: this.name, reason: messageOf(error) }, 'cannot remove a container of restic'),
      )
      .finally(() => this.deps.used.delete(this.name));
    return this.#removed;
  }

  async #create(options: ContainerOptions): Promise<void> {
    const { engine } = this.deps;
    const config = this.#config(options, (await engine.info()).containerRoot.uid !== 0);
    try {
      const created = await engine.createContainer(config).catch(async (error: unknown) => {
        if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
        await unlessAborted(engine.pullImage(this.#image, ''), this.signal);
        return engine.createContainer(config);
      });
      this.#id = created.id;
    } catch (cause) {
      if (hasCode(cause, 'IMAGE_NOT_FOUND')) throw swarmError('RESTIC_IMAGE', { detail: messageOf(cause) }, { cause });
      if (!hasCode(cause, 'BIND_SOURCE_MISSING')) throw cause;
      throw swarmError('TARGET_FOLDER_MISSING', { address: this.access.address.text }, { cause });
    }
  }

  #config({ mounts = [], hostname = this.name }: ContainerOptions, remapsUsers: boolean): ContainerConfig {
    const { access } = this;
    // In the host's network, restic reaches all that the node does. An engine that remaps users does not allow that.
    const network = remapsUsers ? 'bridge' : 'host';
    const memory = limits.restic_memory_bytes;
    return {
      name: this.name,
      Image: this.#image,
      Labels: { [BACKUP_LABEL]: this.deps.nodeId },
      Hostname: hostname,
      User: '0:0',
      Entrypoint: ['sh', '-c', WAIT_FOR_SWARMD],
      Env: [
        `RESTIC_CACHE_DIR=${CACHE}`,
        'RESTIC_PROGRESS_FPS=1',
        `GOMEMLIMIT=${0.75 * memory}`,
        'TZ=UTC',
        ...access.env,
      ],
      OpenStdin: true,
      StdinOnce: true,
      AttachStdin: true,
      StopSignal: 'SIGTERM',
      Healthcheck: { Test: ['NONE'] },
      HostConfig: {
        AutoRemove: true,
        Init: false,
        NetworkMode: access.needsNetwork ? network : 'none',
        Mounts: [{ Type: 'volume', Source: CACHE_VOLUME, Target: CACHE }, ...access.mounts, ...mounts],
        Tmpfs: { [SECRETS]: 'mode=700' },
        LogConfig: { Type: 'none', Config: {} },
        Memory: memory,
        // The tasks of the node come first.
        CpuShares: 256,
        OomScoreAdj: 500,
        CapDrop: ['NET_RAW'],
        // With SELinux, a volume may have the label of one container.
        SecurityOpt: ['no-new-privileges=true', 'label=disable'],
      },
    };
  }

  async #start(): Promise<void> {
    const { client, engine } = this.deps;
    this.signal.throwIfAborted();
    const query = { stream: true, stdin: true, stdout: true };
    const input = await client.upgrade(`/containers/${this.#id}/attach`, { query }).catch((error: unknown) => {
      throw engineError(error, { addr: client.addr, action: 'attaching to the container of restic failed' });
    });
    input.on('error', () => undefined).resume(); // then restic's commands fail too
    await engine.startContainer(this.#id).catch((error: unknown) => {
      input.destroy();
      throw error;
    });
    this.#input = input;
    const archive = await archiveOf(this.access.files);
    const version = await this.shell(`tar -x -C ${SECRETS} && pidof sh >/dev/null && restic version`, () =>
      Readable.from([archive]),
    );
    if (!isRecentEnough(version)) throw this.#unusable(`it has ${version}`);
  }

  async #remove(): Promise<void> {
    const { client, engine, clock } = this.deps;
    if (this.#id === '') return;
    if (!this.#input) return engine.removeContainer(this.#id);
    const over = new AbortController();
    const wait = { query: { condition: 'removed' }, signal: over.signal };
    const gone = client.ask('POST', `/containers/${this.#id}/wait`, wait);
    this.#input.end();
    try {
      if (!(await resolvesWithin(clock, 2 * limits.restic_stop_ms, gone))) await engine.removeContainer(this.#id);
    } finally {
      over.abort();
      this.#input.destroy();
    }
  }

  #unusable(detail: string): Error {
    return swarmError('RESTIC_UNUSABLE', { image: this.#image, detail });
  }
}

function archiveOf(files: Record<string, string>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name, mode: 0o600 }, content);
  archive.finalize();
  return buffer(archive);
}

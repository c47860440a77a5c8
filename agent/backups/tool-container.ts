/**
 * Base class for helper containers that run restic's image. The container's main process only waits for the end of its
 * standard input, which swarmd (this node's daemon) holds open. When swarmd closes that connection or dies, the process
 * interrupts restic and exits, and the engine removes the container.
 */
import type { Duplex } from 'node:stream';
import { hasCode, getErrorMessage, swarmError } from '../../lib/errors.js';
import { generateBase36 } from '../../lib/id.js';
import { limits } from '../../lib/limits.js';
import { resolvesWithin, raceWithAbort } from '../../lib/timeout.js';
import { DEFAULT_RESTIC_IMAGE } from '../../model/volume/repository.js';
import { toEngineError } from '../engine/docker-errors.js';
import type { ContainerConfig } from '../engine/engine.js';
import { runExec, type ByteSource } from '../exec/exec.js';
import { BACKUP_LABEL, type BackupDeps } from './deps.js';
import { formatRunName } from './locks.js';

const WAIT_FOR_SWARMD_SCRIPT = `
stop() {
  kill -INT $(pidof restic) 2>/dev/null
  left=${limits.restic_stop_ms / 1000}
  while [ $left -gt 0 ] && pidof restic >/dev/null; do sleep 1; left=$((left - 1)); done
  exit 0
}
trap stop TERM
read -r _
stop`;

export type ToolContainerSettings = Pick<ContainerConfig, 'Hostname' | 'Env' | 'HostConfig'>;

export abstract class ToolContainer {
  readonly deps: BackupDeps;
  /** The abort signal of the operation (such as a backup or a restore) that currently uses this container. */
  signal: AbortSignal;
  readonly name: string;
  /** The container's limit. Set it before `create`. */
  memoryBytes: number = limits.restic_memory_bytes;
  readonly #image: string;
  #id = '';
  #stdin: Duplex | undefined;
  #removal: Promise<void> | undefined;

  /** An `image` of "" selects the default restic image. */
  protected constructor(deps: BackupDeps, image: string, signal: AbortSignal) {
    this.deps = deps;
    this.signal = signal;
    this.name = formatRunName(deps.nodeId, generateBase36(deps.random, 10));
    this.#image = image || DEFAULT_RESTIC_IMAGE;
  }

  get id(): string {
    return this.#id;
  }
  get isRunning(): boolean {
    return !this.#removal && this.#stdin?.readable === true;
  }

  /** Runs a short script, and returns the end of its output. Throws RESTIC_UNUSABLE if the script fails. */
  runShell(script: string, input?: ByteSource): Promise<string> {
    const failure = (code: number, stderr: string): Error => this.createUnusableError(stderr || `exit code ${code}`);
    return runExec(
      this.deps,
      { containerId: this.#id, command: ['sh', '-c', script], name: 'sh', input, failure },
      this.signal,
    );
  }

  /** Interrupts restic if it runs, and waits until the container is gone. Never fails, and can be called again. */
  remove(): Promise<void> {
    this.#removal ??= this.#remove()
      .catch((error: unknown) =>
        this.deps.log.warn({ name: this.name, reason: getErrorMessage(error) }, 'cannot remove a container of restic'),
      )
      .finally(() => this.deps.containersInUse.delete(this.name));
    return this.#removal;
  }

  /** Creates the container, and pulls its image if necessary. Throws RESTIC_IMAGE if the image cannot be found. */
  protected async create(settings: ToolContainerSettings): Promise<void> {
    const { engine, puller, containersInUse } = this.deps;
    const config = this.#buildConfig(settings);
    containersInUse.add(this.name);
    try {
      const created = await engine.createContainer(config).catch(async (error: unknown) => {
        if (!hasCode(error, 'IMAGE_NOT_FOUND')) throw error;
        await raceWithAbort(puller.pullImage(this.#image, ''), this.signal);
        return engine.createContainer(config);
      });
      this.#id = created.id;
    } catch (cause) {
      if (!hasCode(cause, 'IMAGE_NOT_FOUND')) throw cause;
      throw swarmError('RESTIC_IMAGE', { detail: getErrorMessage(cause) }, { cause });
    }
  }

  protected async start(): Promise<void> {
    const { client, engine } = this.deps;
    this.signal.throwIfAborted();
    const query = { stream: true, stdin: true, stdout: true };
    const input = await client.upgrade(`/containers/${this.#id}/attach`, { query }).catch((error: unknown) => {
      throw toEngineError(error, { addr: client.addr, action: 'attaching to the container of restic failed' });
    });
    input.on('error', () => undefined).resume(); // the container's commands then fail too
    await engine.startContainer(this.#id).catch((error: unknown) => {
      input.destroy();
      throw error;
    });
    this.#stdin = input;
  }

  protected createUnusableError(detail: string): Error {
    return swarmError('RESTIC_UNUSABLE', { image: this.#image, detail });
  }

  #buildConfig({ HostConfig, ...settings }: ToolContainerSettings): ContainerConfig {
    return {
      name: this.name,
      Image: this.#image,
      Labels: { [BACKUP_LABEL]: this.deps.nodeId },
      User: '0:0',
      Entrypoint: ['sh', '-c', WAIT_FOR_SWARMD_SCRIPT],
      OpenStdin: true,
      StdinOnce: true,
      AttachStdin: true,
      StopSignal: 'SIGTERM',
      Healthcheck: { Test: ['NONE'] },
      // The container still has only a loopback device, but the engine skips a setup that doubles the cost of its start.
      NetworkDisabled: HostConfig?.NetworkMode === 'none',
      ...settings,
      HostConfig: {
        AutoRemove: true,
        Init: false,
        LogConfig: { Type: 'none', Config: {} },
        Memory: this.memoryBytes,
        // The node's tasks have priority for CPU and memory.
        CpuShares: 256,
        OomScoreAdj: 500,
        // Disable SELinux labeling, since a volume may carry the private label of another container.
        SecurityOpt: ['no-new-privileges=true', 'label=disable'],
        ...HostConfig,
      },
    };
  }

  async #remove(): Promise<void> {
    const { client, engine, clock } = this.deps;
    if (this.#id === '') return;
    if (!this.#stdin) return engine.removeContainer(this.#id);
    const waitController = new AbortController();
    const waitOptions = { query: { condition: 'removed' }, signal: waitController.signal };
    const removal = client.fetch('POST', `/containers/${this.#id}/wait`, waitOptions);
    this.#stdin.end();
    try {
      if (!(await resolvesWithin(clock, 2 * limits.restic_stop_ms, removal))) await engine.removeContainer(this.#id);
    } finally {
      waitController.abort();
      this.#stdin.destroy();
    }
  }
}

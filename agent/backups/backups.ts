/**
 * The entry point for backups on a node: provides the handlers for the managers' remote calls about backup targets,
 * which are storage such as S3 (`target-*`), backups (`backup-*`) and archives of PostgreSQL's WAL (`archive-*`). The
 * handlers are imported at the first call, since many nodes never get one. `backup-close-pool` removes the containers
 * that the calls of one backup or restore have reused.
 *
 * This class also removes leftover helper containers: those that run restic, and "loaders" (temporary copies of a
 * service's container that load a backup). It never removes a container that is in use or kept for reuse.
 */
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { BackupCalls } from '../../model/volume/calls/backup.js';
import type { NodeCallHandlers } from '../server/calls.js';
import { procCpuMeter } from '../usage/cpu-meter.js';
import { BACKUP_LABEL, isBackupContainer, type BackupDeps, type BackupServiceOptions } from './deps.js';
import { KnownSnapshots } from './held/known-snapshots.js';
import { LoadAwareClock } from './load-aware-clock.js';

type Handlers = NodeCallHandlers<keyof BackupCalls | keyof ArchiveCalls>;

export class BackupService {
  readonly #deps: BackupDeps;
  #handlers: Handlers | undefined;

  constructor(options: BackupServiceOptions) {
    const loaderRedactors = new Map<string, TextRedactor>();
    /** Returns what removes a container's secret values from text. */
    const findRedactor = (id: string): TextRedactor => loaderRedactors.get(id) ?? options.findRedactor(id);
    const commandClock = new LoadAwareClock(options.clock, procCpuMeter);
    const state = { containersInUse: new Set<string>(), loaderRedactors, knownSnapshots: new KnownSnapshots() };
    this.#deps = { ...options, ...state, commandClock, findRedactor };
  }

  get calls(): Handlers {
    const loadHandlers = async (): Promise<Handlers> => {
      const { createBackupHandlers } = await import('./calls.js');
      return (this.#handlers ??= createBackupHandlers(this.#deps));
    };
    return {
      'target-check': async (...call) => (await loadHandlers())['target-check'](...call),
      'target-list': async (...call) => (await loadHandlers())['target-list'](...call),
      'backup-store': async (...call) => (await loadHandlers())['backup-store'](...call),
      'backup-confirm': async (...call) => (await loadHandlers())['backup-confirm'](...call),
      'backup-list': async (...call) => (await loadHandlers())['backup-list'](...call),
      'backup-measure-logs': async (...call) => (await loadHandlers())['backup-measure-logs'](...call),
      'backup-summary': async (...call) => (await loadHandlers())['backup-summary'](...call),
      'backup-delete': async (...call) => (await loadHandlers())['backup-delete'](...call),
      'backup-read': async (...call) => (await loadHandlers())['backup-read'](...call),
      'backup-extract': async (...call) => (await loadHandlers())['backup-extract'](...call),
      'backup-save-memory': async (...call) => (await loadHandlers())['backup-save-memory'](...call),
      'backup-close-pool': async (...call) => (await loadHandlers())['backup-close-pool'](...call),
      'backup-clock': async (...call) => (await loadHandlers())['backup-clock'](...call),
      'backup-check': async (...call) => (await loadHandlers())['backup-check'](...call),
      'backup-prune': async (...call) => (await loadHandlers())['backup-prune'](...call),
      'backup-restore': async (...call) => (await loadHandlers())['backup-restore'](...call),
      'archive-command': async (...call) => (await loadHandlers())['archive-command'](...call),
      'archive-fingerprint': async (...call) => (await loadHandlers())['archive-fingerprint'](...call),
      'archive-ship': async (...call) => (await loadHandlers())['archive-ship'](...call),
      'archive-list': async (...call) => (await loadHandlers())['archive-list'](...call),
      'archive-forget': async (...call) => (await loadHandlers())['archive-forget'](...call),
    };
  }

  /**
   * Starts to remove, in the background, the helper containers that no call uses. They are left behind when swarmd or
   * the engine exits during a call.
   */
  async removeLeftovers(): Promise<void> {
    const { engine, nodeId, containersInUse } = this.#deps;
    const containers = await engine.listContainers({ [BACKUP_LABEL]: nodeId });
    for (const { id, name } of containers.filter(isBackupContainer))
      if (!containersInUse.has(name)) void this.#removeContainer(id);
  }

  async #removeContainer(id: string): Promise<void> {
    const { engine, log } = this.#deps;
    await Promise.allSettled([engine.stopContainer(id, limits.restic_stop_ms)]); // the container may be removing itself
    await engine
      .removeContainer(id)
      .catch((error: unknown) =>
        log.warn({ id, reason: getErrorMessage(error) }, 'cannot remove a container of a backup'),
      );
  }
}

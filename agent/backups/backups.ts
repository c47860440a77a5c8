/**
 * The entry point for backups on a node: provides the handlers for the managers' backup calls. Their code is imported
 * at the first call, since many nodes never get such a call.
 *
 * Owns: restic's containers, and loader containers (temporary copies of a service's container that load a backup).
 * Never: removes a container that a call or a container pool is using.
 */
import { messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { TextRedactor } from '../../model/variables/redact.js';
import type { ArchiveCalls } from '../../model/volume/calls/archive.js';
import type { BackupCalls } from '../../model/volume/calls/backup.js';
import type { CallHandlers } from '../server/calls.js';
import { BACKUP_LABEL, isOfBackup, type BackupDeps, type BackupOptions } from './deps.js';

type Handlers = CallHandlers<keyof BackupCalls | keyof ArchiveCalls>;

export class Backups {
  readonly #deps: BackupDeps;
  #handlers: Handlers | undefined;

  constructor(options: BackupOptions) {
    const loaderRedactors = new Map<string, TextRedactor>();
    const findRedactor = (id: string): TextRedactor => loaderRedactors.get(id) ?? options.findRedactor(id);
    this.#deps = { ...options, used: new Set(), loaderRedactors, findRedactor };
  }

  get calls(): Handlers {
    const loaded = async (): Promise<Handlers> => {
      const { backupCalls } = await import('./calls.js');
      return (this.#handlers ??= backupCalls(this.#deps));
    };
    return {
      'target-check': async (...call) => (await loaded())['target-check'](...call),
      'target-list': async (...call) => (await loaded())['target-list'](...call),
      'backup-store': async (...call) => (await loaded())['backup-store'](...call),
      'backup-confirm': async (...call) => (await loaded())['backup-confirm'](...call),
      'backup-list': async (...call) => (await loaded())['backup-list'](...call),
      'backup-summary': async (...call) => (await loaded())['backup-summary'](...call),
      'backup-delete': async (...call) => (await loaded())['backup-delete'](...call),
      'backup-read': async (...call) => (await loaded())['backup-read'](...call),
      'backup-close-pool': async (...call) => (await loaded())['backup-close-pool'](...call),
      'backup-clock': async (...call) => (await loaded())['backup-clock'](...call),
      'backup-check': async (...call) => (await loaded())['backup-check'](...call),
      'backup-restore': async (...call) => (await loaded())['backup-restore'](...call),
      'archive-command': async (...call) => (await loaded())['archive-command'](...call),
      'archive-fingerprint': async (...call) => (await loaded())['archive-fingerprint'](...call),
      'archive-ship': async (...call) => (await loaded())['archive-ship'](...call),
      'archive-list': async (...call) => (await loaded())['archive-list'](...call),
      'archive-forget': async (...call) => (await loaded())['archive-forget'](...call),
    };
  }

  /** Begins to stop and remove the containers that have outlived their call, because swarmd or the engine has ended. */
  async removeLeft(): Promise<void> {
    const { engine, nodeId, used } = this.#deps;
    const found = await engine.listContainers({ [BACKUP_LABEL]: nodeId });
    for (const { id, name } of found.filter(isOfBackup)) if (!used.has(name)) void this.#remove(id);
  }

  async #remove(id: string): Promise<void> {
    const { engine, log } = this.#deps;
    await Promise.allSettled([engine.stopContainer(id, limits.restic_stop_ms)]); // the container may be removing itself
    await engine
      .removeContainer(id)
      .catch((error: unknown) => log.warn({ id, reason: messageOf(error) }, 'cannot remove a container of a backup'));
  }
}

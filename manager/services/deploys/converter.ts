/**
 * Runs the copying for a deploy that replaces bind-mounted host folders with volumes (`--convert-folders`). The nodes
 * copy each folder into a staging volume in several passes, and the services that use the folder are stopped ("paused")
 * for the last pass. The staging volume then becomes the real one. A deploy is stored as a revision of its stack. A new
 * leader starts over.
 *
 * This class stores the phase of the conversion, its pause, and the failure of the revision.
 * It never switches a service to its new volumes: the deploy's later steps do that.
 */
import { sleep } from '../../../lib/clock.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { listConvertedMounts } from '../../../model/host-paths/conversion.js';
import type { MovedSeed } from '../../../model/project/calls.js';
import { serializeManifest } from '../../../model/project/manifest.js';
import { getMaxStopGracePeriod } from '../../../model/service/defaults.js';
import { formatStagingVolumeName } from '../../../model/volume/calls/staging.js';
import type { ConvertedFolder } from '../../../proto/gen/swarm/v1/ConvertedFolder.js';
import type { ProjectMount } from '../../../proto/gen/swarm/v1/ProjectMount.js';
import type { StackRevision } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { BackgroundJobs } from '../../loops/background-jobs.js';
import { waitForStore } from '../../loops/wait-for-store.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import {
  isAwaitingFolderCopy,
  areFolderUsersStopped,
  isPauseBroken,
  pauseFolderUsers,
  updateConversion,
} from './conversion.js';
import { endRevision, writeRevision } from './revision.js';

/**
 * A "seed" record that says that a volume is already filled, with no files. Nodes normally fill a new volume with the
 * files that the deploy has uploaded, and then write such a record. This one is for data folders (`is_data`), whose
 * content only tasks write. Without it, the node would change the owner of an empty folder, or put outdated files into
 * a folder that tasks have emptied.
 */
const NO_PROJECT_FILES: MovedSeed = {
  digest: 'none',
  manifest: serializeManifest(new Map([['', { kind: 'folder', mode: 0o755 }]])),
  isSettled: true,
};

type Options = Pick<LoopOptions, 'store' | 'clock' | 'random' | 'log'> & { callNode: CallNode; jobs: BackgroundJobs };

export class FolderConverter {
  readonly #options: Options;
  readonly #revision: StackRevision;
  readonly #folders: readonly (ConvertedFolder & { staging: string })[];

  constructor(options: Options, revision: StackRevision) {
    this.#options = options;
    this.#revision = revision;
    const attempt = { id: generateId(options.random), attempts: 1 };
    this.#folders = (revision.conversion?.folders ?? []).map((folder) => ({
      ...folder,
      staging: formatStagingVolumeName(folder.volume, attempt),
    }));
  }

  async run(): Promise<void> {
    const { store, clock, jobs } = this.#options;
    const aborter = new AbortController();
    const unwatch = store.watch(() => {
      if (!this.#findWaitingRevision()) aborter.abort(swarmError('CANCELLED', { why: 'the deploy has ended' }));
    });
    try {
      await jobs.run((signal) => this.#convert(signal), aborter);
    } catch (error) {
      const reason = truncateToBytes(getErrorMessage(error), limits.status_text_bytes_max);
      const result = {
        state: 'failed',
        message: `${reason}. No folder was converted, and the services go on as before`,
      } as const;
      await jobs.retry(() =>
        this.#write((view, revision) => [
          writeRevision('update', endRevision({ view, now: clock.now() }, revision, result)),
        ]),
      );
    } finally {
      unwatch();
    }
    await this.#cleanUp();
  }

  async #convert(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#options;
    await this.#write((_, revision) => [updateConversion(revision, { phase: 'copying' })]);
    await this.#waitForNodes(signal);
    const startedAt = clock.monotonic();
    await this.#copyPass(false, signal);
    if (clock.monotonic() - startedAt > limits.move_short_pass_ms) await this.#copyPass(false, signal);
    await this.#write(pauseFolderUsers);
    /** Whether a service that mounts one of the folders is not stopped, although the copy needs it paused. */
    const isBroken = (): boolean => isPauseBroken(store.view, this.#revision);
    const gracePeriods = [...store.view.services.byStack(this.#revision.stack)].map(({ spec }) =>
      getMaxStopGracePeriod([spec.task_template]),
    );
    const timeoutMs = gracePeriods.reduce((sum, grace) => sum + grace, limits.stop_wait_ms);
    await waitForStore(
      { store, clock, signal },
      () => isBroken() || areFolderUsersStopped(store.view, this.#revision),
      timeoutMs,
    );
    if (!areFolderUsersStopped(store.view, this.#revision)) throw swarmError('FOLDER_PAUSE_BROKEN', {});
    await this.#copyPass(true, signal);
    await this.#promoteStagingVolumes(signal);
    await this.#write((_, revision) => [updateConversion(revision, { phase: 'copied' })]);
  }

  /**
   * Waits until each folder's node answers a request (`folder-close`, which ends any earlier copy). After an election,
   * nodes need some time to find the new leader.
   */
  async #waitForNodes(signal: AbortSignal): Promise<void> {
    const { clock, callNode } = this.#options;
    const deadline = clock.monotonic() + limits.conversion_node_wait_ms;
    for (;;) {
      try {
        for (const { node_id, volume } of this.#folders)
          await callNode(node_id, 'folder-close', { volume }, { signal });
        return;
      } catch (error) {
        if (!hasCode(error, 'NODE_AWAY') || clock.monotonic() > deadline) throw error;
        await sleep(clock, limits.host_path_poll_first_ms, signal);
      }
    }
  }

  /**
   * Runs one pass of the copy for all folders. `last` is true for the final pass, during which the services are paused.
   */
  async #copyPass(last: boolean, signal: AbortSignal): Promise<void> {
    for (const { node_id, ...folder } of this.#folders) {
      const file = this.#findProjectMount(folder.volume)?.file ?? '';
      await this.#options.callNode(node_id, 'folder-copy', { ...folder, file, last }, { signal });
    }
  }

  async #promoteStagingVolumes(signal: AbortSignal): Promise<void> {
    for (const folder of this.#folders) {
      const { node_id, volume, staging } = folder;
      const [mount] = this.#revision.services.flatMap((spec) => listConvertedMounts(spec, folder));
      const labels = mount?.volume_options?.labels ?? {};
      const seed = this.#findProjectMount(volume)?.is_data ? NO_PROJECT_FILES : undefined;
      await this.#options.callNode(node_id, 'staging-adopt', { volume, staging, labels, seed }, { signal });
    }
  }

  /** An unreachable node removes its staging volumes by itself. */
  async #cleanUp(): Promise<void> {
    const { jobs, callNode, log } = this.#options;
    for (const { node_id, volume } of this.#folders) {
      await jobs
        .runWithTimeout(limits.conversion_node_wait_ms, async (signal) => {
          await callNode(node_id, 'folder-close', { volume }, { signal });
          await callNode(node_id, 'staging-discard', { volume }, { signal });
        })
        .catch((error: unknown) =>
          log.debug({ volume, reason: getErrorMessage(error) }, 'cannot clean up after a conversion'),
        );
    }
  }

  /** Returns the mount of uploaded files (from the Compose project) that uses this volume. */
  #findProjectMount(name: string): ProjectMount | undefined {
    return this.#revision.services
      .flatMap(({ task_template }) => task_template.container_spec.project_mounts)
      .find(({ volume }) => volume === name);
  }
  /** Returns the stored revision, or undefined if it no longer waits for this copy. */
  #findWaitingRevision(): StackRevision | undefined {
    const stored = this.#options.store.view.stackRevisions.get(this.#revision.id);
    return stored?.request_id === this.#revision.request_id && isAwaitingFolderCopy(stored) ? stored : undefined;
  }
  async #write(decideChanges: (view: StoreView, revision: StackRevision) => StoreChange[]): Promise<void> {
    await this.#options.store.update((view) => {
      const revision = this.#findWaitingRevision();
      return revision ? decideChanges(view, revision) : [];
    });
  }
}

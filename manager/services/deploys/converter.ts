/**
 * Runs the copying for a deploy that converts folders of hosts to volumes (`--convert-folders`). The nodes copy each
 * folder into a staging volume in several passes, and the folder's services are paused for the last pass. A new leader
 * starts over.
 *
 * - Writes: the phase of the conversion, its pause, and the failure of the revision.
 * - Never: switches a service to its new volumes, which the deploy's steps do.
 */
import { sleep } from '../../../lib/clock.js';
import { cut } from '../../../lib/cut.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { volumeMountsOf } from '../../../model/host-paths/conversion.js';
import type { MovedSeed } from '../../../model/project/calls.js';
import { manifestText } from '../../../model/project/manifest.js';
import { graceOf } from '../../../model/service/defaults.js';
import { stagingName } from '../../../model/volume/calls/staging.js';
import type { ConvertedFolder } from '../../../proto/gen/swarm/v1/ConvertedFolder.js';
import type { ProjectMount } from '../../../proto/gen/swarm/v1/ProjectMount.js';
import type { StackRevision } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import type { LoopOptions } from '../../loops/keyed-loop.js';
import type { SideJobs } from '../../loops/side-jobs.js';
import { untilStored } from '../../loops/until.js';
import type { StoreView } from '../../store/kinds.js';
import type { StoreChange } from '../../store/types.js';
import { awaitsCopy, isAtRest, isPauseBroken, pausing, withConversion } from './conversion.js';
import { ended, write } from './revision.js';

/**
 * Tells the node that a data folder has already been filled with the project's files. Otherwise an empty folder would
 * get another owner, and a folder that tasks have emptied would get the stale files of the original.
 */
const NO_PROJECT_FILES: MovedSeed = {
  digest: 'none',
  manifest: manifestText(new Map([['', { kind: 'folder', mode: 0o755 }]])),
  isSettled: true,
};

type Options = Pick<LoopOptions, 'store' | 'clock' | 'random' | 'log'> & { callNode: CallNode; jobs: SideJobs };

export class FolderConverter {
  readonly #options: Options;
  readonly #revision: StackRevision;
  readonly #folders: readonly (ConvertedFolder & { staging: string })[];

  constructor(options: Options, revision: StackRevision) {
    this.#options = options;
    this.#revision = revision;
    const attempt = { id: newId(options.random), attempts: 1 };
    this.#folders = (revision.conversion?.folders ?? []).map((one) => ({
      ...one,
      staging: stagingName(one.volume, attempt),
    }));
  }

  async run(): Promise<void> {
    const { store, clock, jobs } = this.#options;
    const over = new AbortController();
    const unwatch = store.watch(() => {
      if (!this.#stored()) over.abort(swarmError('CANCELLED', { why: 'the deploy has ended' }));
    });
    try {
      await jobs.run((signal) => this.#convert(signal), over);
    } catch (error) {
      const why = cut(messageOf(error), limits.status_text_bytes_max);
      const end = {
        state: 'failed',
        message: `${why}. No folder was converted, and the services go on as before`,
      } as const;
      await jobs.retry(() =>
        this.#write((view, revision) => [write('update', ended({ view, now: clock.now() }, revision, end))]),
      );
    } finally {
      unwatch();
    }
    await this.#tidy();
  }

  async #convert(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#options;
    await this.#write((_, revision) => [withConversion(revision, { phase: 'copying' })]);
    await this.#awaitNodes(signal);
    const began = clock.monotonic();
    await this.#copy(false, signal);
    if (clock.monotonic() - began > limits.move_short_pass_ms) await this.#copy(false, signal);
    await this.#write(pausing);
    const isBroken = (): boolean => isPauseBroken(store.view, this.#revision);
    const graces = [...store.view.services.byStack(this.#revision.stack)].map(({ spec }) =>
      graceOf([spec.task_template]),
    );
    const ms = graces.reduce((sum, grace) => sum + grace, limits.stop_wait_ms);
    await untilStored({ store, clock, signal }, () => isBroken() || isAtRest(store.view, this.#revision), ms);
    if (!isAtRest(store.view, this.#revision)) throw swarmError('FOLDER_PAUSE_BROKEN', {});
    await this.#copy(true, signal);
    await this.#adopt(signal);
    await this.#write((_, revision) => [withConversion(revision, { phase: 'copied' })]);
  }

  /** After an election, nodes need a moment to find the new leader. */
  async #awaitNodes(signal: AbortSignal): Promise<void> {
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

  async #copy(last: boolean, signal: AbortSignal): Promise<void> {
    for (const { node_id, ...folder } of this.#folders) {
      const file = this.#projectMountOf(folder.volume)?.file ?? '';
      await this.#options.callNode(node_id, 'folder-copy', { ...folder, file, last }, { signal });
    }
  }

  async #adopt(signal: AbortSignal): Promise<void> {
    for (const folder of this.#folders) {
      const { node_id, volume, staging } = folder;
      const [mount] = this.#revision.services.flatMap((spec) => volumeMountsOf(spec, folder));
      const labels = mount?.volume_options?.labels ?? {};
      const seed = this.#projectMountOf(volume)?.is_data ? NO_PROJECT_FILES : undefined;
      await this.#options.callNode(node_id, 'staging-adopt', { volume, staging, labels, seed }, { signal });
    }
  }

  /** An unreachable node removes its staging volumes by itself. */
  async #tidy(): Promise<void> {
    const { jobs, callNode, log } = this.#options;
    for (const { node_id, volume } of this.#folders) {
      await jobs
        .inTime(limits.conversion_node_wait_ms, async (signal) => {
          await callNode(node_id, 'folder-close', { volume }, { signal });
          await callNode(node_id, 'staging-discard', { volume }, { signal });
        })
        .catch((error: unknown) =>
          log.debug({ volume, reason: messageOf(error) }, 'cannot clean up after a conversion'),
        );
    }
  }

  #projectMountOf(name: string): ProjectMount | undefined {
    return this.#revision.services
      .flatMap(({ task_template }) => task_template.container_spec.project_mounts)
      .find(({ volume }) => volume === name);
  }
  /** Returns the stored revision, or undefined if it no longer waits for this copy. */
  #stored(): StackRevision | undefined {
    const stored = this.#options.store.view.stackRevisions.get(this.#revision.id);
    return stored?.request_id === this.#revision.request_id && awaitsCopy(stored) ? stored : undefined;
  }
  async #write(changesOf: (view: StoreView, revision: StackRevision) => StoreChange[]): Promise<void> {
    await this.#options.store.update((view) => {
      const revision = this.#stored();
      return revision ? changesOf(view, revision) : [];
    });
  }
}

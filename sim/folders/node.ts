/** A node with the product's code for project files and volumes, on real folders. Its containers are only states. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { FetchFileset } from '../../agent/project/fileset-cache.js';
import { ProjectMountManager } from '../../agent/project/project-mounts.js';
import { SeededVolumeManager } from '../../agent/project/seeded-volumes.js';
import type { NodeCallHandlers } from '../../agent/server/calls.js';
import { FakeEngine } from '../../agent/testing/volume-engine.js';
import { createReceiverHandlers } from '../../agent/volumes/receiver.js';
import { VolumeSender } from '../../agent/volumes/sender.js';
import { StagingVolumeManager } from '../../agent/volumes/staging.js';
import { createSurveyHandlers } from '../../agent/volumes/survey.js';
import { formatRfc3339, SystemClock, type Clock, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { isAssigned } from '../../manager/cluster/sessions/assignments.js';
import { NodeDependencyTracker } from '../../manager/cluster/sessions/dependencies.js';
import type { FilesetStore } from '../../manager/data/filesets/fileset-store.js';
import { mayReadFileset } from '../../manager/data/filesets/needed.js';
import type { Store } from '../../manager/store/types.js';
import { isTerminal, isDesiredToRun } from '../../model/task/state.js';
import { makeTask } from '../../proto/objects.js';
import type { Task, TaskState } from '../../proto/types.js';
import { readTree, type Tree } from './tree.js';

/** Each first fill flushes its whole file system. */
const FAST_DISK = existsSync('/dev/shm') ? '/dev/shm' : undefined;
const HOST = { apiVersion: '1.45', containerRoot: { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 } };

interface Options {
  id: string;
  store: Store;
  /** The cluster's virtual time. */
  clock: Clock;
  disk: FilesetStore;
  /** Whether a job succeeds, by what it finds in its volume. */
  succeeds: (files: Tree) => boolean;
}

export class FolderNode {
  readonly engine: FakeEngine;
  readonly staging: StagingVolumeManager;
  readonly calls: Partial<NodeCallHandlers>;
  /** The ids of tasks that end at the next step. */
  readonly crashing = new Set<string>();
  readonly #options: Options;
  readonly #mounts: ProjectMountManager;
  readonly #dependencies: NodeDependencyTracker;
  #lookedAt: Millis = 0;

  constructor(t: TestContext, options: Options) {
    const { id, store, disk } = options;
    const host = { clock: new SystemClock(), random: new SystemRandom(), log: silentLog };
    this.#options = options;
    this.engine = new FakeEngine(t, '', FAST_DISK);
    this.#dependencies = new NodeDependencyTracker(store.view, id);
    const { volumeGuard } = this.engine.copies;
    const volumes = new SeededVolumeManager(volumeGuard, host);
    const fetch: FetchFileset = async ({ fileset, save }) => {
      assert.ok(mayReadFileset(store.view, id, fileset), `${id} may not read the files that it needs`);
      await save((await disk.openPacked(fileset)).content);
    };
    this.#mounts = new ProjectMountManager({
      faults: undefined,
      ...host,
      folder: join(this.engine.root, 'project'),
      fetch,
      engine: volumeGuard.engine,
      volumes,
    });
    this.staging = new StagingVolumeManager(volumeGuard, host);
    const sender = new VolumeSender(volumeGuard, host.clock);
    this.calls = {
      ...createSurveyHandlers(volumeGuard, host.clock, (volume) => volumes.isWritten(volume)),
      ...volumes.calls,
      ...this.staging.calls,
      ...sender.calls,
      ...createReceiverHandlers(this.staging, volumeGuard.engine, host.clock),
    };
    t.after(() => [this.#mounts, this.staging, sender].forEach((part) => part.close()));
  }

  /** Takes each task one state further. */
  async step(): Promise<void> {
    const { id, store, clock } = this.#options;
    const tasks = [...store.view.tasks.byNode(id)].filter((task) => isAssigned(task) && !isTerminal(task.status.state));
    const { project_versions = null } = this.#dependencies.takeChanges();
    await this.#mounts.desiredFiles.assign({ kind: 'increment', project_versions });
    const looks = clock.now() >= this.#lookedAt + limits.volume_watch_ms;
    if (looks) this.#lookedAt = clock.now();
    for (const task of tasks) {
      const state = await this.#advance(task);
      if (state === task.status.state && !looks) continue;
      const written_volumes = task.status.state === 'running' ? await this.#mounts.listWrittenVolumes(task) : [];
      if (isTerminal(state)) await this.#mounts.release(task);
      await store.update((view) => {
        const stored = view.tasks.get(task.id);
        const container_status = { container_id: task.id, exit_code: Number(state === 'failed') };
        const status = { state, written_volumes, container_status, timestamp: formatRfc3339(clock.now()) };
        return stored ? [{ action: 'update', kind: 'task', object: makeTask({ ...stored, status }) }] : [];
      });
    }
  }

  async #advance(task: Task): Promise<TaskState> {
    const { container_spec: spec } = task.spec;
    const { state } = task.status;
    if (!isDesiredToRun(task)) return 'shutdown';
    if (this.crashing.has(task.id)) return 'failed';
    if (state === 'assigned') return this.#mounts.prepare(task, spec, HOST).then(() => 'ready');
    if (state === 'ready' && task.desired_state !== 'ready') {
      for (const [name, mark] of Object.entries(task.volume_marks))
        if (!task.expected_volumes.includes(name)) await this.engine.copies.volumeGuard.mark(name, mark);
      await this.#mounts.beforeStart(task, spec, task.id, HOST);
      await this.#mounts.desiredFiles.addRunningTask(task);
      return 'running';
    }
    if (state !== 'running' || task.job_iteration === null) return state;
    return this.#options.succeeds(readTree(this.folderOf(task))) ? 'complete' : 'failed';
  }

  folderOf({ spec }: Task): string {
    return this.engine.folder(spec.container_spec.mounts[0]?.source ?? '');
  }
}

/** The leader's real loops and API in virtual time, three nodes with real folders, and a backup target in memory. */
import { join } from 'node:path';
import { Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { exportSeed, importSeed } from '../../agent/project/seed-record.js';
import { must } from '../../lib/assert.js';
import { sleep, SystemClock, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import type { CallNode, NodeCallOptions } from '../../manager/access/tunnels/node-calls.js';
import { createRestoreProcedure } from '../../manager/data/backups/restore.js';
import { createSetBackupProcedure } from '../../manager/data/backups/set-backup.js';
import { createSetRestoreProcedure } from '../../manager/data/backups/set-restore.js';
import { VAULT } from '../../manager/data/backups/testing/backup-world.js';
import { FakeNodes } from '../../manager/data/backups/testing/fake-nodes.js';
import { FilesetReplicator } from '../../manager/data/filesets/fileset-replicator.js';
import { surveyNode, type SurveyNodeFunction } from '../../manager/data/volumes/ask-node.js';
import { createMoveProcedure } from '../../manager/data/volumes/move.js';
import { NodeSurveyor } from '../../manager/data/volumes/node-surveyor.js';
import { VolumeOperationLoop } from '../../manager/data/volumes/operations.js';
import { VolumeSurveyor } from '../../manager/data/volumes/surveyor.js';
import { VolumeTracker } from '../../manager/data/volumes/tracker.js';
import { Allocator } from '../../manager/routes/allocator/allocator.js';
import { UpgradeGateLoop } from '../../manager/services/app-upgrades/gate-loop.js';
import { BackupSetLoop } from '../../manager/services/backup-sets/set-loop.js';
import { Deployer } from '../../manager/services/deploys/deployer.js';
import type { ImageCache } from '../../manager/services/images/cache.js';
import { Orchestrator } from '../../manager/services/orchestrator/orchestrator.js';
import { TaskReaper } from '../../manager/services/orchestrator/task-reaper.js';
import { RevisionRecorder } from '../../manager/services/revisions/recorder.js';
import { Scheduler } from '../../manager/services/scheduler/scheduler.js';
import type { LeaderLoop } from '../../manager/store/types.js';
import { apiWith } from '../../manager/testing/api.js';
import { NO_PULLS, NO_TRAFFIC } from '../../manager/testing/unused-dependencies.js';
import { VolumeStore } from '../../manager/testing/volumes.js';
import type { ClusterApi } from '../../model/cluster-api.js';
import type { MovedSeed } from '../../model/project/calls.js';
import type { NodeCallName, NodeCallRequest } from '../../model/volume/calls/calls.js';
import { isDesiredToRun } from '../../model/task/state.js';
import { makeBackupTarget, makeNode } from '../../proto/objects.js';
import type { ManagerDialer } from '../../proto/rpc/transport.js';
import { FolderNode } from './node.js';
import { readTree, writeTree, type Tree } from './tree.js';

const STEP_MS: Millis = 500;
const REAL_STEP_MS: Millis = 5;
const PATIENCE_MS: Millis = 600_000;

interface Snapshot {
  files: Tree;
  seed: MovedSeed | undefined;
}

export class FolderCluster extends VolumeStore {
  readonly api: ClusterApi;
  readonly #nodes: Map<string, FolderNode>;
  readonly #target = new FakeNodes(this.clock);
  readonly #loops: LeaderLoop[];
  /** Work on real disks. Virtual time stands still meanwhile. */
  readonly #working = new Set<Promise<unknown>>();

  constructor(t: TestContext, home: string, succeeds: (files: Tree) => boolean) {
    super();
    const dialer = { identity: { current: { nodeId: 'h1' } } } as ManagerDialer;
    const filesets = new FilesetReplicator({
      ...this.options,
      folder: join(home, 'filesets'),
      dialer,
      barrier: () => Promise.resolve(),
    });
    const shared = { store: this.store, clock: this.clock, disk: filesets.disk, succeeds };
    this.#nodes = new Map(['h1', 'h2', 'h3'].map((id) => [id, new FolderNode(t, { ...shared, id })]));
    this.#target.before = (name, request) => {
      if (name === 'backup-store') this.#snapshot(request as NodeCallRequest<'backup-store'>);
      return 1;
    };
    const callNode = this.#call as CallNode;
    const options = { ...this.options, ...NO_PULLS, ...NO_TRAFFIC, callNode };
    const ask: SurveyNodeFunction = (nodeId, question, signal) => surveyNode(options, nodeId, question, signal);
    const procedures = {
      restore: createRestoreProcedure(options),
      move: createMoveProcedure(callNode, options.pullOrCopy),
      'set backup': createSetBackupProcedure(callNode, 'h1'),
      'set restore': createSetRestoreProcedure(options),
    };
    this.api = apiWith({ ...options, filesets: () => filesets });
    this.#loops = [
      ...[Orchestrator, Allocator, TaskReaper, VolumeTracker, Scheduler, RevisionRecorder, Deployer].map(
        (Loop) => new Loop(options),
      ),
      new VolumeSurveyor({ ...options, surveyNode: ask, onSkipped: () => undefined }),
      new NodeSurveyor({ ...options, ask }),
      new UpgradeGateLoop(options),
      new VolumeOperationLoop({ ...options, procedures }),
      new BackupSetLoop({ ...options, cache: { layerSupply: { options: {} } } as ImageCache, filesets, nodeId: 'h1' }),
    ];
  }

  async start(): Promise<void> {
    await this.fill();
    for (const node of [...this.view.nodes.values()]) {
      await this.write({
        action: 'update',
        kind: 'node',
        object: makeNode({ ...node, spec: { role: 'manager' } }),
      });
    }
    const cluster = must(this.view.cluster(), 'the cluster');
    await this.write(
      // These nodes hold no repositories.
      {
        action: 'update',
        kind: 'cluster',
        object: { ...cluster, spec: { ...cluster.spec, on_loss: 'wait', default_backups_off: true } },
      },
      {
        action: 'create',
        kind: 'backup_target',
        object: makeBackupTarget({ id: 'v', spec: VAULT, recovery_keys: ['a key'] }),
      },
    );
    for (const loop of this.#loops) loop.start();
  }
  async stop(): Promise<void> {
    await this.answer(Promise.all(this.#loops.map((loop) => loop.stop())));
    for (const { staging } of this.#nodes.values()) await staging.pendingRemovals;
  }

  node(id: string): FolderNode {
    return must(this.#nodes.get(id), `the node ${id}`);
  }

  /** Lets the cluster work for at least one step, until the condition is met. */
  async until(what: string, isMet: () => boolean, isRequest = false): Promise<void> {
    const deadline = this.clock.now() + PATIENCE_MS;
    do {
      if (this.clock.now() > deadline) throw new Error(`no end of the wait until ${what}: ${this.#state}`);
      while (this.#working.size > 0) await Promise.allSettled(this.#working);
      // The leader packs and seals files in other threads, which virtual time must not outrun.
      const { kind, phase } = this.view.stackBackups.get('shop')?.operation ?? {};
      const isReal = isRequest || phase === (kind === 'backup' ? 'storing' : 'preparing');
      if (isReal) await sleep(new SystemClock(), REAL_STEP_MS);
      await this.clock.advance(isReal ? REAL_STEP_MS : STEP_MS);
      for (const node of this.#nodes.values()) await node.step();
    } while (!isMet());
  }
  async answer<Result>(request: Promise<Result>): Promise<Result> {
    let isSettled = false;
    void Promise.allSettled([request]).then(() => (isSettled = true));
    await this.until('a request is answered', () => isSettled, true);
    return request;
  }

  get #state(): string {
    const tasks = [...this.view.tasks.values()].filter(isDesiredToRun);
    const lines = tasks.map(
      ({ service_name, node_id, status }) =>
        `${service_name} ${status.state} ${node_id} ${status.err || status.message}`,
    );
    const { number, state, steps_done } = this.view.stackRevisions.byStack('shop').at(-1) ?? {};
    return [`revision ${number} ${state} after ${steps_done} steps`, ...lines, ...this.records()].join('; ');
  }

  readonly #call = async (
    nodeId: string,
    name: NodeCallName,
    request: never,
    options: NodeCallOptions,
  ): Promise<unknown> => {
    const { signal, upload = [], download = () => Promise.resolve() } = options;
    const handle = this.node(nodeId).calls[name];
    if (handle)
      return this.#work(
        handle(request, { signal, upload: Readable.from(upload), download, progress: () => undefined }),
      );
    if (name === 'image-prepare') return {};
    if (!/^(backup|target|anonymous)-/.test(name)) throw swarmError('NODE_CALL_BROKEN', { node: nodeId, detail: name });
    const result = await this.#target.call(nodeId, name, request, options);
    if (name === 'backup-restore') await this.#work(this.#stage(nodeId, request));
    return result;
  };
  #work(work: Promise<unknown>): Promise<unknown> {
    const tracked = work.finally(() => this.#working.delete(tracked));
    this.#working.add(tracked);
    return tracked;
  }

  #snapshot({ source, node }: NodeCallRequest<'backup-store'>): void {
    if (source.kind !== 'files') return;
    const Mountpoint = this.node(node).engine.folder(source.volume);
    const seed = exportSeed({ Name: source.volume, Driver: 'local', Mountpoint, Labels: null, Options: null });
    this.#target.data.set(
      `${node}:${source.volume}`,
      JSON.stringify({ files: readTree(Mountpoint), seed } satisfies Snapshot),
    );
  }
  #stage(nodeId: string, names: NodeCallRequest<'backup-restore'>): Promise<void> {
    const { files, seed } = JSON.parse(this.#target.data.get(`${nodeId}:${names.staging}`) ?? '') as Snapshot;
    return this.node(nodeId).staging.fill(names, async (volume) => {
      writeTree(volume.Mountpoint, files);
      if (seed) await importSeed(volume, seed);
    });
  }
}

import crypto from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { buffer } from 'node:stream/consumers';
import { generateId } from '../../../../lib/id.js';
import { NO_SAMPLES } from '../../../../model/health/problem.js';
import { CONVERTS_DATA_LABEL, STACK_LABEL } from '../../../../model/labels.js';
import { findLastRequestedRevision } from '../../../../model/revision/stack-history.js';
import type { DeployStackRequest } from '../../../../proto/gen/swarm/v1/DeployStackRequest.js';
import type { FilesetRef } from '../../../../proto/gen/swarm/v1/FilesetRef.js';
import type { RestoreStackRequest } from '../../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { StackBackupPolicyInput } from '../../../../proto/gen/swarm/v1/StackBackupPolicy.js';
import { getCodec } from '../../../../proto/messages.js';
import { makeBackupTarget, makeNode } from '../../../../proto/objects.js';
import type { ServiceSpec } from '../../../../proto/types.js';
import { createBackupProcedure } from '../../../data/backups/backup.js';
import { withBuiltInTarget } from '../../../data/backups/built-in/calls.js';
import { HolderLoop, RepositoryUpkeepLoop } from '../../../data/backups/built-in/loops.js';
import { createRestoreProcedure } from '../../../data/backups/restore.js';
import { createSetBackupProcedure } from '../../../data/backups/set-backup.js';
import { createSetRestoreProcedure } from '../../../data/backups/set-restore.js';
import { NEVER, VAULT } from '../../../data/backups/testing/backup-world.js';
import { FakeNodes } from '../../../data/backups/testing/fake-nodes.js';
import { getFilesetKey } from '../../../data/filesets/fileset-store.js';
import { VolumeOperationLoop } from '../../../data/volumes/operations.js';
import { Allocator } from '../../../routes/allocator/allocator.js';
import type { LeaderLoop } from '../../../store/types.js';
import { NO_PULLS, NO_TRAFFIC } from '../../../testing/unused-dependencies.js';
import { VolumeCluster, type SpecOverrides } from '../../../testing/volume-cluster.js';
import { Deployer } from '../../deploys/deployer.js';
import { StackApi } from '../../deploys/stack-requests.js';
import { BackupSetApi } from '../requests.js';
import { BackupSetLoop } from '../set-loop.js';
import type { BackupSetOptions } from '../stack-run.js';

export const RECOVERY_KEY = 'a recovery key for tests';
const VOLUMES = ['a', 'b'];
/** The stack has no built images. */
const NO_IMAGES = { layerSupply: { options: {} } };

/** Virtual time would run away while another thread hashes, or while modules load. `isCheap`: keys differ from real ones. */
export async function prepareVirtualTime({ isCheap = true } = {}): Promise<void> {
  Object.assign(crypto, {
    scrypt: (key: string, salt: Buffer, bytes: number, cost: object, done: (error: null, key: Buffer) => void) =>
      done(null, crypto.scryptSync(key, salt, bytes, isCheap ? { N: 2 } : cost)),
  });
  syncBuiltinESMExports();
  await import('../execute-operation.js');
}

/** For tests: the stack "shop", whose services a and b each have a volume of their name, in virtual time. */
export class SetWorld {
  readonly cluster: VolumeCluster;
  readonly nodes: FakeNodes;
  readonly api: BackupSetApi;
  /** A test with images adds what it needs. */
  readonly cache = { ...NO_IMAGES } as BackupSetOptions['cache'];
  /** The packed project files that restores have stored, by the names of their files. */
  readonly filesets = new Map<string, Buffer>();
  readonly loops: LeaderLoop[];

  private constructor(cluster: VolumeCluster) {
    this.cluster = cluster;
    this.nodes = new FakeNodes(cluster.clock);
    const disk = {
      save: async (ref: FilesetRef, content: AsyncIterable<Buffer>) =>
        this.filesets.set(getFilesetKey(ref), await buffer(content)),
      has: (ref: FilesetRef) => this.filesets.has(getFilesetKey(ref)),
    };
    const filesets = { disk, replicate: () => Promise.resolve() } as unknown as BackupSetOptions['filesets'];
    const options = {
      ...cluster.options,
      filesets,
      cache: this.cache,
      callNode: withBuiltInTarget(cluster.store, this.nodes.call),
      nodeId: 'h1',
    };
    const procedures = {
      backup: createBackupProcedure(options),
      restore: createRestoreProcedure({ ...options, ...NO_PULLS }),
      'set backup': createSetBackupProcedure(options.callNode, options.nodeId),
      'set restore': createSetRestoreProcedure({ ...options, ...NO_PULLS }),
    };
    this.api = new BackupSetApi({ ...options, identity: { current: options } });
    this.loops = [
      new VolumeOperationLoop({ ...options, procedures }),
      new BackupSetLoop(options),
      new RepositoryUpkeepLoop(options),
      new HolderLoop({ ...options, samples: NO_SAMPLES }),
      new Deployer({ ...options, ...NO_TRAFFIC }),
      new Allocator(options),
    ];
    for (const loop of this.loops) loop.start();
  }

  static async open(policy: StackBackupPolicyInput = {}): Promise<SetWorld> {
    const world = await SetWorld.openEmpty();
    await world.deploy({ stack_backup: { target: 'vault', ...policy } });
    world.write('first');
    return world;
  }
  /** It has the target, but no stack. */
  static async openEmpty(clusterId = 'c'): Promise<SetWorld> {
    const cluster = await VolumeCluster.start();
    const first = cluster.view.cluster()!;
    if (clusterId !== first.id)
      await cluster.change(
        { action: 'remove', kind: 'cluster', object: first },
        { action: 'create', kind: 'cluster', object: { ...first, id: clusterId } },
      );
    for (const node of [...cluster.view.nodes.values()]) {
      await cluster.write({
        action: 'update',
        kind: 'node',
        object: makeNode({ ...node, spec: { role: 'manager' } }),
      });
    }
    const object = makeBackupTarget({ id: 'v', spec: VAULT, recovery_keys: [RECOVERY_KEY] });
    await cluster.write({ action: 'create', kind: 'backup_target', object });
    return new SetWorld(cluster);
  }

  /** Deploys the services of a stack as a revision, which is no app upgrade, and lets the deploy end or get stuck. */
  async release(specs: readonly ServiceSpec[], stack = 'shop'): Promise<void> {
    const request = getCodec<object, DeployStackRequest>('DeployStackRequest').canonical({
      stack,
      id: generateId(this.cluster.options.random),
      follows: findLastRequestedRevision(this.cluster.view.stackRevisions.byStack(stack))?.request_id ?? '',
      accepted: { values: ['EMPTY_DATA'] },
      services: specs.map((spec) => ({
        spec: { ...spec, labels: { [STACK_LABEL]: stack, [CONVERTS_DATA_LABEL]: 'false' } },
      })),
    });
    await new StackApi(this.cluster.options).deploy(request);
    for (let turn = 0; turn < 12; turn++) await this.cluster.settle(10_000);
  }

  deploy(overrides: SpecOverrides): Promise<void> {
    const usual = { labels: { [STACK_LABEL]: 'shop' }, stack_backup: { target: 'vault' }, ...overrides };
    return this.cluster.deployAll(
      Object.fromEntries(VOLUMES.map((name) => [`shop_${name}`, { ...usual, mounts: [`shop_${name}`] }])),
    );
  }

  write(text: string): void {
    for (const name of VOLUMES)
      this.nodes.data.set(`${this.cluster.volume(`shop_${name}`).node_id}:shop_${name}`, text);
  }
  /** Returns for each running task of the stack its image, and what it finds in its volume. */
  serving(stack = 'shop'): string[] {
    return [...this.cluster.view.tasks.values()]
      .filter(({ status, service_labels }) => status.state === 'running' && service_labels[STACK_LABEL] === stack)
      .map(
        ({ node_id, service_name, spec }) =>
          `${spec.container_spec.image} ${this.nodes.data.get(`${node_id}:${service_name}`)}`,
      );
  }

  async until(isMet: () => boolean): Promise<void> {
    while (!isMet()) await this.cluster.settle(100);
  }
  async answer<T>(request: Promise<T>): Promise<T> {
    let isSettled = false;
    void Promise.allSettled([request]).then(() => (isSettled = true));
    await this.until(() => isSettled);
    return request;
  }
  async changeLeader(): Promise<void> {
    await this.answer(Promise.all(this.loops.map((loop) => loop.stop())));
    for (const loop of this.loops) loop.start();
  }

  record(stack = 'shop') {
    return this.cluster.view.stackBackups.get(stack)!;
  }
  /** Waits for the end of the operation. */
  async result(stack = 'shop'): Promise<string> {
    await this.until(() => !this.record(stack).operation);
    await this.cluster.settle();
    const { state, message } = this.record(stack).history.at(-1)!;
    return `${state}: ${message}`;
  }
  beginBackup(accept = false) {
    return this.api.backUp({ stack: 'shop', accept }, { signal: NEVER });
  }
  backUp(accept = false): Promise<string> {
    return this.beginBackup(accept).then(() => this.result());
  }
  beginRestore(overrides: Partial<RestoreStackRequest> = {}) {
    const request = getCodec<object, RestoreStackRequest>('RestoreStackRequest').canonical({
      stack: 'shop',
      replace: true,
      ...overrides,
    });
    return this.answer(this.api.restore(request, { signal: NEVER }));
  }
}

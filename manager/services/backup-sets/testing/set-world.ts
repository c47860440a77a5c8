import { FEATURE_LEVEL } from '../../../../lib/version.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import type { RestoreStackRequest } from '../../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { StackBackupPolicyInput } from '../../../../proto/gen/swarm/v1/StackBackupPolicy.js';
import { codec } from '../../../../proto/messages.js';
import { makeBackupTarget, makeNode } from '../../../../proto/objects.js';
import { setBackupProcedure } from '../../../data/backups/set-backup.js';
import { setRestoreProcedure } from '../../../data/backups/set-restore.js';
import { NEVER, VAULT } from '../../../data/backups/testing/backup-world.js';
import { FakeNodes } from '../../../data/backups/testing/fake-nodes.js';
import { VolumeOperations } from '../../../data/volumes/operations.js';
import { Allocator } from '../../../routes/allocator/allocator.js';
import type { LeaderLoop } from '../../../store/types.js';
import { VolumeCluster, type SpecOverrides } from '../../../testing/volume-cluster.js';
import { Deployer } from '../../deploys/deployer.js';
import { BackupSetApi } from '../requests.js';
import { BackupSetLoop } from '../set-loop.js';
import type { SetOptions } from '../stack-run.js';

export const RECOVERY_KEY = 'a recovery key for tests';
const VOLUMES = ['a', 'b'];
/** The stack has neither project files nor built images. */
const NO_ARTIFACTS = {
  cache: { supply: { options: {} } },
  filesets: { replicate: () => Promise.resolve() },
} as unknown as Pick<SetOptions, 'cache' | 'filesets'>;

/** For tests: the stack "shop", whose services a and b each have a volume of their name, in virtual time. */
export class SetWorld {
  readonly cluster: VolumeCluster;
  readonly nodes: FakeNodes;
  readonly api: BackupSetApi;
  readonly #loops: LeaderLoop[];

  private constructor(cluster: VolumeCluster) {
    this.cluster = cluster;
    this.nodes = new FakeNodes(cluster.clock);
    const options = { ...cluster.options, ...NO_ARTIFACTS, callNode: this.nodes.call, nodeId: 'h1' };
    const procedures = {
      'set backup': setBackupProcedure(options.callNode),
      'set restore': setRestoreProcedure(options),
    };
    this.api = new BackupSetApi(options);
    this.#loops = [
      new VolumeOperations({ ...options, procedures }),
      new BackupSetLoop(options),
      new Deployer(options),
      new Allocator(options),
    ];
    for (const loop of this.#loops) loop.start();
  }

  static async open(policy: StackBackupPolicyInput = {}): Promise<SetWorld> {
    const cluster = await VolumeCluster.start('wait', FEATURE_LEVEL);
    for (const node of [...cluster.view.nodes.values()]) {
      const description = { ...node.description, feature_level: FEATURE_LEVEL };
      await cluster.write({
        action: 'update',
        kind: 'node',
        object: makeNode({ ...node, description, spec: { role: 'manager' } }),
      });
    }
    const object = makeBackupTarget({ id: 'v', spec: VAULT, recovery_keys: [RECOVERY_KEY] });
    await cluster.write({ action: 'create', kind: 'backup_target', object });
    const world = new SetWorld(cluster);
    await world.deploy({ stack_backup: { target: 'vault', ...policy } });
    world.write('first');
    return world;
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
    await this.answer(Promise.all(this.#loops.map((loop) => loop.stop())));
    for (const loop of this.#loops) loop.start();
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
    const request = codec<object, RestoreStackRequest>('RestoreStackRequest').canonical({
      stack: 'shop',
      replace: true,
      ...overrides,
    });
    return this.answer(this.api.restore(request, { signal: NEVER }));
  }
}

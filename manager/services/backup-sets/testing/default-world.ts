import { MINUTE, type Millis } from '../../../../lib/clock.js';
import { buildWriteRecord, listWritableMounts } from '../../../../model/directories/write-records.js';
import { STACK_LABEL } from '../../../../model/labels.js';
import { listStackBackupProblems } from '../../../../model/stack/backup-health.js';
import { listVolumeBackupProblems } from '../../../../model/volume/backup-health.js';
import { makeNode } from '../../../../proto/objects.js';
import { isHeld } from '../../../data/backups/built-in/records.js';
import type { SpecOverrides } from '../../../testing/volume-cluster.js';
import { SetWorld } from './set-world.js';

/** For tests: the stack "shop" without any x-backup. Each of its services has a volume of its own name. */
export class DefaultWorld {
  readonly sets: SetWorld;

  private constructor(sets: SetWorld) {
    this.sets = sets;
  }

  /** `homes`: the node of each service. No task has written yet. */
  static async open(homes: Record<string, string> = { a: 'h1' }, overrides: SpecOverrides = {}): Promise<DefaultWorld> {
    const world = new DefaultWorld(await SetWorld.openEmpty());
    await world.deploy(homes, overrides);
    return world;
  }

  /** Its first set has the text "first". */
  static async withSet(homes?: Record<string, string>, overrides?: SpecOverrides): Promise<DefaultWorld> {
    const world = await DefaultWorld.open(homes, overrides);
    await world.write('first');
    await world.pass(3 * MINUTE);
    return world;
  }

  get cluster() {
    return this.sets.cluster;
  }
  get nodes() {
    return this.sets.nodes;
  }

  deploy(homes: Record<string, string>, overrides: SpecOverrides = {}): Promise<void> {
    const services = Object.entries(homes).map(([name, home]): [string, SpecOverrides] => [
      `shop_${name}`,
      {
        labels: { [STACK_LABEL]: 'shop' },
        mounts: [`shop_${name}`],
        constraints: home ? [`node.hostname==${home}`] : [],
        ...overrides,
      },
    ]);
    return this.cluster.deployAll(Object.fromEntries(services));
  }

  /** Each running task writes the text, and its node reports that. */
  async write(text: string): Promise<void> {
    const { view } = this.cluster;
    const running = [...view.tasks.values()].filter(({ status }) => status.state === 'running');
    for (const [nodeId, tasks] of Map.groupBy(running, ({ node_id }) => node_id)) {
      const write_records = tasks.flatMap((task) =>
        listWritableMounts(task).map((mount) => ({
          ...buildWriteRecord(task, mount),
          start_epoch: 1,
          change_epoch: 1,
          in_use: true,
        })),
      );
      for (const { volume } of write_records) this.nodes.data.set(`${nodeId}:${volume}`, text);
      const node = view.nodes.get(nodeId)!;
      await this.cluster.change({
        action: 'update',
        kind: 'node',
        object: makeNode({ ...node, description: { ...node.description, write_records } }),
      });
    }
  }

  pass(ms: Millis): Promise<void> {
    return this.cluster.settle(ms);
  }
  /** Days of turns would take seconds. */
  async passWithoutSets(ms: Millis): Promise<void> {
    const loop = this.sets.loops.find(({ name }) => name === 'backup-sets')!;
    await this.sets.answer(loop.stop());
    await this.pass(ms);
    loop.start();
  }
  /** Lets one turn of the schedule pass for each text, after the tasks have written it. */
  async turns(...texts: string[]): Promise<void> {
    for (const text of texts) {
      await this.write(text);
      await this.pass(15 * MINUTE);
    }
  }

  status(volume = 'shop_a') {
    return this.cluster.volume(volume).backup_status;
  }
  /** Returns the data of the good backups on each node that holds some. */
  copies(subject = 'shop_a'): Record<string, string[]> {
    const records = this.cluster.view.heldRepositories.byVolume(subject).filter(isHeld);
    return Object.fromEntries(
      Map.groupBy(records, ({ node_id }) => node_id)
        .entries()
        .map(([nodeId, onNode]) => [nodeId, onNode.flatMap(({ id }) => this.nodes.good(`${nodeId}:${id}`))]),
    );
  }
  /** Returns the kinds of the problems that would raise an alert. */
  problems(): string[] {
    const { view, clock } = this.cluster;
    const record = view.stackBackups.get('shop');
    return [
      ...(record
        ? listStackBackupProblems(record, [...view.services.byStack('shop')], clock.now(), view.cluster())
        : []),
      ...[...view.volumes.values()].flatMap((volume) => listVolumeBackupProblems(volume, clock.now())),
    ].flatMap(({ kind, isTransient }) => (isTransient ? [] : kind));
  }
}

/** Services with Docker's semantics leave a bounded number of anonymous volumes. No other data is ever deleted. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { AnonymousContent } from '../../../model/volume/anonymous-content.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { VolumeCluster } from '../../testing/volume-cluster.js';
import { LeftVolumeCleaner } from './left-volume-cleaner.js';

const WEEK = limits.anonymous_kept_ms;
const toName = (release: number): string => String(release).padStart(64, '0');

/** The service "web", each of whose releases writes to a new anonymous volume. */
class Pipeline {
  readonly cluster: VolumeCluster;
  /** The releases whose volumes are on a disk. */
  readonly onDisk = new Set<number>();
  isEngineBusy = false;

  constructor(cluster: VolumeCluster) {
    this.cluster = cluster;
    const callNode = async (_node: string, _call: string, { name }: { name: string }): Promise<object> => {
      if (this.isEngineBusy) throw swarmError('IN_USE', { kind: 'volume', name, users: 'containers: web.1' });
      this.onDisk.delete(Number(name));
      return {};
    };
    new LeftVolumeCleaner({ ...cluster.options, callNode: callNode as CallNode }).start();
  }

  static async start(hasDockerSemantics: boolean): Promise<Pipeline> {
    const pipeline = new Pipeline(await VolumeCluster.start());
    await pipeline.create(hasDockerSemantics);
    return pipeline;
  }
  async create(docker_semantics: boolean, image = 1): Promise<void> {
    await this.deploy(image);
    const object = { ...this.cluster.view.services.byName('web')!, docker_semantics };
    await this.cluster.change({ action: 'update', kind: 'service', object });
  }
  async deploy(image: number, args: string[] = []): Promise<void> {
    await this.cluster.deploy('web', { mounts: [], image: `app:${image}`, args });
    for (let round = 0; round < 3; round++) await this.cluster.settle(60_000);
  }
  async write(release: number, content: AnonymousContent = 'files'): Promise<void> {
    const task = this.cluster.task('web');
    const status = { ...task.status, written_anonymous_volumes: [{ name: toName(release), target: '/app', content }] };
    this.onDisk.add(release);
    await this.cluster.change({ action: 'update', kind: 'task', object: { ...task, status } });
  }
  async release(first: number, last: number, content?: AnonymousContent): Promise<void> {
    for (let release = first; release <= last; release++) {
      await this.deploy(release);
      await this.write(release, content);
    }
  }
  /** Replaces the task until the history has none of an earlier release. */
  async flushHistory(image: number): Promise<void> {
    for (let round = 0; round < 6; round++) await this.deploy(image, [String(round)]);
  }
  /** Returns the releases whose volumes remain. Each must have a record, and no other. */
  listRemaining(): number[] {
    const recorded = Array.from(this.cluster.view.volumes.values(), ({ name }) => Number(name));
    assert.deepEqual(new Set(recorded), this.onDisk);
    return [...this.onDisk];
  }
}

test('left volumes: twenty releases leave a few, among them the last, and none after a week', async () => {
  const p = await Pipeline.start(true);
  await p.release(1, 20);
  assert.ok(p.listRemaining().length <= 1 + 5 + limits.anonymous_kept_per_slot_max, p.listRemaining().join());
  await p.flushHistory(20);
  assert.equal(p.listRemaining().length, 1 + limits.anonymous_kept_per_slot_max);
  await p.cluster.settle(WEEK - 3600_000 * 2);
  assert.deepEqual(p.listRemaining().slice(-2), [19, 20]);
  await p.cluster.settle(3600_000 * 2);
  assert.deepEqual(p.listRemaining(), [20]);
});

for (const [hasDockerSemantics, content] of [
  [false, 'files'],
  [true, 'store_with_code'],
] as const)
  test(`left volumes: ${content} ${hasDockerSemantics ? 'with' : 'without'} Docker's semantics never expire`, async () => {
    const p = await Pipeline.start(hasDockerSemantics);
    await p.release(1, 10, content);
    await p.cluster.settle(2 * WEEK);
    assert.equal(p.listRemaining().length, 10);
  });

test('left volumes: a rollback takes its volume back for good', async () => {
  const p = await Pipeline.start(true);
  await p.release(1, 2);
  await p.flushHistory(1);
  await p.cluster.settle(2 * WEEK);
  assert.deepEqual(p.listRemaining(), [1]);
});

test('left volumes: those of a drain expire, and a node that refuses is asked again', async () => {
  const p = await Pipeline.start(true);
  await p.write(1);
  await p.cluster.setSpec('h1', { availability: 'drain' });
  await p.deploy(1);
  await p.write(2);
  await p.flushHistory(1);
  p.isEngineBusy = true;
  await p.cluster.settle(WEEK);
  assert.deepEqual(p.listRemaining(), [1, 2]);
  p.isEngineBusy = false;
  await p.cluster.settle(600_000);
  assert.deepEqual(p.listRemaining(), [2]);
});

test('left volumes: the week of a lost host begins with its return', async () => {
  const p = await Pipeline.start(true);
  await p.write(1);
  await p.cluster.setDown('h1');
  await p.deploy(1);
  await p.write(2);
  await p.cluster.settle(2 * WEEK);
  await p.cluster.setUp('h1');
  await p.flushHistory(1);
  assert.deepEqual(p.listRemaining(), [1, 2]);
  await p.cluster.settle(WEEK);
  assert.deepEqual(p.listRemaining(), [2]);
});

test("left volumes: those that a service without Docker's semantics has had outlast any service of its name", async () => {
  for (const isFirst of [true, false]) {
    const p = await Pipeline.start(isFirst);
    await p.write(1);
    for (const [hasDockerSemantics, image] of [
      [false, 1],
      [true, 2],
    ] as const) {
      await p.cluster.remove('web');
      await p.create(hasDockerSemantics, image);
    }
    await p.cluster.settle(2 * WEEK);
    assert.deepEqual(p.listRemaining(), [1]);
  }
});

test('left volumes: a removed service keeps only its last one', async () => {
  const p = await Pipeline.start(true);
  await p.release(1, 2);
  await p.cluster.remove('web');
  await p.cluster.settle(2 * WEEK);
  assert.deepEqual(p.listRemaining(), [2]);
});

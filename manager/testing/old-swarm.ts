/** For tests: the swarm of a fixture after its upgrade, with the leader's loops and obedient nodes, in virtual time. */
import { parseTime } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import { isDesiredToRun } from '../../model/task/state.js';
import { makeNode } from '../../proto/objects.js';
import type { Node, Task } from '../../proto/types.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { MIGRATIONS } from '../cluster/migrations/list.js';
import { runMigrations } from '../cluster/migrations/run.js';
import { createCoreLoops } from '../core-loops.js';
import { HostPathSurveyor } from '../data/host-paths/surveyor.js';
import { FakeNodes } from '../data/backups/testing/fake-nodes.js';
import { surveyNode } from '../data/volumes/ask-node.js';
import { VolumeSurveyor } from '../data/volumes/surveyor.js';
import type { MemoryStore } from '../store/memory-store.js';
import { decodeObjects, type Fixture, type StoredObjects } from './fixtures.js';
import { bytesOf } from './store.js';
import { NO_TRAFFIC } from './unused-dependencies.js';
import { VolumeCluster } from './volume-cluster.js';

/** Returns the volumes and host folders that the task mounts. */
export const listSources = ({ spec }: Task): string[] =>
  spec.container_spec.mounts.flatMap(({ source }) => source || []);

export class OldSwarm extends VolumeCluster {
  static async load(fixture: Fixture, stored: MemoryStore): Promise<OldSwarm> {
    const swarm = new OldSwarm();
    // With the usual seed, new tasks would get the ids that some fixtures have.
    Object.assign(swarm.options, { random: new SeededRandom(2) });
    swarm.clock.adjust(parseTime(fixture.written_at) - swarm.clock.now());
    await swarm.store.restore(stored.view.index, [bytesOf(stored)]);
    return swarm;
  }

  get objects(): StoredObjects {
    return decodeObjects(bytesOf(this.store));
  }
  get wantedTasks(): Task[] {
    return [...this.view.tasks.values()].filter(isDesiredToRun);
  }

  /** Migrates before and after all nodes have reported this release, with the loops in between, as a leader does. */
  async upgrade(): Promise<void> {
    const migrate = () => runMigrations({ ...this.options, migrations: MIGRATIONS });
    await migrate();
    this.#startLoops();
    await this.store.update(({ nodes }) =>
      [...nodes.values()].map((node) => ({ action: 'update', kind: 'node', object: withThisRelease(node) })),
    );
    await this.clock.advance(1_000);
    await migrate();
    await this.clock.advance(60_000);
  }

  /** The scheduler prefers it for each task that may go anywhere. */
  addEmptyNode(): Promise<void> {
    const [template] = this.view.nodes.values();
    const description = { ...template?.description, hostname: 'empty', write_records: [] };
    const object = withThisRelease(makeNode({ id: 'empty', status: { state: 'ready' }, description }));
    return this.change({ action: 'create', kind: 'node', object });
  }

  /** Lets the task fail, and returns the wanted task of its slot some time later. */
  async replace({ id, service_id, slot }: Task): Promise<Task | undefined> {
    const task = this.view.tasks.get(id)!;
    await this.change({
      action: 'update',
      kind: 'task',
      object: { ...task, status: { ...task.status, state: 'failed' } },
    });
    await this.settle(10_000);
    return this.wantedTasks.find((each) => each.service_id === service_id && each.slot === slot && each.id !== id);
  }

  #startLoops(): void {
    // A node has what a task has mounted there. All other nodes have an empty folder at the path of a host folder.
    const mounted = [...this.view.tasks.values()].flatMap((task) =>
      listSources(task).map((each) => `${task.node_id}:${each}`),
    );
    const copies = [...this.view.volumes.values()].flatMap((volume) =>
      [volume, ...volume.copies].map(({ node_id }) => `${node_id}:${volume.name}`),
    );
    const nodes = new FakeNodes(this.clock);
    for (const place of [...mounted, ...copies]) nodes.data.set(place, 'data');
    nodes.before = () => 1;
    nodes.more['host-paths'] = ({ paths }, node) => ({
      found: paths.map((path) => ({ content: nodes.data.has(`${node}:${path}`) ? 'files' : 'empty', shared: false })),
    });
    const options: typeof this.options & { callNode: CallNode } = { ...this.options, callNode: nodes.call };
    const loops = [
      ...createCoreLoops({ ...options, ...NO_TRAFFIC }),
      new HostPathSurveyor(options),
      new VolumeSurveyor({
        ...options,
        surveyNode: (...call) => surveyNode(options, ...call),
        onSkipped: () => undefined,
      }),
    ];
    for (const loop of loops) loop.start();
  }
}

const withThisRelease = (node: Node): Node =>
  makeNode({ ...node, description: { ...node.description, feature_level: FEATURE_LEVEL } });

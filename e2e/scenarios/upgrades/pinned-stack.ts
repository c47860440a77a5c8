/** A stack whose services the last release ties to one host. Two have real data there, and two have none. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { loadImage } from '../../images/load.js';
import { sqliteImage } from '../../images/sqlite.js';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';

const defineService = (image: string, script: string, more: object = {}) => ({
  ...{ image, pull_policy: 'never', stop_signal: 'SIGKILL' },
  command: ['sh', '-c', `${script}; exec sleep 1d`],
  ...more,
});

const REPLICAS = { deploy: { replicas: 2 } };
const FILE = {
  services: {
    api: defineService('jvm:1', 'hostname >/tmp/hsperfdata'),
    site: defineService('busybox', 'hostname >>/var/log/app/access.log', {
      volumes: ['logs:/var/log/app'],
      ...REPLICAS,
    }),
    db: defineService('sqlite:3', 'true'),
    gallery: defineService('busybox', 'true', { volumes: ['uploads:/app/uploads'], ...REPLICAS }),
  },
  volumes: { logs: {}, uploads: {} },
};
const QUERY = ['exec', 'pinned_db', 'sqlite3', '/data/orders.db'];

export class PinnedStack {
  readonly #cluster: Cluster;
  readonly #home: string;
  readonly #other: string;
  #volumes: string[] = [];

  private constructor(cluster: Cluster, home: string, other: string) {
    this.#cluster = cluster;
    this.#home = home;
    this.#other = other;
  }

  /** All six tasks start on `home`, without a constraint. `other` is the swarm's only other node. */
  static async deploy(t: TestContext, cluster: Cluster, home: string, other: string): Promise<PinnedStack> {
    const sqlite = await sqliteImage();
    for (const image of [sqlite, { ...sqlite, name: 'jvm:1', config: { Volumes: { '/tmp': {} } } }])
      await loadImage(cluster.lab, image, [home, other]);
    await cluster.swarm('node', 'update', '--availability', 'pause', other);
    await cluster.swarm('stack', 'deploy', '-c', folder(t)('pinned.yml', JSON.stringify(FILE)), 'pinned');
    await cluster.swarm('node', 'update', '--availability', 'active', other);
    await cluster.swarm(...QUERY, "create table orders (item); insert into orders values ('tea'), ('cake')");
    await cluster.swarm('exec', 'pinned_gallery.1', 'sh', '-c', 'echo a photo >/app/uploads/photo.jpg');
    const stack = new PinnedStack(cluster, home, other);
    await stack.#awaitPinned('api', 'db', 'gallery', 'site');
    stack.#volumes = await stack.#listVolumes();
    return stack;
  }

  awaitRelease(): Promise<void> {
    return this.#awaitPinned('db', 'gallery');
  }

  async drain(): Promise<void> {
    const cluster = this.#cluster;
    const listDataTasks = () =>
      ['db', 'gallery'].flatMap((name) => cluster.running(`pinned_${name}`).map(({ id }) => id));
    const before = listDataTasks();
    await cluster.swarm('node', 'update', '--availability', 'drain', this.#home);
    const listHosts = () =>
      ['api', 'site'].flatMap((name) => cluster.running(`pinned_${name}`).map((task) => hostOf(cluster, task)));
    await cluster.until(
      'the three tasks without data have moved',
      () => listHosts().join() === Array(3).fill(this.#other).join(),
    );
    assert.deepEqual([listDataTasks(), before.length], [before, 3]);
  }

  async assertDataIsWhole(): Promise<void> {
    const cluster = this.#cluster;
    assert.equal(await cluster.swarm(...QUERY, 'select item from orders'), 'tea\ncake\n');
    assert.equal(await cluster.swarm('exec', 'pinned_gallery.2', 'cat', '/app/uploads/photo.jpg'), 'a photo\n');
    assert.partialDeepStrictEqual(await this.#listVolumes(), this.#volumes);
  }

  /** Waits until exactly these services keep an anonymous volume, or share a named one. */
  async #awaitPinned(...names: string[]): Promise<void> {
    const cluster = this.#cluster;
    const isExpected = async (): Promise<boolean> => {
      const keeping = (await cluster.volumes()).flatMap(({ anonymous }) => anonymous?.service ?? []);
      const sharing = cluster.services.flatMap(({ spec, shared_volumes }) =>
        shared_volumes.length > 0 ? spec.name : [],
      );
      const pinned = [...keeping, ...sharing].filter((name) => name.startsWith('pinned_'));
      return pinned.sort().join() === names.map((name) => `pinned_${name}`).join();
    };
    await until(`only ${names.join(', ')} are pinned`, isExpected, { everyMs: 1_000 });
  }

  async #listVolumes(): Promise<string[]> {
    return (await this.#cluster.lab.must(this.#home, ['docker', 'volume', 'ls', '--quiet'])).trim().split('\n').sort();
  }
}

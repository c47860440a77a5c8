/** An image that has its code in a VOLUME, as those of WordPress and Matomo do. */
import assert from 'node:assert/strict';
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { folder, layerOf, text } from '../../images/layer.js';
import { loadImage } from '../../images/load.js';
import { base } from '../../images/programs.js';
import { until } from '../../lab/run.js';
import type { Cluster } from '../cluster.js';
import { hostOf } from '../probe.js';

const WWW = '/var/www/html';
const SCRIPT = `mkdir -p ${WWW}/cache; echo x >>${WWW}/cache/page; echo 1 >/tmp/app.pid; touch /started; exec sleep 1000000`;

export class BlogRig {
  readonly #cluster: Cluster;
  readonly #write: (name: string, text: string) => string;

  constructor(cluster: Cluster, write: (name: string, text: string) => string) {
    this.#cluster = cluster;
    this.#write = write;
  }

  async #build(tag: string, code: string): Promise<void> {
    const files = [
      ...['var', 'var/www', 'var/www/html'].map((path) => folder(path)),
      text(`${WWW.slice(1)}/index.php`, code),
    ];
    const layers = [await layerOf(await base()), await layerOf(files)];
    await loadImage(this.#cluster.lab, { name: `blog:${tag}`, config: { Volumes: { [WWW]: {}, '/tmp': {} } }, layers });
  }
  #deploy(tag: string, ...flags: string[]): Promise<string> {
    const deploy = { update_config: { monitor: '100ms' }, restart_policy: { delay: '100ms' } };
    const web = { image: `blog:${tag}`, command: ['sh', '-c', SCRIPT], stop_signal: 'SIGKILL', deploy };
    const file = this.#write('blog.json', JSON.stringify({ services: { web } }));
    return this.#cluster.swarm('stack', 'deploy', ...flags, '-c', file, 'blog');
  }
  #run(script: string): Promise<string> {
    return this.#cluster.swarm('exec', 'blog_web', 'sh', '-c', `cd ${WWW}; ${script}`);
  }
  /** Returns the code, and a line for each task that has had the volume. */
  #read(): Promise<string> {
    return this.#run('until [ -e /started ]; do sleep 0.1; done; cat index.php cache/page');
  }
  #restart(): Promise<string> {
    return this.#cluster.swarm('service', 'update', '--force', 'blog_web');
  }
  #getTask() {
    return must(this.#cluster.running('blog_web')[0], 'the task of the blog');
  }
  async #waitForReport(content: string): Promise<void> {
    const isReported = (): boolean =>
      this.#getTask().status.written_anonymous_volumes.some((each) => each.target === WWW && each.content === content);
    await this.#cluster.until(`its node reports the content "${content}"`, isReported);
  }

  async assertNewCodeServes(): Promise<void> {
    for (const tag of ['1', '2']) await this.#build(tag, `${tag}\n`);
    await this.#deploy('1');
    await this.#waitForReport('cache');
    await this.#restart();
    assert.equal(await this.#read(), '1\nx\nx\n');
    await this.#deploy('2');
    assert.equal(await this.#read(), '2\nx\n');
    await this.#waitForReport('cache');
    await this.#build('2', 'rebuilt\n');
    await this.#restart();
    assert.equal(await this.#read(), 'rebuilt\nx\n');
  }

  async assertDrainLeavesUploads(): Promise<void> {
    const cluster = this.#cluster;
    await this.#run('mkdir uploads; echo precious >uploads/a.jpg');
    await assert.rejects(
      this.#deploy('1'),
      /anonymous volume at \/var\/www\/html.* such as uploads.*--accept anonymous-data/s,
    );
    await this.#waitForReport('files');
    await this.#build('2', 'rebuilt again\n');
    await cluster.until('its slot keeps the volume', () => this.#getTask().anonymous_volumes.length > 0);
    const { name } = must(this.#getTask().anonymous_volumes[0], 'the volume');
    await assert.rejects(this.#restart(), /would hide/);
    assert.equal(await this.#run('cat uploads/a.jpg'), 'precious\n');
    await cluster.swarm('service', 'rollback', 'blog_web');

    const host = hostOf(cluster, this.#getTask());
    const { stdout, stderr } = await cluster.trySwarm('node', 'update', '--detach', '--availability', 'drain', host);
    assert.match(stdout + stderr, /start with empty ones.* blog_web\.1 \(the anonymous volume at \/var\/www\/html\)/);
    await cluster.until('the task has moved', () => {
      const tasks = cluster.running('blog_web');
      return tasks.length > 0 && tasks.every((task) => hostOf(cluster, task) !== host);
    });
    await cluster.swarm('node', 'update', '--availability', 'active', host);
    assert.match(await cluster.swarm('volume', 'ls'), new RegExp(`${name} .*anonymous, ${WWW}`));
    const upload = `cat "$(docker volume inspect --format '{{.Mountpoint}}' ${name})/uploads/a.jpg"`;
    assert.match(await cluster.lab.must(host, ['sh', '-c', upload]), /precious/);
  }

  async assertDatabaseBesideCodeAsks(): Promise<void> {
    await this.#run(String.raw`printf 'SQLite format 3\000 and its pages' >blog.db`);
    await assert.rejects(this.#deploy('1'), /with a database.*--accept anonymous-data/s);
    await this.#waitForReport('store_with_code');
    await this.#deploy('1', '--accept', 'anonymous-data');
    assert.equal(await this.#read(), '1\nx\n');
    await this.#cluster.swarm('stack', 'rollback', 'blog');
    assert.match(await this.#run('cat index.php blog.db'), /^rebuilt again\nSQLite/);
  }

  /** Docker's client is never asked about uploads, so each of its releases leaves a volume. */
  async assertLeftUploadsExpire(): Promise<void> {
    const cluster = this.#cluster;
    const run = (script: string): Promise<string> => cluster.lab.must('h1', ['sh', '-c', script]);
    const docker = 'docker -H unix:///run/swarm/docker.sock service';
    const command = `sh -c 'mkdir ${WWW}/uploads; cp ${WWW}/index.php ${WWW}/uploads/release.txt; exec sleep 1000000'`;
    const releases = Array.from({ length: limits.anonymous_kept_per_slot_max + 2 }, (_, index) => `v${index + 1}`);
    for (const [index, release] of releases.entries()) {
      await this.#build(release, `${release}\n`);
      await run(
        index === 0
          ? `${docker} create --detach --no-resolve-image --name gallery --constraint node.hostname==h1 --stop-signal SIGKILL blog:${release} ${command}`
          : `${docker} update --detach --no-resolve-image --image blog:${release} gallery`,
      );
      await cluster.until(`the slot keeps the upload of ${release}`, () =>
        cluster
          .running('gallery')
          .some((task) => task.spec.container_spec.image === `blog:${release}` && task.anonymous_volumes.length > 0),
      );
    }
    const listUploads = async (): Promise<string[]> => {
      const folders = "$(docker volume ls --format '{{.Mountpoint}}')";
      const text = await run(`for folder in ${folders}; do cat $folder/uploads/release.txt || true; done`);
      return text.trim().split('\n').sort();
    };
    await until('the engine has one volume less', async () => (await listUploads()).length < releases.length);
    const uploads = await listUploads();
    assert.deepEqual([uploads.length, ...uploads.slice(-2)], [releases.length - 1, ...releases.slice(-2)]);
  }
}

export async function assertRedisKeepsSnapshot(cluster: Cluster): Promise<void> {
  const call = async (...command: string[]): Promise<string> => {
    const cli = ['exec', 'sessions', 'redis-cli'];
    await until('Redis answers', async () => (await cluster.trySwarm(...cli, 'ping')).stdout.includes('PONG'));
    return cluster.swarm(...cli, ...command);
  };
  await cluster.swarm('service', 'create', '--name', 'sessions', '--update-monitor', '100ms', 'redis:7');
  await call('set', 'basket', 'full');
  await cluster.until('its node reports the volume', () =>
    cluster.running('sessions').some(({ status }) => status.written_anonymous_volumes.length > 0),
  );
  await cluster.swarm('service', 'update', '--env-add', 'RELEASE=2', 'sessions');
  assert.equal(await call('get', 'basket'), 'full\n');
}

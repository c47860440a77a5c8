/** A global service of busybox, whose tasks ask each other for pages. It needs no image to be loaded. */
import { must } from '../../lib/assert.js';
import type { Task } from '../../proto/types.js';
import { until } from '../lab/run.js';
import type { Cluster } from './cluster.js';
import { attachedAt, hostOf, inTask, networkId } from './probe.js';

/** In every request, and in every page. */
export const MARKER = 'a-word-that-nobody-else-says';
const PUBLISHED = 8100;
/** Many packets of the full size. */
const PAGE = `${MARKER}\n`.repeat(2_000);
const SERVE = `yes ${MARKER} | head -c ${PAGE.length} >/tmp/${MARKER}; exec httpd -f -h /tmp`;

export class MarkedPages {
  readonly #cluster: Cluster;
  readonly #networkId: string;

  private constructor(cluster: Cluster, id: string) {
    this.#cluster = cluster;
    this.#networkId = id;
  }

  /** Creates the service `pages`, in a network of that name. */
  static async create(cluster: Cluster): Promise<MarkedPages> {
    await cluster.swarm('network', 'create', 'pages');
    const flags = `--name pages --mode global --network pages --publish ${PUBLISHED}:80 --stop-signal KILL`.split(' ');
    await cluster.swarm('service', 'create', ...flags, 'busybox', 'sh', '-c', SERVE);
    return new MarkedPages(cluster, await networkId(cluster, 'pages'));
  }

  taskOn(host: string): Task {
    const cluster = this.#cluster;
    return must(
      cluster.running('pages').find((task) => hostOf(cluster, task) === host),
      `a task on ${host}`,
    );
  }

  /** Whether the task on one host gets the whole page from that on another. */
  async reaches(from: string, to: string): Promise<boolean> {
    const url = `http://${attachedAt(this.taskOn(to), this.#networkId)}/${MARKER}`;
    const { stdout } = await inTask(this.#cluster, this.taskOn(from), ['timeout', '3', 'wget', '-qO-', url]);
    return stdout === PAGE;
  }

  async untilAllTalk(hosts: readonly string[]): Promise<void> {
    for (const from of hosts)
      for (const to of hosts) if (from !== to) await until(`${from} reaches ${to}`, () => this.reaches(from, to));
  }

  /** Asks the published port at `address` once for each task, since they take turns. */
  async visit(visitor: string, address: string): Promise<void> {
    const url = `http://${address}:${PUBLISHED}/${MARKER}`;
    const urls = this.#cluster.running('pages').map(() => url);
    const pages = await this.#cluster.lab.must(visitor, [
      'curl',
      '--silent',
      '--show-error',
      '--noproxy',
      '*',
      ...urls,
    ]);
    if (pages !== PAGE.repeat(urls.length)) throw new Error(`${url} has sent only ${pages.length} bytes`);
  }
}

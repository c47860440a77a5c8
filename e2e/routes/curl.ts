/** Visits sites with curl, which trusts any certificate. */
import { asSoonAs } from '../lab/run.js';
import type { Cluster } from '../scenarios/cluster.js';

export interface Answer {
  /** 0: there was none. */
  status: number;
  body: string;
}

export class Curl {
  readonly #cluster: Cluster;
  readonly #from: string;
  readonly #node: string;

  /** Its requests go from one host to the proxy of a node. */
  constructor(cluster: Cluster, from: string, node: string) {
    this.#cluster = cluster;
    this.#from = from;
    this.#node = node;
  }

  async get(url: string, ...flags: string[]): Promise<Answer> {
    const way = ['--connect-to', `::${this.#cluster.address(this.#node)}:`, '--path-as-is'];
    const { stdout } = await this.#cluster.lab.exec(this.#from, [
      'curl',
      '-sk',
      '-w',
      '%{http_code}',
      ...way,
      ...flags,
      url,
    ]);
    return { status: Number(stdout.slice(-3)), body: stdout.slice(0, -3) };
  }
  async status(url: string, ...flags: string[]): Promise<number> {
    return (await this.get(url, ...flags)).status;
  }
  until(status: number, url: string, ...flags: string[]): Promise<void> {
    const answers = async (): Promise<boolean> => (await this.status(url, ...flags)) === status;
    return asSoonAs(`${url} answers ${status} at ${this.#node}`, answers, { everyMs: 200 });
  }
}

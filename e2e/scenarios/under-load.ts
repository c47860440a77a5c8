/**
 * Puts two loads on a service of the probe image, by its virtual address and by a published port. No request may fail.
 */
import assert from 'node:assert/strict';
import type { Task } from '../../proto/types.js';
import { must } from '../../lib/assert.js';
import { Load, PATIENT } from '../load/load.js';
import { describe } from '../load/report.js';
import type { Cluster } from './cluster.js';
import { createProbe, hostOf, HTTP, lookUp } from './probe.js';

/** Requests per second for each of the two loads. */
const RATE = 200;
const PORT = 8000;

/**
 * A service `web` in a network `net`, with two clients: a task that uses its virtual address, and a host that is not a
 * node and uses h1's published port.
 */
export class ServiceUnderLoad {
  readonly #cluster: Cluster;
  readonly #stranger: string;
  readonly #client: Task;
  readonly #vip: string;
  readonly #rate: number;
  /** The number of requests in all calls of `during`. */
  answered = 0;

  private constructor(cluster: Cluster, stranger: string, client: Task, vip: string, rate: number) {
    this.#cluster = cluster;
    this.#stranger = stranger;
    this.#client = client;
    this.#vip = vip;
    this.#rate = rate;
  }

  static async create(
    cluster: Cluster,
    stranger: string,
    flags: readonly string[],
    rate = RATE,
  ): Promise<ServiceUnderLoad> {
    await cluster.swarm('network', 'create', 'net');
    await createProbe(cluster, 'web', ['--network', 'net', '--publish', `${PORT}:${HTTP}`, ...flags]);
    await createProbe(cluster, 'client', ['--network', 'net', '--constraint', 'node.hostname==h1']);
    const client = must(cluster.running('client')[0], 'the task of the client');
    const [vip] = await lookUp(cluster, client, 'web');
    return new ServiceUnderLoad(cluster, stranger, client, must(vip, 'the virtual address of web'), rate);
  }

  /**
   * Runs `change` under load, which starts before it and ends after it. If a request fails, throws an error with all
   * counts.
   */
  async during(what: string, change: () => Promise<unknown>): Promise<void> {
    const { lab } = this.#cluster;
    const pace = { ...PATIENT, rate: this.#rate };
    const inside = { url: `http://${this.#vip}:${HTTP}/?delay=20`, ...pace };
    const outside = { url: `http://${this.#cluster.address('h1')}:${PORT}/?delay=20`, ...pace };
    const container = this.#client.status.container_status?.container_id;
    const loads = await Promise.all([
      Load.start(lab, hostOf(this.#cluster, this.#client), inside, container),
      Load.start(lab, this.#stranger, outside),
    ]);
    await Promise.all(loads.map((load) => load.answers(this.#rate)));
    await change();
    await Promise.all(loads.map((load) => load.answers(this.#rate)));
    for (const load of loads) {
      const counted = await load.stop();
      assert.equal(counted.failed, 0, `${what}\n${describe(counted)}`);
      this.answered += counted.ok;
    }
  }
}

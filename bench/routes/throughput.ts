/**
 * Compares the proxy with one that somebody has configured by hand for a single site. Both run the same image in h1's
 * network, and lead to the same task. Debian's wrk on h2 asks them in turn over 64 kept HTTPS connections. The client,
 * the proxy and the task share the machine's cores.
 */
import { join } from 'node:path';
import { unpacked } from '../../e2e/images/debian.js';
import { until } from '../../e2e/lab/run.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { must } from '../../lib/assert.js';
import { SystemClock } from '../../lib/clock.js';
import { SystemRandom } from '../../lib/random.js';
import { createRoot } from '../../manager/access/ca/issue.js';
import { DEFAULT_PROXY_IMAGE } from '../../model/route/settings.js';
import { median } from '../network-tables.js';
import { PORT, SITE } from './site.js';

const BY_HAND = 8443;
const SECONDS = 5;
const POSTING = '/run/post.lua';

/** The last arguments of wrk. */
type Target = readonly string[];
type Side = [name: string, target: Target];
const OURS: Target = [`https://${SITE}/`];
const THEIRS: Target = [`https://${SITE}:${BY_HAND}/`];

const configFor = (task: string): string => `
global
  maxconn 1000
defaults
  mode http
  timeout connect 5s
  timeout client 1m
  timeout server 1m
frontend https
  bind :${BY_HAND} ssl crt /site/site.pem alpn h2,http/1.1
  option forwardfor
  http-request set-header X-Forwarded-Proto https
  use_backend site if { req.hdr(host),field(1,:) -i ${SITE} }
backend site
  server task ${task}:${PORT}
`;

export class Throughput {
  readonly #cluster: Cluster;
  readonly #wrk: readonly string[];

  private constructor(cluster: Cluster, wrk: readonly string[]) {
    this.#cluster = cluster;
    this.#wrk = wrk;
  }

  /** Starts the other proxy. */
  static async beside(cluster: Cluster): Promise<Throughput> {
    const { lab } = cluster;
    const [address = ''] = must(cluster.running('site')[0]?.networks.at(-1)?.addresses[0], 'its address').split('/');
    const { certificatePem, keyPem } = await createRoot(SITE, new SystemClock().now(), new SystemRandom());
    const write = (name: string, input: string) =>
      lab.must('h1', ['sh', '-c', `mkdir -p /run/site && cat > /run/site/${name}`], { input });
    await write('site.pem', `${certificatePem}\n${keyPem}`);
    await write('haproxy.cfg', configFor(address));
    await lab.must('h2', ['sh', '-c', `echo 'wrk.method = "POST"' >${POSTING}`]);
    const run = [
      'docker',
      'run',
      '--detach',
      '--network',
      'host',
      '--volume',
      '/run/site:/site:ro',
      DEFAULT_PROXY_IMAGE,
    ];
    await lab.must('h1', [...run, 'haproxy', '-f', '/site/haproxy.cfg']);
    const root = await unpacked(['wrk']);
    const libraries = `LD_LIBRARY_PATH=${join(root, 'usr/lib', `${process.arch === 'x64' ? 'x86_64' : 'aarch64'}-linux-gnu`)}`;
    const made = new Throughput(cluster, ['env', libraries, join(root, 'usr/bin/wrk')]);
    for (const target of [OURS, THEIRS]) await made.#awaitServing(target);
    return made;
  }

  measure(rounds: number): Promise<void> {
    return this.#compare(rounds, ['requests a second', OURS], ['by hand', THEIRS]);
  }

  /** Each POST gets a new connection to its task, which the other proxy spares itself. */
  measurePosts(rounds: number): Promise<void> {
    // We open a connection to the task for each POST on purpose, so the limit only guards against regression.
    return this.#compare(
      rounds,
      ['POSTs a second', ['-s', POSTING, ...OURS]],
      ['by hand', ['-s', POSTING, ...THEIRS]],
      'limit 30%',
    );
  }

  async #compare(
    rounds: number,
    [name, target]: Side,
    [otherName, otherTarget]: Side,
    goal = 'aim 90%',
  ): Promise<void> {
    const [own, other]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      own.push(await this.#rate(target, SECONDS));
      other.push(await this.#rate(otherTarget, SECONDS));
    }
    const range = (rates: number[]): string => `${median(rates)} (${Math.min(...rates)} to ${Math.max(...rates)})`;
    const percent = Math.round((100 * median(own)) / median(other));
    console.log(`  ${name}: ${range(own)}, ${otherName} ${range(other)}: ${percent}% (${goal})`);
  }

  #awaitServing(target: Target): Promise<void> {
    return until(`${target.join(' ')} is served`, () => this.#rate(target, 1).then(Boolean, () => false));
  }

  async #rate(target: Target, seconds: number): Promise<number> {
    const flags = ['--threads', '1', '--connections', '64', '--duration', `${seconds}s`];
    const report = await this.#cluster.lab.must('h2', [...this.#wrk, ...flags, ...target]);
    if (/Socket errors|Non-2xx/.test(report)) throw new Error(`some requests have failed:\n${report}`);
    return Math.round(Number(must(/Requests\/sec:\s+([\d.]+)/.exec(report)?.[1], 'the rate')));
  }
}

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
import { createRoot } from '../../manager/ca/issue.js';
import { PROXY_IMAGE } from '../../model/route/settings.js';
import { median } from '../network-tables.js';
import { PORT, SITE } from './site.js';

const BY_HAND = 8443;
const SECONDS = 5;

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
    const run = ['docker', 'run', '--detach', '--network', 'host', '--volume', '/run/site:/site:ro', PROXY_IMAGE];
    await lab.must('h1', [...run, 'haproxy', '-f', '/site/haproxy.cfg']);
    const root = await unpacked(['wrk']);
    const libraries = `LD_LIBRARY_PATH=${join(root, 'usr/lib', `${process.arch === 'x64' ? 'x86_64' : 'aarch64'}-linux-gnu`)}`;
    const made = new Throughput(cluster, ['env', libraries, join(root, 'usr/bin/wrk')]);
    for (const port of [443, BY_HAND])
      await until(`port ${port} serves`, () => made.#rate(port, 1).then(Boolean, () => false));
    return made;
  }

  async measure(rounds: number): Promise<void> {
    const [ours, byHand]: [number[], number[]] = [[], []];
    for (let round = 0; round < rounds; round++) {
      ours.push(await this.#rate(443, SECONDS));
      byHand.push(await this.#rate(BY_HAND, SECONDS));
    }
    const range = (rates: number[]): string => `${median(rates)} (${Math.min(...rates)} to ${Math.max(...rates)})`;
    const percent = Math.round((100 * median(ours)) / median(byHand));
    console.log(`  requests a second: ${range(ours)}, by hand ${range(byHand)}: ${percent}% (aim 90%)`);
  }

  async #rate(port: number, seconds: number): Promise<number> {
    const flags = ['--threads', '1', '--connections', '64', '--duration', `${seconds}s`];
    const report = await this.#cluster.lab.must('h2', [...this.#wrk, ...flags, `https://${SITE}:${port}/`]);
    if (/Socket errors|Non-2xx/.test(report)) throw new Error(`some requests have failed:\n${report}`);
    return Math.round(Number(must(/Requests\/sec:\s+([\d.]+)/.exec(report)?.[1], 'the rate')));
  }
}

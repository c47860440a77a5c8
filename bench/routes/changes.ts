/**
 * How soon a change is served. A time begins before `swarm` starts, and ends when all three nodes have given the right
 * answer with the right certificate.
 */
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { patiently } from '../../e2e/lab/patience.js';
import type { Cluster } from '../../e2e/scenarios/cluster.js';
import { must } from '../../lib/assert.js';
import { median } from '../network-tables.js';
import { addRoute, backendArgs, PORT, SITE } from './site.js';

const VISITOR = join(import.meta.dirname, 'visitor.js');
const ROUTES_OF_A_SERVICE = 50;

async function timed(cluster: Cluster, site: string, text: string, change: () => Promise<unknown>): Promise<number> {
  const { lab } = cluster;
  const visitor = lab.start('h3', [process.execPath, VISITOR, site, text, ...lab.hosts.map(({ address }) => address)]);
  const lines = createInterface({ input: must(visitor.stdout, 'its output') })[Symbol.asyncIterator]();
  await lines.next();
  const since = Date.now();
  await change();
  return Number((await patiently(`${site} at every node`, lines.next())).value) - since;
}

const summary = (times: readonly number[]): string => `median ${median(times)} ms, longest ${Math.max(...times)} ms`;

/** `word`: makes the names of this call differ from those of others. */
export async function measureChanges(cluster: Cluster, word: string, rounds: number): Promise<void> {
  const times = { route: [] as number[], task: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    const host = `${word}${round}.internal`;
    const add = () => addRoute(cluster, `${host}:${PORT}`);
    times.route.push(await timed(cluster, host, 'site', add));
    times.task.push(
      await timed(cluster, SITE, 'site.2', () => cluster.swarm('service', 'scale', '--detach', 'site=2')),
    );
    await cluster.swarm('service', 'scale', 'site=1');
  }
  console.log(`  a new route with its certificate: ${summary(times.route)} (aim 2,000 ms)`);
  console.log(`  a new task, with the start of its container: ${summary(times.task)}`);
}

export async function addManyRoutes(cluster: Cluster, count: number): Promise<void> {
  const hosts = Array.from({ length: count }, (_, at) => `site${at}.internal`);
  const since = Date.now();
  for (let at = 0; at < count; at += ROUTES_OF_A_SERVICE)
    await cluster.swarm(...backendArgs(`more${at}`, hosts.slice(at, at + ROUTES_OF_A_SERVICE)));
  await timed(cluster, must(hosts.at(-1), 'a route'), 'more', () => Promise.resolve());
  console.log(`With ${count} more sites, which took ${Math.round((Date.now() - since) / 1000)} s to create`);
}

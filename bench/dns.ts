import { parseArgs } from 'node:util';
import { haproxyImage } from '../e2e/images/haproxy.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { createSite, DnsSite, ZONE } from '../e2e/routes/dns-site.js';
import { NODES, OUTSIDE, SHOP } from '../e2e/routes/site.js';
import { Visitor } from '../e2e/routes/visitor.js';
import { must } from '../lib/assert.js';
import { getErrorMessage } from '../lib/errors.js';

/*
 * Measures how soon a dead node's address is gone from a real name server, and for how long a visitor who honours the
 * TTL meets failures: `npm run bench:dns -- --ttl 5`.
 *
 * Three managers serve a site. Each loses its power once: a follower first, and then the leader if it has not had its
 * turn. Times begin just before the cut. Exit code 1 if an address stays longer than the limit.
 */

const LIMIT_MS = 15_000;

async function run(after: (end: () => unknown) => void, ttl: string): Promise<boolean> {
  const site = await DnsSite.prepare({ after: (end) => after(end as () => unknown) }, await haproxyImage());
  const { cluster, knot } = site;
  await cluster.swarm(...createSite(SHOP));
  const access = ['--provider', 'rfc2136', '--server', knot.server, '--credential-file', '/run/lab/dns.key'];
  await cluster.swarm('dns', 'add', ZONE, ...access, '--ttl', ttl);
  const all = NODES.map((host) => cluster.address(host));
  await site.leadsTo(SHOP, all);
  const visitor = await Visitor.start(cluster.lab, OUTSIDE, { name: SHOP, server: knot.server, timeoutMs: 2_000 });
  const times: number[] = [];
  for (const left = new Set(NODES); left.size > 0;) {
    const leader = await cluster.leader('h1');
    const other = [...left].find((one) => one !== leader);
    const host = times.length > 0 && left.has(leader) ? leader : must(other, 'a follower');
    left.delete(host);
    const { lostAt, goneAt } = await site.lose(host);
    await visitor.served(goneAt);
    const failed = visitor.since(lostAt).filter(({ failure }) => failure !== '');
    console.log(
      `${host === leader ? 'leader' : 'follower'}: out of DNS after ${goneAt - lostAt} ms (limit ${LIMIT_MS}); ` +
        `${failed.length} requests failed within ${(failed.at(-1)?.at ?? lostAt) - lostAt} ms (TTL ${ttl} s)`,
    );
    times.push(goneAt - lostAt);
    if (left.size > 0) await site.bringBack(host);
  }
  return Math.max(...times) <= LIMIT_MS;
}

const { values } = parseArgs({ options: { ttl: { type: 'string', default: '5' } } });
const ends: (() => unknown)[] = [];
try {
  const outcome = await Promise.race([run((end) => ends.push(end), values.ttl), stopSignal()]);
  if (typeof outcome === 'string') throw new Error(`ended by ${outcome}`);
  if (!outcome) process.exitCode = 1;
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
} finally {
  for (const end of ends) await end();
}

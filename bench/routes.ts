import { parseArgs } from 'node:util';
import { haproxyImage } from '../e2e/images/haproxy.js';
import { loadImage } from '../e2e/images/load.js';
import { Cluster } from '../e2e/scenarios/cluster.js';
import { getErrorMessage } from '../lib/errors.js';
import { addManyRoutes, measureChanges } from './routes/changes.js';
import { measureBacklog, measureDependencyHolds, measureHolds } from './routes/holds.js';
import { createBackend } from './routes/site.js';
import { Throughput } from './routes/throughput.js';

/*
 * Measures the proxy: `npm run bench:routes -- --rounds 5 --routes 1000`.
 *
 * Uses three lab hosts, and certificates of the cluster's own authority. routes/throughput.ts and routes/changes.ts
 * say how they measure. Both run with a few routes, and again with many. Aims are only printed. The machine must be
 * idle. With `--holds`, it measures only held requests.
 */

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '5' },
    routes: { type: 'string', default: '1000' },
    holds: { type: 'boolean' },
  },
});
const rounds = Number(values.rounds);
const ends: (() => unknown)[] = [];
try {
  const cluster = await Cluster.up({ after: (end) => void ends.push(end as () => unknown) }, 3);
  await loadImage(cluster.lab, await haproxyImage());
  await createBackend(cluster);
  if (values.holds) {
    await measureHolds(cluster, rounds);
    await measureDependencyHolds(cluster, rounds);
    await measureBacklog(cluster, rounds);
  } else {
    const throughput = await Throughput.beside(cluster);
    console.log('With one site');
    await throughput.measure(rounds);
    await throughput.measurePosts(rounds);
    await measureHolds(cluster, rounds);
    await measureChanges(cluster, 'few', rounds);

    await addManyRoutes(cluster, Number(values.routes));
    await throughput.measure(rounds);
    await measureChanges(cluster, 'many', rounds);
  }
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
} finally {
  for (const end of ends.reverse()) await end();
}

import { parseArgs } from 'node:util';
import { getErrorMessage } from '../../lib/errors.js';
import { countOf } from '../lab/flags.js';
import { withLab } from '../lab/with-lab.js';
import { breakSome, FULL_SIZE, largeCluster } from './large-cluster.js';

/* `npm run fleet`: a cluster of 100 simulated nodes and 5,000 tasks, which stays until Ctrl-C. See README.md. */

try {
  const { values } = parseArgs({
    options: {
      lab: { type: 'string', default: 'fleet' },
      nodes: { type: 'string', default: String(FULL_SIZE.nodes) },
      tasks: { type: 'string', default: String(FULL_SIZE.tasks) },
      broken: { type: 'boolean', default: false },
    },
  });
  const size = { nodes: countOf(values, 'nodes'), tasks: countOf(values, 'tasks') };
  await withLab({ name: values.lab, hosts: 1 }, async (lab) => {
    const cluster = await largeCluster(lab, size, console.error);
    if (values.broken) await breakSome(lab, cluster);
    console.log(`The cluster is up. In another terminal, in this folder:

  node dist/cli/main.js -H unix://${lab.controlSocket('h1')} ui

Ctrl-C here removes everything.`);
    await new Promise(() => undefined);
  });
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}

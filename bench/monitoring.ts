import { parseArgs } from 'node:util';
import { countOf } from '../e2e/lab/flags.js';
import { releaseOf } from '../e2e/lab/release.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { messageOf } from '../lib/errors.js';
import { HOSTS, leaderCost, type Cost, type Size } from './monitoring/leader-cost.js';

/*
 * Measures what samples, history, timeline, incidents and metrics cost the leader: `npm run bench:monitoring`.
 *
 * Three real managers lead 100 simulated nodes with 5,000 tasks in 500 services. Prometheus' part is a scrape every 15 s.
 * A task fails every 20 s, and a service is updated every minute. The same runs first on a commit without monitoring
 * (`--against`; by default 0.3.0), so the difference also contains all else that has changed since. Exit code 1 if a limit
 * is missed.
 */

const LIMITS = { processor: 3, memory: 50 };

const measure = (release: string | undefined, size: Size): Promise<Cost> =>
  withLab({ name: `monitoring-${process.pid}`, hosts: HOSTS }, (lab) => leaderCost(lab, release, size));

function print(title: string, { processor, memory }: Omit<Cost, 'metricsBytes'>, note = ''): void {
  console.log(
    title.padEnd(14),
    `${processor.toFixed(2)} %`.padStart(10),
    `${memory.toFixed(0)} MB`.padStart(8),
    ` ${note}`,
  );
}

async function main(): Promise<void> {
  const text = (value: string) => ({ type: 'string', default: value }) as const;
  const { values } = parseArgs({
    options: {
      against: text('57b8df7d'),
      nodes: text('100'),
      tasks: text('5000'),
      settling: text('60'),
      seconds: text('180'),
    },
  });
  const count = (flag: keyof Size): number => countOf(values, flag);
  const size = { nodes: count('nodes'), tasks: count('tasks'), settling: count('settling'), seconds: count('seconds') };
  const earlier = await releaseOf(values.against);
  console.log(`${size.nodes} nodes, ${size.tasks} tasks, ${size.seconds} s\nthe leader      of a core   memory`);
  const row = async (title: string, release: string | undefined): Promise<Cost> => {
    const cost = await measure(release, size);
    print(title, cost, `${Math.round(cost.metricsBytes / 1000)} kB of metrics`);
    return cost;
  };
  const [before, now] = [await row(values.against, earlier), await row('this checkout', undefined)];
  const more = { processor: now.processor - before.processor, memory: now.memory - before.memory };
  print('difference', more);
  print('limit', LIMITS);
  if (more.processor > LIMITS.processor || more.memory > LIMITS.memory) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}

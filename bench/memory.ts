import { parseArgs } from 'node:util';
import { MANAGERS } from '../e2e/fleet/managers.js';
import { countOf } from '../e2e/lab/flags.js';
import type { Lab } from '../e2e/lab/lab.js';
import { asSoonAs, pause } from '../e2e/lab/run.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { MINUTE } from '../lib/clock.js';
import { unary } from '../proto/rpc/client.js';
import { caseOf } from './scale/cases.js';
import { Cluster } from './scale/cluster.js';
import { Meter } from './scale/measure.js';
import { layOut } from './scale/nodes.js';
import { stepsOf } from './scale/steps.js';
import { serviceName, serviceSpec } from './scale/workload.js';

/*
 * Shows which parts of a manager's memory grow with its work: `npm run bench:memory -- --rounds 120`.
 *
 * Three managers lead ten simulated nodes. In each round, all tasks of ten services are replaced. Raft's log and the
 * history of tasks are as short as in the soak. The memory is read six times on the way, and after a rest of two
 * minutes. Each reading collects the garbage (scale/memory.ts).
 */

const SIZE = caseOf('10x10');
const READINGS = 6;
const PARTS = ['resident', 'files', 'young', 'old', 'native', 'objects', 'code', 'buffers'] as const;

async function update({ managers }: Cluster, service: number, version: number): Promise<void> {
  const ref = serviceName(service);
  const spec = { ...serviceSpec(service, { version }), update_config: { parallelism: 0, monitor: 1 } };
  await managers.call(`update ${ref}`, async (control) => {
    const stored = await unary(control, 'GetService', { ref });
    await unary(control, 'UpdateService', { ref, version: stored.version?.index ?? 0, spec });
  });
}

async function playRound(cluster: Cluster, round: number): Promise<void> {
  const { nodes } = cluster;
  await nodes.ask('runs');
  await Promise.all(Array.from({ length: SIZE.services }, (_, service) => update(cluster, service, round + 1)));
  let started = 0;
  await asSoonAs(`the tasks of round ${round} run`, async () => {
    started += (await nodes.ask('runs')).flat().filter(({ what }) => what === 'started').length;
    return started >= cluster.tasks;
  });
}

const print = (label: string, cells: readonly string[]): void =>
  console.log(label.padEnd(28), ...cells.map((cell) => cell.padStart(8)));

async function printMemory({ managers, probes }: Cluster, when: string): Promise<void> {
  const leader = await managers.findLeader();
  for (const host of MANAGERS) {
    const memory = await probes.memory(host);
    print(
      `${when}, ${host}${host === leader ? ' (leads)' : ''}`,
      PARTS.map((part) => (memory[part] / 2 ** 20).toFixed(1)),
    );
  }
}

async function run(lab: Lab, rounds: number): Promise<void> {
  const cluster = new Cluster(lab, SIZE, undefined);
  await cluster.managers.form();
  await lab.swarm('h1', ['update', '--task-history-limit', '1', '--snapshot-interval', '200']);
  const meter = new Meter(cluster, 4 * MINUTE);
  for (const step of stepsOf(['create'])) {
    const { failure } = await meter.measure(step);
    if (failure !== undefined) throw new Error(failure);
  }
  print('MiB', PARTS);
  await printMemory(cluster, 'at the start');
  for (let round = 1; round <= rounds; round++) {
    await playRound(cluster, round);
    if (round % Math.ceil(rounds / READINGS) === 0) await printMemory(cluster, `${round * SIZE.services} updates`);
  }
  await pause(2 * MINUTE);
  await printMemory(cluster, 'after a rest');
  cluster.managers.close();
}

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '120' } } });
const hosts = MANAGERS.length + layOut(SIZE.nodes).size;
await withLab({ name: `memory-${process.pid}`, hosts }, (lab) => run(lab, countOf(values, 'rounds')));

/** Measures a real leader, with two more managers, in a cluster of simulated workers. */
import { setTimeout as sleep } from 'node:timers/promises';
import { startFleet, untilRunning } from '../../e2e/fleet/fleet.js';
import { formManagers, MANAGERS, pidOfSwarmd } from '../../e2e/fleet/managers.js';
import { nodeNames } from '../../e2e/fleet/workload.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { processorSeconds, residentBytes } from '../../e2e/lab/processes.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { Control } from '../../proto/load.js';
import { connect, unary } from '../../proto/rpc/client.js';

const LEADER = 'h1';
const FLEET = 'h4';
export const HOSTS = MANAGERS.length + 1;
const REPLICAS = 10;
/** How often, in seconds, Prometheus scrapes the leader, a task fails, and a service is updated. */
const EVERY = { scrape: 15, failure: 20, update: 60 };

export interface Size {
  nodes: number;
  tasks: number;
  /** Seconds of the same work before the measurement, and of the measurement. */
  settling: number;
  seconds: number;
}

export interface Cost {
  /** Percent of one core. */
  processor: number;
  /** Mean of the resident memory, in MB. */
  memory: number;
  metricsBytes: number;
}

/** `release`: the programs of another commit; undefined: those of this checkout. */
export async function leaderCost(lab: Lab, release: string | undefined, size: Size): Promise<Cost> {
  for (const host of MANAGERS) lab.install(host, release);
  await Promise.all(MANAGERS.map((host) => lab.startSwarmd(host, ['--metrics', '0.0.0.0:9323'])));
  await formManagers(lab);
  const swarmd = `/proc/${pidOfSwarmd(lab, LEADER)}`;
  const control = connect(Control, { unix: `${swarmd}/root/run/swarm/swarm.sock` });
  try {
    const fleet = await startFleet(lab, FLEET, nodeNames(size.nodes));
    const services = Math.ceil(size.tasks / REPLICAS);
    for (let i = 0; i < services; i++) await unary(control, 'CreateService', { spec: specOf(i, 0) });
    await untilRunning(fleet, services * REPLICAS);
    await fleet('sample-with-past');

    let second = 0;
    let metricsBytes = 0;
    const work = async (seconds: number): Promise<number[]> => {
      const memory: number[] = [];
      for (const end = second + seconds; second < end; second++) {
        const next = sleep(1000);
        if (second % EVERY.scrape === 0) metricsBytes = await fleet('scrape');
        if (second % EVERY.failure === 0) await fleet('fail');
        if (second % EVERY.update === 0) await update(control, (second / EVERY.update) % services, second + 1);
        memory.push(residentBytes(swarmd));
        await next;
      }
      return memory;
    };
    const look = async () => ({
      ...(await fleet('count')),
      worked: processorSeconds(swarmd),
      at: performance.now(),
    });
    await work(size.settling);
    const before = await look();
    const memory = await work(size.seconds);
    const after = await look();
    if (after.sessionsBegun !== before.sessionsBegun || !(await leads(lab)))
      throw new Error('sessions ended, or the leader changed: repeat the benchmark on a quieter machine');
    return {
      processor: (100 * (after.worked - before.worked)) / ((after.at - before.at) / 1000),
      memory: memory.reduce((sum, bytes) => sum + bytes) / memory.length / 1e6,
      metricsBytes,
    };
  } finally {
    control.close();
  }
}

const specOf = (service: number, version: number): ServiceSpecInput => ({
  name: `service${service}`,
  mode: { replicated: { replicas: REPLICAS } },
  task_template: { container_spec: { image: 'app:1', env: [`VERSION=${version}`] } },
});

async function update(control: ControlClient, service: number, to: number): Promise<void> {
  const { id, version } = await unary(control, 'GetService', { ref: `service${service}` });
  await unary(control, 'UpdateService', { ref: id, version: version?.index ?? 0, spec: specOf(service, to) });
}

async function leads(lab: Lab): Promise<boolean> {
  const list = await lab.swarm(LEADER, ['node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}']);
  return list.split('\n').includes(`${LEADER} Leader`);
}

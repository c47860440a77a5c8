/**
 * Runs on a lab host, with ids of containers as arguments. Prints a `ProbedRoute`: the agent's reading of the kernel,
 * between two answers of the engine, from which `docker stats` has its numbers.
 */
import { DockerEngine } from '../../../agent/engine/docker.js';
import { KernelMeter } from '../../../agent/usage/kernel-meter.js';
import { SystemClock } from '../../../lib/clock.js';
import type { UsageCounters } from '../../../model/usage/use.js';
import type { HostSample } from '../../../proto/gen/swarm/v1/HostSample.js';

export interface Probed {
  host: HostSample;
  containers: { before: UsageCounters; read: UsageCounters; after: UsageCounters }[];
}

const clock = new SystemClock();
const engine = new DockerEngine({ addr: 'unix:///var/run/docker.sock', clock });
const ids = process.argv.slice(2);
const running = await Promise.all(ids.map((id) => engine.inspectContainer(id)));
const folders = { engine: (await engine.info()).rootDir, state: '/' };
const ask = () => Promise.all(ids.map((id) => engine.getContainerTotals(id)));

const before = await ask();
const { host, containers } = await new KernelMeter(clock).read(running, folders);
const after = await ask();
const probed: Probed = {
  host,
  containers: ids.map((id, i) => ({
    before: before[i] ?? {},
    read: containers.get(id)?.totals ?? {},
    after: after[i] ?? {},
  })),
};
process.stdout.write(JSON.stringify(probed), () => process.exit());

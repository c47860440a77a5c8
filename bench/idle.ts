import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { LOCAL_IMAGE } from '../e2e/lab/image.js';
import { Lab } from '../e2e/lab/lab.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { messageOf } from '../lib/errors.js';
import { TICKS_PER_SECOND, useOf, type Use } from './use.js';

/*
 * Measures what a cluster costs while it is idle, and while it deploys: `npm run bench:idle -- --seconds 60`.
 *
 * Uses four lab hosts, three of them managers, with ten tasks in a network. For each host it prints the processor time
 * of `swarmd` with the programs that it starts, and of the container engine (`dockerd`, `containerd` and its shims),
 * both in percent of one core. It also prints their memory, and how often `swarmd` woke up per second. Then it repeats
 * this while the service is updated three times.
 */

const HOSTS = ['h1', 'h2', 'h3', 'h4'] as const;
const SETTLING_MS = 20_000;

interface Row {
  host: string;
  swarmd: Use;
  engine: Use;
}
const look = (lab: Lab): Row[] =>
  HOSTS.map((host) => ({ host, swarmd: useOf(lab, host, 'swarmd'), engine: useOf(lab, host, 'engine') }));

/** Prints the resources that each host used during `work`. */
async function measure(lab: Lab, title: string, work: () => Promise<unknown>): Promise<void> {
  const { stdout } = await lab.exec('h1', ['swarm', 'node', 'ls', '--format', '{{.Hostname}} {{.ManagerStatus}}']);
  const roles = new Map(
    stdout
      .trim()
      .split('\n')
      .map((line) => line.split(' ') as [string, string]),
  );
  const before = look(lab);
  const since = performance.now();
  await work();
  const seconds = (performance.now() - since) / 1000;
  console.log(`\n${title}, ${seconds.toFixed(0)} s`);
  console.log('host                swarmd   memory  wakes/s   engine   memory');
  for (const [i, { host, swarmd, engine }] of look(lab).entries()) {
    const was = before[i] ?? { swarmd, engine };
    const cores = (now: Use, then: Use): string =>
      `${((100 * (now.ticks - then.ticks)) / TICKS_PER_SECOND / seconds).toFixed(2)} %`.padStart(8);
    const memory = ({ memory }: Use): string => `${(memory / 2 ** 20).toFixed(0)} MiB`.padStart(8);
    const wakes = ((swarmd.wakes - was.swarmd.wakes) / seconds).toFixed(0).padStart(8);
    const name = `${host}, ${roles.get(host)?.toLowerCase() || 'worker'}`.padEnd(17);
    console.log(name, cores(swarmd, was.swarmd), memory(swarmd), wakes, cores(engine, was.engine), memory(engine));
  }
}

async function run(lab: Lab, seconds: number): Promise<void> {
  await Promise.all(HOSTS.map((host) => lab.startSwarmd(host)));
  await lab.swarm('h1', ['init', '--advertise-addr', '10.77.0.1']);
  for (const [host, role] of [
    ['h2', 'manager'],
    ['h3', 'manager'],
    ['h4', 'worker'],
  ] as const) {
    const token = (await lab.swarm('h1', ['join-token', '-q', role])).trim();
    await lab.swarm(host, ['join', '--token', token, '10.77.0.1:2377']);
  }
  await lab.swarm('h1', ['network', 'create', 'net']);
  const flags = ['--name', 'web', '--network', 'net', '--replicas', '10', '--publish', '8080:80'];
  await lab.swarm('h1', ['service', 'create', ...flags, LOCAL_IMAGE, 'sleep', '100000']);
  await sleep(SETTLING_MS);
  await measure(lab, 'nothing to do', () => sleep(seconds * 1000));
  await measure(lab, 'three updates of all tasks', async () => {
    for (const version of ['1', '2', '3']) {
      const how = ['--update-parallelism', '2', '--update-monitor', '0s', '--stop-grace-period', '0s'];
      await lab.swarm('h1', ['service', 'update', ...how, '--env-add', `VERSION=${version}`, 'web']);
    }
  });
}

async function main(): Promise<void> {
  const { values } = parseArgs({ options: { seconds: { type: 'string', default: '60' } } });
  const stopped = stopSignal();
  const lab = await Lab.up({ name: `idle-${process.pid}`, hosts: HOSTS.length, owned: true });
  try {
    const signal = await Promise.race([run(lab, Number(values.seconds)), stopped]);
    if (signal !== undefined) throw new Error(`ended by ${signal}`);
  } finally {
    await lab.down();
  }
}

try {
  await main();
} catch (error) {
  console.error(messageOf(error));
  process.exitCode = 1;
}

import { parseArgs } from 'node:util';
import { Lab } from '../e2e/lab/lab.js';
import { stopSignal } from '../e2e/lab/signals.js';
import { getErrorMessage } from '../lib/errors.js';
import { benchTraffic } from './network-traffic.js';
import { benchWireguard } from './network-wireguard.js';

/*
 * Measures the cost of overlay networks: `npm run bench:network -- --rounds 6 --only throughput,wireguard`.
 *
 *   throughput    One stream of a fixed size, and requests at a moderate rate, on each path from a client to a server:
 *                 by the container's address, by the virtual address, and by a published port of a node with or without
 *                 the task. For comparison, Docker's own published port, and a server without a container. Uses three
 *                 hosts, two of them nodes. Ratios compare values of the same round. Encryption is off.
 *   wireguard     One stream between two tasks of a swarm that encrypts, in turns with one between their hosts through
 *                 a WireGuard tunnel that is set up by hand.
 * Exit code 1 if a limit is missed.
 */

const HOSTS = { throughput: 3, wireguard: 2 };
type Part = keyof typeof HOSTS;

const isPart = (name: string): name is Part => Object.hasOwn(HOSTS, name);

async function run(part: Part, rounds: number, stopped: Promise<NodeJS.Signals>): Promise<boolean> {
  const lab = await Lab.up({ name: `network-${process.pid}`, hosts: HOSTS[part], owned: true });
  const benches = {
    throughput: () => benchTraffic(lab, rounds),
    wireguard: () => benchWireguard(lab, rounds),
  };
  try {
    const outcome = await Promise.race([benches[part](), stopped]);
    if (typeof outcome === 'string') throw new Error(`ended by ${outcome}`);
    return outcome;
  } finally {
    await lab.down();
  }
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      rounds: { type: 'string', default: '6' },
      only: { type: 'string', default: Object.keys(HOSTS).join() },
    },
  });
  const parts = values.only.split(',').map((name) => {
    if (isPart(name)) return name;
    throw new Error(`"${name}" is no part: --only takes ${Object.keys(HOSTS).join()}`);
  });
  const stopped = stopSignal();
  for (const part of parts) if (!(await run(part, Number(values.rounds), stopped))) process.exitCode = 1;
}

try {
  await main();
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}

/**
 * Runs on a lab host: simulated workers. Arguments: a manager's IP address, a join token, and the nodes' names. It
 * answers each line of its input, a `FleetOrder`, with a `FleetState`.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { SystemClock } from '../../lib/clock.js';
import { SAMPLE_EVERY } from '../../model/usage/use.js';
import { join } from '../../node/identity/join.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { SimulatedNode } from './simulated-node.js';

/**
 * `sample`: all nodes begin to send samples. `fail`: one task fails. `power-off`: one more node falls silent. `scrape`:
 * reads the manager's metrics, as Prometheus would.
 */
export type FleetOrder = 'count' | 'sample' | 'fail' | 'power-off' | 'scrape';
export interface FleetState {
  running: number;
  sessionsBegun: number;
  /** Size of the last scrape. */
  metricsBytes: number;
}

/** The nodes that are powered off lie this far apart. */
const STRIDE = 37;

const [manager = '', token = '', ...names] = process.argv.slice(2);
const remoteAddr = `${manager}:2377`;
const nodes: SimulatedNode[] = [];
for (const name of names) {
  const identity = await join({ remoteAddr, token, availability: 'active', clock: new SystemClock() });
  nodes.push(new SimulatedNode(name, new LiveIdentity(identity), remoteAddr));
}

let failures = 0;
let outages = 0;
let metricsBytes = 0;
const ORDERS: Record<FleetOrder, () => unknown> = {
  count: () => undefined,
  sample: async () => {
    for (const node of nodes) {
      node.startSampling();
      await sleep(SAMPLE_EVERY / nodes.length);
    }
  },
  fail: () => nodes[failures++ % nodes.length]?.failOneTask(),
  'power-off': () => nodes.splice((++outages * STRIDE) % nodes.length, 1)[0]?.powerOff(),
  scrape: async () => (metricsBytes = (await (await fetch(`http://${manager}:9323/metrics`)).text()).length),
};
for await (const order of createInterface({ input: process.stdin })) {
  await ORDERS[order as FleetOrder]();
  const sum = (of: (node: SimulatedNode) => number): number => nodes.reduce((all, node) => all + of(node), 0);
  const state: FleetState = {
    running: sum((node) => node.running.size),
    sessionsBegun: sum((node) => node.sessionsBegun),
    metricsBytes,
  };
  console.log(JSON.stringify(state));
}
process.exit();

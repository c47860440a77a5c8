/**
 * Runs on a lab host: simulated workers, and a scraper of the leader's metrics. Arguments: the leader's IP address, a
 * join token, and the number of nodes. It answers each line of its input, a `FleetOrder`, with a `FleetState`.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { SystemClock } from '../../lib/clock.js';
import { SAMPLE_EVERY } from '../../model/usage/use.js';
import { join } from '../../node/identity/join.js';
import { LiveIdentity } from '../../proto/rpc/identity.js';
import { SimulatedNode } from './simulated-node.js';

export type FleetOrder = 'count' | 'sample' | 'fail' | 'scrape';
export interface FleetState {
  running: number;
  sessionsBegun: number;
  /** Size of the last scrape. */
  metricsBytes: number;
}

const [leader = '', token = '', count] = process.argv.slice(2);
const remoteAddr = `${leader}:2377`;
const nodes: SimulatedNode[] = [];
while (nodes.length < Number(count)) {
  const identity = await join({ remoteAddr, token, availability: 'active', clock: new SystemClock() });
  nodes.push(new SimulatedNode(`node${nodes.length}`, new LiveIdentity(identity), remoteAddr));
}

let failures = 0;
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
  scrape: async () => (metricsBytes = (await (await fetch(`http://${leader}:9323/metrics`)).text()).length),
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

/**
 * Runs on a lab host: simulated workers. Arguments: a manager's IP address, a join token, the host's IP address, and
 * the nodes' names. It answers each line of its input, a `FleetOrder`, with a line of JSON, also while the nodes join.
 */
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { formatIpAddress } from '../../lib/ip.js';
import { createLog } from '../../lib/log.js';
import { SAMPLE_INTERVAL } from '../../model/usage/use.js';
import { LiveIdentity, type Identity } from '../../proto/rpc/identity.js';
import { joinAll } from './join-all.js';
import type { FleetAnswers, FleetOrder, FleetState, Run } from './orders.js';
import { SimulatedNode } from './simulated-node.js';

/** The nodes that are powered off lie this far apart. */
const STRIDE = 37;
const WITNESS_EVERY = 50;
const LEADERS_WINDOW: Millis = 15 * 60_000;
/** Each lab host has a share of 100.64.0.0/10 for its nodes' ends of the overlay. Nothing answers there. */
const DATA_PATHS = { first: 0x64_40_00_00, perHost: 2 ** 14 };

const [manager = '', token = '', host = '', ...names] = process.argv.slice(2);
const remoteAddr = `${manager}:2377`;
const nodes = new Map<string, SimulatedNode>();
const runs: Run[] = [];
const sessionsEndedAt: Record<string, number> = {};
let endings: Record<string, number> = {};
let failures = 0;
let outages = 0;

/** `Sessions` logs the reason of each ending. */
const log = createLog('debug', {
  write: (line) => {
    const { err } = JSON.parse(line) as { err?: string };
    if (err !== undefined) endings[err] = (endings[err] ?? 0) + 1;
  },
});

function add(index: number, identity: Identity): void {
  const hostname = must(names[index], 'a name');
  const address = DATA_PATHS.first + Number(host.split('.').at(-1)) * DATA_PATHS.perHost + index + 1;
  const node = new SimulatedNode({
    hostname,
    identity: new LiveIdentity(identity),
    manager: remoteAddr,
    dataPathAddr: formatIpAddress({ family: 4, value: BigInt(address) }),
    isWitness: index % WITNESS_EVERY === 0,
    log,
    onRun: (run) => runs.push(run),
    onSessionEnded: (addr) => (sessionsEndedAt[addr] = (sessionsEndedAt[addr] ?? 0) + 1),
  });
  nodes.set(hostname, node);
}

function count(): FleetState {
  const state: FleetState = { running: 0, unconfirmed: 0, sessionsAt: {}, sessionsBegun: 0, sessionsEndedAt };
  for (const { tasks, servedBy, sessionsBegun } of nodes.values()) {
    state.running += tasks.running.size;
    state.unconfirmed += Number(!tasks.areStored);
    state.sessionsBegun += sessionsBegun;
    if (servedBy) state.sessionsAt[servedBy] = (state.sessionsAt[servedBy] ?? 0) + 1;
  }
  return state;
}

async function startSampling(past: Millis): Promise<void> {
  for (const node of nodes.values()) {
    node.startSampling(past);
    await sleep(SAMPLE_INTERVAL / nodes.size);
  }
}

const ORDERS: { [Order in FleetOrder]: () => FleetAnswers[Order] | Promise<FleetAnswers[Order]> } = {
  count,
  runs: () => runs.splice(0),
  testify: () => [...nodes.values()].flatMap((node) => node.testify() ?? []),
  endings: () => {
    const all = endings;
    endings = {};
    return all;
  },
  sample: () => {
    void startSampling(0);
    return null;
  },
  'sample-with-past': () => startSampling(LEADERS_WINDOW).then(() => null),
  fail: () => {
    nodes.get(names[failures++ % names.length] ?? '')?.tasks.failOne();
    return null;
  },
  'power-off': () => {
    const [name = ''] = names.splice((++outages * STRIDE) % names.length, 1);
    nodes.get(name)?.powerOff();
    nodes.delete(name);
    return null;
  },
  scrape: async () => (await (await fetch(`http://${manager}:9323/metrics`)).text()).length,
};

void joinAll(remoteAddr, token, names.length, add); // a failure ends the process
for await (const order of createInterface({ input: process.stdin }))
  console.log(JSON.stringify(await ORDERS[order as FleetOrder]()));
process.exit();

import { setTimeout as sleep } from 'node:timers/promises';
import { computeTunnelPacketMax, VXLAN_BYTES } from '../agent/network/mtu.js';
import { dropUdp } from '../e2e/lab/links.js';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { createWeb, untilStatus } from '../e2e/networks/paths.js';
import { Cluster } from '../e2e/scenarios/cluster.js';
import { getErrorMessage } from '../lib/errors.js';
import { stripPrefixLength } from '../lib/ip.js';

/*
 * Measures how soon a blocked path is in `swarm status`, and what probes cost: `npm run bench:paths`.
 *
 * Three lab hosts have default settings and a task each. The switch drops UDP between two of them, three times. For the
 * cost, all daemons are killed, and two hosts run only the monitor of paths for a minute, with few and with many peers.
 * h1 answers for all peers. Processor time is that of the monitor's process, without wireguard-go. Traffic is all that
 * the host's interface sends and receives. Exit code 1 if an aim is missed.
 */

const SECONDS = 60;
const MTU = computeTunnelPacketMax(1500) - VXLAN_BYTES.ipv6;

function print(what: string, figure: number, unit: string, aim: number): void {
  console.log(`${what}: ${figure.toPrecision(2)}${unit} (aim ${aim}${unit})`);
  if (figure > aim) process.exitCode = 1;
}

async function block(cluster: Cluster): Promise<void> {
  const secondsUntil = async (status: RegExp): Promise<number> => {
    const begun = performance.now();
    await untilStatus(cluster, status);
    return (performance.now() - begun) / 1_000;
  };
  const undo = await dropUdp(cluster.lab, 'h2', 'h3');
  print('a blocked path is in status after', await secondsUntil(/cannot reach/), ' s', 30);
  await undo();
  print('  and gone after its repair', await secondsUntil(/All is well/), ' s', 30);
}

async function cost(cluster: Cluster, host: string, peers: number): Promise<void> {
  const { lab } = cluster;
  const addressOf = (name: string): string => stripPrefixLength(cluster.node(name).attachments[0]?.addresses[0] ?? '');
  const bytes = async (): Promise<number> => {
    const counters = /eth0: *(.*)/.exec(await lab.must(host, ['cat', '/proc/net/dev']))?.[1]?.split(/ +/) ?? [];
    return Number(counters[0]) + Number(counters[8]);
  };
  const before = await bytes();
  const args = [peers, SECONDS, MTU, addressOf('h1'), addressOf(host)].map(String);
  const percent = await lab.must(host, [process.execPath, `${CHECKOUT}/dist/bench/paths-node.js`, ...args]);
  print(`${peers} peers, of a core`, Number(percent), '%', 0.2);
  print(`${peers} peers, probes and answers`, ((await bytes()) - before) / SECONDS / 1_000, ' kB/s', 10);
}

const ends: (() => unknown)[] = [];
try {
  const cluster = await Cluster.up({ after: (end) => void ends.push(end as () => unknown) }, 3);
  await createWeb(cluster, '--publish', '8080:80');
  for (const pause of [7_000, 1_000, 3_000]) await sleep(pause).then(() => block(cluster));
  for (const host of ['h1', 'h2', 'h3']) await cluster.lab.kill(host, 'swarmd');
  await cluster.lab.must('h1', ['sysctl', '-w', 'net.ipv4.icmp_ratelimit=0']);
  await Promise.all([cost(cluster, 'h2', 2), cost(cluster, 'h3', 1_000)]);
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
} finally {
  for (const end of ends.reverse()) await end();
}

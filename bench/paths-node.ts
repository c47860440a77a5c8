import { setTimeout as sleep } from 'node:timers/promises';
import { NetworkPathMonitor } from '../agent/network/paths/monitor.js';
import type { PeerPath } from '../agent/network/paths/plan.js';
import { sendProbe } from '../agent/network/paths/probe.js';
import { SystemClock } from '../lib/clock.js';
import { silentLog } from '../lib/log.js';
import { SeededRandom } from '../lib/random.js';
import type { NetworkPeer, NetworkPeerInput } from '../proto/gen/swarm/v1/NetworkPeer.js';
import { getCodec } from '../proto/messages.js';

/*
 * For paths.ts: `PEERS SECONDS MTU TO FROM` probes so many paths, all between these ingress addresses. Prints the
 * percentage of a core that this has taken.
 */

const [peers = 0, seconds = 0, mtu = 0] = process.argv.slice(2).map(Number);
const peer = getCodec<NetworkPeerInput, NetworkPeer>('NetworkPeer').canonical({
  ingress_address: process.argv[5] ?? '',
});
const paths = Array.from({ length: peers }, (_, i): PeerPath => ({
  key: String(i),
  peer,
  encrypted: true,
  port: 0,
  mtu,
  networkIds: ['ingress'],
  via: 'overlay',
  from: process.argv[6] ?? '',
  isFallback: false,
}));
const monitor = new NetworkPathMonitor({
  plan: () => paths,
  countPeers: () => peers,
  send: sendProbe,
  onAvoid: () => undefined,
  onStatus: () => {
    throw new Error('the probes get no answers');
  },
  clock: new SystemClock(),
  random: new SeededRandom(1),
  log: silentLog,
});
await sleep(15_000); // V8 collects the garbage of its start
monitor.invalidate();
const before = process.cpuUsage();
await sleep(1_000 * seconds);
const { user, system } = process.cpuUsage(before);
monitor.stop();
console.log((user + system) / seconds / 1e4);

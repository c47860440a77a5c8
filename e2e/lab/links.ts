/** Faults of the links between hosts. They are made in the switch, where no host can see them. */
import { join } from 'node:path';
import type { Lab } from './lab.js';
import type { Nat } from './nat.js';
import { until } from './run.js';
import { hostDir } from './state.js';

/** Ends a fault. */
export type Undo = () => Promise<void>;

let faults = 0;

/** Drops the frames that meet one of these conditions of nft. */
async function drop(lab: Lab, conditions: readonly string[]): Promise<Undo> {
  const table = `table bridge fault${++faults}`;
  const rules = conditions.map((condition) => `${condition} drop;`).join(' ');
  await lab.atSwitch(['nft', `add ${table} { chain forward { type filter hook forward priority 0; ${rules} }; }`]);
  return async () => void (await lab.atSwitch(['nft', `delete ${table}`]));
}

/** Cuts a host off from the other hosts, also across a boot. Programs at the switch still reach it. */
export const isolate = (lab: Lab, host: string): Promise<Undo> => drop(lab, [`iifname ${host}`, `oifname ${host}`]);

/** Drops UDP between two hosts or routers in both directions: all of it, or that to these ports. */
export function dropUdp(lab: Lab, a: string | Nat, b: string | Nat, ports: readonly number[] = []): Promise<Undo> {
  const [one, other] = [a, b].map((side) => (typeof side === 'string' ? lab.address(side) : side.outerAddress));
  const udp = ports.length > 0 ? `udp dport { ${ports.join(', ')} }` : 'ip protocol udp';
  return drop(lab, [`ip saddr ${one} ip daddr ${other} ${udp}`, `ip saddr ${other} ip daddr ${one} ${udp}`]);
}

/** Makes a host's link an MTU black hole: larger packets are dropped, and so is ICMP. Its card keeps its MTU. */
export async function limitMtu(lab: Lab, host: string, mtu: number): Promise<Undo> {
  // With segmentation offload, the switch would see one large packet in place of those that a wire carries.
  for (const { name, init } of lab.hosts)
    if (init) await lab.must(name, ['ip', 'link', 'set', 'eth0', 'gso_max_segs', '1']);
  const packets = [`meta length > ${mtu}`, 'ip protocol icmp', 'icmpv6 type packet-too-big'];
  return drop(
    lab,
    packets.flatMap((packet) => [`iifname ${host} ${packet}`, `oifname ${host} ${packet}`]),
  );
}

export interface Distance {
  roundTripMs: number;
  /** In each direction. */
  lossPercent?: number;
}

/** Leads a host's link through wirefilter, which delays and loses frames. */
export const slowDown = (lab: Lab, host: string, distance: Distance): Promise<Undo> =>
  throughWire(lab, host, `wire${++faults}`, distance);

/**
 * Limits the rate at which a host sends, with a queue as in a modem. Returns a function that waits a moment, and tells
 * the bytes in it. The queue is behind wirefilter, since a kernel keeps short any queue that holds its own packets.
 */
export async function narrow(
  lab: Lab,
  host: string,
  { mbit, queueMs }: { mbit: number; queueMs: number },
): Promise<() => Promise<number>> {
  const wire = `wire${++faults}`;
  await throughWire(lab, host, wire, { roundTripMs: 2 });
  const script = `ip link add ${wire}-queue up type ifb
    tc qdisc add dev ${wire}-queue root tbf rate ${mbit}mbit burst 32k latency ${queueMs}ms
    tc qdisc add dev ${wire}-far ingress
    tc filter add dev ${wire}-far ingress u32 match u32 0 0 action mirred egress redirect dev ${wire}-queue`;
  await lab.atSwitch(['sh', '-ec', script]);
  const look = ['sh', '-ec', `sleep 0.1; tc -statistics -json qdisc show dev ${wire}-queue`];
  return async () => Number(/"backlog":(\d+)/.exec(await lab.atSwitch(look))?.[1]);
}

async function throughWire(
  lab: Lab,
  host: string,
  wire: string,
  { roundTripMs, lossPercent = 0 }: Distance,
): Promise<Undo> {
  const [near, far] = [`${wire}-near`, `${wire}-far`];
  // wirefilter ends with its standard input.
  const script = `exec </dev/null >"$1.log" 2>&1
    ip link add ${wire} up type bridge
    for tap in ${near} ${far}; do ip tuntap add $tap mode tap; ip link set $tap up; done
    ip link set ${near} master ${wire}
    vde_switch --daemon --hub --tap ${near} --sock "$1"
    setsid -f sh -c 'sleep infinity | wirefilter -v "$0:tap://${far}" -d ${roundTripMs / 2} -l ${lossPercent}' "$1"`;
  await lab.atSwitch(['sh', '-ec', script, 'sh', join(hostDir(lab.name, 'switch'), wire)]);
  await until('wirefilter runs', async () => (await lab.atSwitch(['ip', 'link', 'show', far])).includes('state UP'));
  const bridge = await lab.setBridge(host, wire);
  await lab.atSwitch(['ip', 'link', 'set', far, 'master', bridge]);
  return async () => {
    await lab.atSwitch(['ip', 'link', 'set', far, 'nomaster']);
    await lab.setBridge(host, bridge);
  };
}

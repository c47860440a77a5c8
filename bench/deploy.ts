import { availableParallelism, loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import type { Lab } from '../e2e/lab/lab.js';
import { Registry } from '../e2e/lab/registry.js';
import { containerdOn, usualSoftware } from '../e2e/lab/software.js';
import { trafficDuring } from '../e2e/lab/traffic.js';
import { withLab } from '../e2e/lab/with-lab.js';
import { Laptop, SERVICES } from '../e2e/scenarios/remote/laptop.js';
import { must } from '../lib/assert.js';
import { TICKS_PER_SECOND, useOf } from './use.js';

/*
 * Measures `swarm stack deploy --build` beside a registry: `npm run bench:deploy -- --size 300 --mbit 30`.
 *
 * A laptop deploys three services of one image to three nodes, by ssh over a slow link. The image has `--size` MB of
 * this machine's programs and libraries, in three layers. The registry runs on the manager's host, and gets the same
 * image by `docker push`, before all nodes pull it at once. Times begin at the end of the build. Exit code 1 if an aim is
 * missed. The machine must be idle. With SWARM_LAB_ENGINE=sid, all engines keep their images in containerd.
 */

const NODES = ['h1', 'h2', 'h3'];
const LAPTOP = 'h4';
const SHARES = [0.5, 0.35, 0.15];

const { values } = parseArgs({
  options: { size: { type: 'string', default: '300' }, mbit: { type: 'string', default: '30' } },
});
const [size, mbit] = [Number(values.size) * 1e6, Number(values.mbit)];

/** Returns a script for each layer, which takes its part of one long archive, in files of 100 kB. */
function fillings(): string[] {
  let start = 1;
  return SHARES.map((share) => {
    const [from, bytes] = [start, Math.round(size * share)];
    start += bytes;
    return `tar -c --sort=name -C /usr bin lib 2>/dev/null | tail -c +${from} | head -c ${bytes} | split -a 5 -b 100000`;
  });
}

async function formCluster(lab: Lab): Promise<void> {
  await Promise.all(NODES.map((host) => lab.startSwarmd(host)));
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1')]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  for (const host of NODES.slice(1)) await lab.swarm(host, ['join', '--token', token, `${lab.address('h1')}:2377`]);
}

/** Returns the bytes that the laptop has sent, and the seconds until all nodes have the image. Then they lose it again. */
async function byRegistry(lab: Lab, laptop: Laptop): Promise<{ bytes: number; seconds: number }> {
  const registry = await Registry.start(lab, 'h1', { login: false });
  const image = `${registry.addr}/shop:1`;
  await laptop.type(`printf 'FROM base\\nCOPY . /app' | docker build --quiet --tag ${image} --file - app`);
  let seconds = NaN;
  const traffic = await trafficDuring(lab, async () => {
    const since = Date.now();
    await laptop.type(`docker push ${image}`);
    await Promise.all(NODES.map((host) => lab.must(host, ['docker', 'pull', image])));
    seconds = (Date.now() - since) / 1000;
  });
  await Promise.all(NODES.map((host) => lab.must(host, ['docker', 'rmi', image])));
  await registry.stop();
  return { bytes: traffic(LAPTOP).sent, seconds };
}

/** Times are seconds since 1970. */
interface Deploy {
  bytes: number;
  began: number;
  ended: number;
  /** Returns when the last line of that kind was printed. */
  timeOf(line: RegExp): number;
}

async function deploy(lab: Lab, laptop: Laptop): Promise<Deploy> {
  const script = `set -o pipefail
    { echo began; swarm stack deploy --build 2>&1; echo ended; } | while read -r line; do echo "$EPOCHREALTIME $line"; done`;
  let said = '';
  const traffic = await trafficDuring(lab, async () => (said = await laptop.type(script)));
  const timeOf = (line: RegExp): number =>
    parseFloat(
      must(
        said.split('\n').findLast((one) => line.test(one)),
        `a line ${line} in\n${said}`,
      ),
    );
  return { bytes: traffic(LAPTOP).sent, began: timeOf(/ began$/), ended: timeOf(/ ended$/), timeOf };
}

/** Returns the engines' times of an event during a deploy. */
async function eventsOf(lab: Lab, hosts: string[], event: string, { began, ended }: Deploy): Promise<number[]> {
  const flags = [`--since=${began}`, `--until=${ended}`, `--filter=event=${event}`, '--format={{.TimeNano}}'];
  const lists = await Promise.all(hosts.map((host) => lab.must(host, ['docker', 'events', ...flags])));
  return lists.flatMap((list) => list.match(/\d+/g) ?? []).map((nanos) => Number(nanos) / 1e9);
}

type Row = [what: string, value: number, unit: string, aim?: number];

function processorTimes(lab: Lab): [of: string, seconds: number][] {
  const seconds = (hosts: string[], program: 'engine' | 'swarmd'): number =>
    hosts.reduce((sum, host) => sum + useOf(lab, host, program).ticks, 0) / TICKS_PER_SECOND;
  return [
    ["the laptop's engine", seconds([LAPTOP], 'engine')],
    ['all swarmd', seconds(NODES, 'swarmd')],
    ["the nodes' engines", seconds(NODES, 'engine')],
  ];
}

async function measure(lab: Lab): Promise<Row[]> {
  const laptop = await Laptop.at(lab, LAPTOP);
  await Promise.all([formCluster(lab), laptop.makeBase(fillings())]);
  // Packets as on a real link, so that the bytes include their headers.
  await laptop.type(
    `ip link set eth0 gso_max_segs 1; tc qdisc add dev eth0 root tbf rate ${mbit}mbit burst 256k latency 100ms`,
  );
  // The builder's last step is to give the image a name.
  const builtAt = async (one: Deploy): Promise<number> => Math.min(...(await eventsOf(lab, [LAPTOP], 'tag', one)));

  const registry = await byRegistry(lab, laptop);
  const unused = processorTimes(lab);
  const first = await deploy(lab, laptop);
  const used = processorTimes(lab).map(([of, seconds], i): Row => {
    return [`first deploy: processor time of ${of}`, seconds - (unused[i]?.[1] ?? 0), 's'];
  });
  const firstBuilt = await builtAt(first);
  await laptop.edit('2');
  const changed = await deploy(lab, laptop);
  const built = await builtAt(changed);
  const started = Math.min(...(await eventsOf(lab, NODES, 'start', changed)));
  const same = await deploy(lab, laptop);
  return [
    ['docker push: sent', registry.bytes / 1e6, 'MB'],
    ['docker push and pulls: until all nodes have it', registry.seconds, 's'],
    ['first deploy: sent', first.bytes / 1e6, 'MB', (1.2 * registry.bytes) / 1e6],
    ['first deploy: until the manager has it', first.timeOf(/ Sent /) - firstBuilt, 's'],
    ['first deploy: until all nodes have it', first.timeOf(/ Copied /) - firstBuilt, 's', registry.seconds],
    ...used,
    ['one changed line: sent', changed.bytes / 1e6, 'MB', 1],
    ['one changed line: until the manager has it', changed.timeOf(/ Sent /) - built, 's'],
    ['one changed line: until all nodes have it', changed.timeOf(/ Copied /) - built, 's'],
    ['one changed line: until the first task starts', started - built, 's', 3],
    ['nothing changed: sent', same.bytes / 1e6, 'MB'],
    ['nothing changed: the whole command', same.ended - same.began, 's', 3],
  ];
}

const engines = containerdOn(...NODES, LAPTOP);
const rows = await withLab({ name: `deploy-${process.pid}`, hosts: 4, engines }, measure);
console.log(`${SERVICES.length} services of one image of ${size / 1e6} MB, ${NODES.length} nodes, ${mbit} Mbit/s`);
for (const [what, value, unit, aim] of rows) {
  const isMissed = aim !== undefined && !(value <= aim);
  const verdict = aim === undefined ? '' : `at most ${aim.toFixed(2)}${isMissed ? ': MISSED' : ''}`;
  console.log(`${what.padEnd(54)}${value.toFixed(2).padStart(8)} ${unit.padEnd(4)}${verdict}`.trimEnd());
  if (isMissed) process.exitCode = 1;
}
console.log(`engine: ${usualSoftware().engine}, ${availableParallelism()} cores, load ${loadavg()[1]?.toFixed(1)}`);

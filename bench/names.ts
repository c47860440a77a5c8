import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Cluster } from '../e2e/scenarios/cluster.js';
import { addressIn, hostOf, HTTP } from '../e2e/scenarios/probe.js';
import { WatchedService, type Watcher } from '../e2e/scenarios/watchers.js';
import { must } from '../lib/assert.js';
import { getErrorMessage } from '../lib/errors.js';
import type { Task } from '../proto/types.js';

/*
 * Measures how soon a failed task disappears from the names and maps of all nodes:
 * `npm run bench:names -- --rounds 40`.
 *
 * Uses four lab hosts. Each has one task of a service, and a client that continuously resolves the service's name and
 * connects to it. A time starts just before a task is killed, or when its engine reports it as unhealthy. It ends with
 * the last answer of a name server that contains the task's address, or with the start of the last connection that
 * failed or was redirected late, on any node. Then a node is cut off, and returns after 30 s. Exit code 1 if a limit is
 * exceeded. The machine must be idle.
 */

const LIMITS = {
  'a task that was killed': 1_000,
  'a task that is unhealthy': 1_000,
  'a node that was cut off': 4_000,
  'a node that came back': 1_000,
};
type What = keyof typeof LIMITS;
const AWAY_MS = 30_000;

const times = new Map<What, number[]>();
const note = (what: What, ms: number): void => void times.getOrInsert(what, []).push(ms);

/** Measures until no name server returns `address`, and until the last failed connection was started. */
async function measure(what: What, web: WatchedService, since: number, address: string, who = web.watchers) {
  await web.forgotten(address, who);
  await Promise.all(who.map((each) => each.untilDecided(since + LIMITS[what])));
  const longest = Math.max(...who.map((each) => goneAt(each, since, address) - since));
  note(what, longest);
  if (longest <= LIMITS[what]) return;
  for (const { host, lines } of who) {
    const told = lines.filter((line) => line.told >= since);
    console.log(
      `${host}:\n${told.map(({ at, what: kind, value }) => `  ${at - since} ms: ${kind} ${value}`).join('\n')}`,
    );
  }
}

function goneAt(watcher: Watcher, since: number, address: string): number {
  const after = watcher.lines.filter(({ told, what }) => told >= since && what === 'names');
  const gone = must(
    after.find(({ value }) => !value.split(' ').includes(address)),
    'the end of its name',
  );
  return Math.max(gone.at, watcher.failures(since).at(-1)?.at ?? 0);
}

const containerOf = (task: Task): string => must(task.status.container_status, 'a container').container_id;

async function killed(cluster: Cluster, web: WatchedService, round: number): Promise<void> {
  const victim = must(cluster.running('web')[round % 4], 'a task');
  const address = await addressIn(cluster, victim, 'net');
  const since = Date.now();
  await cluster.lab.must(hostOf(cluster, victim), ['docker', 'kill', containerOf(victim)]);
  await measure('a task that was killed', web, since, address);
  await web.replaced(victim);
  await web.settled();
}

async function unhealthy(cluster: Cluster, web: WatchedService): Promise<void> {
  const victim = must(cluster.running('web')[0], 'a task');
  const [host, container] = [hostOf(cluster, victim), containerOf(victim)];
  const address = await addressIn(cluster, victim, 'net');
  const begun = Math.floor(Date.now() / 1000);
  const fail = ['wget', '-q', '-O', '/dev/null', `http://127.0.0.1:${HTTP}/health/fail`];
  await cluster.lab.must(host, ['docker', 'exec', container, ...fail]);
  await web.forgotten(address);
  // The engine's events show afterwards when it noticed, so this need not react quickly.
  const span = ['--since', String(begun), '--until', String(Math.ceil(Date.now() / 1000))];
  const filter = ['--filter', 'event=health_status: unhealthy', '--filter', `container=${container}`];
  const events = await cluster.lab.must(host, ['docker', 'events', ...span, ...filter, '--format', '{{.TimeNano}}']);
  await measure('a task that is unhealthy', web, Number(events.trim().split('\n')[0]) / 1e6, address);
  await web.replaced(victim);
  await web.settled();
}

async function cutOff(cluster: Cluster, web: WatchedService): Promise<void> {
  const victim = must(
    cluster.running('web').find((task) => hostOf(cluster, task) !== 'h1'),
    'a task that is not beside the manager',
  );
  const host = hostOf(cluster, victim);
  const address = await addressIn(cluster, victim, 'net');
  const others = web.watchers.filter((each) => each.host !== host);
  const alone = must(
    web.watchers.find((each) => each.host === host),
    'the client beside it',
  );
  const since = Date.now();
  await cluster.lab.cut(host);
  await measure('a node that was cut off', web, since, address, others);
  await cluster.until(
    'its task runs elsewhere',
    () => cluster.running('web').filter(({ node_id }) => node_id !== victim.node_id).length === 4,
  );
  await cluster.swarm('service', 'update', '--force', '--update-parallelism', '4', 'web');
  await web.settled(others);
  await sleep(Math.max(0, since + AWAY_MS - Date.now()));
  await cluster.lab.heal(host);
  const back = Date.now();
  await web.settled([alone]);
  const right = alone.lines.findLast(({ what }) => what === 'names');
  note('a node that came back', must(right, 'its names').at - back);
}

const { values } = parseArgs({ options: { rounds: { type: 'string', default: '40' } } });
const ends: (() => unknown)[] = [];
try {
  const cluster = await Cluster.up({ after: (end) => void ends.push(end as () => unknown) }, 4);
  const web = await WatchedService.create(cluster);
  ends.push(() => web.end());
  for (let round = 0; round < Number(values.rounds); round++) await killed(cluster, web, round);
  await unhealthy(cluster, web);
  await cutOff(cluster, web);
  for (const [what, all] of times) {
    const longest = Math.ceil(Math.max(...all));
    console.log(`${what}: at most ${longest} ms, of ${all.length} (limit ${LIMITS[what]})`);
    if (longest > LIMITS[what]) process.exitCode = 1;
  }
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
} finally {
  for (const end of ends.reverse()) await end();
}

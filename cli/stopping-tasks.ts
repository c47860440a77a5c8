/** Shows which tasks `swarm leave` is waiting for. */
import { json } from 'node:stream/consumers';
import { isOfTask } from '../engine/own-containers.js';
import { millisToNanos, sleep, type Millis } from '../lib/clock.js';
import type { Query } from '../engine/client.js';
import { swarmError } from '../lib/errors.js';
import { formatDuration } from '../lib/units.js';
import type { App } from './app.js';
import { unary } from './call.js';
import { dockerClient } from './containers/engine.js';
import { someOf } from '../lib/some-of.js';

const LOOK_MS: Millis = 5_000;
const NODE_LABEL = 'com.docker.swarm.node.id';

interface StoppingTask {
  /** The task's name, which is also the name of its container. */
  name: string;
  grace: Millis;
}

/**
 * Prints the tasks that still run on this host whenever they change, until `signal` is aborted. Throws OUTCOME_UNKNOWN
 * after `timeout` plus their longest grace period.
 */
export async function followStoppingTasks(app: App, timeout: Millis, signal: AbortSignal): Promise<never> {
  const { io } = app;
  const startedAt = io.clock.monotonic();
  let longest: Millis = 0;
  let shown = '';
  while (io.clock.monotonic() - startedAt < timeout + longest) {
    await sleep(io.clock, LOOK_MS, signal);
    // Ignore errors, such as for a container that has just been removed: the node leaves anyway.
    const tasks = await runningTasks(app, signal).catch(() => []);
    const line = lineAbout(tasks);
    if (tasks.length === 0 || line === shown) continue;
    longest = Math.max(longest, ...tasks.map(({ grace }) => grace));
    io.err((shown = line));
  }
  throw swarmError('OUTCOME_UNKNOWN', { why: 'swarmd has not answered in time', command: 'swarm info' });
}

function lineAbout(tasks: readonly StoppingTask[]): string {
  const named = tasks
    .toSorted((a, b) => b.grace - a.grace || a.name.localeCompare(b.name))
    .map(({ name, grace }) => `${name} (grace period ${formatDuration(millisToNanos(grace))})`);
  return `Waiting for ${someOf(named)} to stop. "docker kill NAME" ends a task at once.\n`;
}

async function runningTasks({ endpoint, local }: App, signal: AbortSignal): Promise<StoppingTask[]> {
  const engine = dockerClient(endpoint, { timeout: LOOK_MS, keepAlive: false });
  const get = async <Answer>(path: string, query: Query = {}): Promise<Answer> =>
    (await json(await engine.stream('GET', path, { query, signal }))) as Answer;
  const { node_id: id } = await unary(local, 'GetStatus', {});
  const label = id === '' ? NODE_LABEL : `${NODE_LABEL}=${id}`; // a locked manager reports no node id
  const containers = await get<{ Id: string }[]>('/containers/json', { filters: { label: [label] } });
  const tasks: StoppingTask[] = [];
  for (const { Id } of containers) {
    const { Name, Config } = await get<Inspected>(`/containers/${Id}/json`);
    const name = Name.slice(1);
    if (isOfTask({ name, labels: Config.Labels })) tasks.push({ name, grace: (Config.StopTimeout ?? 0) * 1000 });
  }
  return tasks;
}

interface Inspected {
  /** Begins with a slash. */
  Name: string;
  /** `StopTimeout` is in seconds. */
  Config: { Labels: Record<string, string>; StopTimeout?: number };
}

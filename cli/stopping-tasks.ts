/** Shows which tasks `swarm leave` is waiting for. */
import { json } from 'node:stream/consumers';
import { isTaskContainer } from '../engine/own-containers.js';
import { millisToNanos, sleep, type Millis } from '../lib/clock.js';
import type { UrlQuery } from '../engine/client.js';
import { swarmError } from '../lib/errors.js';
import { formatDuration } from '../lib/units.js';
import type { App } from './app.js';
import { callUnary } from './call.js';
import { createDockerClient } from './containers/engine.js';
import { formatShortList } from '../lib/short-list.js';

const POLL_INTERVAL_MS: Millis = 5_000;
const NODE_LABEL = 'com.docker.swarm.node.id';

interface StoppingTask {
  /** The task's name, which is also the name of its container. */
  name: string;
  grace: Millis;
}

/**
 * Prints the list of tasks that still run on this host, and again whenever the list changes, until `signal` is aborted.
 * Throws OUTCOME_UNKNOWN after `timeout` plus their longest grace period.
 */
export async function followStoppingTasks(app: App, timeout: Millis, signal: AbortSignal): Promise<never> {
  const { io } = app;
  const startedAt = io.clock.monotonic();
  let longestGrace: Millis = 0;
  let lastLine = '';
  while (io.clock.monotonic() - startedAt < timeout + longestGrace) {
    await sleep(io.clock, POLL_INTERVAL_MS, signal);
    // Ignore errors, such as for a container that has just been removed: the node leaves anyway.
    const tasks = await listRunningTasks(app, signal).catch(() => []);
    const line = formatWaitingLine(tasks);
    if (tasks.length === 0 || line === lastLine) continue;
    longestGrace = Math.max(longestGrace, ...tasks.map(({ grace }) => grace));
    io.err((lastLine = line));
  }
  throw swarmError('OUTCOME_UNKNOWN', { why: 'swarmd has not answered in time', command: 'swarm info' });
}

function formatWaitingLine(tasks: readonly StoppingTask[]): string {
  const descriptions = tasks
    .toSorted((a, b) => b.grace - a.grace || a.name.localeCompare(b.name))
    .map(({ name, grace }) => `${name} (grace period ${formatDuration(millisToNanos(grace))})`);
  return `Waiting for ${formatShortList(descriptions)} to stop. "docker kill NAME" ends a task at once.\n`;
}

async function listRunningTasks({ endpoint, local }: App, signal: AbortSignal): Promise<StoppingTask[]> {
  const engine = createDockerClient(endpoint, { timeout: POLL_INTERVAL_MS, keepAlive: false });
  const get = async <Body>(path: string, query: UrlQuery = {}): Promise<Body> =>
    (await json(await engine.stream('GET', path, { query, signal }))) as Body;
  const { node_id: id } = await callUnary(local, 'GetStatus', {});
  const label = id === '' ? NODE_LABEL : `${NODE_LABEL}=${id}`; // a locked manager reports no node id
  const containers = await get<{ Id: string }[]>('/containers/json', { filters: { label: [label] } });
  const tasks: StoppingTask[] = [];
  for (const { Id } of containers) {
    const { Name, Config } = await get<ContainerInspectResponse>(`/containers/${Id}/json`);
    const name = Name.slice(1);
    if (isTaskContainer({ name, labels: Config.Labels })) tasks.push({ name, grace: (Config.StopTimeout ?? 0) * 1000 });
  }
  return tasks;
}

interface ContainerInspectResponse {
  /** Begins with a slash. */
  Name: string;
  /** `StopTimeout` is in seconds. */
  Config: { Labels: Record<string, string>; StopTimeout?: number };
}

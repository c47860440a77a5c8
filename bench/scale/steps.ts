/** What happens to the cluster of a case, in this order. The last mark of a step is its time. */
import { MANAGERS } from '../../e2e/fleet/managers.js';
import { limitProcessor } from '../../e2e/lab/cgroups.js';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { hasCode } from '../../lib/errors.js';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import { unary } from '../../proto/rpc/client.js';
import type { Network, Task } from '../../proto/types.js';
import { unless, type Cluster } from './cluster.js';
import { get } from './get.js';
import { sum } from './nodes.js';
import { differences } from './records.js';
import type { Stopwatch } from './stopwatch.js';
import { networkName, networksFor, REPLICAS, serviceName, serviceSpec } from './workload.js';

export interface Step {
  name: string;
  /** The step that `--steps` selects it with, if that is another. */
  partOf?: string;
  /** For how long the cluster is watched after it, for false verdicts. */
  watch: Millis;
  /** Whether `--limit` applies to it. */
  isLimited?: boolean;
  run: (cluster: Cluster, stopwatch: Stopwatch, signal: AbortSignal) => Promise<void>;
}

/** Longer than a new leader waits for the nodes. */
const AFTER_ELECTION: Millis = 20_000;
/** Includes the last round of records, which may follow a rest of 5 s (manager/cluster/sessions/delivery-scheduler.ts). */
const AFTER_RECORDS: Millis = 7_000;
const BRIEFLY: Millis = 3_000;
const CALLS_AT_ONCE = 8;
const AIMS = { create: 30_000, sessionsBack: 5_000 };

export const STEPS: readonly Step[] = [
  { name: 'join', watch: 0, run: join },
  { name: 'create', watch: AFTER_RECORDS, run: create },
  { name: 'rest', watch: 10_000, run: () => Promise.resolve() },
  { name: 'network', watch: BRIEFLY, run: createUnusedNetwork },
  { name: 'tasks', watch: BRIEFLY, run: getTasks },
  { name: 'kill', watch: AFTER_ELECTION, isLimited: true, run: killLeader },
  { name: 'return', partOf: 'kill', watch: BRIEFLY, run: startKilled },
  { name: 'lose', watch: AFTER_RECORDS, run: loseTenth },
  { name: 'update', watch: AFTER_RECORDS, run: update },
  { name: 'records', watch: 0, run: checkRecords },
];

/** `names`: as in `--steps`. All steps need `join`, and those after it need `create`. */
export function stepsOf(names: readonly string[]): Step[] {
  const known = STEPS.filter(({ partOf }) => !partOf).map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`"${unknown}" is no step: choose from ${known.join(', ')}`);
  const wanted = [...names, 'join', ...(names.some((name) => name !== 'join') ? ['create'] : [])];
  return STEPS.filter(({ name, partOf = name }) => wanted.includes(partOf));
}

async function join(cluster: Cluster, stopwatch: Stopwatch): Promise<void> {
  const { lab, nodes, probes, size } = cluster;
  // All processes at once would leave the leader no core to sign their certificates in time.
  for await (const begun of nodes.launch(probes.flag)) await stopwatch.until(() => cluster.lacksSessions(begun));
  stopwatch.mark('all have a session');
  await nodes.ask('sample');
  if (size.cores !== undefined) for (const host of MANAGERS) limitProcessor(lab.name, host, size.cores);
}

async function create(cluster: Cluster, stopwatch: Stopwatch, signal: AbortSignal): Promise<void> {
  const { services, hasData } = cluster.size;
  const specs = Array.from({ length: services }, (_, index) => serviceSpec(index, { hasData }));
  const createAll = async (count: number, what: string, one: (index: number) => Promise<void>): Promise<void> => {
    const queue = Array.from({ length: count }).keys();
    let done = 0;
    const lane = async (): Promise<void> => {
      for (const index of queue) {
        signal.throwIfAborted();
        await one(index);
        done++;
      }
    };
    const lacking = (): string[] => unless(done, count, `${what} are created`);
    await Promise.all([...Array.from({ length: CALLS_AT_ONCE }, lane), stopwatch.until(lacking, 10)]);
    stopwatch.mark(`${what} created`);
  };
  cluster.tasks = sum(specs.map(({ mode }) => Number(mode?.replicated?.replicas)));
  await createAll(networksFor(services), 'networks', (index) => createNetwork(cluster, networkName(index)));
  await createAll(services, 'services', (index) =>
    createOnce(cluster, serviceName(index), (control) =>
      unary(control, 'CreateService', { spec: must(specs[index], 'a service') }),
    ),
  );
  await untilAllRun(cluster, stopwatch, AIMS.create);
}

async function createUnusedNetwork(cluster: Cluster, stopwatch: Stopwatch): Promise<void> {
  await createNetwork(cluster, 'unused');
  stopwatch.mark('created');
}

async function getTasks({ managers, tasks }: Cluster, stopwatch: Stopwatch, signal: AbortSignal): Promise<void> {
  const body = await get(managers.dockerSocketOfLeader, '/tasks', signal);
  stopwatch.mark(`${(body.length / 1e6).toFixed(1)} MB read`);
  const { length } = JSON.parse(body.toString()) as unknown[];
  if (length < tasks) throw new Error(`GET /tasks has only ${length} of ${tasks} tasks`);
}

async function killLeader(cluster: Cluster, stopwatch: Stopwatch): Promise<void> {
  cluster.managers.kill(cluster.managers.leader);
  const secret = { spec: { name: 'after-the-kill', data: Buffer.from('x') } };
  const written = createOnce(cluster, secret.spec.name, (control) => unary(control, 'CreateSecret', secret));
  await Promise.all([
    written.then(() => stopwatch.mark('a write succeeds')),
    stopwatch.until(() => cluster.lacksSessions()).then(() => stopwatch.mark('all sessions back', AIMS.sessionsBack)),
  ]);
}

async function startKilled({ managers }: Cluster, stopwatch: Stopwatch): Promise<void> {
  const host = must(managers.killed[0], 'a killed manager');
  await managers.start(host);
  // A manager answers only when its own store has caught up.
  const lacking = async (): Promise<string[]> => {
    const { status } = await managers.call(`ask ${host}`, () =>
      unary(managers.control(host), 'GetNode', { ref: host }),
    );
    return status?.state === 'ready' ? [] : [`${host} is not ready`];
  };
  await stopwatch.until(lacking);
  stopwatch.mark(`${host} has caught up`);
}

async function loseTenth(cluster: Cluster, stopwatch: Stopwatch): Promise<void> {
  await cluster.nodes.loseTenth();
  await untilAllRun(cluster, stopwatch);
}

async function update(cluster: Cluster, stopwatch: Stopwatch): Promise<void> {
  const { managers, slots } = cluster;
  const ref = serviceName(0);
  for (let slot = 1; slot <= REPLICAS; slot++) slots.expectUpdate(`${ref}.${slot}`);
  await managers.call(`update ${ref}`, async (control) => {
    const { version } = await unary(control, 'GetService', { ref });
    await unary(control, 'UpdateService', { ref, version: version?.index ?? 0, spec: serviceSpec(0, { version: 2 }) });
  });
  await stopwatch.until(async () => {
    const { update_status } = await managers.call(`read ${ref}`, (control) => unary(control, 'GetService', { ref }));
    return update_status?.state === 'completed' ? [] : [`the update says "${update_status?.message ?? ''}"`];
  });
  stopwatch.mark('completed');
}

async function checkRecords({ managers, nodes, size }: Cluster, stopwatch: Stopwatch): Promise<void> {
  const ingress = (await managers.list<Network>('ListNetworks')).find(({ spec }) => spec.ingress);
  const mesh = { ingressId: must(ingress, 'the ingress network').id, ports: networksFor(size.services) };
  const compare = async (): Promise<string[]> => {
    const tasks = await managers.list<Task>('ListTasks');
    const testimonies = (await nodes.ask('testify')).flat();
    const found = differences(testimonies, { ...mesh, tasks });
    if (found.length === 0) stopwatch.mark(`right on all witnesses (${testimonies.length})`);
    return found.length > 3 ? [...found.slice(0, 3), `and ${found.length - 3} more differences`] : found;
  };
  await stopwatch.until(compare, BRIEFLY);
}

async function untilAllRun(cluster: Cluster, stopwatch: Stopwatch, aim?: Millis): Promise<void> {
  await stopwatch.until(async () => ((await cluster.lacksTasks()).length > 0 ? cluster.lacksAnything() : []));
  stopwatch.mark('all run');
  await stopwatch.until(() => cluster.lacksStatuses());
  stopwatch.mark('all stored as running', aim);
}

const createNetwork = (cluster: Cluster, name: string): Promise<void> =>
  createOnce(cluster, name, (control) => unary(control, 'CreateNetwork', { spec: { name } }));

/** An earlier attempt may have succeeded, although its answer was lost. */
async function createOnce(
  { managers }: Cluster,
  name: string,
  create: (control: ControlClient) => Promise<object>,
): Promise<void> {
  await managers.call(`create ${name}`, (control) =>
    create(control).catch((error: unknown) => {
      if (!hasCode(error, 'NAME_CONFLICT')) throw error;
    }),
  );
}

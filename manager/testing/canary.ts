/** For tests of canaries: a service `web` whose image identifies its versions, in a cluster that keeps revisions. */
import { MINUTE, type Millis } from '../../lib/clock.js';
import { getCanaryPhase, isTaskUp } from '../../model/service/canary.js';
import type { CanaryInput } from '../../proto/gen/swarm/v1/Canary.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { Task } from '../../proto/types.js';
import { isServing } from '../cluster/sessions/networks/records.js';
import { planPromotion } from '../services/requests/promotion.js';
import { World } from './orchestrator.js';

export const BLUE_GREEN = { tasks: 0, traffic: 0 };

/** Version v1 has run well. */
export async function canaryWorld(
  replicas: number,
  canary: CanaryInput,
  more: ServiceSpecInput = {},
  seed = 1,
): Promise<World> {
  const w = new World(seed);
  await w.createCluster();
  for (const id of ['n1', 'n2', 'n3']) await w.addNode(id);
  if (more.routes) await w.addNetwork('ingress');
  const task_template = { container_spec: { image: 'v1' } };
  await w.addService('web', { mode: { replicated: { replicas } }, task_template, canary, ...more });
  await w.settle();
  await w.clock.advance(MINUTE);
  return w;
}

/** Decides and works until nothing changes at this time. */
export async function rest(w: World): Promise<void> {
  for (let round = 0; round < 500; round++) if (!(await w.decide()).changed && !(await w.work())) return;
  throw new Error('still not quiet');
}

/** Lets exactly this much time pass, with every decision that is due in it. */
export async function pass(w: World, time: Millis): Promise<void> {
  const end = w.clock.now() + time;
  for (await rest(w); w.clock.now() < end; await rest(w))
    await w.clock.advance(Math.min((await w.decide()).wakeAt ?? end, end) - w.clock.now());
}

export function promote(w: World, version = w.service('web').version.index): Promise<void> {
  return w.write(planPromotion({ view: w.store.view, now: w.clock.now() }, { ref: 'web', version }));
}

export const imageOf = (task: Task): string => task.spec.container_spec.image;
export const phaseOf = (w: World) => getCanaryPhase(w.service('web'));
export const canariesOf = (w: World): Task[] => w.wanted('web').filter((task) => task.canary);
export const stableOf = (w: World): Task[] => w.wanted('web').filter((task) => !task.canary);

/** Returns the images of the tasks that run, such as "v1 v1 v2*". A star marks a canary. */
export const picture = (w: World): string =>
  w
    .wanted('web')
    .filter(isTaskUp)
    .map((task) => `${imageOf(task)}${task.canary ? '*' : ''}`)
    .sort()
    .join(' ');

/** Returns the images of the tasks that get connections. */
export const served = (w: World): string =>
  w
    .tasks('web')
    .filter((task) => isServing(task, w.store.view))
    .map(imageOf)
    .sort()
    .join(' ');

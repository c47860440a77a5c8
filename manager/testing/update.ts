/** For tests of updates: a service `web` whose image identifies its versions. */
import type { UpdateConfigInput } from '../../proto/gen/swarm/v1/UpdateConfig.js';
import { World } from './orchestrator.js';

export async function world(
  replicas: number,
  update_config?: UpdateConfigInput,
  rollback_config?: UpdateConfigInput,
): Promise<World> {
  const w = new World();
  for (let i = 1; i <= 3; i++) await w.addNode(`n${i}`);
  await w.addService('web', {
    mode: { replicated: { replicas } },
    task_template: { container_spec: { image: 'v1' } },
    ...(update_config && { update_config }),
    ...(rollback_config && { rollback_config }),
  });
  await w.settle();
  return w;
}
export const setImage = (w: World, image: string): Promise<void> =>
  w.setService('web', { task_template: { container_spec: { image } } });
export const images = (w: World): string[] =>
  w
    .wanted('web')
    .map((task) => task.spec.container_spec.image)
    .sort();
export const runningOf = (w: World, image: string): number =>
  w
    .tasks('web')
    .filter(
      (t) => t.status.state === 'running' && t.desired_state === 'running' && t.spec.container_spec.image === image,
    ).length;
export const state = (w: World): string | undefined => w.service('web').update_status?.state;
export const failsOn = (w: World, image: string): void => {
  w.fails = (task) => task.spec.container_spec.image === image;
};

/** Decides until nothing changes at this time. */
export async function decideAll(w: World): Promise<void> {
  while ((await w.decide()).changed);
}

/**
 * Continues until the present successors are prepared, and their old tasks were told to stop if the update order
 * requires it.
 */
export async function prepare(w: World): Promise<void> {
  await decideAll(w);
  for (let step = 0; step < 3; step++) {
    await w.work(); // assigned, preparing, ready
    await decideAll(w);
  }
}

/** Ends each running task of the image by itself. */
export async function endSoon(w: World, image: string, state: 'complete' | 'failed' = 'complete'): Promise<void> {
  for (const task of w.wanted('web'))
    if (task.spec.container_spec.image === image && task.status.state === 'running') await w.report(task, state);
}
/** Runs for `rounds` half seconds. Each task that starts is reported as running before it ends. */
export async function live(w: World, image: string, rounds = 60): Promise<void> {
  for (let i = 0; i < rounds; i++) {
    await decideAll(w);
    await w.work();
    await decideAll(w);
    await w.clock.advance(500);
    await endSoon(w, image);
  }
}

/** Keeps a cluster changing at a steady rate: it adds a task to one service after the other, and takes it away again. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ControlClient } from '../../proto/gen/swarm/v1/Control.js';
import type { WatchEvent } from '../../proto/gen/swarm/v1/WatchEvent.js';
import { asStoredService } from '../../proto/objects.js';
import { unary } from '../../proto/rpc/client.js';

/** Time for the effects of a request to arrive, before they are counted. */
const STEP_MS = 10;

/** Returns the number of changes of services and tasks so far, as a watch reports them. */
export type Changes = () => number;

/** Runs `work` during `rate` changes per second. Afterwards, all services have their former size. */
export async function withChurn<T>(
  control: ControlClient,
  rate: number,
  work: (changes: Changes) => Promise<T>,
): Promise<T> {
  const ids = await workersOf(control);
  const watch = control.Watch({ service_ids: [], nodes: true });
  let changes = 0;
  let isOver = false;
  const churn = async (): Promise<void> => {
    const since = performance.now();
    const isAhead = (): boolean => changes > (rate * (performance.now() - since)) / 1000;
    while (!isOver) {
      for (const [id, by] of [1, -1].flatMap((by) => ids.map((id) => [id, by] as const))) {
        do await sleep(STEP_MS);
        while (!isOver && isAhead());
        await scale(control, id, by);
      }
    }
  };
  try {
    await new Promise<void>((resolve, reject) => {
      watch.on('error', reject).on('data', ({ synced }: WatchEvent) => {
        changes = synced ? 0 : changes + 1;
        if (synced) resolve();
      });
    });
    const [result] = await Promise.all([work(() => changes).finally(() => (isOver = true)), churn()]);
    return result;
  } finally {
    watch.cancel();
  }
}

async function workersOf(control: ControlClient): Promise<string[]> {
  const { services } = await unary(control, 'ListServices', {});
  const workers = services
    .map(({ service }) => asStoredService(service))
    .filter(({ spec }) => spec.name.endsWith('_worker'));
  if (workers.length === 0) throw new Error('this is not the cluster of "npm run fleet"');
  return workers.map(({ id }) => id);
}

async function scale(control: ControlClient, ref: string, by: number): Promise<void> {
  const { version, spec } = asStoredService(await unary(control, 'GetService', { ref }));
  const mode = { replicated: { replicas: (spec.mode?.replicated?.replicas ?? 0) + by } };
  await unary(control, 'UpdateService', { ref, version: version.index, spec: { ...spec, mode } });
}

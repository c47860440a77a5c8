/** Observes the starts of containers by the engines' events, since polling would slow the engines down. */
import { EngineApi } from '../../e2e/lab/engine-api.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { EngineClient } from '../../engine/client.js';
import { readJsonLines } from '../../engine/streams/lines.js';

const PATIENCE_MS = 120_000;

/**
 * Runs `act`, and waits until `count` containers have started on the hosts. Returns the milliseconds from just before
 * `act` to each `StartedAt`, in ascending order. Throws if one of these containers no longer runs.
 */
export async function timeStarts(
  lab: Lab,
  hosts: readonly string[],
  count: number,
  act: () => Promise<unknown>,
): Promise<number[]> {
  const query = { filters: { type: ['container'], event: ['start'] } };
  const subscribe = async (host: string) => {
    const client = new EngineClient(`unix://${lab.engineSocket(host)}`, { keepAlive: false });
    return { engine: new EngineApi(lab.engineSocket(host)), events: await client.stream('GET', '/events', { query }) };
  };
  const subscriptions = await Promise.all(hosts.map(subscribe));
  const started: { engine: EngineApi; id: string }[] = [];
  const late = AbortSignal.timeout(PATIENCE_MS);
  const allStarted = new Promise<void>((resolve, reject) => {
    late.onabort = () => reject(new Error(`${started.length} of ${count} containers started on ${hosts.join()}`));
    const follow = async ({ engine, events }: (typeof subscriptions)[number]): Promise<void> => {
      for await (const event of readJsonLines(events))
        if (started.push({ engine, id: (event as { Actor: { ID: string } }).Actor.ID }) === count) resolve();
    };
    for (const subscription of subscriptions) follow(subscription).catch(reject);
  });
  const since = Date.now();
  try {
    await Promise.all([act(), allStarted]);
  } finally {
    for (const { events } of subscriptions) events.destroy();
  }
  const inspected = await Promise.all(started.map(({ engine, id }) => engine.getContainer(id).inspect()));
  if (!inspected.every(({ State }) => State.Running)) throw new Error(`a new container on ${hosts.join()} has ended`);
  return inspected.map(({ State }) => Date.parse(State.StartedAt) - since).sort((a, b) => a - b);
}

/** An engine as one daemon sees it. Calls, answers and events wait for whichever of the two processes is suspended. */
import type { DiskEngine } from './engine.js';
import type { Process } from './process.js';

type Method = (...parameters: unknown[]) => unknown;

/** Their functions are listeners. Those of other methods are filters, or only report progress. */
const SUBSCRIPTIONS: readonly PropertyKey[] = ['watchEvents', 'watchNetworks'];

export function createEngineClient(engine: DiskEngine, process: Process): DiskEngine {
  const { loop } = engine;
  const deferListener = (parameter: unknown): unknown =>
    typeof parameter === 'function'
      ? (event: unknown) => loop.handle(() => process.handle(() => (parameter as Method)(event)))
      : parameter;
  const client = new Proxy(engine, {
    get: (_, key) => {
      const member: unknown = Reflect.get(engine, key);
      if (typeof member !== 'function') return member;
      return (...parameters: unknown[]) => {
        const call = (): unknown =>
          (member as Method).apply(engine, SUBSCRIPTIONS.includes(key) ? parameters.map(deferListener) : parameters);
        // Logs are a generator, which does nothing until it is read.
        if (key === 'logs') return call();
        return loop.receive(new Promise((resolve) => loop.handle(() => resolve(call()))));
      };
    },
  });
  return process.reach(client);
}

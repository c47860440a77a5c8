import test, { after, type TestContext } from 'node:test';
import { Cluster } from './cluster.js';

type Story = (name: string, tell: (cluster: Cluster, t: TestContext) => Promise<void>) => void;

/**
 * Returns a function that defines tests which share a cluster, but do not build on each other. Each finds it without
 * services, and leaves its nodes ready and active for the next. After a failure, the next test gets a new cluster.
 */
export function stories(hosts: number): Story {
  const cleanUps: (() => unknown)[] = [];
  const owner = { after: (cleanUp?: (...args: never[]) => unknown) => void (cleanUp && cleanUps.push(cleanUp)) };
  let shared: Cluster | undefined;
  const down = async (): Promise<void> => {
    for (const cleanUp of cleanUps.splice(0)) await cleanUp();
  };
  after(down);
  return (name, tell) =>
    void test(name, async (t) => {
      const used = shared;
      shared = undefined;
      await (used ? used.clear() : down());
      const cluster = used ?? (await Cluster.up(owner, hosts));
      await tell(cluster, t);
      shared = cluster;
    });
}

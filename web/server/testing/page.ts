/** For tests: the page's calls against whole daemons in this process, whose engines are in memory. */
import type { TestContext } from 'node:test';
import { connectControl } from '../../../cli/clients.js';
import { endpointAt } from '../../../cli/testing/endpoint.js';
import { createClusterClient } from '../../../cli/cluster-client.js';
import { EngineClient } from '../../../engine/client.js';
import { SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SystemRandom } from '../../../lib/random.js';
import { Host } from '../../../node/testing/hosts.js';
import type { Role } from '../../protocol/messages.js';
import type { WebUiBackend } from '../backend.js';
import { TabRegistry } from '../tabs.js';
import { socketPair, TestTab } from './tab.js';

/** Reaches the host's manager as `swarm ui` does. */
export function backendOn(t: TestContext, host: Host): WebUiBackend {
  const surroundings = { clock: new SystemClock(), random: new SystemRandom() };
  const io = { ...surroundings, env: { SWARM_AUTHOR: 'ana' }, err: () => undefined };
  const control = connectControl(endpointAt(`unix://${host.socket}`), io);
  t.after(() => control.close());
  const docker = new EngineClient(`unix://${host.dockerSocket}`, { keepAlive: false });
  return { ...surroundings, cluster: createClusterClient(control), docker, log: silentLog };
}

/** Returns a function that opens a tab of the user "ana". */
export function tabsOn(t: TestContext, backend: WebUiBackend): (role?: Role) => Promise<TestTab> {
  const tabs = new TabRegistry(backend, { host: 'h1', version: 'test', build: 'test' });
  t.after(() => tabs.close());
  return async (role = 'admin') => {
    const { client, server } = await socketPair();
    const tab = new TestTab(client);
    tabs.serve(server, { id: 'test', name: 'ana', role, stacks: role === 'deploy' ? ['shop'] : [], shared: [] });
    return tab;
  };
}

/** Starts a cluster of one manager. More hosts can join it with `Host.joinAs`. */
export async function testPage(t: TestContext) {
  const host = await (await Host.make(t)).start();
  await host.init();
  const backend = backendOn(t, host);
  return { host, backend, openTab: tabsOn(t, backend) };
}

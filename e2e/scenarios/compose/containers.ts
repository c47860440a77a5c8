/** Asks the engines where a service runs. */
import { must } from '../../../lib/assert.js';
import type { Lab } from '../../lab/lab.js';
import { until } from '../../lab/run.js';

export interface RunningContainer {
  host: string;
  id: string;
}

export async function containersOf(lab: Lab, hosts: readonly string[], service: string): Promise<RunningContainer[]> {
  const list = ['docker', 'ps', '--quiet', '--filter', `label=com.docker.swarm.service.name=${service}`];
  const on = async (host: string): Promise<RunningContainer[]> =>
    (await lab.must(host, list)).split('\n').flatMap((id) => (id === '' ? [] : { host, id }));
  return (await Promise.all(hosts.map(on))).flat();
}

/** Waits until the hosts run exactly one container of the service. */
export async function containerOf(lab: Lab, hosts: readonly string[], service: string): Promise<RunningContainer> {
  let found: RunningContainer[] = [];
  await until(`${service} runs once on ${hosts.join(' or ')}`, async () => {
    found = await containersOf(lab, hosts, service);
    return found.length === 1;
  });
  return must(found[0], 'a container');
}

export const runIn = (lab: Lab, { host, id }: RunningContainer, script: string): Promise<string> =>
  lab.must(host, ['docker', 'exec', id, 'sh', '-ec', script]);

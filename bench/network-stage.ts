/** The nodes and containers between which the network benchmarks send traffic. */
import type { Lab } from '../e2e/lab/lab.js';
import { CHECKOUT } from '../e2e/lab/programs.js';

export const program = (name: string): string[] => [process.execPath, `${CHECKOUT}/dist/bench/${name}.js`];

/** Makes h1 and h2 a swarm with the network `front`. */
export async function formPair(lab: Lab, encryption: 'off' | 'required'): Promise<void> {
  await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
  await lab.swarm('h1', ['init', '--advertise-addr', lab.address('h1'), '--encryption', encryption]);
  const token = (await lab.swarm('h1', ['join-token', '-q', 'worker'])).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await lab.swarm('h1', ['network', 'create', '--driver', 'overlay', 'front']);
}

export async function containerOf(lab: Lab, host: string, service: string): Promise<string> {
  const filter = `label=com.docker.swarm.service.name=${service}`;
  return (await lab.must(host, ['docker', 'ps', '--quiet', '--filter', filter])).trim();
}
export async function insideOf(lab: Lab, host: string, container: string): Promise<string[]> {
  const pid = (await lab.must(host, ['docker', 'inspect', '--format', '{{.State.Pid}}', container])).trim();
  return ['nsenter', '--target', pid, '--net', '--'];
}

/** Returns a container's address in `front`. */
export async function addressIn(lab: Lab, host: string, container: string): Promise<string> {
  const find = '{{(index .NetworkSettings.Networks "front").IPAddress}}';
  return (await lab.must(host, ['docker', 'inspect', '--format', find, container])).trim();
}

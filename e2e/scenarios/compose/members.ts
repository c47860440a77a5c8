/** Three members on h1 to h3, each of which is healthy only if it reaches the next. Their names have dots, as Wazuh's. */
import assert from 'node:assert/strict';
import type { Cluster } from '../cluster.js';

const MEMBERS = [1, 2, 3];
const SERVER = 'mkdir /www; hostname > /www/index.html; exec httpd -f -h /www';

function deploy(cluster: Cluster, stack: string, getName: (member: number) => string) {
  const define = (member: number): object => ({
    image: 'busybox',
    init: true,
    hostname: `m${member}`,
    command: ['sh', '-c', SERVER],
    healthcheck: { test: `wget -qO- http://${getName((member % 3) + 1)}/`, interval: '1s', start_period: '10m' },
    deploy: { placement: { constraints: [`node.hostname==h${member}`] } },
  });
  const services = Object.fromEntries(MEMBERS.map((member) => [`ring.node${member}`, define(member)]));
  const argv = ['swarm', 'stack', 'deploy', '--resolve-image', 'never', '-c', '-', stack];
  return cluster.lab.exec('h1', argv, { input: JSON.stringify({ services }) });
}

export async function checkMembersMeet(cluster: Cluster): Promise<void> {
  const byService = (member: number): string => `ring.node${member}`;
  const first = await deploy(cluster, 'a', byService);
  assert.equal(first.code, 0, first.stderr);

  const { code, stderr } = await deploy(cluster, 'b', (member) => `m${member}`);
  assert.equal(code, 0, stderr);
  assert.equal(await cluster.swarm('exec', 'b_ring.node1.1', 'wget', '-qO-', 'http://b_ring.node3/'), 'm3\n');
  assert.equal(await cluster.swarm('run', 'b_ring.node2.1', 'wget', '-qO-', 'http://ring.node1/'), 'm1\n');
  await cluster.swarm('service', 'logs', 'b_ring.node2.1');
  await cluster.swarm('stack', 'rm', 'a', 'b');
}

// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { loadImage } from '../../images/load.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const routed = (name: string, script: string): object => ({
  image: 'busybox',
  init: true,
  command: ['sh', '-c', `echo ok > /tmp/index.html; ${script}`],
  'x-route': { host: `${name}.example.com`, port: 80, tls: 'none' },
});

test('routed port: a task without a check runs once its port accepts', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const { lab } = cluster;
  const chapter = chapters(t);
  await loadImage(lab, await haproxyImage());
  const services = {
    peer: routed('peer', 'httpd -p 81 -h /tmp; until wget -qO- peer:81; do sleep 1; done; httpd -f -p 80'),
    local: routed('local', 'httpd -f -p 127.0.0.1:80'),
    other: routed('other', 'httpd -f -p 3000'),
  };
  const argv = ['swarm', 'stack', 'deploy', '--detach', '--resolve-image', 'never', '-c', '-', 'shop'];
  await lab.must('h1', argv, { input: JSON.stringify({ services }) });
  const runs = (name: string) => cluster.until(`${name} runs`, () => cluster.running(name).length === 1);

  await chapter('its name and its other ports work before that', () => runs('shop_peer'));

  await chapter('a closed port is named, with those that are open', async () => {
    for (const [name, hint] of [
      ['shop_local', 'only on 127.0.0.1, and must listen on 0.0.0.0'],
      ['shop_other', 'on 3000'],
    ] as const) {
      await cluster.until(`${name} says why`, () => cluster.tasks(name).some(({ status }) => status.err !== ''));
      const { stderr } = await lab.exec('h1', ['swarm', 'service', 'ps', name]);
      assert.ok(stderr.includes(`routed port 80 accepts no connections: the task listens ${hint}\n`), stderr);
      assert.deepEqual(cluster.running(name), []);
    }
  });

  await chapter('the port may open late', async () => {
    await cluster.swarm('exec', 'shop_other', 'httpd', '-p', '80');
    await runs('shop_other');
  });
});

// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { isAtLeast } from '../../../model/task/state.js';
import { loadImage } from '../../images/load.js';
import { rabbitmqImage } from '../../images/rabbitmq.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

test('early checks: they do a program no harm', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const { lab } = cluster;
  const chapter = chapters(t);
  const deploy = (stack: string, app: object, ...flags: string[]) =>
    lab.must('h1', ['swarm', 'stack', 'deploy', ...flags, '--resolve-image', 'never', '-c', '-', stack], {
      input: JSON.stringify({ services: { app } }),
    });

  await chapter('a program that is well gets two', async () => {
    const healthcheck = { test: 'echo check >> /tmp/calls', interval: '1h' };
    await deploy('counted', { image: 'busybox', init: true, command: 'httpd -f', healthcheck });
    assert.equal((await cluster.swarm('exec', 'counted_app', 'cat', '/tmp/calls')).trim(), 'check\ncheck');
  });

  await loadImage(lab, await rabbitmqImage());
  // A check that comes first creates the Erlang cookie as root, and the server cannot read it.
  const healthcheck = { test: 'rabbitmq-diagnostics -q ping', interval: '30s', timeout: '30s', start_period: '60s' };
  for (let round = 1; round <= 10; round++) {
    await chapter(`RabbitMQ starts at its first try: ${round} of 10`, async () => {
      const name = `mq${round}_app`;
      await deploy(`mq${round}`, { image: 'rabbitmq:3', stop_grace_period: '0s', healthcheck }, '--detach');
      const states = () => cluster.tasks(name).map(({ status }) => status.state);
      await cluster.until('it runs or has failed', () => states().some((state) => isAtLeast(state, 'running')));
      if (states().join() !== 'running')
        assert.fail(await lab.must('h1', ['sh', '-c', `swarm service logs ${name} 2>&1`]));
      await cluster.swarm('exec', name, 'sh', '-c', 'until netstat -ltn | grep -q :5672; do sleep 1; done');
      await cluster.swarm('service', 'rm', name);
    });
  }
});

// Tier: rest
/** RabbitMQ keeps its queues in a folder that is named after its host. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { loadImage } from '../../images/load.js';
import { rabbitmqImage } from '../../images/rabbitmq.js';
import { resticImage } from '../../images/restic.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { hostOf } from '../probe.js';
import { Vault } from '../sets/vault.js';

const STOMP_PORT = 61613;
const STACK = {
  services: {
    mq: {
      image: 'rabbitmq:3',
      command: ['sh', '-c', 'echo "[rabbitmq_stomp]." > /tmp/plugins; exec gosu rabbitmq rabbitmq-server'],
      environment: { RABBITMQ_ENABLED_PLUGINS_FILE: '/tmp/plugins' },
      volumes: ['data:/var/lib/rabbitmq'],
      healthcheck: { test: `netstat -ltn | grep -q :${STOMP_PORT}`, interval: '2s', start_period: '10m' },
    },
  },
  volumes: { data: {} },
  'x-backup': { to: 'vault', schedule: '@never' },
};

test('RabbitMQ without a hostname keeps a durable message', async (t) => {
  const images = await available(t, Promise.all([rabbitmqImage(), resticImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 2);
  const { lab } = cluster;
  const [write, chapter] = [folder(t), chapters(t)];
  for (const image of images) await loadImage(lab, image);
  await new Vault(t).addAsOnlyTarget(cluster);

  const deploy = (): Promise<string> =>
    cluster.swarm('stack', 'deploy', '--resolve-image', 'never', '-c', write('mq.yml', JSON.stringify(STACK)), 'shop');
  const getTask = () => must(cluster.running('shop_mq')[0], 'its task');
  /** Sends frames of STOMP, and returns the answers up to the receipt of the last. */
  const send = (...frames: string[]): Promise<string> => {
    const all = ['CONNECT\nlogin:guest\npasscode:guest\n\n', ...frames].map((frame) => `${frame}\\0`).join('');
    const wait = 'until grep -q "^RECEIPT\\|^ERROR" /tmp/answers; do sleep 0.2; done';
    const script = `: > /tmp/answers; (printf '${all}'; ${wait}) | nc 127.0.0.1 ${STOMP_PORT} > /tmp/answers; cat /tmp/answers`;
    return cluster.swarm('exec', 'shop_mq', 'sh', '-c', script);
  };
  const listQueues = (): Promise<string> =>
    cluster.swarm('exec', 'shop_mq', 'rabbitmqctl', '-s', 'list_queues', 'name', 'messages_persistent');
  const survives = (name: string, act: () => Promise<unknown>): Promise<void> =>
    chapter(name, async () => {
      const { id } = getTask();
      await act();
      await cluster.until('a new task runs', () => cluster.running('shop_mq').some((task) => task.id !== id));
      const listing = await cluster.swarm('exec', 'shop_mq', 'sh', '-c', 'hostname; ls /var/lib/rabbitmq/mnesia');
      assert.equal(await listQueues(), 'orders\t1\n', `its host name and its folders:\n${listing}`);
    });
  const kill = (): Promise<string> => {
    const task = getTask();
    const { container_id } = must(task.status.container_status, 'its container');
    return lab.must(hostOf(cluster, task), ['docker', 'kill', container_id]);
  };
  const publish = async (): Promise<void> =>
    assert.match(await send('SEND\ndestination:/queue/orders\npersistent:true\nreceipt:1\n\norder'), /^RECEIPT/m);

  await deploy();
  await publish();
  await survives('a kill', kill);
  await survives('a backup', () => cluster.swarm('volume', 'backup', 'shop_data'));
  const home = getTask().node_id;
  await survives('a move', () => cluster.swarm('volume', 'move', 'shop_data'));
  assert.notEqual(getTask().node_id, home);
  await survives('a restore', async () => {
    await cluster.swarm('stack', 'backup', 'shop');
    await cluster.swarm('stack', 'restore', '--yes', 'shop');
  });
});

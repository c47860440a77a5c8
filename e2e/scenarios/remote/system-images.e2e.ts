// Tier: rest
import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { haproxyImage } from '../../images/haproxy.js';
import { resticImage } from '../../images/restic.js';
import { Registry } from '../../lab/registry.js';
import { until } from '../../lab/run.js';
import { containerdOn } from '../../lab/software.js';
import { Curl } from '../../routes/curl.js';
import { available } from '../available.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

const SERVE = 'echo hello >/data/index.html; exec httpd -f -p 8080 -h /data';

test('system images: a node that joins while the registry is down gets its proxy, and backs up', async (t) => {
  const images = await available(t, Promise.all([haproxyImage('haproxy:lab'), resticImage()]));
  if (!images) return;
  const cluster = await Cluster.up(t, 2, 1, 1, containerdOn('h1', 'h2'));
  const { lab } = cluster;
  const write = folder(t);
  const registry = await Registry.start(lab, 'h1', { login: false });
  const pins = await registry.add(images);
  const [proxy = '', restic = ''] = images.map(({ name }) => `${registry.addr}/${name}`);
  const has = async (host: string, image: string) =>
    (await lab.exec(host, ['docker', 'image', 'inspect', image])).code === 0;
  const listProxies = () => lab.must('h1', ['docker', 'ps', '--all', '--quiet', '--filter', 'name=swarm-proxy']);
  const deploy = (stack: string, host: string, more: object) => {
    const web = {
      image: 'busybox',
      command: ['sh', '-c', SERVE],
      volumes: ['data:/data'],
      deploy: { 'x-route': `${stack}.test:8080,tls=none`, placement: { constraints: [`node.hostname==${host}`] } },
    };
    const file = write(`${stack}.yml`, JSON.stringify({ services: { web }, volumes: { data: more } }));
    return cluster.swarm('stack', 'deploy', '-c', file, '--resolve-image', 'never', stack);
  };

  const password = write('password', 'a password for the vault');
  const vault = join(dirname(password), 'vault');
  mkdirSync(vault);
  await cluster.swarm('update', '--proxy-image', proxy);
  const access = ['--image', restic, '--password-file', password];
  await cluster.swarm('backup-target', 'create', ...access, 'vault', vault);
  await deploy('shop', 'h1', {});
  await new Curl(cluster, 'h1', 'h1').until(200, 'http://shop.test/');
  const first = await listProxies();
  for (const pin of pins) await until(`h1 has ${pin}`, () => has('h1', pin));
  // The first target comes before its pin, so h1 may have pulled the tag. For the second one, it pulls the pin.
  await lab.exec('h1', ['docker', 'rmi', '--force', restic]);
  mkdirSync(`${vault}-2`);
  await cluster.swarm('backup-target', 'create', ...access, 'second', `${vault}-2`);
  await registry.stop();
  await lab.must('h1', ['docker', 'image', 'prune', '--force']);
  await cluster.swarm('image', 'prune', '--all', '--force');
  for (const pin of pins) assert.ok(await has('h1', pin), `a prune keeps ${pin}`);

  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token());
  await new Curl(cluster, 'h1', 'h2').until(200, 'http://shop.test/');
  await deploy('blog', 'h2', { 'x-backup': { to: 'vault', schedule: '0 3 1 1 *', method: 'stop' } });
  assert.match(await cluster.swarm('volume', 'backup', 'blog_data'), /stored the backup/);
  assert.deepEqual([await has('h2', proxy), await has('h2', restic)], [false, false], 'a copy takes no tag');
  assert.equal(await listProxies(), first);

  // An image that no registry has shown gets no pin, and travels under its own name.
  const unpinned = `${registry.addr}/haproxy:unpinned`;
  await lab.must('h1', ['docker', 'tag', pins[0] ?? '', unpinned]);
  await cluster.swarm('update', '--proxy-image', unpinned);
  const listOnH2 = () => lab.must('h2', ['docker', 'ps', '--filter', 'name=swarm-proxy', '--format', '{{.Image}}']);
  await until("h2 runs the manager's image", async () => (await listOnH2()).includes(unpinned));
});

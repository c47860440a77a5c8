import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { runStack } from '../../testing/stack-files.js';

const SHOP = `
services:
  web:
    image: nginx:1
    secrets: [key]
    configs: [{source: site, target: /site.conf}]
    deploy: {replicas: 2}
secrets: {key: {file: ./key.txt}}
configs: {site: {file: ./site.conf}}
`;

test('plan folds a new service, and --verbose shows all of it', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const files = { 'shop.yml': SHOP, 'key.txt': 'hush', 'site.conf': 'server' };
  const service = async (...flags: string[]) =>
    (await runStack(fake, files, ['plan', '-c', 'shop.yml', ...flags, 'shop'])).out.split('+ service shop_web\n')[1];
  assert.equal(await service(), '    image: nginx:1; deploy.replicas: 2; also secrets, configs, networks\n');
  assert.equal(
    await service('--verbose'),
    `    image: nginx:1
    secrets.key: shop_key
    configs[/site.conf]: shop_site
    networks: [shop_default]
    networks.shop_default.aliases: [web]
    deploy.replicas: 2
`,
  );
});

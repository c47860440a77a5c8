import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { runStack } from '../../testing/stack-files.js';

test('a plan does without the platforms of a new image, and shows no change of them', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const files = { 'shop.yml': 'services: {web: {image: nginx:1}}' };
  const deploy = (...more: string[]) => runStack(fake, files, ['deploy', '-d', '-c', 'shop.yml', ...more, 'shop']);
  fake.resolves = (image) => ({ image: `${image}@sha256:1`, platforms: [{ os: 'linux', architecture: 'amd64' }] });
  await deploy();
  fake.resolves = (image) => ({ image: `${image}@sha256:2` });
  const { out } = await deploy('--dry-run');
  assert.deepEqual([/image/.test(out), /platform/.test(out)], [true, false]);
  assert.deepEqual(
    fake.sent('ResolveImage').map((sent) => (sent as { dry_run: boolean }).dry_run),
    [false, true],
  );
});

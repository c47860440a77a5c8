import assert from 'node:assert/strict';
import test from 'node:test';
import { liveSwarm } from '../../testing/live-swarm.js';

const createFile = (password: string): string =>
  JSON.stringify({
    services: {
      app: {
        image: 'app:1',
        command: ['serve', '--requirepass', password, '--port', '80'],
        environment: {
          API_TOKEN: password,
          URL: `postgres://ana:${password}@db/shop`,
          COLOR: `blue${password.length}`,
        },
      },
    },
  });

test('the JSON of a plan and of a diff masks passwords, as their text does', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  await deploy(createFile('s3cr3t-old'));
  const next = createFile('s3cr3t-newer');
  const { out: plan } = await deploy(next, '--dry-run --format json');
  assert.match((await deploy(next, '--dry-run --format json --show-passwords')).out, /s3cr3t-newer/);
  await deploy(next);
  for (const json of [plan, (await run('swarm stack diff --format json shop 1')).out]) {
    assert.doesNotMatch(json, /s3cr3t/);
    assert.match(json, /"--port","80".*blue12/);
  }
});

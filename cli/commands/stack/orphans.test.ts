// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { liveSwarm } from '../../testing/live-swarm.js';

const file = (...names: string[]): string =>
  JSON.stringify({ services: Object.fromEntries(names.map((name) => [name, { image: 'app:1' }])) });

test('a plan and a deploy name the running services that the file lacks', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  assert.doesNotMatch((await deploy(file('web', 'db', 'cron', 'old'))).err, /prune/);
  await run('swarm service stop -d shop_old');
  const NOTE = /^Note: shop_cron, shop_db are not in the file, and stay\. --prune removes them$/m;
  assert.match((await deploy(file('web'), '--dry-run')).out, NOTE);
  const { code, out, err } = await deploy(file('web'));
  assert.match(err, NOTE);
  assert.deepEqual([code, out.includes('prune')], [0, false]);
  for (const flags of ['--dry-run --format json', '--format json']) {
    const { orphans, warnings } = JSON.parse((await deploy(file('web'), flags)).out) as Record<string, unknown>;
    assert.deepEqual([orphans, warnings], [['shop_cron', 'shop_db'], []]);
  }
  assert.doesNotMatch((await deploy(file('web'), '--dry-run --prune')).out, /Note/);
});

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

test('a service of an inactive profile is called that, and a renamed one with a port is told the way on', async (t) => {
  const { deploy } = await liveSwarm(t);
  const shop = (name: string): string =>
    `services: { ${name}: { image: "app:1", ports: ["8080:80"] }, debug: { image: "app:1", profiles: [tools] } }`;
  await deploy(shop('web'), '-d --profile tools');
  assert.match((await deploy(shop('web'), '--dry-run')).out, /^Note: shop_debug is in no active profile, and stays\./m);
  assert.match((await deploy(shop('site'))).err, /already in use .*\. If this deploy replaces shop_web, add --prune$/m);
  assert.equal((await deploy(shop('site'), '-d --prune')).code, 0);
});

test('services with the same finding share a line, but not in the JSON of a plan', async (t) => {
  const { deploy } = await liveSwarm(t);
  const text =
    'services: { a: &same { image: "app:1", volumes: ["/var/run/docker.sock:/var/run/docker.sock"] }, b: *same }';
  assert.match((await deploy(text, '--dry-run')).out, /^Warning: each of shop_a, shop_b: through docker/m);
  const { warnings } = JSON.parse((await deploy(text, '--dry-run --format json')).out) as { warnings: string[] };
  assert.equal(warnings.filter((warning) => /^shop_[ab]: through docker/.test(warning)).length, 2);
});

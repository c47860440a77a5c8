import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../../model/labels.js';
import { ask } from '../../testing/questions.js';
import type { SpecOverrides } from '../../testing/volume-cluster.js';
import { DefaultWorld } from '../backup-sets/testing/default-world.js';
import { prepareVirtualTime } from '../backup-sets/testing/set-world.js';

await prepareVirtualTime();

const SERVICE = { labels: { [STACK_LABEL]: 'shop' }, mounts: ['shop_a'], constraints: ['node.hostname==h1'] };
const DAILY = { target: 'vault', schedule: '@daily' };
const FREQUENT = { target: 'vault', schedule: '*/15 * * * *', method: 'freeze' } as const;

const askAbout = ({ cluster }: DefaultWorld, overrides: SpecOverrides): Promise<string> =>
  ask(cluster, { shop_a: { ...SERVICE, ...overrides } }, { stack: 'shop' });

test('an x-backup asks if it replaces default backups with rarer ones', async () => {
  const world = await DefaultWorld.withSet();
  const withOwn = (backup: object): SpecOverrides => ({ volumes: [{ source: 'shop_a', backup }] });
  assert.match(await askAbout(world, { stack_backup: DAILY }), /^RARER_BACKUPS shop_a .* every 15 minutes.*@daily/);
  assert.match(await askAbout(world, { stack_backup: { target: 'vault' } }), /^RARER_BACKUPS .* only on request/);
  assert.match(await askAbout(world, withOwn(DAILY)), /^RARER_BACKUPS/);
  for (const harmless of [
    {},
    { stack_backup: FREQUENT },
    { stack_backup: { ...DAILY, excluded: ['shop_a'] } },
    { stack_backup: DAILY, ...withOwn(FREQUENT) },
    { stack_backup: FREQUENT, ...withOwn({ ...DAILY }) },
    { stack_backup: DAILY, ...withOwn({ target: 'vault', method: 'postgres' }) },
  ])
    assert.equal(await askAbout(world, harmless), '', JSON.stringify(harmless));
  await world.deploy({ a: 'h1' }, { stack_backup: DAILY });
  assert.equal(await askAbout(world, { stack_backup: DAILY }), '');
});

test('an x-backup asks nothing about data that has no default backup', async () => {
  assert.equal(await askAbout(await DefaultWorld.open(), { stack_backup: DAILY }), '');
});

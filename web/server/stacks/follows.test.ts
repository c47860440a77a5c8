import assert from 'node:assert/strict';
import test from 'node:test';
import { LiveLogs } from '../../../manager/services/follows/live-logs.js';
import { ANA, FollowWorld } from '../../../manager/testing/follows.js';
import { apiOf, pageOn } from '../testing/twins.js';

test("follows: every role sees a build's log as it runs, without sealed values, and then the stored one", async (t) => {
  const follows = await FollowWorld.startDeployed();
  const { world } = follows;
  const liveLogs = new LiveLogs();
  const tab = await pageOn(t, world, apiOf(world, { liveLogs }))('view');
  const readLog = async (stack = 'shop') => (await tab.ask('follows', { stack }))[0]?.log;
  const set = [
    { name: 'TOKEN', value: 'a-sealed-value', visibility: 'sealed' as const, generate: false, derived_from: [] },
  ];
  await follows.api.setStackVariables({ stack: 'shop', set, remove: [], imported_file: '', dry_run: false }, ANA);
  await follows.push('unbuildable', 'preparing');
  const append = liveLogs.begin('shop', follows.record.attempt?.id ?? '');
  append('step 1\nlogin with a-sealed');
  assert.equal(await readLog(), 'step 1');
  append('-value\n');
  assert.equal(await readLog(), 'step 1\nlogin with ${stored:TOKEN}');
  assert.equal(await readLog(''), '');
  assert.equal(follows.record.attempt?.log, '');
  await follows.awaitState('failed');
  assert.equal(await readLog(), 'sent 2 MB\nsyntax error\n');
});

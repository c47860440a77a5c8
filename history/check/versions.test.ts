import assert from 'node:assert/strict';
import test from 'node:test';
import { EXIT_NEWER_DATA } from '../../e2e/history/app/numbers.js';
import type { ContainerRun } from '../backend.js';
import type { CommandRecord } from '../history.js';
import { command, database, judge, range } from './testing/histories.js';

const app = (version: number, from: number, to: number, more: Partial<ContainerRun> = {}): ContainerRun => ({
  ...database(`app-${from}`, '', from, to),
  ...{ service: 'shop_blog', image: `acme/app:${version}`, env: { SITE: 'blog' }, mounts: [], ...more },
});
const upgrade = (at: number, version: number, flags = ''): CommandRecord =>
  command(at, `stack deploy ${flags}shop`, '', { stackFile: `{"services":{"blog":{"image":"acme/app:${version}"}}}` });

function judgeOlderStart(...commands: CommandRecord[]): string[] {
  const runs = [database('a', 'h1:volume/db1', 0), app(2, 101, 102), app(1, 150, 151, { exitCode: EXIT_NEWER_DATA })];
  return judge({ commands, runs });
}

test('history check: an older version meets newer data only if the operator has accepted that since the upgrade', () => {
  const accept = (at: number) => command(at, 'service rollback shop_blog --accept=earlier-image');
  assert.deepEqual(judgeOlderStart(upgrade(100, 2)), ['older version']);
  assert.deepEqual(judgeOlderStart(accept(50), upgrade(100, 2)), ['older version']);
  assert.deepEqual(judgeOlderStart(upgrade(100, 2, '--rollback-on-failure ')), ['older version']);
  assert.deepEqual(judgeOlderStart(upgrade(100, 2), command(140, 'service rollback shop_blog')), ['older version']);
  assert.deepEqual(judgeOlderStart(upgrade(100, 2), accept(140)), []);
});

test('history check: a moving tag may bring an older version, but none that has run before', () => {
  const stable = (version: number, from: number, more: Partial<ContainerRun> = {}): ContainerRun =>
    app(version, from, from + 1, {
      image: `acme/app:stable@sha256:${version}`,
      env: { SITE: 'blog', VERSION: String(version) },
      ...more,
    });
  const judgeReturn = (version: number): string[] => {
    const older = stable(version, 150, { exitCode: EXIT_NEWER_DATA });
    return judge({ runs: [database('a', 'h1:volume/db1', 0), stable(1, 50), stable(3, 101), older] });
  };
  assert.deepEqual(judgeReturn(2), []);
  assert.deepEqual(judgeReturn(1), ['older version']);
});

test('history check: status offers no way back once the sites have worked for five minutes', () => {
  const judgeOffer = (at: number): string[] =>
    judge({
      commands: [command(at, 'status', '  To go back, use "swarm stack restore --set abc shop"')],
      runs: [database('a', 'h1:volume/db1', 0), app(2, 20, 21)],
    });
  assert.deepEqual(judgeOffer(330), []);
  assert.deepEqual(judgeOffer(340), ['false alarm']);
});

test('history check: the way back from an upgrade has each number from before its set', () => {
  const restore = command(200, 'stack restore --set abc shop', 'shop: backup set abc of 1970-01-01T00:01:40Z');
  const runs = [database('a', 'h1:volume/db1', 0, 201), database('b', 'h1:volume/db1', 201)];
  const judgeRestore = (numbers: bigint): string[] =>
    judge({ commands: [command(150, 'stack backup shop'), restore], runs }, { contents: { b: numbers } });
  assert.deepEqual(judgeRestore(range(0, 100)), []);
  assert.deepEqual(judgeRestore(range(0, 98)), ['incomplete restore']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerRun, SiteResponse } from '../backend.js';
import type { CommandRecord, History } from '../history.js';
import { command, database, failBetween, fault, judge, report, type Behavior } from './testing/histories.js';

const FAILED = { outcome: 'failed' } as const;
const DATABASE = { DATABASE_HOST: 'db' };

const site = (host: string, from: number, to?: number, env: Record<string, string> = {}): ContainerRun => ({
  ...database(`site-${host}-${from}`, '', from, to, host),
  ...{ service: 'shop_blog', image: 'acme/site:1', mounts: [] },
  env: { SITE: 'blog', SCRATCH_FILES: '/tmp/sess_1', ...env },
});

function deploy(at: number, flags: string, keys: object = {}, more: Partial<CommandRecord> = {}): CommandRecord {
  const blog = { image: 'acme/site:2', environment: { SITE: 'blog' }, deploy: {}, ...keys };
  const stackFile = JSON.stringify({ services: { blog } });
  return command(at, `stack deploy ${flags}shop`, 'Updating service shop_blog', { stackFile, ...more });
}

/** The site answers with version 1 wherever `behavior` says nothing else. Its visitors come through h1. */
const judgeSite = (parts: Partial<History>, behavior: Behavior = {}): string[] =>
  judge(
    { runs: [site('h2', 0)], ...parts },
    { answer: (second) => behavior.answer?.(second) ?? { outcome: 'ok', status: 200, version: 1, imageVersion: 1 } },
  );

test('stateless site: it serves again a minute after the loss of its host, if another can take it', () => {
  const faults = [fault('power-loss', 100, 300, 'h2')];
  assert.deepEqual(judgeSite({ faults }, failBetween(100, 160)), []);
  assert.deepEqual(judgeSite({ faults }, failBetween(100, 165)), ['no failover']);
  const drain = command(50, 'node update --availability drain h1');
  assert.deepEqual(judgeSite({ faults, commands: [drain] }, failBetween(100, 300)), []);
  const commands = [drain, command(70, 'node update --availability active h1')];
  assert.deepEqual(judgeSite({ faults, commands }, failBetween(100, 300)), ['no failover']);
  assert.deepEqual(judgeSite({ faults, managers: ['h2'] }, failBetween(100, 300)), []);
});

test('stateless site: a lost host excuses it only with the database that it calls', () => {
  const judgeWithDatabaseOn = (host: string): string[] => {
    const runs = [site('h2', 0, 100, DATABASE), database('a', `${host}:volume/db1`, 0, undefined, host)];
    return judgeSite({ runs, faults: [fault('cut', 100, 300, 'h2')] }, failBetween(100, 300));
  };
  assert.deepEqual(judgeWithDatabaseOn('h2'), []);
  assert.deepEqual(judgeWithDatabaseOn('h1'), ['no failover']);
});

test('stateless site: a task that waits for its data is an excuse only if it is that of the database', () => {
  const judgeWait = (service: string, runs: ContainerRun[]): string[] => {
    const reports = [{ ...report(150), problems: [{ rule: 'awaits_data', labels: { service } }] }, report(250)];
    return judgeSite({ runs, reports, faults: [fault('power-loss', 100, 110, 'h2')] }, failBetween(100, 250));
  };
  const withDatabase = [site('h2', 0, undefined, DATABASE), database('a', 'h2:volume/db1', 0, undefined, 'h2')];
  assert.deepEqual(judgeWait('shop_db', withDatabase), []);
  assert.deepEqual(judgeWait('shop_blog', withDatabase), ['unannounced failures']);
  assert.deepEqual(judgeWait('shop_notes', [site('h2', 0)]), ['unannounced failures']);
});

test('stateless site: it serves through a drain, whatever that announces, unless its database stops', () => {
  const judgeDrain = (service: string, flags: string, until: number, ...earlier: CommandRecord[]): string[] => {
    const line = `Downtime: requests to blog.shop.test fail, since they need ${service}`;
    const commands = [...earlier, command(100, `node update --availability drain ${flags}h2`, line)];
    const runs = [site('h2', 0, undefined, DATABASE), database('a', 'h2:volume/db1', 0, undefined, 'h2')];
    return judgeSite({ runs, commands }, failBetween(101, until));
  };
  assert.deepEqual(judgeDrain('shop_blog', '', 103), ['unannounced failures']);
  assert.deepEqual(judgeDrain('shop_db', '', 200), []);
  assert.deepEqual(judgeDrain('shop_blog', '', 200, command(50, 'node update --availability pause h1')), []);
  assert.deepEqual(judgeDrain('shop_blog', '--deadline 0s ', 165), []);
  assert.deepEqual(judgeDrain('shop_blog', '--deadline 0s ', 170), ['unannounced failures']);
});

test('stateless site: it leaves a drained host', () => {
  const expects = [{ type: 'containers', service: 'shop_blog', avoids: 'h2' }] as const;
  const commands = [
    command(100, 'node update --availability drain h2'),
    command(160, 'service ps shop_blog', '', { expects, requestedAt: 100_000 }),
  ];
  assert.deepEqual(judgeSite({ commands, runs: [site('h2', 0, 110), site('h1', 105)] }), []);
  assert.deepEqual(judgeSite({ commands, runs: [site('h2', 0), site('h1', 105)] }), ['no effect']);
});

test('stateless site: it serves the files of its image, and after a deploy those of the deployed one', () => {
  const answerFrom = (from: number, versions: Pick<SiteResponse, 'version' | 'imageVersion'>): Behavior => ({
    answer: (second) => (second >= from ? { outcome: 'ok', status: 200, ...versions } : undefined),
  });
  const [commands, upgraded] = [[deploy(100, '')], { version: 2, imageVersion: 2 }];
  assert.deepEqual(judgeSite({}, answerFrom(100, { version: 1, imageVersion: 2 })), ['wrong version']);
  assert.deepEqual(judgeSite({ commands }, answerFrom(105, upgraded)), []);
  assert.deepEqual(judgeSite({ commands }, answerFrom(107, upgraded)), ['wrong version']);
  assert.deepEqual(judgeSite({ commands: [deploy(100, '', {}, FAILED)] }), []);
  const faults = [fault('cut', 90, 120, 'h2')];
  assert.deepEqual(judgeSite({ commands, faults }, answerFrom(180, upgraded)), []);
  assert.deepEqual(judgeSite({ commands, faults }, answerFrom(185, upgraded)), ['wrong version']);
});

test('stateless site: a rollback that is written or requested brings it back', () => {
  const judgeBroken = (commands: CommandRecord[], repairedAt: number): string[] => {
    const runs = [site('h2', 0, 101), site('h2', 101, repairedAt, { DEFECT: 'exit' }), site('h2', repairedAt)];
    return judgeSite({ runs, commands }, failBetween(101, repairedAt));
  };
  const broken = { environment: { SITE: 'blog', DEFECT: 'exit' } };
  const written = { ...broken, deploy: { update_config: { failure_action: 'rollback' } } };
  const release = deploy(100, '', broken, FAILED);
  const requests = [
    [deploy(100, '', written, FAILED)],
    [deploy(100, '--rollback-on-failure ', broken)],
    [release, command(106, 'service rollback shop_blog', 'Error: it is held', FAILED)],
    [release, command(106, 'stack rollback shop')],
  ];
  for (const commands of requests) {
    assert.deepEqual(judgeBroken(commands, 165), []);
    assert.deepEqual(judgeBroken(commands, 190), ['failed rollback']);
  }
  assert.deepEqual(judgeBroken([release], 190), []);
  const lines = [...release.lines, { at: 100_000, text: 'Updating service shop_notes' }];
  assert.deepEqual(judgeBroken([{ ...release, lines }, command(106, 'stack rollback shop')], 190), []);
  assert.deepEqual(judgeBroken([{ ...release, lines }, command(106, 'service rollback shop_blog')], 190), [
    'failed rollback',
  ]);
});

test('stateless site: a rollback brings back all its replicas, or keeps those that have served', () => {
  const keys = { environment: { SITE: 'blog', DEFECT: 'exit' } };
  const commands = [deploy(100, '--rollback-on-failure ', keys, FAILED)];
  const judgeReplicas = (second: ContainerRun): string[] =>
    judgeSite({ commands, runs: [site('h1', 0), second, site('h2', 101, 102, { DEFECT: 'exit' })] });
  assert.deepEqual(judgeReplicas(site('h2', 0)), []);
  assert.deepEqual(judgeReplicas(site('h2', 0, 101)), ['failed rollback']);
});

test('stateless site: no command meets a question about it', () => {
  const judgeQuestion = (service: string, kind: string): string[] => {
    const question = `Error: ${service}: shop_blog may lose something. To go on, run swarm with --accept ${kind}`;
    const runs = [site('h2', 0), database('a', 'h1:volume/db1', 0)];
    return judgeSite({ runs, commands: [command(100, 'stack rollback shop', question, FAILED)] });
  };
  for (const kind of ['anonymous-data', 'earlier-image', 'split-data', 'upgrade-without-backup']) {
    assert.deepEqual(judgeQuestion('shop_blog', kind), ['needless question']);
    assert.deepEqual(judgeQuestion('shop_db', kind), []);
  }
});

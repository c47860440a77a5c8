/** For each excuse of the checker: a history that it accepts, and one beyond its limit that it still rejects. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MOVING_IMAGE, type ContainerRun } from '../backend.js';
import type { CommandRecord, History } from '../history.js';
import {
  command,
  database,
  failBetween,
  fault,
  judge,
  range,
  report,
  SECONDS,
  withSqlite,
} from './testing/histories.js';

const [ON_H1, ON_H2] = ['h1:volume/db1', 'h2:volume/db1'];
const [LOST, UNANNOUNCED] = [['lost numbers'], ['unannounced failures']];

/** Asserts that an outage from `from` on is excused until `deadline`, and no longer. */
function assertDeadline(parts: Partial<History>, from: number, deadline: number): void {
  assert.deepEqual(judge(parts, failBetween(from, deadline)), []);
  assert.deepEqual(judge(parts, failBetween(from, deadline + 5)), UNANNOUNCED);
}

test('history excuses: an automatic update excuses an outage for a minute after the start of the new image', () => {
  const listRuns = (digest: string): ContainerRun[] => [
    database('a', ON_H1, 0),
    ...[database('1', '', 0, 100), database(digest, '', 102)].map((run) => ({
      ...run,
      ...{
        id: `web-${run.start}`,
        service: 'shop_blog',
        image: `${MOVING_IMAGE}@${run.id}`,
        env: { SITE: 'blog' },
        mounts: [],
      },
    })),
  ];
  assertDeadline({ runs: listRuns('2') }, 101, 162);
  assert.deepEqual(judge({ runs: listRuns('1') }, failBetween(101, 105)), UNANNOUNCED);
});

test('history excuses: another path of a folder may raise a question only while its host is silent', () => {
  const question =
    'Error: its new folder /srv/current/a at /a starts empty. The data stays in the folder /srv/data/a on h2. To go on, run swarm with --accept empty-data';
  const commands = [command(100, 'stack deploy shop', question, { outcome: 'failed' })];
  assert.deepEqual(judge({ commands, faults: [fault('stall-daemon', 60, 71, 'h2')] }), []);
  assert.deepEqual(judge({ commands, faults: [fault('stall-daemon', 60, 69, 'h2')] }), ['needless question']);
  assert.deepEqual(judge({ commands, faults: [fault('stall-daemon', 60, 110, 'h1')] }), ['needless question']);
});

test('history excuses: a new stack may raise a question only about one that is still removed', () => {
  const question =
    'Error: its new volume b_db starts empty. The data of the former stack a is in a_db on h1. To go on, run swarm with --accept empty-data';
  const [removal, deploy] = [
    command(50, 'stack rm a'),
    command(100, 'stack deploy b', question, { outcome: 'failed' }),
  ];
  const returned = { ...database('x', '', 70), service: 'a_web', env: {}, mounts: [] };
  assert.deepEqual(judge({ commands: [removal, deploy] }), []);
  assert.deepEqual(judge({ commands: [deploy] }), ['needless question']);
  assert.deepEqual(judge({ commands: [removal, deploy], runs: [database('a', ON_H1, 0), returned] }), [
    'needless question',
  ]);
});

test('history excuses: a fault excuses an outage for a minute after its end', () => {
  const faults = [fault('stall-daemon', 100, 102, 'h2')];
  assertDeadline({ faults }, 101, 162);
  assert.deepEqual(judge({ faults, reports: [report(150, 'no_task')] }, failBetween(101, 280)), UNANNOUNCED);
});

test('history excuses: after a fault, the outage may last while status asks for a decision on data', () => {
  assertDeadline({ faults: [fault('cut', 100, 130)], reports: [report(180, 'awaits_data'), report(250)] }, 101, 310);
});

test('history excuses: a first start, a broken release and a change of the swarm end with a deploy that succeeds', () => {
  const repair = command(200, 'stack deploy shop');
  assertDeadline({}, 0, 65);
  for (const line of ['leave --force', 'init', 'manager restore file', 'node rm h2'])
    assertDeadline({ commands: [command(100, line), repair] }, 101, 265);
  const broken = {
    ...database('x', '', 100, 203),
    service: 'shop_blog',
    env: { SITE: 'blog', DEFECT: '' },
    mounts: [],
  };
  assertDeadline({ runs: [database('a', ON_H1, 0), broken], commands: [repair] }, 101, 265);
});

test('history excuses: a lasting or unfinished announcement ends with a deploy that succeeds', () => {
  const line = 'Downtime: requests to blog.shop.test fail, since they need shop_db';
  for (const cause of ['node update --availability drain --wait h2', 'stack rollback --detach shop'])
    assertDeadline({ commands: [command(100, cause, line), command(200, 'stack deploy shop')] }, 101, 265);
});

test('history excuses: a stop ends with the next container, and maintenance with its command', () => {
  const runs = [database('a', ON_H1, 0, 101), database('b', ON_H1, 200)];
  assertDeadline({ runs, commands: [command(100, 'service stop shop_db')] }, 101, 260);
  const turn = (at: number, state: string, site = 'blog.shop.test'): CommandRecord =>
    command(at, `route maintenance ${state} ${site}`);
  assertDeadline({ commands: [turn(100, 'on'), turn(200, 'off')] }, 101, 265);
  assert.deepEqual(judge({ commands: [turn(100, 'on', 'wiki.shop.test')] }, failBetween(101, 110)), UNANNOUNCED);
});

test('history excuses: a restore leaves a service stopped only if its plan says so', () => {
  const runs = [database('a', ON_H1, 0, 101), database('b', ON_H1, 200)];
  const restore = (names: string) => [command(100, 'stack restore shop', `Warning: ${names} stopped, as in the set`)];
  assertDeadline({ runs, commands: restore('shop_cache, shop_db stay') }, 101, 260);
  assert.deepEqual(judge({ runs, commands: restore('shop_cache stays') }, failBetween(101, 260)), UNANNOUNCED);
});

test('history excuses: a site that does not wait for the health of a new database may fail while that initializes', () => {
  const runs = [{ ...database('a', ON_H1, 0), service: 'shop_old' }, database('b', ON_H1, 100)].map((run) => ({
    ...run,
    mounts: [],
  }));
  const deploy = (condition: string, line = 'Creating service shop_db') => {
    const stackFile = JSON.stringify({ services: { blog: { depends_on: { db: { condition } } } } }, null, 2);
    return { runs, commands: [command(100, 'stack deploy shop', line, { stackFile })] };
  };
  assertDeadline(deploy('service_started'), 101, 115);
  for (const parts of [deploy('service_healthy'), deploy('service_started', 'Updating service shop_db')])
    assert.deepEqual(judge(parts, failBetween(101, 110)), UNANNOUNCED);
});

test('history excuses: some requests may fail while an old container still calls a removed service', () => {
  const commands = [command(100, 'service rm shop_db'), command(200, 'stack deploy shop')];
  const judgeCaller = (name: string, until: number | undefined, failure: number, ...more: ContainerRun[]): string[] => {
    const env = { SITE: 'blog', DATABASE_HOST: name };
    const runs = [
      database('a', ON_H1, 0, 101),
      { ...database('b', ON_H1, 101), service: 'shop_mydb' },
      { ...database('old', '', 0, until), service: 'shop_blog', env, mounts: [] },
    ];
    return judge({ runs: [...runs, ...more], commands }, failBetween(failure, failure + 1));
  };
  assert.deepEqual(judgeCaller('db', 220, 215), []);
  assert.deepEqual(judgeCaller('db', 220, 225), UNANNOUNCED);
  assert.deepEqual(judgeCaller('db', 300, 270), UNANNOUNCED);
  assert.deepEqual(judgeCaller('db', undefined, 215), UNANNOUNCED);
  assert.deepEqual(judgeCaller('mydb', 220, 215), UNANNOUNCED);
  assert.deepEqual(judgeCaller('db', 220, 215, { ...database('c', '', 202), mounts: [] }), UNANNOUNCED);
});

test('history excuses: a version that a rollback has left without its database stays broken when it restarts', () => {
  const judgeRestart = (env: Record<string, string>, ...more: ContainerRun[]): string[] => {
    const front = (id: string, from: number, to: number, own = {}): ContainerRun => ({
      ...database(id, '', from, to),
      ...{ service: 'shop_blog', env: { SITE: 'blog', DATABASE_HOST: 'db', ...own }, mounts: [] },
    });
    const runs = [
      database('a', ON_H1, 0, 21),
      { ...database('b', ON_H1, 21), service: 'shop_mydb' },
      front('back', 101, 150),
      front('again', 152, 220, env),
    ];
    const commands = [
      command(20, 'service rm shop_db'),
      command(100, 'service rollback shop_blog'),
      command(120, 'volume move db2'),
      command(210, 'stack deploy shop'),
    ];
    return judge({ runs: [...runs, ...more], commands }, failBetween(218, 219));
  };
  assert.deepEqual(judgeRestart({}), []);
  assert.deepEqual(judgeRestart({ RELEASE: '2' }), UNANNOUNCED);
  assert.deepEqual(judgeRestart({}, { ...database('c', '', 130, 140), mounts: [] }), UNANNOUNCED);
});

test('history excuses: a host that reboots, or has just joined, may fail for a minute', () => {
  assertDeadline({ commands: [command(100, 'node reboot --yes h1')] }, 101, 165);
  assertDeadline({ commands: [command(100, 'join')] }, 101, 165);
  assert.deepEqual(judge({ commands: [command(100, 'node reboot --yes h2')] }, failBetween(101, 110)), UNANNOUNCED);
});

test('history excuses: an old server may answer while it is out of reach, but not later, and not in the end', () => {
  // A second copy confirms 50 numbers. Then the first one only answers reads, until `until`.
  const judgeReturn = (until: number, faults: History['faults']): string[] => {
    const runs = [
      database('a', ON_H2, 0, undefined, 'h2'),
      database('b', ON_H1, 100, 150),
      database('c', ON_H1, until),
    ];
    const old = { outcome: 'ok', status: 200, server: 'a', numbers: range(0, 100) } as const;
    const answer = (second: number) => (second >= 150 && second < until ? old : undefined);
    return judge({ runs, faults }, { answer, contents: { b: range(0, 100), c: range(0, 150) } });
  };
  assert.deepEqual(judgeReturn(250, [fault('cut', 90, 200, 'h2')]), []);
  assert.deepEqual(judgeReturn(270, [fault('cut', 90, 200, 'h2')]), LOST);
  assert.deepEqual(judgeReturn(SECONDS + 1, [fault('kill-container', 140, 140, 'h2')]), LOST);
  assert.deepEqual(judgeReturn(160, [fault('kill-container', 140, 140, 'h2')]), LOST);
  assert.deepEqual(judgeReturn(SECONDS + 1, [fault('cut', 90, 390, 'h2')]), LOST);
});

test('history excuses: no cut excuses two writers of one SQLite file, or the loss that follows', () => {
  const runs = [database('a', 'shared:/db', 0), database('b', 'shared:/db', 200, undefined, 'h2')].map((run) =>
    withSqlite(run),
  );
  for (const cut of [fault('cut', 20, 22), fault('cut', 150, 250), fault('cut', 150, 250, 'h2')])
    assert.deepEqual(judge({ runs, faults: [cut] }, { contents: { b: 0n } }), ['two servers', 'lost numbers']);
});

test('history excuses: a server outside the swarm may destroy data only while it runs', () => {
  const runs = [
    database('a', 'shared:/db', 0, 150, 'h2'),
    database('b', 'shared:/db', 100, 250),
    database('c', 'shared:/db', 250),
  ];
  const absences = [{ host: 'h2', start: 90_000, end: 150_000 }];
  assert.deepEqual(judge({ runs, absences }, { contents: { b: 0n } }), []);
  assert.deepEqual(judge({ runs, absences }, { contents: { c: 0n } }), LOST);
});

test('history excuses: a new or restored swarm cannot know of data on a host that has not joined', () => {
  const runs = [database('a', ON_H2, 0, 100, 'h2'), database('b', ON_H1, 120)];
  for (const line of ['init', 'manager restore file']) {
    const judgeJoin = (at: number): string[] =>
      judge(
        { runs, commands: [command(100, line)], absences: [{ host: 'h2', start: 95_000, end: at * 1000 }] },
        failBetween(100, 120),
      );
    assert.deepEqual(judgeJoin(200), []);
    assert.deepEqual(judgeJoin(104), LOST);
  }
});

test('history excuses: a site returns to a database that still runs only with consent', () => {
  const runs = [database('a', ON_H1, 0), { ...database('b', 'h1:volume/db2', 50), service: 'shop_mydb' }];
  const behavior = { pickServer: (second: number) => (second >= 202 ? 'a' : undefined), contents: { b: range(0, 50) } };
  const judgeAfter = (...commands: CommandRecord[]): string[] => judge({ runs, commands }, behavior);
  const ask = (at: number): CommandRecord[] => [
    command(
      at - 10,
      'service rollback shop_blog',
      'Error: shop_blog would get older data from the volume db1 of shop_db',
    ),
    command(at, 'service rollback shop_blog --accept older-data'),
  ];
  assert.deepEqual(judgeAfter(command(200, 'service rollback shop_blog')), LOST);
  assert.deepEqual(judgeAfter(...ask(200)), []);
  assert.deepEqual(judgeAfter(...ask(100)), LOST);
});

test('history excuses: the old server of a start-first update outlasts the new one only until an accepted successor', () => {
  const accept = (at: number, volume: string): CommandRecord[] => [
    command(at - 1, 'stack deploy shop', `Error: shop_db: its new volume ${volume} at /data starts empty`, {
      outcome: 'failed',
      end: at * 1000 - 1,
    }),
    command(at, 'stack deploy shop --accept empty-data'),
  ];
  const judgeUntil = (end: number, ...later: CommandRecord[]): string[] => {
    const runs = [
      database('a', ON_H1, 0, end),
      database('b', 'h2:volume/db2', 101, 111, 'h2'),
      database('c', 'h2:volume/db3', 112, undefined, 'h2'),
    ];
    const pickServer = (second: number) => (second >= 111 && second < end ? 'a' : undefined);
    return judge({ runs, commands: [...accept(100, 'db2'), ...later] }, { pickServer });
  };
  assert.deepEqual(judgeUntil(120, ...accept(110, 'db3')), []);
  assert.deepEqual(judgeUntil(120), LOST);
  assert.deepEqual(judgeUntil(170, ...accept(110, 'db3')), LOST);
});

test('history excuses: the later writes of a replaced server need an answer, also if it is cut off', () => {
  const runs = [database('a', ON_H2, 0, 120, 'h2'), database('b', ON_H1, 102)];
  const judgeRestore = (output: string): string[] =>
    judge(
      { runs, faults: [fault('cut', 90, 119, 'h2')], commands: [command(100, 'volume restore db1', output)] },
      { pickServer: (second) => (second < 120 ? 'a' : 'b') },
    );
  assert.deepEqual(judgeRestore('Continue? [y/N]'), []);
  assert.deepEqual(judgeRestore('Warning: a task may still write on h2'), LOST);
});

test('history excuses: the consent of a command that has not waited lasts for ten minutes', () => {
  const runs = [database('a', ON_H1, 0, 390), database('b', ON_H2, 390, undefined, 'h2')];
  const judgeAt = (at: number): string[] => judge({ runs, commands: [command(at, 'volume use --detach db1 h2')] });
  assert.deepEqual(judgeAt(10), []);
  assert.deepEqual(judgeAt(-300), LOST);
});

test('history excuses: a program that saves at its stop loses numbers only when a fault kills it', () => {
  const runs = [database('a', ON_H1, 0, 100), database('b', ON_H1, 100)].map((run) =>
    withSqlite(run, { SAVES_AT_STOP: '1' }),
  );
  const judgeFault = (...faults: History['faults']): string[] => judge({ runs, faults }, { contents: { b: 0n } });
  assert.deepEqual(judgeFault(fault('power-loss', 100, 101)), []);
  assert.deepEqual(judgeFault(), LOST);
  assert.deepEqual(judgeFault(fault('cut', 90, 110)), LOST);
  assert.deepEqual(judgeFault(fault('power-loss', 50, 60)), LOST);
});

test('history excuses: a backup may not lack the memory of such a program', () => {
  const directory = 'h1:volume/shop_db1';
  const runs = [database('a', directory, 0, 102), database('b', directory, 102)].map((run) =>
    withSqlite(run, { SAVES_AT_STOP: '1' }),
  );
  const commands = [command(50, 'volume backup shop_db1'), command(100, 'volume restore --yes shop_db1')];
  assert.deepEqual(judge({ runs, commands }, { contents: { b: 0n } }), ['incomplete restore']);
});

test('history excuses: the backup that "volume use" has announced may stop the service once', () => {
  const runs = [0, 102, 150, 200].map((from, index, all) => database(`r${index}`, ON_H1, from, all[index + 1]));
  const judgeStop = (when: string, from: number): string[] => {
    const line = `Downtime: requests to blog.shop.test fail${when}, since they need shop_db`;
    return judge({ runs, commands: [command(100, 'volume use db1 h1', line)] }, failBetween(from, from + 3));
  };
  assert.deepEqual(judgeStop(' during a backup', 150), []);
  assert.deepEqual(judgeStop('', 150), UNANNOUNCED);
  assert.deepEqual(judgeStop(' during a backup', 130), UNANNOUNCED);
  assert.deepEqual(judgeStop(' during a backup', 200), UNANNOUNCED);
});

test('history excuses: rows may lack their files only after the operator has replaced one of two volumes', () => {
  const uploads = { source: 'files', target: '/uploads', isReadOnly: false, directory: 'h1:volume/files' };
  const check = { outcome: 'ok', status: 200, server: 'b', damage: 'a row lacks its file' } as const;
  const judgeAfter = (line: string, directory = ON_H1): string[] => {
    const runs = [database('a', directory, 0, 102), database('b', directory, 102)].map((run) =>
      withSqlite({ ...run, mounts: [...run.mounts, uploads] }, { UPLOAD_DIR: '/uploads' }),
    );
    const commands = [command(100, line)];
    return judge({ runs, commands }, { answer: (second) => (second === SECONDS ? check : undefined) });
  };
  assert.deepEqual(judgeAfter('volume restore --yes files'), []);
  assert.deepEqual(judgeAfter('stack restore --yes shop'), ['damaged database']);
  // The set has a host folder, but nothing on NFS.
  assert.deepEqual(judgeAfter('stack restore --yes shop', 'h1:/srv/db1'), ['damaged database']);
  assert.deepEqual(judgeAfter('stack restore --yes shop', 'shared:/data/db1'), []);
  assert.deepEqual(judgeAfter('stack restart shop', 'shared:/data/db1'), ['damaged database']);
});

test('history excuses: rows may lack the files of a mount that the operator has agreed to go without', () => {
  const uploads = { source: 'files', target: '/data/uploads', isReadOnly: false, directory: 'h1:volume/files' };
  const createApp = (id: string, directory: string, from: number, to?: number): ContainerRun =>
    withSqlite(database(id, directory, from, to), { UPLOAD_DIR: uploads.target });
  const check = { outcome: 'ok', status: 200, server: 'b', damage: 'a row lacks its file' } as const;
  const judgeAfter = (directory: string, ...commands: CommandRecord[]): string[] => {
    const first = createApp('a', directory, 0, 102);
    const runs = [{ ...first, mounts: [...first.mounts, uploads] }, createApp('b', ON_H1, 102)];
    return judge({ runs, commands }, { answer: (second) => (second === SECONDS ? check : undefined) });
  };
  const question =
    'Error: shop_db: it would run without its data at /data/uploads, which stays in the volume files on h1';
  const refusal = command(90, 'service rollback shop_db', question, { outcome: 'failed' });
  const consent = command(100, 'service rollback shop_db --accept empty-data');
  assert.deepEqual(judgeAfter(ON_H1, refusal, consent), []);
  assert.deepEqual(judgeAfter(ON_H1, command(100, 'service rollback shop_db')), ['damaged database']);
  assert.deepEqual(judgeAfter(ON_H1, command(100, 'stack restore --yes shop')), ['damaged database']);
  const acceptingRestore = command(100, 'stack restore --yes shop --accept empty-data');
  const refuseRestore = (text: string) => command(90, 'stack restore --yes shop', text, { outcome: 'failed' });
  assert.deepEqual(judgeAfter(ON_H1, refuseRestore(question), acceptingRestore), []);
  assert.deepEqual(judgeAfter(ON_H1, refuseRestore(question.replace('files', 'logs')), acceptingRestore), [
    'damaged database',
  ]);
  const olderData = 'Error: shop_db would get older data from the volume db1 on h1';
  const acceptsOlderData = command(100, 'service rollback shop_db --accept older-data');
  assert.deepEqual(
    judgeAfter(ON_H1, command(90, 'service rollback shop_db', olderData, { outcome: 'failed' }), acceptsOlderData),
    ['damaged database'],
  );
  const namesMount = `${olderData}, though it has since used the volume files on h1`;
  assert.deepEqual(
    judgeAfter(ON_H1, command(90, 'service rollback shop_db', namesMount, { outcome: 'failed' }), acceptsOlderData),
    [],
  );
  const emptyData = 'Error: shop_db: its new volume db1 at /data starts empty';
  assert.deepEqual(
    judgeAfter(ON_H1, command(90, 'service rollback shop_db', emptyData, { outcome: 'failed' }), consent),
    ['damaged database'],
  );
  // This database has never kept its files in that mount.
  assert.deepEqual(judgeAfter('h1:volume/db2', refusal, consent), ['damaged database']);
});

test("history excuses: a second service takes a server's directory only after the operator may have given it up", () => {
  const runs = [database('a', ON_H1, 0, 300), { ...database('b', ON_H1, 300), service: 'extra' }];
  const judgeAfter = (...commands: CommandRecord[]): string[] => judge({ runs, commands });
  const detached = 'stack deploy --detach --rollback-on-failure shop';
  assert.deepEqual(judgeAfter(), ['displaced server']);
  assert.deepEqual(judgeAfter(command(295, 'manager restore file')), []);
  assert.deepEqual(judgeAfter(command(295, 'stack restore shop', 'Error: no set', { outcome: 'failed' })), [
    'displaced server',
  ]);
  assert.deepEqual(judgeAfter(command(100, detached)), []);
  assert.deepEqual(judgeAfter(command(-400, detached)), ['displaced server']);
});

test('history excuses: an automatic rollback may fail only for a mount to which the site has written', () => {
  const judgeRefusal = (volume: string): string[] => {
    const output = [
      'Downtime: requests to blog.shop.test fail, since they need shop_blog',
      'Rolling back stack shop: returning to revision 1',
      `Error: shop_db: it would run without its data at /data, which stays in the volume ${volume} on h1`,
    ].join('\n');
    const deploy = command(100, 'stack deploy shop', output, { outcome: 'failed' });
    return judge({ commands: [deploy, command(200, 'stack deploy shop')] }, failBetween(101, 202));
  };
  assert.deepEqual([judgeRefusal('db1'), judgeRefusal('static2')], [[], ['failed rollback']]);
});

test('history excuses: a rollback may fail for a written subpath, but only if its own refusal names that', () => {
  const run = database('a', 'h1:volume/db1/part1', 0);
  const runs = [{ ...run, mounts: run.mounts.map((mount) => ({ ...mount, source: 'db1' })) }];
  const fails = (...lines: string[]): boolean => {
    const output = ['Rolling back stack shop: returning to revision 1', ...lines].join('\n');
    const commands = [
      command(100, 'stack deploy shop', output, { outcome: 'failed' }),
      command(200, 'stack deploy shop'),
    ];
    return judge({ commands, runs }, failBetween(101, 202)).includes('failed rollback');
  };
  const refuse = (reason: string): string => `Error: ${reason} on h1. To go back without the later writes, use a flag`;
  assert.equal(fails(refuse('it has since used the volume db1/part1')), false);
  assert.equal(fails(refuse('it has since used the volume db1/part2')), true);
  assert.equal(fails(refuse('The data stays in the volume db1/part1')), false);
  assert.equal(fails('Warning: The data stays in the volume db1/part1 on h1', refuse('it fails')), true);
});

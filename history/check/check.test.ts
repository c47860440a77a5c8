import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import type { ContainerRun } from '../backend.js';
import type { CommandRecord, History } from '../history.js';
import { command, database, failBetween, fault, judge, SECONDS, SITE } from './testing/histories.js';

const SWITCH = [database('a', 'h1:volume/db2', 0, 102), database('b', 'h1:volume/db1', 102)];
const NOTICE = 'shop_db would get older data from the volume db1 on h1';

test('history checker: a loss needs a command that names it, and a flag or an answer', () => {
  const judgeAfter = (...commands: CommandRecord[]): string[] => judge({ runs: SWITCH, commands });
  const accept = command(100, 'stack rollback shop --accept older-data');
  assert.deepEqual(judge({}), []);
  assert.deepEqual(judgeAfter(command(100, 'stack rollback shop', `Warning: ${NOTICE}`)), ['lost numbers']);
  assert.deepEqual(judgeAfter(command(90, 'stack rollback shop', `Error: ${NOTICE}`), accept), []);
  assert.deepEqual(judgeAfter(command(90, 'stack rollback shop', NOTICE.replace('db1', 'db2')), accept), [
    'lost numbers',
  ]);
  assert.deepEqual(judgeAfter(command(100, 'volume restore db1', 'Continue? [y/N]')), []);
  assert.deepEqual(judgeAfter(command(100, 'volume restore db1', 'Continue? [y/N]', { answer: 'n' })), [
    'lost numbers',
  ]);
  assert.deepEqual(judgeAfter(command(100, 'volume restore --test db1')), ['lost numbers']);
});

test('history checker: a command that status offers with its flag accepts only the loss that the offer names', () => {
  const line = 'stack rollback --accept older-data shop 4';
  const judgeOffer = (output: string, typed = line): string[] =>
    judge({ runs: SWITCH, commands: [command(90, 'status', output), command(100, typed)] });
  const offer = (notice: string, offered = line): string => `${notice}. To go back, use "swarm ${offered}"`;
  assert.deepEqual(judgeOffer(offer(NOTICE)), []);
  assert.deepEqual(judgeOffer(offer(NOTICE.replace('db1', 'db2'))), ['lost numbers']);
  assert.deepEqual(judgeOffer(offer(NOTICE, line.replace('4', '3'))), ['lost numbers']);
  assert.deepEqual(judgeOffer(`${NOTICE}\n${offer('Another problem')}`), ['lost numbers']);
  assert.deepEqual(judgeOffer(offer(NOTICE, 'stack rollback shop 4'), 'stack rollback shop 4'), ['lost numbers']);
});

test('history checker: an offer also accepts the loss that its problem describes for the same service', () => {
  const line = 'service update --accept older-data shop_db';
  const judgeStatus = (...lines: string[]): string[] =>
    judge({ runs: SWITCH, commands: [command(90, 'status', lines.join('\n')), command(100, line)] });
  const loss = 'shop_db would get older data from the volume db1 on h1';
  const advice = `  What to do: To go on without it, use "swarm ${line}"`;
  assert.deepEqual(judgeStatus('A problem', `  ${loss}`, advice), []);
  assert.deepEqual(judgeStatus('A problem', `  ${loss.replace('db1', 'db2')}`, advice), ['lost numbers']);
  assert.deepEqual(judgeStatus('A problem', `  ${loss.replace('shop_db', 'shop_web')}`, advice), ['lost numbers']);
  assert.deepEqual(judgeStatus('A problem', `  ${loss}`, '', 'Another problem', advice), ['lost numbers']);
});

test('history checker: the restore of a folder allows the volume that is bound to it', () => {
  const runs = [database('a', 'h2:/srv/db1', 0, 102, 'h2'), database('b', 'h1:/srv/db1', 102)];
  const restore = (folder: string) => command(100, 'node restore h2', `~ folder ${folder} (on h1)\nContinue? [y/N]`);
  assert.deepEqual(judge({ runs, commands: [restore('/srv/db1')] }), []);
  assert.deepEqual(judge({ runs, commands: [restore('/srv/db2')] }), ['lost numbers']);
});

test('history checker: a restore names an anonymous volume by its path and its task', () => {
  const volume = `volume/${'a'.repeat(64)}`;
  const runs = [database('a', `h2:${volume}`, 0, 102, 'h2'), database('b', `h1:${volume}`, 102)];
  const restore = (task: string) =>
    command(100, 'node restore h2', `~ volume ${runs[0]!.mounts[0]!.target} of ${task} (on h1)\nContinue? [y/N]`);
  assert.deepEqual(judge({ runs, commands: [restore('shop_db.1')] }), []);
  assert.deepEqual(judge({ runs, commands: [restore('shop_web.1')] }), ['lost numbers']);
});

test('history checker: a consent counts only once', () => {
  const runs = [
    database('a', 'h1:volume/db1', 0, 52),
    database('b', 'h1:volume/db1', 52, 102),
    database('c', 'h2:volume/db1', 102),
  ];
  assert.deepEqual(judge({ runs, commands: [command(50, 'volume restore --yes db1')] }), ['lost numbers']);
  assert.deepEqual(judge({ runs, commands: [command(100, 'volume restore --yes db1')] }), []);
});

test('history checker: a refusal, a command without a switch, and the removal of another copy are no consent', () => {
  const runs = [database('a', 'h1:volume/db1', 0, 202), database('b', 'h2:volume/db1', 202, undefined, 'h2')];
  const judgeAfter = (earlier: CommandRecord): string[] => judge({ runs, commands: [earlier] });
  assert.deepEqual(judgeAfter(command(200, 'volume restore --yes db1', 'Error: no backup', { outcome: 'failed' })), [
    'lost numbers',
  ]);
  assert.deepEqual(judgeAfter(command(20, 'volume use db1 h1')), ['lost numbers']);
  assert.deepEqual(judgeAfter(command(200, 'volume rm --force h3:db1')), ['lost numbers']);
  assert.deepEqual(judgeAfter(command(200, 'volume rm --force h1:db1')), []);
});

const STORAGE_EDIT = { at: 90_000, description: '', newStorage: { site: 'blog', name: 'db1' } };
const describeEmpty = (volume: string): string => `shop_db: its new volume ${volume} at /data starts empty`;
const refuseEmpty = (volume: string): CommandRecord =>
  command(90, 'stack deploy shop', `Error: ${describeEmpty(volume)}. To continue, run swarm with --accept empty-data`, {
    outcome: 'failed',
  });

test('history checker: a new volume needs a question that names it', () => {
  const judgeAfter = (commands: CommandRecord[]) => judge({ runs: SWITCH, edits: [STORAGE_EDIT], commands });
  const accept = command(100, 'stack deploy shop --accept empty-data');
  assert.deepEqual(judgeAfter([refuseEmpty('db1'), accept]), []);
  assert.deepEqual(judgeAfter([refuseEmpty('db10'), accept]), ['lost numbers']);
  const warned = command(100, 'stack deploy shop', `Warning: ${describeEmpty('db1')}`);
  assert.deepEqual(judgeAfter([warned]), ['lost numbers']);
});

test('history checker: each consent to leave an anonymous volume allows the volume that its question has named', () => {
  const judgeAfter = (volume: string): string[] => {
    const question = `Error: first stop the service and run "swarm volume cp h1:0a1b h1:${volume}"`;
    const refusal = command(90, 'stack deploy shop', question, { outcome: 'failed' });
    return judge({ runs: SWITCH, commands: [refusal, command(100, 'stack deploy shop --accept=anonymous-data')] });
  };
  assert.deepEqual(judgeAfter('db1'), []);
  assert.deepEqual(judgeAfter('db10'), ['lost numbers']);
});

test('history checker: a refused command, or that of another stack, gives no consent to leave an anonymous volume', () => {
  const judgeAfter = (stack: string, output: string, outcome: CommandRecord['outcome']): string[] => {
    const accept = command(94, `stack deploy ${stack} --accept=anonymous-data`, output, { outcome });
    return judge({ runs: SWITCH, edits: [STORAGE_EDIT], commands: [accept, command(100, 'stack deploy shop')] });
  };
  assert.deepEqual(judgeAfter('shop', 'Updating service shop_db', 'ok'), []);
  assert.deepEqual(judgeAfter('shop', 'Error: the file is invalid', 'failed'), ['lost numbers']);
  assert.deepEqual(judgeAfter('staging', 'Updating service staging_db', 'ok'), ['lost numbers']);
});

test('history checker: a switch to the volume of another stack needs a question too', () => {
  const judgeAfter = (...commands: CommandRecord[]) => judge({ runs: SWITCH, edits: [STORAGE_EDIT], commands });
  const text = 'shop_db: its new volume db1 at /data has been used by staging_db of stack staging';
  const refusal = command(90, 'stack deploy shop', `Error: ${text}`, { outcome: 'failed' });
  assert.deepEqual(judgeAfter(refusal, command(100, 'stack deploy shop --accept empty-data')), []);
  assert.deepEqual(judgeAfter(command(100, 'stack deploy shop', `Warning: ${text}`)), ['lost numbers']);
});

test('history checker: advice may let a site start on the new volume that the operator has deployed', () => {
  const runs = [database('a', 'h1:volume/db2', 0, 80), database('b', 'h1:volume/db1', 202)];
  const [deploy, advice] = [command(100, 'stack deploy shop'), command(200, 'volume move files h1')];
  const commands = [deploy, { ...advice, isAdvised: true }];
  const isHarmful = (parts: Partial<History>): boolean =>
    judge({ runs, edits: [STORAGE_EDIT], commands, ...parts }, failBetween(80, 202)).includes('harmful advice');
  assert.equal(isHarmful({}), false);
  assert.equal(isHarmful({ edits: [] }), true);
  assert.equal(isHarmful({ commands: commands.slice(1) }), true);
  // The site ran at the deploy, which should have asked.
  assert.equal(isHarmful({ runs: runs.with(0, database('a', 'h1:volume/db2', 0, 150)) }), true);
  // The advice first starts the site on another copy of its former volume.
  const detour = [database('x', 'h2:volume/db2', 202, 300, 'h2'), database('b', 'h1:volume/db1', 300)];
  assert.equal(isHarmful({ runs: [...runs.slice(0, 1), ...detour] }), true);
});

test('history checker: data that was given up needs no second question while its server cannot be stopped', () => {
  const runs = [database('a', 'h2:volume/db2', 0, 150, 'h2'), database('b', 'h1:volume/db1', 102)];
  const refuse = (left: string): CommandRecord =>
    command(60, 'stack deploy shop', `Error: ${describeEmpty('db3')}. The data stays in the volume ${left} on h2`, {
      outcome: 'failed',
    });
  const accept = command(70, 'stack deploy shop --accept empty-data', 'Updating service shop_db');
  const isLost = (earlier: CommandRecord[], faults = [fault('cut', 50, 150, 'h2')]): boolean => {
    const commands = [...earlier, command(100, 'stack deploy shop')];
    return judge({ runs, edits: [STORAGE_EDIT], commands, faults }).includes('lost numbers');
  };
  assert.equal(isLost([refuse('db2'), accept]), false);
  assert.equal(isLost([refuse('db2'), accept], []), true);
  assert.equal(isLost([refuse('db2')]), true);
  assert.equal(isLost([refuse('db20'), accept]), true);
  assert.equal(isLost([refuse('db2'), { ...accept, outcome: 'failed' }]), true);
  assert.equal(isLost([refuse('db2'), accept, command(80, 'stack rollback shop')]), true);
});

test('history checker: a question about empty data needs new storage', () => {
  assert.deepEqual(judge({ commands: [refuseEmpty('db1')] }), ['needless question']);
  assert.deepEqual(judge({ commands: [refuseEmpty('db1')], edits: [STORAGE_EDIT] }), []);
});

test('history checker: a harmless command meets no question of any kind, even during a fault', () => {
  const judgeCommands = (...commands: CommandRecord[]) => judge({ commands, faults: [fault('cut', 90, 120, 'h2')] });
  const question =
    'Error: shop_db: it may be public. To publish the port anyway, run swarm with --accept open-database';
  const refusal = command(100, 'stack deploy shop', question, { outcome: 'failed' });
  assert.deepEqual(judgeCommands(refusal), []);
  assert.deepEqual(judgeCommands({ ...refusal, expects: [] }), ['needless question']);
  assert.deepEqual(judgeCommands(command(100, 'stack stop shop', 'Go on? [y/N]', { expects: [] })), [
    'needless question',
  ]);
  const commit = { ...refusal, commit: { id: 'a', hasEnded: true, missingFlags: ['--accept=open-database'] } };
  const look = command(110, 'stack follow shop', '', { expects: [], requestedAt: 95_000 });
  assert.deepEqual(judgeCommands(commit), []);
  assert.deepEqual(judgeCommands(commit, look), ['needless question']);
});

test('history checker: a database must pass its own check', () => {
  const check = (damage: string) => ({
    answer: (second: number) => (second === SECONDS ? { outcome: 'ok' as const, status: 200, damage } : undefined),
  });
  assert.deepEqual(judge({}, check('')), []);
  assert.deepEqual(judge({}, check('a row lacks its file')), ['damaged database']);
});

test('history checker: a directory has one server, also across hosts, unless a host is outside the swarm', () => {
  const createRuns = (end: number) => [
    database('a', 'shared:/db', 0, end),
    database('b', 'shared:/db', 100, undefined, 'h2'),
  ];
  assert.deepEqual(judge({ runs: createRuns(100) }), []);
  assert.deepEqual(judge({ runs: createRuns(101), faults: [fault('cut', 50, 150)] }), ['two servers']);
  assert.deepEqual(judge({ runs: createRuns(101), absences: [{ host: 'h1', start: 90_000, end: 200_000 }] }), []);
});

test('history checker: the users of a volume see the same files, except Redis servers on a tmpfs', () => {
  const createCache = (host: string, storage = 'tmpfs', isReadOnly = false): ContainerRun => ({
    ...{ id: host, host, service: `shop_cache-${host}`, image: 'redis:7', command: [], env: {}, start: 0 },
    mounts: [{ source: 'cache', target: '/data', isReadOnly, directory: `${host}:${storage}/cache` }],
  });
  const judgeCaches = (...caches: ContainerRun[]): string[] =>
    judge({ runs: [...caches, database('a', 'h1:volume/db1', 0)] });
  const [first, second] = [createCache('h1'), createCache('h2')];
  assert.deepEqual(judgeCaches(first, second), []);
  for (const caches of [
    [createCache('h1', 'volume'), createCache('h2', 'volume')],
    [first, createCache('h2', 'tmpfs', true)],
    [first, { ...second, command: ['redis-cli', 'monitor'] }],
    [first, second, { ...createCache('h3'), image: 'app:1' }],
  ])
    assert.deepEqual(judgeCaches(...caches), ['separated volume']);
});

test('history checker: a rollback of one service may give it another subpath of a shared volume, on the same host', () => {
  const mount = (service: string, host: string, subpath: string): ContainerRun => ({
    ...{ id: service, host, service, image: 'app:1', command: [], env: {}, start: 0 },
    mounts: [{ source: 'files', target: '/data', isReadOnly: true, directory: `${host}:volume/files/${subpath}` }],
  });
  const judgeViewer = (host: string, subpath: string, { worker = 'new', deployAt = 50 } = {}): string[] =>
    judge({
      runs: [
        database('a', 'h1:volume/db1', 0),
        mount('shop_app', 'h1', 'new'),
        mount('shop_worker', 'h1', worker),
        mount('shop_viewer', host, subpath),
      ],
      commands: [
        command(100, 'service rollback shop_viewer', '  volumes[/data].volume.subpath: new -> old'),
        command(deployAt, 'stack deploy shop'),
      ].sort((a, b) => a.start - b.start),
    });
  assert.deepEqual(judgeViewer('h1', 'old'), []);
  assert.deepEqual(judgeViewer('h1', 'other'), ['separated volume']);
  assert.deepEqual(judgeViewer('h2', 'old'), ['separated volume']);
  assert.deepEqual(judgeViewer('h1', 'old', { worker: 'other' }), ['separated volume']);
  assert.deepEqual(judgeViewer('h1', 'old', { deployAt: 150 }), ['separated volume']);
});

test('history checker: a request fails only with a fault, a line that names its site, or a stop that was asked for', () => {
  const judgeOutage = (parts: Partial<History>): string[] => judge(parts, failBetween(101, 110));
  const deploy = (output: string, at = 100) => ({ commands: [command(at, 'stack deploy shop', output)] });
  const line = 'Downtime: requests to a.test, blog.shop.test fail, since they need shop_db';
  const unannounced = ['unannounced failures'];
  assert.deepEqual(judgeOutage({}), unannounced);
  assert.deepEqual(judgeOutage(deploy(line)), []);
  assert.deepEqual(judgeOutage(deploy(line, 80)), unannounced);
  assert.deepEqual(judgeOutage(deploy(line.replace('blog', 'wiki'))), unannounced);
  assert.deepEqual(judgeOutage(deploy('Downtime: each of shop_blog, shop_db is down during the update')), unannounced);
  assert.deepEqual(judgeOutage(deploy(line.replace('fail', 'fail during each backup (@daily)'))), unannounced);
  const waiting = deploy(line.replace('fail', 'wait for up to 20 s'));
  assert.deepEqual(judgeOutage(waiting), unannounced);
  const slow = { commands: waiting.commands.map((each) => ({ ...each, end: 130_000 })) };
  assert.deepEqual(judge(slow, failBetween(121, 130)), []);
  assert.deepEqual(judge(deploy(line), failBetween(101, 200)), unannounced);
  assert.deepEqual(judgeOutage({ commands: [command(100, 'service stop shop_db')] }), []);
  assert.deepEqual(
    judgeOutage({ commands: [command(100, 'service stop shop_db', '', { outcome: 'failed' })] }),
    unannounced,
  );
  assert.deepEqual(judgeOutage({ commands: [command(100, 'join-token worker')] }), unannounced);
  assert.deepEqual(judgeOutage({ faults: [fault('power-loss', 100, 105)] }), []);
  assert.deepEqual(judgeOutage({ faults: [fault('power-loss', 20, 25)] }), unannounced);
});

test('history checker: a published port is named by its service, and a line may announce a lasting outage', () => {
  const sites = [{ ...SITE, address: { port: 80 } }];
  const judgeLines = (output: string, end = 110) =>
    judge({ sites, commands: [command(100, 'volume use db1 h2', output)] }, failBetween(101, end));
  const ports = 'Downtime: requests to the published ports of shop_blog fail, since they need shop_db';
  assert.deepEqual(judgeLines('Downtime: each of shop_api, shop_blog is down during the update'), []);
  assert.deepEqual(judgeLines('Downtime: shop_db is down during the update'), ['unannounced failures']);
  assert.deepEqual(judgeLines(ports), []);
  assert.deepEqual(judgeLines(ports, 250), ['unannounced failures']);
  assert.deepEqual(judgeLines(`Downtime: shop_db is down until a node can take it\n${ports}`, 250), []);
});

test('history checker: an automatic rollback and the advice must bring the site back', () => {
  const output =
    'Downtime: requests to blog.shop.test fail, since they need shop_blog\nRolling back stack shop: returning to revision 1';
  const commands = [
    command(100, 'stack deploy shop', output, { outcome: 'failed' }),
    command(200, 'stack deploy shop'),
  ];
  assert.deepEqual(judge({ commands }, failBetween(101, 120)), []);
  assert.deepEqual(judge({ commands }, failBetween(101, 202)), ['failed rollback']);
  assert.deepEqual(judge({ faults: [fault('cut', 100, 110)] }, failBetween(101, Infinity)), [
    'unannounced failures',
    'no recovery',
  ]);
});

test('history checker: a rollback must not return to a broken release, whatever the deploys have said', () => {
  const broken = (from: number, to: number): ContainerRun => ({
    ...database(`web${from}`, '', from, to),
    ...{ service: 'shop_blog', env: { SITE: 'blog', DEFECT: 'errors', RELEASE: '2' }, mounts: [] },
  });
  const output = [
    'Warning: revision 3 of stack shop has not finished, so a failure may return to revision 2',
    'Rolling back stack shop: returning to revision 2',
    'Stack shop is back at revision 2 (stored as revision 5)',
  ];
  const commands = [
    command(52, 'stack deploy shop', 'Stack shop is deployed as revision 2'),
    command(100, 'stack deploy shop', output.join('\n'), { outcome: 'failed' }),
    command(200, 'stack deploy shop'),
  ];
  const runs = [database('a', 'h1:volume/db1', 0), broken(50, 80), broken(104, 202)];
  assert.ok(judge({ commands, runs }, failBetween(101, 202)).includes('failed rollback'));
});

test('history checker: it shares no code with the product but general utilities', () => {
  const folder = join(import.meta.dirname, '../../../history/check');
  const sources = readdirSync(folder).filter((name) => /(?<!\.test)\.ts$/.test(name));
  const imports = sources.flatMap(
    (name) => readFileSync(join(folder, name), 'utf8').match(/(?<=from '\.\.\/\.\.\/)(e2e\/history\/app|\w+)/g) ?? [],
  );
  assert.deepEqual(new Set(imports), new Set(['lib', 'e2e/history/app']));
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { makeBackupRetention } from '../proto/blank.js';
import { renderConfig } from './render.js';
import { loadFiles, refusal, serviceSpec } from './testing/files.js';

const KEY = 'x-backup: {to: vault}\n';
const stack = (volume = '', db = 'image: b, volumes: ["data:/d"]'): string =>
  `volumes:\n data: {${volume}}\nservices:\n db: {${db}}\n`;
const load = (...texts: string[]) => {
  const files = Object.fromEntries(texts.map((text, at) => [`${'abc'[at]}.yml`, text]));
  return loadFiles(files, { names: Object.keys(files) });
};
const specOf = (...texts: string[]) => serviceSpec(load(...texts), 'db');
const printed = (text: string): string => renderConfig(load(text).project);
const DEFAULTS = {
  target: 'vault',
  schedule: '@daily',
  keep: null,
  method: 'unset',
  max_pause: 0,
  max_freeze: 0,
  timeout: 0,
  test_schedule: '',
  excluded: [],
};

test('without a target, "false" opts a volume or the stack out of default backups, and nothing else is stored', () => {
  assert.equal(specOf(stack()).backup_opt_out, null);
  assert.equal(specOf(stack('x-on-loss: restore')).backup_opt_out, null);
  assert.deepEqual(specOf(stack('x-backup: false')).backup_opt_out, { stack: false, sources: ['st_data'] });
  assert.equal(specOf(KEY + stack('x-backup: false')).backup_opt_out, null);
  const off = `x-backup: false\n${stack()}`;
  for (const files of [[off], [printed(off)], [KEY + stack(), 'x-backup: false\n']]) {
    const { backup_opt_out, stack_backup } = specOf(...files);
    assert.deepEqual([backup_opt_out, stack_backup], [{ stack: true, sources: [] }, null]);
  }
  assert.deepEqual(specOf(off, KEY).stack_backup, DEFAULTS);
  assert.throws(() => specOf(`x-backup: false\n${stack('x-on-loss: restore')}`), /remove "x-backup: false"/);
});

test('the key reaches every service and job, and `stack config` prints the same stack', () => {
  const loaded = load(`${KEY}${stack()} web: {image: b, x-pre-deploy: migrate}\n`);
  for (const key of ['db', 'web', 'web-pre-deploy']) assert.deepEqual(serviceSpec(loaded, key).stack_backup, DEFAULTS);
  assert.deepEqual([serviceSpec(loaded, 'db').volumes, loaded.warnings], [[], []]);

  const all = 'to: vault, schedule: "@never", keep: {last: 2}, max_pause: 5s, timeout: 1m, test_schedule: "@weekly"';
  const text = `x-backup: {${all}, method: freeze, max_freeze: 3s}\n${stack('x-backup: false')}`;
  const keep = makeBackupRetention({ last: 2 });
  const expected = {
    target: 'vault',
    schedule: '',
    keep,
    method: 'freeze',
    max_pause: 5e9,
    max_freeze: 3e9,
    timeout: 60e9,
    test_schedule: '@weekly',
    excluded: ['st_data'],
  };
  for (const each of [text, printed(text)]) assert.deepEqual(specOf(each).stack_backup, expected);
});

test("a volume's own policy keeps its method, and takes the rest from the stack", () => {
  const { target, method, schedule, keep } =
    specOf(KEY + stack('x-backup: {method: postgres}')).volumes[0]?.backup ?? {};
  assert.deepEqual([target, method, schedule], ['vault', 'postgres', '']);
  assert.deepEqual(keep, makeBackupRetention({ last: 3, daily: 7, weekly: 4 }));
  assert.equal(specOf(KEY + stack('x-on-loss: restore')).volumes[0]?.on_loss, 'restore');
});

test('the data of PostgreSQL gets the method postgres only where that works', () => {
  const data = 'volumes: ["data:/var/lib/postgresql/data"]';
  const plain = `image: "postgres:17", ${data}`;
  const methodOf = (db: string, volume = '', more = '') =>
    specOf(KEY + stack(volume, db) + more).volumes[0]?.backup?.method;
  for (const db of [
    plain,
    `${plain}, command: postgres -c fsync=on`,
    `image: "pgvector/pgvector:pg16", ${data}`,
    'image: postgres, volumes: ["data:/var/lib/postgresql/"]',
    'image: "postgres:18", environment: [PGDATA=/db/main], volumes: ["data:/db"]',
  ])
    assert.equal(methodOf(db), 'postgres', db);
  for (const db of [
    ...['postgres:12', 'postgres:18', 'mariadb:11'].map((image) => `image: "${image}", ${data}`),
    ...['replicas: 2', 'mode: global', 'mode: replicated-job', 'labels: [swarm.exec=off]'].map(
      (key) => `${plain}, deploy: {${key}}`,
    ),
    ...['network_mode: host', 'environment: [PGDATA=/db]', 'command: standby.sh'].map((key) => `${plain}, ${key}`),
  ])
    assert.equal(methodOf(db), undefined, db);
  for (const volume of ['driver: nfs', 'x-backup: false']) assert.equal(methodOf(plain, volume), undefined);
  assert.equal(methodOf(plain, '', ' web: {image: b, volumes: ["data:/d"]}'), undefined);
  assert.equal(methodOf(plain, 'x-backup: {method: stop}'), 'stop');
  assert.deepEqual(specOf(stack('', plain)).volumes, []);
});

test('templates and foreign values are no policy, also after `stack config`', () => {
  for (const text of [
    `x-backup: &b {to: vault}\n${stack('x-backup: {<<: *b, method: stop}')}`,
    `x-backup: {image: restic, schedule: nightly}\n${stack()}`,
    `x-backup: [a]\nx-backend: {image: b}\n${stack()}`,
  ])
    for (const each of [text, printed(text)])
      assert.deepEqual([specOf(each).stack_backup, load(each).warnings], [null, []]);
});

test('what looks like backups and makes none gets a message', () => {
  for (const [top, message] of [
    ['x-backup: true', /write "x-backup: {to: TARGET}"/],
    ['x-backup: {schedule: "@daily"}', /"to" must name a target/],
    ['x-backup: {target: vault}', /"to" must name a target/],
    ['x-backup: {to: "s3://bucket"}', /"to" must name a target/],
    ['x-backup: {to: vault, method: stop}', /only a volume has this "method"/],
    ['x-backup: {to: vault, retention: 7}', /no key "retention"/],
    ['x-backup: &b {to: vault}', /remove the anchor/],
    ['x-backups: {to: vault}', /write "x-backup"/],
  ] as const)
    assert.match(load(`${top}\n${stack()}`).warnings.join(), message);
  for (const [text, message] of [
    [`x-backup: {to: vault, shedule: "@daily"}\n${stack()}`, /did you mean "schedule"/],
    [`x-backup: {to: ""}\n${stack()}`, /"to" must name a target/],
    [stack('x-backup: true'), /at the top level/],
    [KEY + stack('x-backup: false, x-on-loss: restore'), /remove "x-backup: false"/],
  ] as const)
    assert.match(
      refusal(() => load(text)),
      message,
    );
  const included = loadFiles({ 'a.yml': 'include: [b.yml]', 'b.yml': KEY + stack() }, { names: ['a.yml'] });
  assert.match(included.warnings.join(), /b\.yml:1:1: "x-backup" has no effect in an included file/);
});

test('an override file changes single keys or ends the backups, and a template changes nothing', () => {
  const merged = (base: string, override: string) => specOf(base + stack(), override).stack_backup;
  assert.deepEqual(merged(KEY, 'x-backup: {schedule: "@hourly"}'), { ...DEFAULTS, schedule: '@hourly' });
  for (const off of ['false', '!reset null']) assert.equal(merged(KEY, `x-backup: ${off}`), null);
  const template = 'x-backup: &b {to: other, method: live}\n';
  assert.deepEqual([merged(KEY, template), merged(template, KEY)], [DEFAULTS, DEFAULTS]);
});

test('frequent backups of the stack or of a volume keep more by default, unless "keep" is given', () => {
  const often = 'schedule: "*/5 * * * *"';
  const readHourly = (stackKeys: string, volumeKeys: string) =>
    specOf(`x-backup: {to: vault, ${stackKeys}}\n${stack(`x-backup: {method: live, ${volumeKeys}}`)}`).volumes[0]
      ?.backup?.keep?.hourly;
  assert.deepEqual([readHourly('', ''), readHourly(often, ''), readHourly('', often)], [0, 24, 24]);
  assert.equal(readHourly(`${often}, keep: {last: 2}`, often), 0);
});

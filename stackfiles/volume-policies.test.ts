import assert from 'node:assert/strict';
import test from 'node:test';
import { makeVolumePolicy } from '../proto/blank.js';
import { diffFields } from '../model/words/field-changes.js';
import { renderPlan } from './plan/format.js';
import { diffServiceSpecs } from '../model/words/differences.js';
import { renderConfig } from './render.js';
import { loadFiles, refusal, serviceSpec } from './testing/files.js';

/** The keys of the volume start at line 2, column 9. */
const stack = (keys: string, services = '', db = ''): string =>
  `volumes:\n data: {${keys}}\nservices:\n db: {image: b, volumes: ["data:/d"], ${db}}\n${services}`;
const load = (...texts: string[]) => {
  const files = Object.fromEntries(texts.map((text, at) => [`${'abc'[at]}.yml`, text]));
  return loadFiles(files, { names: Object.keys(files) });
};
const policies = (texts: string[], key = 'db') => serviceSpec(load(...texts), key).volumes;
const refused = (text: string): string => refusal(() => load(text));

const DUMP = 'to: vault, method: dump, dump: pg_dump -U $$USER, load: [psql, -p, 5432]';
const JOB = ' report: {image: b, volumes: ["data:/d:ro"], deploy: {mode: replicated-job}}\n';
const OTHER = ' other: {image: b, volumes: ["data:/d"]}\n';

test('every key reaches the specification, and `stack config` prints the same stack', () => {
  const more = 'schedule: "@daily", keep: {daily: 7}, ready: [a], before: b, after: [c], max_pause: 30s, timeout: 2h';
  const text = stack(`x-on-loss: restore, x-backup: {${DUMP}, ${more}, same_dump: true, load_offline: true}`);
  const backup = {
    ...{ target: 'vault', schedule: '@daily', keep: { daily: 7 }, method: 'dump' as const },
    ...{ dump: ['sh', '-c', 'pg_dump -U $USER'], load: ['psql', '-p', '5432'], ready: ['a'] },
    ...{ before: ['sh', '-c', 'b'], after: ['c'], max_pause: 30e9, timeout: 7200e9 },
    ...{ same_dump: true, load_offline: true },
  };
  const expected = [makeVolumePolicy({ source: 'st_data', on_loss: 'restore', backup })];
  assert.deepEqual(policies([text]), expected);
  assert.deepEqual(policies([renderConfig(load(text).project)]), expected);
});

test('only services that mount the volume get its policy, also if it is external', () => {
  const text = stack('external: true, x-on-loss: wait', ' web: {image: b}\n');
  assert.deepEqual(policies([text]), [makeVolumePolicy({ source: 'data', on_loss: 'wait' })]);
  assert.deepEqual(policies([text], 'web'), []);
  assert.deepEqual(policies([stack('')]), []);
});

test('x-shared reaches all services of the volume, and is refused beside empty or in the wrong place', () => {
  const text = stack('x-shared: true', JOB);
  const expected = [makeVolumePolicy({ source: 'st_data', shared_by_tasks: true })];
  for (const key of ['db', 'report']) assert.deepEqual(policies([text], key), expected);
  assert.deepEqual(policies([renderConfig(load(text).project)]), expected);
  assert.deepEqual(policies([text, 'volumes: {data: {x-shared: false}}']), [
    makeVolumePolicy({ source: 'st_data', separate_copies: true }),
  ]);
  assert.match(refused(stack('x-shared: true, x-on-loss: empty')), /a shared volume cannot have on-loss "empty"/);
  assert.match(refused(stack('x-share: true')), /misspelled: write "x-shared"/);
  const mount = ' web: {image: b, volumes: [{type: volume, source: data, target: /d, x-shared: true}]}\n';
  assert.match(refused(stack('', mount)), /x-shared is in the wrong place/);
  assert.deepEqual(policies([`x-shared: {a: b}\n${stack('', '', 'x-shared: true')}`]), []);
});

test('commands run in the one service that keeps running, or in the one that is named', () => {
  const runner = (text: string, key: string) => policies([text], key)[0]?.backup?.service;
  assert.equal(runner(stack(`x-backup: {${DUMP}}`, JOB), 'db'), '');
  assert.equal(runner(stack(`x-backup: {${DUMP}}`, JOB), 'report'), 'st_db');
  assert.equal(runner(stack(`x-backup: {${DUMP}, service: other}`, OTHER), 'db'), 'st_other');
  assert.equal(runner(stack('x-backup: {to: vault, method: stop}', OTHER), 'db'), '');
  assert.match(refused(stack(`x-backup: {${DUMP}}`, OTHER)), /db and other mount the volume: name the one/);
  assert.match(refused(stack(`x-backup: {${DUMP}, service: report}`, JOB)), /report does not keep running/);
  assert.match(refused(stack(`x-backup: {${DUMP}, service: othr}`, OTHER)), /did you mean "other"/);
});

test('a wrong or missing value is refused with its place and the cause', () => {
  const stop = 'to: v, method: stop';
  const cases: [string, RegExp][] = [
    ['x-on-loss: Wait', /"Wait" is not one of wait, restore, empty/],
    ['x-backup: false, x-on-loss: restore', /"restore" needs backups: remove "x-backup: false"/],
    ['x-backup: false, x-on-loss: {action: restore}', /"restore" needs backups/],
    [`x-backup: {${stop}}, x-on-loss: {after: 5m}`, /add "action: restore"/],
    [`x-backup: {${stop}}, x-on-loss: {action: wait, after: 5m}`, /"wait" is not one of restore/],
    [`x-backup: {${stop}}, x-on-loss: {action: restore, after: 179s}`, /"after" must be at least 3m/],
    [`x-backup: {${stop}}, x-on-loss: {action: restore, after: 0}`, /"after" must be at least 3m/],
    [`x-backup: {${stop}}, x-on-loss: {action: restore, max_age: 0s}`, /For no limit, remove the key/],
    ['x-backup: true', /at the top level/],
    ['x-backup: {method: stop}', /"to" must name a target/],
    ['x-backup: {to: v}', /"method" must be given: "stop" .* "dump" .* "live"/],
    ['x-backup: {to: v, method: copy}', /"copy" is not a method: "stop"/],
    ['x-backup: {to: v, metod: stop}', /^[^\n]*unknown key "metod": did you mean "method"\?$/],
    ['x-backup: {to: v, method: dump, dump: a}', /needs "load"/],
    [`x-backup: {${stop}, dump: a}`, /the method "stop" has no use for it/],
    [`x-backup: {${stop}, schedule: nightly}`, /nightly/],
    [`x-backup: {${stop}, keep: 7}`, /must be a mapping such as \{daily: 7/],
    [`x-backup: {${stop}, keep: {daily: 0}}`, /would keep no backup/],
    [`x-backup: {${stop}, max_pause: 30}`, /write 30s/],
    [`x-backup: {${stop}, before: [CMD, sync]}`, /leave out "CMD"/],
    [`x-backup: {${stop}, before: " "}`, /the command is empty/],
    [`driver_opts: {type: nfs}, x-backup: {${stop}}`, /cannot be backed up: it has a driver/],
    [`name: "{{.Node.ID}}", x-backup: {${stop}}`, /cannot be backed up: its name contains the node/],
    [`x-backups: {${stop}}`, /misspelled: write "x-backup"/],
    ['x-on_loss: wait', /misspelled: write "x-on-loss"/],
    [`backup: {${stop}}`, /did you mean "x-backup"/],
    [`x-backup: {${stop}, x-on-loss: wait}`, /is in the wrong place/],
  ];
  for (const [keys, message] of cases) {
    assert.match(refused(stack(keys)), message);
    assert.match(refused(stack(keys)), /^a\.yml:2:\d+: volumes\.data/, keys);
  }
  assert.match(refused(stack(`x-backup: {${DUMP}}`, '', 'healthcheck: {disable: true}')), /"ready" must say/);
});

test('the keys are refused on a service or a mount, unless their values show that they mean something else', () => {
  const place = /^a\.yml:4:\d+: services\.db\S+ is in the wrong place: write it in the definition of the volume/;
  for (const keys of ['x-on-loss: wait', 'deploy: {x-backup: {to: v, method: stop}}'])
    assert.match(refused(stack('', '', keys)), place);
  const mount = ' web: {image: b, volumes: [{type: volume, source: data, target: /d, x-on-loss: wait}]}';
  assert.match(refused(stack('', mount)), /^a\.yml:5:\d+: .* is in the wrong place/);
  assert.deepEqual(load(stack('', '', 'x-backup: true')).warnings, []);
});

test('a key that has no effect gets a warning, but an anchor at the top level does not', () => {
  const top = 'x-backup: &b {to: v, method: stop}\n';
  assert.match(load(top + stack('')).warnings.join(), /^a\.yml:1:1: "x-backup" has no effect here/);
  assert.deepEqual(load(top + stack('x-backup: *b')).warnings, []);
  const unused = 'volumes: {logs: {x-on-loss: wait}}';
  assert.match(load(stack(''), unused).warnings.join(), /^b\.yml:1:\d+: .* no service mounts the volume/);
});

test('an override file changes single keys, replaces commands, and can end the backups', () => {
  const base = stack(`x-backup: {${DUMP}, keep: {daily: 7, weekly: 4}}`);
  const merged = (keys: string, first = base) => policies([first, `volumes: {data: {${keys}}}`])[0]?.backup;
  const changed = merged('x-backup: {to: attic, load: [mysql], keep: {weekly: 0}}');
  assert.deepEqual(
    [changed?.target, changed?.load, changed?.keep?.daily, changed?.keep?.weekly],
    ['attic', ['mysql'], 7, 0],
  );
  assert.deepEqual(merged('x-backup: {method: stop}')?.dump, []);
  assert.equal(merged('external: true')?.target, 'vault');
  assert.equal(merged('driver: local', stack(`external: true, x-backup: {${DUMP}}`))?.target, 'vault');
  assert.equal(merged('x-backup: !reset null'), undefined);
});

test('a volume of an included file, and a mount of an extended service, have their policies', () => {
  const main = 'include: [b.yml]\nservices: {copy: {extends: {file: b.yml, service: db}}}';
  const loaded = loadFiles({ 'a.yml': main, 'b.yml': stack('x-on-loss: wait') });
  for (const key of ['db', 'copy']) assert.equal(serviceSpec(loaded, key).volumes[0]?.on_loss, 'wait');
});

test('a plan shows the changed key, and that no task restarts', () => {
  const specOf = (choice: string) => serviceSpec(load(stack(`x-on-loss: ${choice}`)), 'db');
  const spec = specOf('wait');
  const changes = diffFields(specOf('empty'), spec);
  const differences = diffServiceSpecs(specOf('empty'), spec);
  const plan = {
    stack: 'st',
    operations: [{ kind: 'service', action: 'update', name: 'st_db', changes, differences, spec }],
  };
  assert.match(
    renderPlan(plan as Parameters<typeof renderPlan>[0], { services: new Map(), warnings: [] }),
    /volumes\.st_data\.x-on-loss: empty -> wait\n {4}restarts no task\n$/,
  );
});

test('x-standby is checked with its line, and is reported where it has no effect', () => {
  const key = 'x-standby: true';
  assert.deepEqual(policies([stack(key, JOB)]), [makeVolumePolicy({ source: 'st_data', standby: true })]);
  assert.match(refused(stack(key, '', 'deploy: {replicas: 2}')), /a\.yml:2:.*at most one replica/);
  assert.match(refused(stack(key, OTHER)), /db and other mount it/);
  assert.match(refused(stack('x-stand-by: true')), /misspelled: write "x-standby"/);
  assert.match(JSON.stringify(load(stack('', '', key)).warnings), /x-standby has no effect here/);
  assert.deepEqual(load(`x-standby: &standby {image: b}\n${stack('', ' replica: *standby')}`).warnings, []);
});

test('x-on-loss: the long form sets the wait and the maximum age, and an override file replaces either form', () => {
  const short = stack('x-backup: {to: v, method: stop}, x-on-loss: restore');
  const long = short.replace('restore', '{action: restore, after: 3m, max_age: 1h}');
  const read = (...texts: string[]) =>
    policies(texts).map((one) => [one.on_loss, one.restore_after, one.restore_max_age]);
  for (const texts of [[long], [renderConfig(load(long).project)], [short, long]])
    assert.deepEqual(read(...texts), [['restore', 180e9, 3600e9]]);
  assert.deepEqual(read(long, 'volumes: {data: {x-on-loss: {action: restore, after: 5m}}}'), [
    ['restore', 300e9, 3600e9],
  ]);
  assert.deepEqual(read(long, 'volumes: {data: {x-on-loss: wait}}'), [['wait', 0, 0]]);
});

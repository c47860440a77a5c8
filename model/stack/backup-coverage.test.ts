import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec, makeVolume } from '../../proto/objects.js';
import { BACKUP_EXCLUDE_LABEL, BACKUP_INCLUDE_LABEL, COPY_LABEL, STACK_LABEL } from '../labels.js';
import { describeMissingBackups, listStackData } from './backup-coverage.js';

const volume = (source: string, more: MountInput = {}): MountInput => ({
  type: 'volume',
  source,
  target: '/d',
  ...more,
});
const driver = (type: string): MountInput => ({ volume_options: { driver_config: { options: { type } } } });
const spec = (mounts: MountInput[], more: ServiceSpecInput = {}) =>
  makeServiceSpec({
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { container_spec: { mounts, project_mounts: [{ path: './site', volume: 'site' }] } },
    ...more,
  });
const told = (...input: Parameters<typeof listStackData>) =>
  listStackData(...input).map(({ name, policy, obstacle }) => `${name}: ${policy?.method ?? obstacle ?? 'none'}`);

test('the key covers local volumes, and what it cannot cover has a reason', () => {
  const mounts = [
    ...['data', 'cache', 'external', 'n-{{.Node.ID}}', ''].map((name) => volume(name)),
    ...[volume('nas', driver('nfs')), volume('ram', driver('tmpfs')), volume('read', { read_only: true })],
    ...['/srv', '/var/run/docker.sock'].map((path) => volume(path, { type: 'bind' })),
  ];
  const covered = spec(mounts, { stack_backup: { target: 'vault', excluded: ['cache'] } });
  assert.deepEqual(told([covered, covered], [makeVolume({ name: 'external', has_driver: true })]), [
    '/srv: host folder',
    'data: stop',
    'external: volume driver',
    'n-{{.Node.ID}}: named by node or task',
    'nas: volume driver',
  ]);
});

test('a bind volume is data if its folder is, and a restore needs even a read-only one', () => {
  const bind = (source: string, device: string, read_only = false): MountInput =>
    volume(source, { read_only, volume_options: { driver_config: { options: { o: 'bind', device } } } });
  const mounts = [bind('pg', '/srv/pg'), bind('logs', '/var/log/app'), bind('conf', '/srv/conf', true)];
  assert.deepEqual(told([spec(mounts)], []), ['pg: bind volume']);
  assert.deepEqual(told([spec(mounts, { stack_backup: { target: 'vault' } })], []), [
    'conf: bind volume',
    'pg: bind volume',
  ]);
});

test('a project folder is data once it has a record, a copy has none, and any service may back up a volume', () => {
  assert.deepEqual(told([spec([volume('site')])], []), []);
  assert.deepEqual(told([spec([volume('site')])], [makeVolume({ name: 'site' })]), ['./site: none']);
  assert.deepEqual(told([spec([volume('a')], { labels: { [STACK_LABEL]: 'staging', [COPY_LABEL]: 'shop' } })], []), []);
  const other = spec([volume('a')], { labels: {}, volumes: [{ source: 'a', backup: { method: 'live' } }] });
  assert.deepEqual(told([spec([volume('a')]), other], []), ['a: live']);
});

test('a host folder is covered within the project or if it is included, and any other gets both cures', () => {
  const mounts = ['shop/data', 'media', 'films', 'scratch'].map((name) =>
    volume(`/srv/${name}`, { type: 'bind', target: `/${name}` }),
  );
  const labels = { [STACK_LABEL]: 'shop', [BACKUP_INCLUDE_LABEL]: '/media', [BACKUP_EXCLUDE_LABEL]: '/scratch/' };
  const specs = [spec(mounts, { labels, stack_backup: { target: 'vault' } })];
  const input: Parameters<typeof told> = [specs, [], undefined, (_, path) => path.startsWith('/srv/shop/')];
  assert.deepEqual(told(...input), ['/srv/films: host folder', '/srv/media: stop', '/srv/shop/data: stop']);
  assert.match(describeMissingBackups(listStackData(...input)).join(), /x-backup-include.*x-backup-exclude/);
});

test('an anonymous volume that a slot keeps is data like any other', () => {
  const kept = [makeVolume({ name: 'f'.repeat(64), anonymous: { service: 'db', slot: 1, target: '/pg' } })];
  assert.deepEqual(told([spec([], { name: 'db' })], kept), ['the anonymous volume of db at /pg: none']);
  const backedUp = spec([], { name: 'db', stack_backup: { target: 'vault' } });
  assert.deepEqual(told([backedUp], kept), ['the anonymous volume of db at /pg: stop']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeTask } from '../../proto/objects.js';
import { CACHE_LABEL } from '../labels.js';
import { hasState, holdsData } from './state.js';

const RULES = ['default_order', 'move_order', 'older_data', 'copy'] as const;

function listRules(input: MountInput): string[] {
  const { mounts } = makeTask({ spec: { container_spec: { mounts: [input] } } }).spec.container_spec;
  return RULES.filter((rule) => hasState(rule, mounts[0]!));
}
const bind = (source: string, target: string): MountInput => ({ type: 'bind', source, target });
const volume = (target: string, options: Record<string, string> = {}): MountInput => ({
  type: 'volume',
  source: 'v',
  target,
  volume_options: { driver_config: { name: 'local', options } },
});

test('state: each kind of mount counts for the rules up to its level', () => {
  const cases: [MountInput, number][] = [
    [{ ...volume('/data'), read_only: true }, 0],
    [{ type: 'tmpfs', target: '/data' }, 0],
    [bind('/var/run/docker.sock', '/data'), 1],
    [volume('/data', { type: 'tmpfs', device: 'tmpfs' }), 2],
    [volume('/app/cache'), 2],
    [bind('/srv/media', '/media'), 2],
    [volume('/media', { o: 'bind', device: '/srv/media' }), 2],
    [volume('/media'), 3],
    [volume('/media', { type: 'nfs', device: 'nas:/media' }), 3],
    [volume('/data/'), 4],
    [bind('/srv/db', '/bitnami/postgresql'), 4],
  ];
  for (const [mount, count] of cases) assert.deepEqual(listRules(mount), RULES.slice(0, count), JSON.stringify(mount));
});

test('state: caches, and host folders with code, are no data', () => {
  const task = makeTask({ service_labels: { [CACHE_LABEL]: '/var/lib/thumbs' } });
  const targets = ['/var/lib/thumbs', '/app/tmp', '/app/public', '/data'];
  const listData = (areHostFolders: boolean) => targets.filter((target) => holdsData(task, target, areHostFolders));
  assert.deepEqual([listData(false), listData(true)], [['/app/public', '/data'], ['/data']]);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import type { MountInput } from '../../proto/gen/swarm/v1/Mount.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { CACHE_LABEL, CONVERTS_DATA_LABEL, STACK_LABEL } from '../labels.js';
import { isSameImage, mayConvertData } from './definition.js';
import { NO_RECORDS } from './stores.js';

interface Settings {
  mounts?: MountInput[];
  env?: string[];
  labels?: Record<string, string>;
  needs?: string;
  awaits?: string;
}

function createSpec(name: string, image: string, { mounts, env, labels, needs, awaits }: Settings = {}): ServiceSpec {
  return makeServiceSpec({
    name: `shop_${name}`,
    labels: { [STACK_LABEL]: 'shop', ...labels },
    depends_on: [
      ...(needs ? [{ service: `shop_${needs}` }] : []),
      ...(awaits ? [{ service: `shop_${awaits}`, condition: 'completed' as const }] : []),
    ],
    task_template: {
      container_spec: { image, mounts: mounts ?? [], env: env ?? [] },
      networks: [{ target: 'default', aliases: [name] }],
    },
  });
}

const volume = (target: string): MountInput[] => [{ type: 'volume', source: 'shop_data', target }];
const folder = (target: string): MountInput[] => [{ type: 'bind', source: '/srv/shop', target }];
const NEIGHBORS = [
  createSpec('db', 'postgres:17', { mounts: volume('/var/lib/postgresql/data') }),
  createSpec('cache', 'redis:7', { mounts: volume('/data') }),
  createSpec('api', 'api:1', { needs: 'db' }),
];

function isUpgrade(settings: Settings, image = 'app:2'): boolean {
  return mayConvertData(NO_RECORDS, createSpec('app', image, settings), NEIGHBORS);
}

test('app upgrades: a new image is one if the service writes data, or uses a database', () => {
  const cases: Record<string, Settings> = {
    'a volume': { mounts: volume('/var/www/html') },
    'a host folder with state': { mounts: folder('/data') },
    'an anonymous volume with state': { mounts: [{ type: 'volume', target: '/data' }] },
    depends_on: { needs: 'db' },
    'an address in a variable': { env: ['DATABASE_URL=postgres://app@db/app'] },
    'a migration that uses the database': { awaits: 'api' },
    'the label': { labels: { [CONVERTS_DATA_LABEL]: 'true' } },
  };
  for (const [name, settings] of Object.entries(cases)) assert.ok(isUpgrade(settings), name);
});

test('app upgrades: a service without data of its own has none', () => {
  const cases: Record<string, Settings> = {
    'no mounts': {},
    'a read-only volume': { mounts: [{ type: 'volume', source: 'shop_data', target: '/data', read_only: true }] },
    'an anonymous volume with code': { mounts: [{ type: 'volume', target: '/app/vendor' }] },
    'an anonymous cache': { mounts: [{ type: 'volume', target: '/data' }], labels: { [CACHE_LABEL]: '/data' } },
    'a cache': { mounts: volume('/var/cache/app') },
    'a host folder with media': { mounts: folder('/movies') },
    'a dependency that may be a cache': { needs: 'cache' },
    'the database of another service': { needs: 'api' },
  };
  for (const [name, settings] of Object.entries(cases)) assert.ok(!isUpgrade(settings), name);
});

test('app upgrades: built images and exempt services are none', () => {
  const mounts = volume('/data');
  assert.ok(!isUpgrade({ mounts }, 'swarm.internal/shop/app:0123456789abcdef'));
  assert.ok(!isUpgrade({ mounts, labels: { [CONVERTS_DATA_LABEL]: 'False' } }));
});

test('app upgrades: digests tell images apart, and names only where a digest is missing', () => {
  assert.ok(!isSameImage('app:latest@sha256:a', 'app:latest@sha256:b'));
  assert.ok(isSameImage('app:1@sha256:a', 'app:1.4@sha256:a'));
  assert.ok(isSameImage('app', 'docker.io/library/app:latest@sha256:a'));
  assert.ok(!isSameImage('app:1', 'app:2@sha256:a'));
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339 } from '../../lib/clock.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { STACK_LABEL } from '../labels.js';
import { buildFirstSlotTask } from '../volume/policy.js';
import { describeOlderData, findOlderData, type NodeWriteRecord } from './older-data.js';

const HOUR = 3_600_000;

/** `until`: in hours. Without it, the volume is in use. */
const wrote = (service: string, volume: string, epoch: number, until?: number, target = '/db'): NodeWriteRecord => ({
  ...{ service, volume, epoch, target, stack: 'shop', path: '/', node: 'h1', is_project_folder: false, database: '' },
  last_write: formatRfc3339((until ?? 0) * HOUR),
  in_use: until === undefined,
});

/** `mounts`: as "VOLUME:TARGET[:ro]". */
function find(service: string, mounts: string[], writes: NodeWriteRecord[]) {
  const parsed = mounts.map((text) => {
    const [source = '', target = '', option] = text.split(':');
    return { type: 'volume' as const, source, target, read_only: option === 'ro' };
  });
  const spec = makeServiceSpec({
    name: service,
    labels: { [STACK_LABEL]: 'shop' },
    task_template: { container_spec: { mounts: parsed } },
  });
  return findOlderData(buildFirstSlotTask(spec), writes, { isRemoved: (name) => name === 'removed' });
}
const findNewer = (...input: Parameters<typeof find>): string =>
  find(...input)
    .map(({ newer }) => newer.volume)
    .join();

const SWITCHED = [wrote('db', 'old', 1, 1), wrote('db', 'new', 2)];

test('older data: a return names both volumes and their ages', () => {
  const [found] = find('db', ['old:/db'], SWITCHED);
  assert.equal(
    describeOlderData(found!, 73 * HOUR),
    'db would get older data from the volume old on h1 (last written 3 days ago), though it has since used the volume new on h1 (in use now)',
  );
});

test('older data: it is found under another name or target, with a wrong clock, and beside other writers', () => {
  assert.equal(findNewer('db', ['old:/db', 'new:/import'], SWITCHED), 'new');
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 1, 1), wrote('removed', 'new', HOUR)]), 'new');
  const [bitnami, official] = ['/bitnami/postgresql', '/var/lib/postgresql/data'];
  assert.equal(
    findNewer('db', [`old:${bitnami}`], [wrote('db', 'old', 1, 1, bitnami), wrote('db', 'new', 2, 3, official)]),
    'new',
  );
  assert.equal(findNewer('postgres', ['old:/db'], SWITCHED), 'new');
  assert.equal(findNewer('db', ['old:/db/data'], [wrote('db', 'old', 1, 1, '/db/data'), wrote('db', 'new', 2)]), 'new');
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 1, 9), wrote('db', 'new', 2, 3)]), 'new');
  assert.equal(findNewer('db', ['old:/db'], [...SWITCHED, wrote('sidecar', 'old', 3)]), 'new');
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 1), wrote('db', 'new', 2)]), 'new');
  assert.equal(findNewer('db', ['copy:/db'], [wrote('loader', 'copy', 5, 1), wrote('db', 'new', 2)]), 'new');
});

test('older data: the latest directory, a new one and a reader are none', () => {
  assert.equal(findNewer('db', ['new:/db'], SWITCHED), '');
  assert.equal(findNewer('db', ['third:/db'], SWITCHED), '');
  assert.equal(findNewer('db', ['old:/db:ro'], SWITCHED), '');
  assert.equal(
    findNewer(
      'other',
      ['old:/db'],
      SWITCHED.map((one) => ({ ...one, stack: 'media' })),
    ),
    '',
  );
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 1, 5), wrote('removed', 'new', 2, 6)]), '');
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 3, 5), wrote('db', 'new', 2, 4)]), '');
  assert.equal(findNewer('db', ['old:/db'], [wrote('db', 'old', 1), wrote('db', 'new', 2, 4)]), '');
  assert.equal(findNewer('cron', ['old:/db'], [...SWITCHED, wrote('cron', 'old', 1, 2)]), '');
  assert.equal(findNewer('db', ['copy:/db'], [wrote('loader', 'copy', 5, 7), wrote('db', 'new', 2, 6)]), '');
});

test('older data: a cache is no data', () => {
  const isData = (target: string) =>
    find(
      'db',
      [`old:${target}`],
      SWITCHED.map((one) => ({ ...one, target })),
    )[0]?.isData;
  assert.deepEqual(['/app/uploads', '/app/cache', '/app/node_modules'].map(isData), [true, false, false]);
});

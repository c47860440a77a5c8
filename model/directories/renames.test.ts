import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ServiceSpec } from '../../proto/types.js';
import { MULTI_WRITER_LABEL } from '../labels.js';
import { checkRenamesPruned, findRenames, matchSuccessor } from './renames.js';

const DATA = '/var/lib/postgresql/data';

const at = (source: string, target: string, read_only = false): ContainerSpecInput => ({
  mounts: [{ type: source.startsWith('/') ? 'bind' : 'volume', source, target, read_only }],
});
const define = (name: string, container: ContainerSpecInput = {}, spec: ServiceSpecInput = {}): ServiceSpec =>
  makeServiceSpec({
    name,
    mode: { replicated: { replicas: 1 } },
    ...spec,
    task_template: { container_spec: { image: 'acme/database:1', ...at('db', '/pg'), ...container } },
  });
const listRenames = (stored: ServiceSpec[], deployed: ServiceSpec[]): string[] =>
  findRenames(stored, deployed).map(({ from, to }) => `${from.name} ${to.name}`);

test('renames: a new service with the image and the data of one that is gone, whatever else has changed', () => {
  const cases: [ContainerSpecInput, ContainerSpecInput][] = [
    [{ env: ['POSTGRES_HOST=a'] }, { image: 'acme/database:2', env: ['POSTGRES_HOST=b'], args: ['serve'] }],
    [{}, at('db', '/other')],
    [{ image: 'swarm.internal/shop/a:0123456789ab' }, { image: 'swarm.internal/shop/b:ba9876543210' }],
    [{ image: 'postgres:15', ...at('/srv/db', DATA) }, at('/srv/db', DATA)],
  ];
  for (const [a, b] of cases)
    assert.deepEqual(listRenames([define('a', a)], [define('b', b)]), ['a b'], JSON.stringify(b));
  const [web, worker] = [{ args: ['web'] }, { args: ['worker'] }];
  assert.deepEqual(listRenames([define('a', web), define('b', worker)], [define('c', worker)]), ['b c', 'a c']);
});

test('renames: two services of one file are none, and neither are those without common data', () => {
  const [a, b] = [define('a'), define('b')];
  assert.deepEqual([listRenames([a], [a, b]), listRenames([a, b], [b])], [[], []]);
  assert.deepEqual(listRenames([a], [define('b', {}, { mode: { replicated_job: {} } })]), []);
  for (const other of [{ image: 'restic' }, at('other', '/pg'), at('db', '/pg', true)])
    assert.deepEqual(listRenames([a], [define('b', other)]), [], JSON.stringify(other));
  for (const files of [at('/srv/html', '/usr/share/html'), at('cache', '/app/cache')])
    assert.deepEqual(listRenames([define('a', files)], [define('b', files)]), []);
});

test('renames: the former service must go, unless it has no replicas or a label allows both', () => {
  assert.throws(() => checkRenamesPruned([define('a')], [define('b')]), {
    code: 'VOLUME_HAS_SERVER',
    message: /^volume db is in use by a, [^.]*\. If b replaces a, deploy with --prune\. .*multi-writer=\/pg$/,
  });
  checkRenamesPruned([define('a', {}, { mode: { replicated: { replicas: 0 } } })], [define('b')]);
  checkRenamesPruned([define('a')], [define('b', {}, { labels: { [MULTI_WRITER_LABEL]: '/pg' } })]);
});

test('renames: a service with a new volume at a new path continues the one whose image and port it has', () => {
  const published = { endpoint_spec: { ports: [{ published_port: 8000, target_port: 80 }] } };
  const [former, moved] = [at('notes', '/data'), at('notes2', '/var/lib/notes')];
  assert.equal(matchSuccessor(define('a', former, published), define('b', moved, published)), 'fact');
  assert.equal(matchSuccessor(define('a', former), define('b', moved)), undefined);
  assert.equal(matchSuccessor(define('a', former), define('b', at('db2', DATA))), 'guess');
});

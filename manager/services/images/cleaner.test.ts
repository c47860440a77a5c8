import assert from 'node:assert/strict';
import test from 'node:test';
import { HOUR, MINUTE, SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { makeNode, makeService, makeServiceRevision, makeStackRevision, makeTask } from '../../../proto/objects.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { storeWith } from '../../testing/store.js';
import { ImageCleaner } from './cleaner.js';

const web = (tag: string): string => `swarm.internal/shop/web:${tag}`;
const template = (image: string) => ({ container_spec: { image } });
const spec = (image: string) => ({ name: 'web', task_template: template(image) });
const node = (id: string, state: 'ready' | 'down') => makeNode({ id, status: { state } });

test('image cleaner: nodes learn all builds that a task has or can get, and are asked again when they say', async (t) => {
  const clock = new SimClock();
  const store = await storeWith(clock, []);
  const calls: string[] = [];
  const callNode = ((id: string, _: string, { needed }: { needed: string[] }) => {
    calls.push(
      `${id}: ${needed
        .map((name) => name.replace(web(''), ''))
        .sort()
        .join(' ')}`,
    );
    return Promise.resolve({ again: HOUR });
  }) as CallNode;
  const random = new SeededRandom(1);
  const cleaner = new ImageCleaner({ store, clock, random, log: silentLog, onFatal: assert.ifError, callNode });
  cleaner.start();
  t.after(() => cleaner.stop());
  const task = (id: string, state: 'running' | 'shutdown') =>
    makeTask({ id, service_id: 's', spec: template(web(id)), status: { state } });
  await store.update(() => [
    { action: 'create', kind: 'node', object: node('up', 'ready') },
    { action: 'create', kind: 'node', object: node('away', 'down') },
    {
      action: 'create',
      kind: 'service',
      object: makeService({ id: 's', spec: spec(web('a')), previous_spec: spec(web('b')) }),
    },
    {
      action: 'create',
      kind: 'service_revision',
      object: makeServiceRevision({ id: 'r', service_id: 's', spec_version: { index: 1 }, spec: spec(web('c')) }),
    },
    {
      action: 'create',
      kind: 'stack_revision',
      object: makeStackRevision({ id: 'k', services: [spec(web('d')), spec('nginx')] }),
    },
    { action: 'create', kind: 'task', object: task('e', 'running') },
    { action: 'create', kind: 'task', object: task('f', 'shutdown') },
  ]);
  await clock.advance(MINUTE);
  assert.deepEqual(calls.splice(0), ['up: a b c d e']);
  await store.update((view) =>
    [...view.stackRevisions.values()].map((object) => ({ action: 'remove', kind: 'stack_revision', object })),
  );
  await clock.advance(MINUTE);
  assert.deepEqual(calls.splice(0), ['up: a b c e']);
  await clock.advance(HOUR);
  assert.equal(calls.length, 1);
});

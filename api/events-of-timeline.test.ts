import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../lib/assert.js';
import { silentLog } from '../lib/log.js';
import { TimelineWorld } from '../manager/testing/timeline.js';
import type { ClusterReads } from '../model/cluster-api.js';
import { makeNode, makeSecret, makeService } from '../proto/objects.js';
import { EventFeed, type ApiEvent } from './events.js';
import { ask, stage } from './testing/api.js';

async function worldOf(t: TestContext): Promise<TimelineWorld> {
  const world = await TimelineWorld.create();
  t.after(() => world.close());
  return world;
}

function feedOf(t: TestContext, { clock }: TimelineWorld, reads: () => Partial<ClusterReads>) {
  const feed = new EventFeed({ reads: () => reads() as ClusterReads, clock, log: silentLog });
  t.after(() => feed.close());
  const lines: string[] = [];
  feed.subscribe(({ line }) => lines.push(line.text));
  return { feed, lines };
}

const createSecrets = ({ store }: TimelineWorld, ...names: string[]): Promise<void> =>
  store.update(() =>
    names.map((name) => ({ action: 'create', kind: 'secret', object: makeSecret({ id: name, spec: { name } }) })),
  );
const nameIn = (line: string): string | undefined => (JSON.parse(line) as ApiEvent).Actor.Attributes['name'];

test('events: changes of the cluster become events with the changed attributes', async (t) => {
  const world = await worldOf(t);
  const { store, clock } = world;
  const copy = await world.start('a');
  const { lines } = feedOf(t, world, () => ({ timeline: copy.stream }));
  await clock.advance(0);
  const spec = (image: string, replicas: number) => ({
    name: 'web',
    mode: { replicated: { replicas } },
    task_template: { container_spec: { image } },
  });
  await store.update(() => [
    { action: 'create', kind: 'service', object: makeService({ id: 's', spec: spec('a', 1) }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'n', description: { hostname: 'h1' } }) },
  ]);
  await clock.advance(10);
  const [service, node] = [must(store.view.services.get('s'), 's'), must(store.view.nodes.get('n'), 'n')];
  await store.update(() => [
    { action: 'update', kind: 'service', object: makeService({ ...service, spec: spec('b', 2) }) },
    { action: 'update', kind: 'node', object: makeNode({ ...node, spec: { availability: 'drain' } }) },
  ]);
  await store.update(() => [{ action: 'remove', kind: 'service', object: must(store.view.services.get('s'), 's') }]);
  await clock.advance(0);
  const events = lines.map((line) => JSON.parse(line) as ApiEvent);
  assert.deepEqual(
    events.map(({ Type, Action, Actor }) => `${Type} ${Action} ${JSON.stringify(Actor.Attributes)}`),
    [
      'service create {"name":"web"}',
      'node create {"name":"h1"}',
      'service update {"name":"web","image.old":"a","image.new":"b","replicas.old":"1","replicas.new":"2"}',
      'node update {"name":"h1","availability.old":"active","availability.new":"drain"}',
      'service remove {"name":"web"}',
    ],
  );
});

test('events: a new stream continues where the last one ended', async (t) => {
  const world = await worldOf(t);
  const copy = await world.start('a');
  let timeline = copy.stream;
  const { feed, lines } = feedOf(t, world, () => ({ timeline }));
  await world.clock.advance(0);
  await createSecrets(world, 'before');
  await world.clock.advance(0);
  timeline = () => Promise.resolve();
  feed.restart();
  await world.clock.advance(0);
  await createSecrets(world, 'between');
  timeline = copy.stream;
  const resumed = new Promise((resolve) => feed.subscribe(resolve));
  feed.restart();
  await resumed;
  assert.deepEqual(lines.map(nameIn), ['before', 'between']);
});

test('events: the past reaches beyond a restart, and beyond what a client may leave unread', async (t) => {
  const world = await worldOf(t);
  const first = await world.start('a');
  const names = Array.from({ length: 1_000 }, (_, i) => String(i).padStart(200, 'x'));
  for (let i = 0; i < names.length; i += 200) await createSecrets(world, ...names.slice(i, i + 200));
  await first.close();
  world.compact();
  const { socket } = await stage(t, { cluster: { timeline: (await world.start('a')).stream } });
  const until = world.clock.now() / 1000 + 1;
  const { text } = await ask(socket, `GET /events?until=${until}&filters={"scope":["swarm"]}`);
  assert.deepEqual(text.trimEnd().split('\n').map(nameIn), names);
});

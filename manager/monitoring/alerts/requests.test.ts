import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, type Millis } from '../../../lib/clock.js';
import { NO_REQUESTS, type RequestPeriod } from '../../../model/usage/requests.js';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { ProxyStatus } from '../../../proto/gen/swarm/v1/ProxyStatus.js';
import { makeVolume } from '../../../proto/objects.js';
import { AlertWorld } from '../../testing/alerts.js';
import { shop } from '../../testing/deploys.js';
import { ROUTED } from '../../testing/requests.js';
import { Visitors } from '../../testing/visitors.js';

const MINUTE = 60_000;

/** A service on n1 that gets these requests in each period. `errors` gets the time since the start. */
async function serving(requests: number, errors: (time: Millis) => number, timed = requests): Promise<AlertWorld> {
  const world = await AlertWorld.start();
  world.fitsNode = (_, node) => node === 'n1';
  await world.deploy([shop('web', 'web:1', ROUTED)]);
  const start = world.clock.now();
  world.requestsOf = () =>
    Array.from({ length: 36 }, (_, i): RequestPeriod => {
      const at = (Math.floor(world.clock.now() / SAMPLE_INTERVAL) - 35 + i) * SAMPLE_INTERVAL;
      const stable = { ...NO_REQUESTS, requests, timed, errors: at < start ? 0 : errors(at - start) };
      return { at, stable, canary: NO_REQUESTS };
    });
  return world;
}

test('lasting errors give a warning, one more message when most requests fail, and an all-clear', async () => {
  const world = await serving(100, (time) => (time < 4 * MINUTE ? 10 : time < 7 * MINUTE ? 100 : 0));
  await world.pass(12 * MINUTE);
  assert.deepEqual(world.messages, [
    'firing: some requests to web fail',
    'firing: most requests to web fail',
    'resolved: Over: most requests to web fail',
  ]);
  assert.match(world.notices[0]?.text ?? '', /in the last \d+ seconds, 10% of 600 got an answer from 500 to 599\. /);
});

test('if no task answers at all, the message names the port', async () => {
  const world = await serving(100, () => 100, 0);
  await world.pass(6 * MINUTE);
  assert.match(world.notices[0]?.text ?? '', /No task has answered at port \d+\b/);
});

test('a deploy after the first errors is not told as the change before them', async () => {
  const world = await serving(100, (time) => (time < MINUTE ? 0 : 100));
  await world.pass(MINUTE + 30_000);
  await world.deploy([shop('web', 'web:2', ROUTED)]);
  await world.pass(6 * MINUTE);
  assert.match(world.notices[0]?.text ?? '', /before, \S+ created it/);
});

test('errors that begin with a switchover are not blamed on the last release, unlike earlier ones', async () => {
  const toldWith = async (errorsBefore: number) => {
    const world = await serving(100, (time) => (time < 2 * MINUTE ? errorsBefore : 100));
    await world.pass(2 * MINUTE - SAMPLE_INTERVAL);
    const now = formatRfc3339(world.clock.now());
    const move = {
      kind: 'move',
      promotion: 'switchover',
      state: 'succeeded',
      requested_at: now,
      ended_at: now,
    } as const;
    const object = makeVolume({ id: 'db', name: 'db', node_id: 'n1', services: ['web'], history: [move] });
    await world.store.update(() => [{ action: 'create', kind: 'volume', object }]);
    await world.pass(3 * MINUTE);
    return `${world.notices.at(-1)?.title}: ${world.notices.at(-1)?.text}`;
  };
  const told = await toldWith(0.1);
  assert.match(told, /^web was stopped for a switchover, and most requests/);
  assert.doesNotMatch(told, /before, /);
  assert.match(await toldWith(10), /before, \S+ created it/);
});

test('a site with few visitors gets an alert too', async () => {
  const world = await serving(0.25, () => 0.25);
  await world.pass(6 * MINUTE);
  assert.deepEqual(world.messages, ['firing: most requests to web fail']);
});

test('half a minute of errors, a small share, a few errors and a stopped service give none', async () => {
  const stopped = await serving(100, () => 100);
  await stopped.setStopped(true, 'web');
  const burst = await serving(100, (time) => (time < 30_000 ? 100 : 0));
  for (const world of [stopped, burst, await serving(100, () => 4), await serving(0.1, () => 0.1)]) {
    await world.pass(6 * MINUTE);
    assert.deepEqual(world.messages, []);
  }
});

test('the errors of a service that is down belong to the incident of its cause', async () => {
  const world = await serving(100, (time) => (time > 3 * MINUTE ? 100 : 0));
  await world.lose('n1');
  await world.pass(6 * MINUTE);
  assert.deepEqual(world.messages, ['firing: node n1 is down']);
  assert.ok([...world.store.view.incidents.values()][0]?.problems.some((key) => key.endsWith('/requests')));
});

test('proxies that fail together give one message, without the words of the proxy', async () => {
  const world = await AlertWorld.start();
  const report = (id: string, state: ProxyStatus['state'], problem = '') =>
    world.setNode(id, { description: { proxy: { state, problem } } });
  await report('n3', 'starting');
  for (const id of ['n1', 'n2']) await report(id, 'failed', 'cannot bind');
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages, ['firing: the proxy of node n1 has failed']);
  assert.match(world.notices[0]?.text ?? '', /\n- the proxy of node n2 has failed/);
  assert.doesNotMatch(world.notices[0]?.text ?? '', /bind/);
  await report('n3', 'serving', 'it has refused the file');
  await world.pass(3 * MINUTE);
  assert.deepEqual(world.messages.slice(1), ['firing: the proxy of node n3 serves an outdated configuration']);
});

test('the errors of a planned restart are no problem, unless they go on after it', async () => {
  const world = await AlertWorld.start();
  const visitors = new Visitors(world);
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  const advice = async (): Promise<string> => (await world.api().getHealth({}, call)).troubles[0]?.advice ?? '';
  const release = async (image: string): Promise<void> => {
    await world.pass(MINUTE);
    await world.begin([shop('web', image, { ...ROUTED, mode: { replicated: { replicas: 1 } } })]);
    visitors.outage = Number(image !== 'web:1');
    await world.pass(5_000);
    visitors.outage = 0;
  };
  await release('web:1');
  await release('web:2');
  for (let looks = 0; looks < 8; looks++, await world.pass(SAMPLE_INTERVAL)) assert.equal(await advice(), '');
  await release('web:500');
  await world.pass(MINUTE);
  assert.match(await advice(), /swarm stack rollback shop 2/);
});

/** A site whose requests fail while its database has no task. Its last release is innocent, and still watched. */
async function startSite() {
  const world = await AlertWorld.start();
  const visitors = new Visitors(world);
  const isDatabaseUp = (): boolean => world.serving.some((image) => image.startsWith('db:'));
  visitors.isBroken = () => !isDatabaseUp();
  const release = (web: string, db = 'db:1') => [shop('web', web, ROUTED), shop('db', db)];
  for (const image of ['web:1', 'web:2']) {
    await world.deploy(release(image), { rollback_on_failure: true, rollback_within: 600e9 });
    await world.pass(MINUTE);
  }
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  /** Returns the distinct problems that the status shows during this time. */
  const watch = async (ms: Millis): Promise<string[]> => {
    const seen = new Set<string>();
    for (let passed = 0; passed < ms; passed += 5_000) {
      await world.pass(5_000);
      for (const { title, before, advice, way_back } of (await world.api().getHealth({}, call)).troubles)
        seen.add(
          [title.replace(/most|some/, 'N'), before && 'a change', advice, way_back && 'rollback']
            .filter(Boolean)
            .join(' | '),
        );
    }
    return [...seen];
  };
  /** Keeps the database's next task from starting, as a slow start or a hold of its volume does. */
  const delayDatabase = (isDelayed: boolean): void => {
    world.moves = ({ service_name, status }) => !isDelayed || service_name !== 'db' || status.state !== 'starting';
  };
  const stopDatabase = async (): Promise<void> => {
    const object = { ...world.wanted(world.named('db').id)[0]!, desired_state: 'shutdown' as const };
    await world.write({ action: 'update', kind: 'task', object });
  };
  return { world, visitors, release, watch, delayDatabase, stopDatabase };
}

const describeStop = (purpose: string): string[] => [
  `db is stopped for ${purpose}, and N requests to web fail | Wait until db runs again`,
  `db was stopped for ${purpose}, and N requests to web fail | If web does not recover, use "swarm service logs web" to see why`,
];

test('a backup is the cause of the errors during it, and no release is blamed or rolled back', async () => {
  const { world, watch, delayDatabase, stopDatabase } = await startSite();
  const since = formatRfc3339(world.clock.now());
  const operation = { kind: 'backup', requested_at: since } as const;
  const held = makeVolume({ id: 'data', name: 'data', node_id: 'n1', services: ['db'], operation, hold: { since } });
  await world.write({ action: 'create', kind: 'volume', object: held });
  delayDatabase(true);
  await stopDatabase();
  const during = await watch(2 * MINUTE);
  const history = [
    { ...operation, state: 'succeeded', ended_at: formatRfc3339(world.clock.now()), paused: 120e9 } as const,
  ];
  const object = makeVolume({ ...world.store.view.volumes.get('data'), operation: null, hold: null, history });
  await world.write({ action: 'update', kind: 'volume', object });
  delayDatabase(false);
  assert.deepEqual([...new Set([...during, ...(await watch(3 * MINUTE))])], describeStop('a backup'));
  assert.deepEqual(world.history, ['1 deployed succeeded', '2 deployed succeeded']);
  assert.equal(world.revisions.at(-1)?.fault, null);
  assert.equal(world.messages[0], 'firing: db is stopped for a backup, and most requests to web fail');
  assert.doesNotMatch(world.notices[0]?.text ?? '', /rollback/);
});

test('an update of the database explains the errors during it, but not those that go on', async () => {
  const { world, visitors, release, watch, delayDatabase } = await startSite();
  const update = async (image: string): Promise<string[]> => {
    delayDatabase(true);
    await world.begin(release('web:2', image));
    const during = await watch(MINUTE);
    delayDatabase(false);
    return [...new Set([...during, ...(await watch(3 * MINUTE))])];
  };
  assert.deepEqual(await update('db:2'), describeStop('an update'));
  visitors.isBroken = () => !world.serving.includes('db:2');
  assert.match((await update('db:3')).at(-1) ?? '', /swarm stack rollback shop 3" \| rollback$/);
});

test('a planned stop does not excuse a release whose errors go on after it', async () => {
  const { world, visitors, delayDatabase, stopDatabase } = await startSite();
  delayDatabase(true);
  await stopDatabase();
  await world.pass(2 * MINUTE);
  assert.equal(world.history.length, 2);
  visitors.isBroken = (task) => task.spec.container_spec.image === 'web:2';
  delayDatabase(false);
  await world.pass(3 * MINUTE);
  assert.equal(world.history.at(-1), '3 rolled_back to 1 succeeded');
});

test('tasks that crash while their database is stopped are no fault of their release', async () => {
  const { world, watch, delayDatabase, stopDatabase } = await startSite();
  delayDatabase(true);
  await stopDatabase();
  world.fails = ({ service_name }) => service_name === 'web';
  await world.fail(world.wanted(world.named('web').id)[0]!, {});
  const seen = await watch(2 * MINUTE);
  assert.match(seen.join('\n'), /^db is stopped for a restart, and web fails again and again/m);
  assert.doesNotMatch(seen.join('\n'), /rollback/);
  assert.equal(world.history.length, 2);
});

test('the errors from before a task runs say nothing about its port', async () => {
  const world = await serving(100, () => 100, 0);
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  await world.setStopped(true, 'web');
  await world.pass(2 * MINUTE);
  await world.setStopped(false, 'web');
  await world.until(() => world.serving.length > 0);
  const { troubles } = await world.api().getHealth({}, call);
  assert.match(troubles[0]?.advice ?? '', /^If web does not recover/);
});

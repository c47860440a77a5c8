/** More requests than may wait for a task. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { limits } from '../../lib/limits.js';
import { until } from '../lab/run.js';
import { pemOf } from './certificate.js';
import type { ProxyStage } from './stage.js';

const URL = 'http://crowd.test/';
const CROWD = 5_000;
/** On a busy machine, the usual hold ends before the whole crowd has arrived. */
const HOLD_HOURS = 1;

export async function crowdTests(t: TestContext, it: ProxyStage): Promise<void> {
  const { visitor } = it;
  const serve = (...tasks: 'a'[]): Promise<void> => {
    it.tasks('crowd', ...tasks);
    return it.tell();
  };
  /** Calls `send` for the next requests until the whole crowd has come, and then lets a task serve. */
  const assertBounded = async (send: () => Promise<unknown>[]): Promise<void> => {
    await serve();
    const statuses: Promise<unknown>[] = [];
    let answered = 0;
    while (statuses.length < CROWD) {
      statuses.push(...send().map((status) => status.finally(() => answered++)));
      await visitor.seen('http://beside.test/');
    }
    await until('the others are refused', () => answered >= CROWD - limits.route_held_max);
    await it.untilHeld(limits.route_held_max);
    await serve('a');
    const counts = Map.groupBy(await Promise.all(statuses), String);
    assert.deepEqual(
      [counts.get('200')?.length, counts.get('503')?.length],
      [limits.route_held_max, CROWD - limits.route_held_max],
    );
  };

  await it.restartAgent(HOLD_HOURS * 3_600_000);
  it.certificates.set('secure.crowd.test', await pemOf('crowd'));
  const routes = ['crowd.test:8080,tls=none', 'secure.crowd.test:8080'];
  it.route(
    'crowd',
    routes.map((route) => `${route},timeout=${HOLD_HOURS}h`),
    { expects_task: true },
  );
  it.route('beside', ['beside.test:8080,tls=none']);
  it.tasks('beside', 'b');
  it.tasks('crowd', 'a');
  await it.tellUntil(URL);

  await t.test('of 5,000 clients, a bounded number waits, and other sites answer', () =>
    assertBounded(() => Array.from({ length: 250 }, () => visitor.status(URL))),
  );

  await t.test('the same bound holds for 5,000 streams of HTTP/2', (own) =>
    assertBounded(() => {
      const session = visitor.http2('secure.crowd.test');
      own.after(() => session.close());
      return Array.from({ length: 50 }, () => session.send({}));
    }),
  );

  await it.restartAgent();
}

import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import type { Context } from '../../stackfiles/deploy/context.js';
import { waitForServices } from '../../stackfiles/deploy/wait.js';
import { PlainDisplay } from './display.js';
import { VerdictView } from './verdicts.js';

test('a wait that makes no progress says what it waits for, also if no event comes', async () => {
  const clock = new SimClock();
  const user = new AbortController();
  const watch: Context<'watch'>['cluster']['watch'] = (_request, _call, sink) => {
    const task = { id: 't', service_id: 's', slot: 1, node_id: 'n', desired_state: 'running' } as const;
    sink.write({ node: makeNode({ id: 'n', description: { hostname: 'h1' }, status: { state: 'ready' } }) });
    sink.write({ service: makeService({ id: 's', spec: { mode: { replicated: { replicas: 1 } } } }) });
    sink.write({ task: makeTask({ ...task, status: { state: 'starting' } }) });
    sink.write({ synced: { index: 1 } });
    return new Promise(() => undefined);
  };
  let text = '';
  const view = new VerdictView({ clock, err: () => undefined }, new PlainDisplay((line) => (text += line)), {
    hint: '',
  });
  const call = { caller: { kind: 'local' }, signal: user.signal } as const;
  const context = { cluster: { watch }, call, clock, random: new SeededRandom(1) };
  const waited = waitForServices(context, { serviceIds: ['s'] }, (progress) => {
    if (progress.type === 'verdicts') view.show({ names: ['web'], ...progress });
  });
  await clock.advance(9_000);
  assert.equal(text, 'web: 0 out of 1 tasks\n');
  await clock.advance(60_000);
  assert.equal(text, 'web: 0 out of 1 tasks\nweb: waiting for a task on h1 to start and pass its checks\n');
  user.abort();
  await waited;
});

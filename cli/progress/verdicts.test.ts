import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import type { TaskSpecInput } from '../../proto/gen/swarm/v1/TaskSpec.js';
import { makeNode, makeService, makeTask } from '../../proto/objects.js';
import type { DeployContext } from '../../client/context.js';
import { waitForServices } from '../../client/wait.js';
import { PlainDisplay } from './display.js';
import { ConvergenceView } from './verdicts.js';

/** Returns what a pipe has got after 9 s and after a minute, while a task does not get beyond `starting`. */
async function showStuckTask(spec: TaskSpecInput): Promise<string[]> {
  const clock = new SimClock();
  const user = new AbortController();
  const watch: DeployContext<'watch'>['cluster']['watch'] = (_request, _call, sink) => {
    const task = { id: 't', service_id: 's', slot: 1, node_id: 'n', desired_state: 'running' } as const;
    sink.write({ node: makeNode({ id: 'n', description: { hostname: 'h1' }, status: { state: 'ready' } }) });
    sink.write({
      service: makeService({ id: 's', spec: { mode: { replicated: { replicas: 1 } }, task_template: spec } }),
    });
    sink.write({ task: makeTask({ ...task, spec, status: { state: 'starting' } }) });
    sink.write({ synced: { index: 1 } });
    return new Promise(() => undefined);
  };
  let text = '';
  const view = new ConvergenceView({ clock, err: () => undefined }, new PlainDisplay((line) => (text += line), clock), {
    hint: '',
  });
  const call = { caller: { kind: 'local' }, signal: user.signal } as const;
  const findImageVolumes = (): never => assert.fail('no task was killed');
  const context = { cluster: { watch, findImageVolumes }, call, clock, random: new SeededRandom(1) };
  const waited = waitForServices(context, { serviceIds: ['s'] }, (progress) => {
    if (progress.type === 'verdicts') view.show({ names: ['web'], ...progress });
  });
  await clock.advance(9_000);
  const early = text;
  await clock.advance(60_000);
  user.abort();
  await waited;
  return [early, text];
}

test('a wait that makes no progress says once what it waits for, also if no event comes', async () => {
  const line = 'web: 0 out of 1 tasks, waiting for a task on h1 to start';
  assert.deepEqual(await showStuckTask({}), ['', `${line}\n`]);
  const checked = { container_spec: { healthcheck: { test: ['CMD', 'true'] } } };
  assert.deepEqual(await showStuckTask(checked), ['', `${line} and pass its checks\n`]);
});

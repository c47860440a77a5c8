/** What users and Docker's clients may ask of a service with canaries, and what they see of it. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { MINUTE } from '../../../lib/clock.js';
import { failStuckServices } from '../../../model/convergence/blocked.js';
import { evaluateConvergence } from '../../../model/convergence/converge.js';
import { createObservedState, applyWatchEvent, type ConvergenceVerdict } from '../../../model/convergence/observed.js';
import { parseServiceSpec, withStoredExtensions } from '../../../model/json/service-spec.js';
import { toServiceJson } from '../../../model/json/service.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { getCanaryPhase } from '../../../model/service/canary.js';
import { countServiceTasks } from '../../../model/service/task-counts.js';
import type { CanaryInput } from '../../../proto/gen/swarm/v1/Canary.js';
import type { Promotion } from '../../../proto/gen/swarm/v1/Promotion.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec, makeStackRevision } from '../../../proto/objects.js';
import { toValidatedSpec } from '../../rules/specs/service-writes.js';
import { BLUE_GREEN, canaryWorld, imageOf, pass, phaseOf, promote, rest } from '../../testing/canary.js';
import type { World } from '../../testing/orchestrator.js';
import { ROUTED } from '../../testing/requests.js';
import { failsOn, setImage } from '../../testing/update.js';
import { ServiceApi } from './services.js';
import { TaskApi } from './tasks.js';

async function holding(canary: CanaryInput, more?: ServiceSpecInput): Promise<World> {
  const w = await canaryWorld(2, canary, more);
  await setImage(w, 'v2');
  await rest(w);
  return w;
}
const running = (image: string, more: ServiceSpecInput = {}): ServiceSpecInput => ({
  task_template: { container_spec: { image } },
  mode: { replicated: { replicas: 1 } },
  canary: { tasks: 1 },
  ...more,
});
const ask = (w: World, ...promotions: Promotion[]): Promise<void> => new ServiceApi(w).promote({ promotions });

function verdicts(w: World, ...ids: string[]): ConvergenceVerdict[] {
  const seen = { ...createObservedState(), synced: true };
  for (const service of w.store.view.services.values()) applyWatchEvent(seen, { action: 'update', service });
  for (const task of w.store.view.tasks.values()) applyWatchEvent(seen, { action: 'update', task });
  return failStuckServices(
    seen,
    ids,
    ids.map((id) => evaluateConvergence(seen, id)),
  );
}
const phases = (w: World, ...ids: string[]): string[] => verdicts(w, ...ids).map(({ phase }) => phase);

test('canaries are refused where a second task cannot run, and with a share that nothing can give them', () => {
  const volume = (read_only: boolean): ServiceSpecInput => ({
    task_template: {
      container_spec: { image: 'a', mounts: [{ type: 'volume', source: 'db', target: '/d', read_only }] },
    },
  });
  const port = (publish_mode: 'host' | 'ingress') => ({
    endpoint_spec: { ports: [{ target_port: 80, publish_mode }] },
  });
  const traefik = { 'traefik.enable': 'true' };
  const check = (more: ServiceSpecInput) => () => toValidatedSpec({ name: 'web', ...running('a', more) });
  const refused: [ServiceSpecInput, RegExp][] = [
    [{ mode: { replicated_job: {} } }, /a job cannot have canaries/],
    [{ mode: { global: {} } }, /a global service cannot have canaries/],
    [port('host'), /port 80 is published in host mode/],
    [volume(false), /both would write to the local volume db/],
    [{ canary: { traffic: 10 } }, /10% needs a route.*as one task among the others/],
    [{ ...ROUTED, canary: { traffic: 100 } }, /100%.*0% to 99%/],
    [{ canary: { promote_after: -1 } }, /canary promote/],
    [{ canary: BLUE_GREEN, labels: traefik }, /traefik\.swarm\.lbswarm=true/],
  ];
  for (const [more, message] of refused) assert.throws(check(more), message);
  const byAddress = { canary: BLUE_GREEN, labels: { ...traefik, 'traefik.swarm.lbswarm': 'true' } };
  const shared = { ...ROUTED, canary: { traffic: 10 } };
  for (const more of [port('ingress'), volume(true), { labels: traefik }, byAddress, shared])
    assert.doesNotThrow(check(more));
});

test('a promotion by revision needs the tasks of that revision, whatever else has changed since', async () => {
  const w = await holding({ tasks: 1 }, { labels: { [STACK_LABEL]: 'shop' } });
  const object = makeStackRevision({ id: 'shop.1', stack: 'shop', number: 1, services: [w.service('web').spec] });
  await w.write({ action: 'create', kind: 'stack_revision', object: { ...object, state: 'succeeded' } });
  await setImage(w, 'v3');
  await w.setService('web', { update_config: { delay: 1 } });
  await rest(w);
  for (const meant of [{ revision: 2 }, { revision: 9 }, { stack_revision: 1 }, { stack_revision: 9 }])
    await assert.rejects(ask(w, { ref: 'web', ...meant }), { code: 'OTHER_CANARIES' });
  await assert.rejects(ask(w, { ref: 'web' }), { code: 'OUT_OF_DATE' });
  await ask(w, { ref: 'web', revision: 3 });
  assert.equal(phaseOf(w), 'promoted');
  await assert.rejects(ask(w, { ref: 'web', revision: 3 }), { code: 'NO_CANARIES' });
  await setImage(w, 'v2');
  await rest(w);
  await ask(w, { ref: 'web', stack_revision: 1 });
});

test('several services are promoted in one commit, or not at all', async () => {
  const w = await holding(BLUE_GREEN);
  await w.addService('app', running('a1'));
  await pass(w, MINUTE);
  w.fitsNode = () => false;
  await w.setService('app', running('a2'));
  await rest(w);
  const both = () => ask(w, ...['web', 'app'].map((ref) => ({ ref, version: w.service(ref).version.index })));
  await assert.rejects(both(), { code: 'CANARIES_NOT_UP', message: /service app/ });
  assert.equal(phaseOf(w), 'holding');
  w.fitsNode = () => true;
  await rest(w);
  const { index } = w.store.view;
  await both();
  assert.deepEqual(
    [w.store.view.index - index, phaseOf(w), getCanaryPhase(w.service('app'))],
    [1, 'switched', 'promoted'],
  );
});

test('the docker command finds no task up to date before the old ones stop, and counts no canary', async () => {
  const w = await holding(BLUE_GREEN);
  const upToDate = (): string[] =>
    [...new TaskApi(w.store).list({ filters: { '_up-to-date': { values: ['true'] } } })].map(imageOf);
  assert.deepEqual([upToDate(), countServiceTasks(w.store.view, w.service('web')).running_tasks], [[], 2]);
  await promote(w);
  await rest(w);
  assert.deepEqual(upToDate(), []);
  await w.settle();
  assert.deepEqual(upToDate(), ['v2', 'v2']);
});

test('Docker clients see only a manual hold as paused, and their updates keep the setting', async () => {
  const w = await holding(BLUE_GREEN);
  const shown = () => toServiceJson(w.service('web'), { api: 41 }) as { Spec: object; UpdateStatus: { State: string } };
  assert.equal(shown().UpdateStatus.State, 'paused');
  const { spec } = w.service('web');
  for (const sent of [shown().Spec, { ...shown().Spec, Canary: undefined }])
    assert.deepEqual(makeServiceSpec(withStoredExtensions(parseServiceSpec(sent), spec)).canary, spec.canary);
  await w.setService('web', { canary: { ...BLUE_GREEN, promote_after: 60e9 } });
  assert.equal(shown().UpdateStatus.State, 'updating');
});

test('a wait ends at a manual hold, also for the services that wait for it, and lasts through a timed one', async () => {
  const w = await canaryWorld(2, { tasks: 1 });
  const depends_on = [{ service: 'web', condition: 'healthy', required: true } as const];
  await setImage(w, 'v2');
  await w.addService('app', running('a1', { depends_on }));
  await w.decide();
  await w.decide();
  assert.deepEqual(phases(w, 'web', 'app'), ['waiting', 'waiting']);
  await rest(w);
  assert.deepEqual(phases(w, 'web', 'app'), ['awaits_promotion', 'awaits_promotion']);
  await w.setService('web', { mode: { replicated: { replicas: 3 } } });
  assert.deepEqual(phases(w, 'web'), ['waiting']);
  await w.setService('web', { canary: { tasks: 1, promote_after: 60e9 } });
  await rest(w);
  const [timed] = verdicts(w, 'web');
  assert.deepEqual([timed?.phase, timed?.running, timed?.wanted], ['waiting', 1, 1]);
  assert.match(timed?.pause ?? '', /stayed healthy for 1m/);
  await w.settle();
  assert.deepEqual(phases(w, 'web', 'app'), ['converged', 'converged']);
});

test('a wait fails for a canary that crashes at every start, although its update continues', async () => {
  const w = await canaryWorld(2, { tasks: 1 }, { update_config: { failure_action: 'continue' } });
  failsOn(w, 'v2');
  await setImage(w, 'v2');
  await pass(w, 3 * MINUTE);
  assert.deepEqual(phases(w, 'web'), ['failed']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { STACK_LABEL } from '../../model/labels.js';
import { makeNetwork, makeSecret, makeService, makeServiceSpec, makeStackRevision } from '../../proto/objects.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';
import { renderPlan } from './format.js';
import { planRollback, type RollbackInput } from './rollback.js';

const spec = (name: string, image: string, more: object = {}, task: object = {}): ServiceSpec =>
  makeServiceSpec({
    name,
    labels: { [STACK_LABEL]: 'st' },
    task_template: { container_spec: { image }, ...task },
    ...more,
  });
const replicas = (count: number) => ({ mode: { replicated: { replicas: count } } });
const job = (image: string) => spec('job', image, { mode: { replicated_job: {} } });
const revision = (number: number, services: ServiceSpec[], state: StackRevision['state'] = 'succeeded') =>
  makeStackRevision({ stack: 'st', number, services, state, cause: 'deployed' });

/** Returns the lines of the plan for a return to the first revision. */
function lines(revisions: StackRevision[], live: ServiceSpec[], more: Partial<RollbackInput> = {}): string[] {
  const services = live.map((one) => makeService({ id: one.name, spec: one }));
  const target = must(revisions[0], 'a revision');
  const plan = planRollback({ target, revisions, services, networks: [], secrets: [], configs: [], ...more });
  return renderPlan(plan, { services: new Map(), warnings: [] }).trimEnd().split('\n');
}

test('a rollback removes added services, brings back removed ones, keeps replicas, and runs no job', () => {
  const first = [job('a:1'), spec('web', 'a:1', replicas(2)), spec('old', 'o', replicas(3)), spec('db', 'd')];
  const second = [job('a:2'), spec('web', 'a:2', replicas(4)), spec('new', 'n'), spec('db', 'd')];
  const live = [job('a:2'), spec('web', 'a:2', replicas(7)), spec('new', 'n'), spec('db', 'd', replicas(0))];
  assert.deepEqual(lines([revision(1, first), revision(2, second)], [...live, spec('other', 'x', { labels: {} })]), [
    'Stack st, back to revision 1: 1 to create, 2 to update, 1 to remove, 1 unchanged',
    '- service new',
    '~ service job',
    '    image: a:2 -> a:1',
    '    the job is not run again',
    '~ service web',
    '    image: a:2 -> a:1',
    '+ service old',
    '    image: o; deploy.replicas: 3',
    '= service db',
  ]);
});

test('the plan marks what was changed beside the deploys, but not what a failed deploy has left behind', () => {
  const both = [spec('a', 'a:1'), spec('b', 'b:1'), spec('c', 'c:1')];
  const history = [revision(1, both), revision(2, [spec('a', 'a:2'), spec('b', 'b:2'), spec('c', 'c:1')])];
  const live = [spec('a', 'by-hand'), spec('b', 'b:2'), spec('d', 'd')];
  const marked = (revisions: StackRevision[]) => lines(revisions, live).filter((line) => line.includes('since'));
  const expected = (number: number) =>
    ['- service d (created', '~ service a (changed', '+ service c (removed'].map(
      (start) => `${start} since revision ${number}, and not by "swarm stack deploy")`,
    );
  assert.deepEqual(marked(history), expected(2));
  assert.deepEqual(marked([...history, revision(3, both.with(1, spec('b', 'b:3')), 'failed')]), expected(3));
});

test('everything that prevents a rollback is named at once', () => {
  const container_spec = {
    image: 'a',
    secrets: [{ secret_id: 's1', secret_name: 'key' }],
    configs: [{ config_id: 'c1', config_name: 'site' }],
  };
  const web = spec('web', 'a', {}, { container_spec, networks: [{ target: 'n1' }, { target: 'host' }] });
  const target = revision(1, [web, spec('agent', 'a'), spec('taken', 'a'), job('a:1')], 'failed');
  const live = [spec('agent', 'a', { mode: { global: {} } }), spec('taken', 'a', { labels: {} }), job('a:0')];
  const secrets = [makeSecret({ id: 's2', spec: { name: 'key' } })];
  const networks = [makeNetwork({ id: 'n1', pending_delete: true })];
  assert.throws(() => lines([target], live, { secrets, networks }), {
    code: 'REVISION_UNRESTORABLE',
    message: `stack st cannot return to revision 1, and nothing was changed. Choose another revision, or deploy its stack files:
  web: secret key has been removed
  web: config site has been removed
  web: network n1 has been removed
  agent: it was replicated, and the mode of a service cannot change: remove it first
  taken: a service outside the stack has this name now
  job: no deploy has succeeded with this version of the job, and a rollback does not run it`,
  });
});

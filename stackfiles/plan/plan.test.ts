import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import type { NetworkSpecInput } from '../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork, makeSecret, makeService, makeServiceSpec } from '../../proto/objects.js';
import type { Network, Service } from '../../proto/types.js';
import { convertProject } from '../convert/convert.js';
import { loadStack } from '../load.js';
import { toPlanStep, type PlanOperation, type DeployPlan, type ServiceOperation } from './operations.js';
import { listPlanWarnings } from './warnings.js';
import { listOperationEffects } from './effects.js';
import { formatStepProgress } from './format.js';
import { computePlan, type PlanInput } from './plan.js';
import type { StackSpecs } from '../stack-specs.js';

function wanted(text: string): StackSpecs {
  const readFile = (path: string): string => assert.fail(`nothing was to be read: ${path}`);
  const { project } = loadStack({ files: [{ name: 's.yml', text }], env: {}, workingDir: '/w', readFile });
  return convertProject(project, 'st');
}
/** Returns a network of the stack as a manager would store it. */
function stored(spec: NetworkSpecInput & { name: string }): Network {
  const labels = { 'com.docker.stack.namespace': 'st', ...spec.labels };
  return makeNetwork({ id: `id of ${spec.name}`, spec: { ...spec, labels } });
}
/** Returns the services as a manager would store them. */
function deployed(text: string): Service[] {
  const operations = planned([], text).operations.filter(({ kind }) => kind === 'service') as ServiceOperation[];
  return operations.map(({ spec }, index) =>
    makeService({ id: `id${index}`, version: { index: 5 }, spec: spec ?? {} }),
  );
}
function planned(services: Service[], after: string, more: Partial<PlanInput> = {}): DeployPlan {
  return computePlan({
    stack: 'st',
    wanted: wanted(after),
    services,
    networks: [stored({ name: 'st_default' })],
    secrets: [],
    configs: [],
    sameSecrets: new Set(),
    tasks: [],
    images: new Map(),
    prune: false,
    ...more,
  });
}
const lines = (services: Service[], after: string, more: Partial<PlanInput> = {}): string[] =>
  planned(services, after, more).operations.flatMap((operation) => formatStepProgress(toPlanStep(operation)) ?? []);
const only = (services: Service[], after: string, more: Partial<PlanInput> = {}) => {
  const { operations } = planned(services, after, more);
  const [operation, ...others] = operations.flatMap((one) => (one.kind === 'service' ? [one] : []));
  assert.ok(operation && others.length === 0);
  return operation;
};

const two = 'services: {a: {image: x}, b: {image: x}}';
const one = 'services: {a: {image: x}}';

test('plan: one error lists all missing external objects', () => {
  const web = 'services: {web: {image: x, networks: [n, m], secrets: [k], configs: [c]}, db: {image: x, secrets: [k]}}';
  const outside = 'networks: {n: {external: true}, m: {external: true}}\nsecrets: {k: {external: true}}';
  const text = `${web}\n${outside}\nconfigs: {c: {external: true}}`;
  const network = (name: string): string =>
    `network "${name}" is declared as external, but could not be found. You need to create a swarm-scoped network before the stack is deployed: "swarm network create ${name}"`;
  const message = [
    network('m'),
    network('n'),
    'secret not found: k. Create it before the stack is deployed: "swarm secret create k FILE"',
    'config not found: c. Create it before the stack is deployed: "swarm config create c FILE"',
  ];
  assert.throws(() => planned([], text), { message: message.join('\n') });
});

test('plan: everything is created in an empty cluster', () => {
  assert.deepEqual(lines([], two), ['Creating service st_a', 'Creating service st_b']);
});

test('plan: deploying the same file again changes nothing', () => {
  assert.deepEqual(lines(deployed(two), two), ['Unchanged service st_a (id: id0)', 'Unchanged service st_b (id: id1)']);
});

test('plan: a file with every key, deployed again, changes nothing', () => {
  const text = readFileSync(new URL('../../../stackfiles/testdata/every-key.yml', import.meta.url), 'utf8');
  const actions = planned(deployed(text), text, { prune: true }).operations.map(({ kind, action }) => [kind, action]);
  assert.deepEqual(
    actions.filter(([kind]) => kind === 'service'),
    [['service', 'unchanged']],
  );
});

test('plan: an update lists the changed fields with both values, and applies to the version that was read', () => {
  const before = deployed(two);
  const after = 'services: {a: {image: y, environment: [A=1]}, b: {image: x, deploy: {replicas: 2}}}';
  const [, first, second] = planned(before, after).operations;
  assert.deepEqual(first?.changes, [
    { field: 'Labels[com.docker.stack.image]', old: 'x', new: 'y' },
    { field: 'TaskTemplate.ContainerSpec.Env[A]', old: null, new: '1' },
    { field: 'TaskTemplate.ContainerSpec.Image', old: 'x:latest', new: 'y:latest' },
  ]);
  assert.deepEqual(second?.changes, [
    { field: 'Mode.Replicated.Replicas', old: 1, new: 2 },
    { field: 'TaskTemplate.RestartPolicy.Condition', old: 'on-failure', new: null },
    { field: 'TaskTemplate.RestartPolicy.MaxAttempts', old: 0, new: null },
  ]);
  assert.equal(first.current?.version.index, 5);
});

test('plan: services that are no longer in the file stay without prune, and are removed first with it', () => {
  const after = 'services: {b: {image: x}, c: {image: x}}';
  const rest = ['Unchanged service st_b (id: id1)', 'Creating service st_c'];
  assert.deepEqual(lines(deployed(two), after), rest);
  assert.deepEqual(lines(deployed(two), after, { prune: true }), ['Removing service st_a (id: id0)', ...rest]);
});

test('plan: services of other stacks are ignored', () => {
  const other = makeService({ id: 'o', spec: { name: 'other_a', labels: { 'com.docker.stack.namespace': 'other' } } });
  assert.deepEqual(lines([...deployed(one), other], one, { prune: true }), ['Unchanged service st_a (id: id0)']);
});

test('plan: the digest of an unchanged image and the count of forced updates are kept', () => {
  const [service] = deployed(one);
  assert.ok(service);
  service.spec.task_template.force_update = 3;
  service.spec.task_template.container_spec.image = 'x@sha256:1';
  assert.equal(only([service], one).action, 'unchanged');
  const update = only([service], 'services: {a: {image: z}}');
  assert.equal(update.spec?.task_template.container_spec.image, 'z:latest');
  assert.equal(update.spec?.task_template.force_update, 3);
});

test('plan: a digest from the registry takes precedence over the stored one', () => {
  const platforms = [{ architecture: 'amd64', os: 'linux' }];
  const images = new Map([['x:latest', { image: 'x:latest@sha256:2', platforms }]]);
  const created = only([], one, { images });
  assert.equal(created.spec?.task_template.container_spec.image, 'x:latest@sha256:2');
  assert.deepEqual(created.spec?.task_template.placement?.platforms, platforms);
  const [service] = [makeService({ id: 'a', spec: created.spec ?? {} })];
  assert.equal(only([service], one).action, 'unchanged', 'a registry that is silent changes nothing');
  const newer = new Map([['x:latest', { image: 'x:latest@sha256:3', platforms }]]);
  assert.deepEqual(
    only([service], one, { images: newer }).changes.map(({ field }) => field),
    ['TaskTemplate.ContainerSpec.Image'],
  );
});

test('plan: credentials of a service are neither shown nor removed', () => {
  const [service] = deployed(one);
  assert.ok(service);
  service.spec.task_template.container_spec.pull_options = { registry_auth: 'hush' };
  assert.equal(only([service], one).action, 'unchanged');
  assert.doesNotMatch(JSON.stringify(only([service], 'services: {a: {image: y}}').changes), /hush|PullOptions/);
});

test('plan: empty parts that the docker command stores are not a change', () => {
  const services = deployed(one).map((service) => {
    const { task_template: template } = service.spec;
    const container_spec = { ...template.container_spec, privileges: {}, dns_config: {} };
    return makeService({ ...service, spec: { ...service.spec, task_template: { ...template, container_spec } } });
  });
  const { action, changes } = only(services, one);
  assert.deepEqual({ action, changes }, { action: 'unchanged', changes: [] });
});

test('plan: without replicas in the file, a service keeps its scale', () => {
  const input = wanted(one);
  const mode = { replicated: {} };
  const unsaid: StackSpecs = { ...input, services: input.services.map((spec) => ({ ...spec, mode })) };
  const created = only([], one, { wanted: unsaid });
  assert.equal(created.spec?.mode.replicated?.replicas, 1);
  const scaled = makeService({
    id: 'a',
    spec: makeServiceSpec({ ...created.spec, mode: { replicated: { replicas: 7 } } }),
  });
  assert.equal(only([scaled], one, { wanted: unsaid }).action, 'unchanged');
  assert.equal(only([scaled], 'services: {a: {image: x, deploy: {replicas: 2}}}').action, 'update');
});

test('plan: without replicas in the file, a scaled job keeps its scale and does not run again', () => {
  const job = 'services: {a: {image: x, deploy: {mode: replicated-job}}}';
  const created = only([], job);
  assert.equal(only(deployed(job), job).action, 'unchanged');
  const mode = { replicated_job: { max_concurrent: 2, total_completions: 7 } };
  const scaled = makeService({ id: 'id', spec: makeServiceSpec({ ...created.spec, mode }) });
  const operation = only([scaled], job);
  assert.equal(operation.action, 'unchanged');
  assert.deepEqual(operation.spec?.mode.replicated_job, mode.replicated_job);
  const four = only([scaled], 'services: {a: {image: x, deploy: {mode: replicated-job, replicas: 4}}}');
  assert.deepEqual(four.spec?.mode.replicated_job, { max_concurrent: 4, total_completions: 4 });
});

test('plan: services follow those they depend on', () => {
  const input = wanted('services: {a: {image: x}, b: {image: x}, c: {image: x}}');
  const needs: Record<string, string[]> = { st_a: ['st_b', 'st_gone'], st_b: ['st_c'] };
  const services = input.services.map((spec) => ({
    ...spec,
    depends_on: (needs[spec.name ?? ''] ?? []).map((service) => ({ service, condition: 'healthy' as const })),
  }));
  assert.deepEqual(lines([], one, { wanted: { ...input, services } }), [
    'Creating service st_c',
    'Creating service st_b',
    'Creating service st_a',
  ]);
});

test('plan: a service stops before those it depends on', () => {
  const depends_on = [{ service: 'st_a', condition: 'healthy' as const, required: true }];
  const spec = (name: string, replicas: number, needs = depends_on) => ({
    ...makeServiceSpec({ name, mode: { replicated: { replicas } }, labels: { 'com.docker.stack.namespace': 'st' } }),
    depends_on: needs,
  });
  const services = ['st_a', 'st_b'].map((name) =>
    makeService({ id: name, spec: spec(name, 1, name === 'st_a' ? [] : depends_on) }),
  );
  const order = (input: StackSpecs['services']): string[] =>
    planned(services, one, { wanted: { ...wanted(one), services: input }, prune: true })
      .operations.filter(({ kind }) => kind === 'service')
      .map(({ action, name }) => `${action} ${name}`);
  assert.deepEqual(order([]), ['remove st_b', 'remove st_a']);
  assert.deepEqual(order([spec('st_a', 0, []), spec('st_b', 0)]), ['update st_b', 'update st_a']);
});

test('warnings: services that keep the earlier version of a secret, and until when', () => {
  const uses = { container_spec: { secrets: [{ secret_id: 'pw', secret_name: 'pw' }] } };
  const service = (name: string, stack?: string): Service =>
    makeService({
      id: name,
      spec: { name, labels: stack ? { 'com.docker.stack.namespace': stack } : {}, task_template: uses },
    });
  const labels = {
    'com.docker.stack.namespace': 'st',
    'swarm-ts.stack.object': 'pw',
    'swarm-ts.stack.version': '2',
  };
  const { spec } = makeSecret({ spec: { name: 'pw.v2', labels } });
  const created: PlanOperation = {
    kind: 'secret',
    action: 'create',
    name: 'pw.v2',
    changes: [],
    differences: [],
    why: '',
    current: null,
    spec,
  };
  const all = [service('st_a', 'st'), service('other_b', 'other'), service('alone')];
  assert.deepEqual(listPlanWarnings({ stack: 'st', operations: [created] }, all), [
    'other_b: it keeps its version of secret pw until you deploy stack other',
    'alone: it keeps its version of secret pw until you update it',
  ]);
  const current = makeSecret({ spec });
  const later = makeSecret({ spec: { name: 'pw.v2', labels: { ...labels, 'swarm-ts.stack.version': '4' } } });
  const again: PlanOperation = { ...created, action: 'update', current, spec: later.spec };
  assert.equal(
    listPlanWarnings({ stack: 'st', operations: [again] }, all).length,
    2,
    'its content is what it was before',
  );
  assert.deepEqual(listPlanWarnings({ stack: 'st', operations: [{ ...again, spec }] }, all), []);
});

test('plan: a change of the mode is refused before anything is done', () => {
  assert.throws(() => planned(deployed(two), 'services: {a: {image: y}, b: {image: x, deploy: {mode: global}}}'), {
    code: 'MODE_CHANGE',
    message:
      'service mode change is not allowed: service st_b is replicated. Keep that mode, or first run "swarm service rm st_b"',
  });
});

test('plan: an update that stopped is continued, even by the same file', () => {
  for (const [state, action] of [
    ['paused', 'update'],
    ['rollback_completed', 'update'],
    ['updating', 'unchanged'],
    ['completed', 'unchanged'],
  ] as const) {
    const [service] = deployed(one);
    const stopped = makeService({ ...service, update_status: { state } });
    assert.equal(only([stopped], one).action, action, state);
  }
});

test('plan: an update that stopped is a reason, and no setting', () => {
  const stopped = deployed(one).map((service) => makeService({ ...service, update_status: { state: 'paused' } }));
  assert.deepEqual(lines(stopped, one), ['Updating service st_a (id: id0): its last update has paused']);
  assert.deepEqual(lines(stopped, one.replace('image:', 'user: me, image:')), [
    'Updating service st_a (id: id0): user',
  ]);
});

test('plan: the order of keys in the file does not matter', () => {
  const before = deployed('services: {a: {image: x, environment: {A: 1, B: 2}, labels: {l: 1, m: 2}}}');
  const after = 'services: {a: {labels: {m: 2, l: 1}, environment: [B=2, A=1], image: x}}';
  assert.deepEqual(lines(before, after), ['Unchanged service st_a (id: id0)']);
});

test('plan: says what Compose would restart or run again, only when that matters', () => {
  const file = (db: string, web: string): string => `services:
  db: {image: a, ${db}}
  migrate: {image: a}
  web: {image: a, depends_on: {db: {restart: true}, migrate: {condition: service_completed_successfully}}, ${web}}`;
  const before = deployed(file('', ''));
  const describe = (db: string, web: string): string => {
    const plan = planned(before, file(db, web));
    const notes = plan.operations.flatMap((operation) =>
      listOperationEffects(operation, plan, new Map()).map(({ text }) => `${operation.name} ${text}`),
    );
    return [...listPlanWarnings(plan, before), ...notes].join('\n');
  };
  assert.equal(describe('', ''), '');
  assert.equal(describe('deploy: {replicas: 2}', ''), '');
  assert.match(describe('user: db', ''), /^st_web: "restart: true" in depends_on has no effect[^\n]*$/);
  assert.equal(describe('user: db', 'user: web'), 'st_migrate is not run again, since it has not changed');
});

test('a service keeps the label that an earlier release has set for its failure action', () => {
  const file = `services: {web: {image: "web:1", x-auto-update: "0 4 * * *", deploy: {update_config: {failure_action: rollback}}}}`;
  const services = deployed(file).map((service) => {
    const labels = { ...service.spec.labels, 'swarm-ts.update.explicit-rollback': 'true' };
    return { ...service, spec: { ...service.spec, labels } };
  });
  const operations = planned(services, file).operations.filter(({ kind }) => kind === 'service');
  assert.deepEqual(
    operations.map(({ action }) => action),
    ['unchanged'],
  );
});

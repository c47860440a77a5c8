import assert from 'node:assert/strict';
import test from 'node:test';
import { makeService } from '../proto/objects.js';
import type { Service } from '../proto/types.js';
import { convertProject } from './convert/convert.js';
import { formatStepProgress } from './plan/format.js';
import { toPlanStep } from './plan/operations.js';
import { computePlan, type PlanInput } from './plan/plan.js';
import { loadFiles, refusal, serviceSpec, web } from './testing/files.js';

const load = (text: string, override = 'services: {}') =>
  loadFiles({ 'a.yml': text, 'b.yml': override }, { toDeploy: true, name: 'st', names: ['a.yml', 'b.yml'] });

test("the job has the service's settings, but nothing that would bring it requests or restart it", () => {
  const keys = `x-pre-deploy: migrate --all, entrypoint: run, command: serve, environment: {V: 1}, ports: [80],
    healthcheck: {test: ok}, x-ready: /up, depends_on: [db], deploy: {replicas: 3, labels: {traefik.enable: 'true', swarm.exec: 'off'},
    resources: {limits: {memory: 64M}, reservations: {memory: 64M}}, placement: {constraints: [node.role==worker]}}`;
  const loaded = load(web(keys, ' db: {image: b}'));
  const { task_template: task, ...job } = serviceSpec(loaded, 'web-pre-deploy');
  const { command, args, env, healthcheck } = task.container_spec;
  assert.deepEqual([command, args, env, healthcheck?.test], [['run'], ['migrate', '--all'], ['V=1'], ['NONE']]);
  assert.deepEqual([job.endpoint_spec, task.ready, task.resources?.reservations], [null, null, null]);
  assert.deepEqual(
    [task.resources?.limits?.memory_bytes, task.placement?.constraints],
    [2 ** 26, ['node.role==worker']],
  );
  assert.deepEqual([job.labels['traefik.enable'], job.labels['swarm.exec']], [undefined, 'off']);
  assert.deepEqual(
    task.networks.map(({ target, aliases }) => [target, aliases]),
    [['st_default', []]],
  );
  assert.equal(task.restart_policy?.condition, 'none');
  assert.deepEqual(
    job.depends_on.map(({ service }) => service),
    ['st_db'],
  );
  assert.deepEqual(serviceSpec(loaded).depends_on[1], {
    service: 'st_web-pre-deploy',
    condition: 'completed',
    required: true,
  });
});

test('an override file replaces the command', () => {
  const loaded = load(web('x-pre-deploy: [a, b]'), web('x-pre-deploy: [c]'));
  assert.deepEqual(serviceSpec(loaded, 'web-pre-deploy').task_template.container_spec.args, ['c']);
});

test('what would not run as the user means it is refused', () => {
  for (const [text, message] of [
    [web('x-pre-deploy: migrate && seed'), /no shell runs this command/],
    [web('x-pre-deploy: "migrate\\nseed"'), /no shell runs this command/],
    [web('x-pre-deploy: []'), /the command is empty/],
    [web('x-pre-deploy: {command: a}'), /a command, as text or a list/],
    [web('x-pre-deploy: a', ' web-pre-deploy: {image: b}'), /like another service/],
    [web('x-pre-deploy: a, deploy: {x-auto-update: "@daily"}'), /would start new images without it/],
    [`services: {${'w'.repeat(55)}: {image: b, x-pre-deploy: a}}`, /x-pre-deploy: .* has 69 characters/],
  ] as const)
    assert.match(
      refusal(() => load(text)),
      message,
    );
  load(web(`x-pre-deploy: "sh -c 'migrate && seed'\\n"`));
});

test('another spelling of the key is ignored like any extension, with a warning', () => {
  assert.match(load(web('x-pre_deploy: a')).warnings.join(), /"x-pre_deploy" has no effect.*x-pre-deploy/);
});

/** Returns the operations for the keys of `web`, and the services afterwards. */
function deployed(keys: string, services: readonly Service[] = [], more: Partial<PlanInput> = {}) {
  const wanted = convertProject(load(web(`network_mode: host, ${keys}`)).project, 'st');
  const none = { networks: [], secrets: [], configs: [], tasks: [], sameSecrets: new Set<string>(), images: new Map() };
  const { operations } = computePlan({ stack: 'st', wanted, services, prune: false, ...none, ...more });
  return {
    steps: operations.map(({ action, name }) => `${action} ${name}`),
    lines: operations.map((one) => formatStepProgress({ ...toPlanStep(one), id: null })),
    services: operations.flatMap((one) =>
      one.kind === 'service' && one.spec ? makeService({ id: one.name, spec: one.spec }) : [],
    ),
  };
}

test('the job runs first for a new version and after it has failed, and not for scaling or a restart', () => {
  const { steps, services } = deployed('x-pre-deploy: a');
  assert.deepEqual(steps, ['create st_web-pre-deploy', 'create st_web']);
  assert.deepEqual(deployed('x-pre-deploy: a, environment: {V: 2}', services).steps, [
    'update st_web-pre-deploy',
    'update st_web',
  ]);
  assert.deepEqual(deployed('x-pre-deploy: a, scale: 5', services).steps, [
    'unchanged st_web-pre-deploy',
    'update st_web',
  ]);
  const failedJobs = new Set(['st_web-pre-deploy']);
  assert.deepEqual(deployed('x-pre-deploy: a', services, { failedJobs }).steps, [
    'update st_web-pre-deploy',
    'unchanged st_web',
  ]);
  for (const { spec } of services) if (spec.name === 'st_web') spec.task_template.force_update++;
  assert.deepEqual(deployed('x-pre-deploy: a', services).steps, ['unchanged st_web-pre-deploy', 'unchanged st_web']);
});

test('a failed job is said to be retried, and to be updated only by what the file changes', () => {
  const { services } = deployed('x-pre-deploy: a');
  const failedJobs = new Set(['st_web-pre-deploy']);
  assert.deepEqual(
    ['a', 'b'].map((command) => deployed(`x-pre-deploy: ${command}`, services, { failedJobs }).lines[0]),
    [
      'Retrying service st_web-pre-deploy: x-pre-deploy of st_web, whose last run has failed',
      'Updating service st_web-pre-deploy: command',
    ],
  );
});

test('a new job gets the digest that its service keeps', () => {
  const images = new Map([['b:latest', { image: 'b:latest@sha256:1', platforms: [] }]]);
  const { services } = deployed('x-pre-deploy: a', deployed('', [], { images }).services);
  assert.deepEqual(
    services.map(({ spec }) => spec.task_template.container_spec.image),
    ['b:latest@sha256:1', 'b:latest@sha256:1'],
  );
});

test('the job goes away with its key, without --prune', () => {
  assert.deepEqual(deployed('', deployed('x-pre-deploy: a').services).steps, [
    'remove st_web-pre-deploy',
    'update st_web',
  ]);
});

test('depends_on may name the job, and then waits for its success', () => {
  for (const form of ['[web-pre-deploy]', '{web-pre-deploy: {condition: service_completed_successfully}}']) {
    const loaded = load(web(`x-pre-deploy: a, depends_on: ${form}`, ` worker: {image: b, depends_on: ${form}}`));
    const awaited = [{ service: 'st_web-pre-deploy', condition: 'completed', required: true }];
    assert.deepEqual(
      ['worker', 'web', 'web-pre-deploy'].map((key) => serviceSpec(loaded, key).depends_on),
      [awaited, awaited, []],
    );
  }
  const db = ' db: {image: b, depends_on: [web-pre-deploy]}';
  assert.match(
    refusal(() => load(web('x-pre-deploy: a, depends_on: [db]', db))),
    /services wait for each other/,
  );
  assert.match(
    refusal(() => load(web('init: true', db))),
    /there is no such service/,
  );
});

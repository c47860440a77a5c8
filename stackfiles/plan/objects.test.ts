import assert from 'node:assert/strict';
import test from 'node:test';
import { limits } from '../../lib/limits.js';
import { makeConfig, makeSecret, makeService, makeTask } from '../../proto/objects.js';
import type { Config, Secret, Service, Task } from '../../proto/types.js';
import type { DeployPlan } from './operations.js';
import { isVersionName } from '../../model/stack/payload-versions.js';
import { listSecretsToMatch } from './objects.js';
import { computePlan } from './plan.js';
import type { StackObject, StackSpecs } from '../stack-specs.js';

const namespace = { 'com.docker.stack.namespace': 'st' };

/** Simulates a cluster that carries out plans. Compares secrets as its managers would. */
class World {
  services: Service[] = [];
  secrets: Secret[] = [];
  configs: Config[] = [];
  tasks: Task[] = [];
  #ids = 0;

  plan(wanted: StackSpecs, prune = false): DeployPlan {
    const same = listSecretsToMatch(wanted, 'st', this.secrets).filter(({ id, data }) => {
      return this.secrets.some((secret) => secret.id === id && data.equals(secret.spec.data));
    });
    const sameSecrets = new Set(same.map(({ id }) => id));
    const { services, secrets, configs, tasks } = this;
    return computePlan({
      stack: 'st',
      wanted,
      services,
      networks: [],
      secrets,
      configs,
      tasks,
      sameSecrets,
      images: new Map(),
      prune,
    });
  }

  deploy(wanted: StackSpecs, prune = false): string[] {
    const { operations } = this.plan(wanted, prune);
    for (const { kind, action, current, spec } of operations) {
      const id = current?.id ?? `${kind}${++this.#ids}`;
      const drop = <T extends { id: string }>(all: T[]): T[] => all.filter((one) => one.id !== id);
      if (kind === 'secret') this.secrets = [...drop(this.secrets), ...(spec ? [makeSecret({ id, spec })] : [])];
      if (kind === 'config') this.configs = [...drop(this.configs), ...(spec ? [makeConfig({ id, spec })] : [])];
      if (kind !== 'service' || action === 'unchanged') continue;
      this.services = drop(this.services);
      if (!spec) continue;
      const container = spec.task_template.container_spec;
      const idOf = (all: (Secret | Config)[], name: string): string =>
        all.find((one) => one.spec.name === name)?.id ?? assert.fail(`${name} is not there`);
      const container_spec = {
        ...container,
        secrets: container.secrets.map((ref) => ({ ...ref, secret_id: idOf(this.secrets, ref.secret_name) })),
        configs: container.configs.map((ref) => ({ ...ref, config_id: idOf(this.configs, ref.config_name) })),
      };
      const whole = { ...spec, task_template: { ...spec.task_template, container_spec } };
      this.services.push(makeService({ id, spec: whole, previous_spec: current?.spec ?? null }));
    }
    return operations.map(({ action, kind, name }) => `${action} ${kind} ${name}`);
  }
}

const object = (kind: 'secret' | 'config', data: string, more: Partial<StackObject> = {}): StackObject => ({
  kind,
  key: 'k',
  name: 'st_k',
  external: false,
  data: Buffer.from(data),
  labels: namespace,
  templating: null,
  ...more,
});
const web = (secret: string, config = ''): StackSpecs['services'] => [
  {
    name: 'st_web',
    labels: namespace,
    mode: { replicated: { replicas: 1 } },
    task_template: {
      container_spec: {
        image: 'x',
        secrets: secret ? [{ secret_name: secret, file: { name: 'k' } }] : [],
        configs: config ? [{ config_name: config, file: { name: 'k' } }] : [],
      },
    },
  },
];
const withSecret = (data: string, more: Partial<StackObject> = {}): StackSpecs => ({
  services: web('st_k'),
  networks: [],
  secrets: [object('secret', data, more)],
  configs: [],
});
const withConfig = (data: string): StackSpecs => ({
  services: web('', 'st_k'),
  networks: [],
  secrets: [],
  configs: [object('config', data)],
});

test('versions: changed content creates a new version; the previous one stays for a rollback', () => {
  for (const [kind, of] of [
    ['secret', withSecret],
    ['config', withConfig],
  ] as const) {
    const world = new World();
    assert.deepEqual(world.deploy(of('1')), [`create ${kind} st_k`, 'create service st_web']);
    assert.deepEqual(world.deploy(of('1')), [`unchanged ${kind} st_k`, 'unchanged service st_web']);
    assert.deepEqual(world.deploy(of('2')), [`create ${kind} st_k.v2`, 'update service st_web']);
    assert.deepEqual(world.deploy(of('2')), [`unchanged ${kind} st_k.v2`, 'unchanged service st_web']);
    assert.deepEqual(world.deploy(of('3')), [`create ${kind} st_k.v3`, 'update service st_web', `remove ${kind} st_k`]);
  }
});

test('versions: after a failed update, the version of the last successful one stays', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  world.deploy(withSecret('2'));
  const [service] = world.services;
  assert.ok(service);
  world.services = [makeService({ ...service, update_status: { state: 'paused' } })];
  assert.deepEqual(world.deploy(withSecret('3')), ['create secret st_k.v3', 'update service st_web']);
});

test('versions: a name of maximum length can have versions too', () => {
  const name = `st_${'k'.repeat(limits.payload_name_length_max - 3)}`;
  const wanted = (data: string): StackSpecs => ({ ...withSecret(data, { name }), services: web(name) });
  const world = new World();
  world.deploy(wanted('1'));
  world.deploy(wanted('2'));
  const names = world.secrets.map(({ spec }) => spec.name);
  assert.deepEqual(names, [name, `${name.slice(0, -3)}.v2`]);
  assert.deepEqual(
    names.map((one) => isVersionName(one, name)),
    [true, true],
  );
  assert.deepEqual(world.deploy(wanted('2')), [`unchanged secret ${names[1]}`, 'unchanged service st_web']);
});

test('versions: returning to earlier content reuses its version', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  world.deploy(withSecret('2'));
  assert.deepEqual(world.deploy(withSecret('1')), ['update secret st_k', 'update service st_web']);
  assert.deepEqual(world.deploy(withSecret('1')), ['unchanged secret st_k', 'unchanged service st_web']);
  assert.deepEqual(world.deploy(withSecret('3')), [
    'create secret st_k.v4',
    'update service st_web',
    'remove secret st_k.v2',
  ]);
});

test('versions: one that a task or another service still uses stays', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  const [first] = world.secrets;
  assert.ok(first);
  world.tasks = [makeTask({ id: 't', spec: { container_spec: { secrets: [{ secret_id: first.id }] } } })];
  world.deploy(withSecret('2'));
  assert.doesNotMatch(world.deploy(withSecret('3')).join(), /remove/);
  world.tasks = [];
  const spec = { name: 'alone', task_template: { container_spec: { secrets: [{ secret_id: first.id }] } } };
  world.services.push(makeService({ id: 'other', spec }));
  assert.doesNotMatch(world.deploy(withSecret('3')).join(), /remove/);
  world.services.pop();
  assert.match(world.deploy(withSecret('3')).join(), /remove secret st_k$/);
});

test('versions: the update of a service shows the old and the new version', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  const update = world.plan(withSecret('2')).operations.find(({ kind }) => kind === 'service');
  assert.deepEqual(
    update?.changes.find(({ field }) => field.endsWith('SecretName')),
    { field: 'TaskTemplate.ContainerSpec.Secrets[k].SecretName', old: 'st_k', new: 'st_k.v2' },
  );
});

test('labels are changed in place, but a changed template makes a new version', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  const labels = { ...namespace, tier: 'a' };
  const [update] = world.plan(withSecret('1', { labels })).operations;
  assert.deepEqual([update?.action, update?.changes], ['update', [{ field: 'Labels.tier', old: null, new: 'a' }]]);
  world.deploy(withSecret('1', { labels }));
  assert.match(world.deploy(withSecret('1', { labels })).join(), /^unchanged secret st_k,unchanged/);
  const templating = { name: 'golang', options: {} };
  assert.match(world.deploy(withSecret('1', { labels, templating })).join(), /^create secret st_k\.v2,update/);
});

test('external: an object must exist under its own name if a service uses it, and is never changed', () => {
  const world = new World();
  const wanted: StackSpecs = {
    services: web('outside'),
    networks: [],
    secrets: [object('secret', '', { name: 'outside', external: true })],
    configs: [],
  };
  assert.throws(() => world.plan(wanted), {
    message: 'secret not found: outside. Create it before the stack is deployed: "swarm secret create outside FILE"',
  });
  assert.deepEqual(world.deploy({ ...wanted, services: web('') }), ['create service st_web']);
  world.secrets = [makeSecret({ id: 's', spec: { name: 'outside' } })];
  assert.deepEqual(world.deploy(wanted, true), ['update service st_web']);
  assert.equal(world.services[0]?.spec.task_template.container_spec.secrets[0]?.secret_id, 's');
  const config = {
    services: web('', 'c'),
    networks: [],
    secrets: [],
    configs: [object('config', '', { name: 'c', external: true })],
  };
  assert.throws(() => world.plan(config), {
    message: 'config not found: c. Create it before the stack is deployed: "swarm config create c FILE"',
  });
});

test('external: versions that the stack created before stay, also with --prune', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  world.deploy(withSecret('2'));
  world.deploy(withSecret('1'));
  const before = world.secrets.map(({ id }) => id);
  const external = { ...withSecret('1'), secrets: [object('secret', '', { name: 'st_k', external: true })] };
  assert.doesNotMatch(world.deploy(external, true).join(), /remove/);
  assert.doesNotMatch(world.deploy({ ...external, services: web('') }, true).join(), /remove/);
  assert.deepEqual(
    world.secrets.map(({ id }) => id),
    before,
  );
});

test('external: a name of another stack means its newest version, even if the first has been removed', () => {
  const world = new World();
  const labels = { 'com.docker.stack.namespace': 'other' };
  const version = (name: string, number: number) =>
    makeSecret({
      id: name,
      spec: { name, labels: { ...labels, 'swarm-ts.stack.object': 'pw', 'swarm-ts.stack.version': String(number) } },
    });
  const user = (name: string): StackSpecs => ({
    services: web(name),
    networks: [],
    secrets: [object('secret', '', { name, external: true })],
    configs: [],
  });
  const used = () => world.services[0]?.spec.task_template.container_spec.secrets[0]?.secret_id;
  world.secrets = [version('pw', 1)];
  assert.deepEqual(world.deploy(user('pw')), ['create service st_web']);
  world.secrets = [version('pw', 1), version('pw.v2', 2)];
  assert.deepEqual(world.deploy(user('pw')), ['update service st_web']);
  assert.equal(used(), 'pw.v2');
  assert.deepEqual(world.deploy(user('pw')), ['unchanged service st_web']);
  world.secrets = [version('pw', 3), version('pw.v2', 2)];
  world.deploy(user('pw'));
  assert.equal(used(), 'pw', 'its content is the present one again');
  world.deploy(user('pw.v2'));
  assert.equal(used(), 'pw.v2', 'a version by its own name');
  world.secrets = [version('pw.v4', 4)];
  world.deploy(user('pw'));
  assert.equal(used(), 'pw.v4');
});

test('names: those of another stack are refused, those without an owner are used, taken versions are skipped', () => {
  const world = new World();
  world.secrets = [makeSecret({ id: 's', spec: { name: 'st_k', labels: { 'com.docker.stack.namespace': 'b' } } })];
  assert.throws(() => world.plan(withSecret('1')), { code: 'STACK_NAME_TAKEN' });
  world.secrets = ['st_k', 'st_k.v2'].map((name) => makeSecret({ id: name, spec: { name, data: Buffer.from(name) } }));
  assert.deepEqual(world.deploy(withSecret('1')), ['create secret st_k.v3', 'create service st_web']);
  assert.match(world.deploy(withSecret('st_k')).join(), /^update secret st_k,update service/);
});

test('prune: removes secrets and configs that are not in the files, once nothing uses them', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  const without: StackSpecs = { services: web(''), networks: [], secrets: [], configs: [] };
  assert.deepEqual(world.deploy(without), ['update service st_web']);
  assert.deepEqual(world.deploy(without, true), ['unchanged service st_web'], 'a rollback would need it');
  const other = [{ ...web('')[0], name: 'st_new' }];
  assert.deepEqual(world.deploy({ ...without, services: other }, true), [
    'remove service st_web',
    'create service st_new',
    'remove secret st_k',
  ]);
});

test('secrets: the output of a plan does not contain their data', () => {
  const world = new World();
  world.deploy(withSecret('1'));
  for (const { changes } of world.plan(withSecret('hush')).operations) {
    assert.doesNotMatch(JSON.stringify(changes), /hush|aHVzaA|Data/);
  }
});

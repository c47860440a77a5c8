import assert from 'node:assert/strict';
import test from 'node:test';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { STACK_LABEL, STANDBY_STACK_LABEL } from '../../../model/labels.js';
import { describeEntry } from '../../../model/timeline/sentences.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import { makeNetwork } from '../../../proto/objects.js';
import { listValueIds } from '../../rules/objects/variables.js';
import { DeployWorld, shop } from '../../testing/deploys.js';
import { localCall } from '../../testing/timeline.js';
import { VariableValueRemover } from '../cleanup/value-remover.js';
import { listVariables, setVariables } from './variables.js';

const request = (stack: string, values: Record<string, string>, visibility: 'sealed' | 'plain' = 'sealed') => ({
  stack,
  set: Object.entries(values).map(([name, value]) => ({ name, value, generate: false, visibility, derived_from: [] })),
  remove: [],
  imported_file: '',
  dry_run: false,
});
const user = (variables: object[]) => shop('shop_web', 'web:1', { task_template: { container_spec: { variables } } });

test('variables: no other stack can name, read or set them', async () => {
  const world = await DeployWorld.start();
  const api = world.api();
  const { variables } = await api.setStackVariables(request('bank', { KEY: 'psst' }, 'plain'), localCall());
  const secrets = variables.map((one) => ({ ...one, file: { name: 'key' } }));
  const holder = { name: 'ci', role: 'deploy', stacks: ['shop'], shared: [] };
  const ci = { ...localCall(), caller: { kind: 'user', holder } } as never;
  const create = (spec: object, call = localCall()) => api.createService({ spec }, call);
  await assert.rejects(create(user(variables)), /not a value of the variable KEY of this service's stack/);
  await assert.rejects(create(user([{ ...variables[0], secret_name: 'shop/KEY.v1' }])), /not found/);
  await assert.rejects(
    create(shop('shop_web', 'web:1', { task_template: { container_spec: { secrets } } })),
    /not a secret/,
  );
  const task_template = { container_spec: { image: 'web:1', variables }, networks: [{ target: 'none' }] };
  await assert.rejects(create({ name: 'shop_web', labels: { [STANDBY_STACK_LABEL]: 'bank' }, task_template }, ci), {
    code: 'UNCONFINED',
    message: /has the label swarm-ts\.standby\.stack/,
  });
  await assert.rejects(api.setStackVariables({ ...request('bank', { KEY: 'psst' }), dry_run: true }, ci), {
    code: 'STACK_REFUSED',
  });
  assert.doesNotMatch(JSON.stringify(await api.listStackVariables({ stack: 'bank' }, ci)), /psst/);
  assert.equal((await api.setStackVariables(request('shop', { KEY: 'own' }), ci)).variables.length, 1);
  await assert.rejects(api.getBuildSecrets({ stack: 'bank', names: ['KEY'] }, ci), { code: 'STACK_REFUSED' });
  assert.deepEqual(await api.getBuildSecrets({ stack: 'shop', names: ['KEY'] }, ci), { values: { KEY: 'own' } });
  await assert.rejects(api.getBuildSecrets({ stack: 'shop', names: ['../bank/KEY'] }, ci), { code: 'NOT_FOUND' });
});

test('variables: the timeline tells who has fetched which for a build, and has no value', async (t) => {
  const world = await DeployWorld.start();
  const api = world.api();
  await api.setStackVariables(request('shop', { NPM_TOKEN: 'psst', OTHER: 'hush' }), localCall());
  const notes: TimelineEntry[] = [];
  t.after(
    world.store.watch(({ origin, notes: written = [] }) => {
      for (const note of written) notes.push({ ...note, author: origin?.author ?? '' });
    }),
  );
  const holder = { name: 'ci', role: 'deploy', stacks: ['shop'], shared: [] };
  const ci = { ...localCall(), author: 'ci', caller: { kind: 'user', holder } } as never;
  const { values } = await api.getBuildSecrets({ stack: 'shop', names: ['NPM_TOKEN'] }, ci);
  assert.deepEqual(values, { NPM_TOKEN: 'psst' });
  assert.deepEqual(notes.map(describeEntry), ['ci fetched NPM_TOKEN for a build of stack shop']);
  assert.doesNotMatch(JSON.stringify(notes), /psst/);
});

test('variables: a large file is stored whole, and one past a limit not at all', async () => {
  const world = await DeployWorld.start();
  const many = (count: number, value: string) =>
    Object.fromEntries(Array.from({ length: count }, (_, at) => [`V${at}`, value]));
  for (const values of [many(1_001, 'x'), { A: 'a', B: 'x'.repeat(65_537) }, { A: 'a', B: '\0' }, { A: 'a', 'B}': '' }])
    await assert.rejects(setVariables(world, request('shop', values)), SwarmError);
  assert.deepEqual(listVariables(world.store.view, 'shop').variables, []);
  for (const values of [many(30, 'x'.repeat(65_536)), many(450, 'x')])
    assert.equal((await setVariables(world, request('shop', values))).variables.length, Object.keys(values).length);
});

test('variables: an earlier value is deleted once no revision has it', async (t) => {
  const world = await DeployWorld.start();
  const { store, clock, random } = world;
  const remover = new VariableValueRemover({ store, clock, random, log: silentLog, onFatal: assert.ifError });
  remover.start();
  t.after(() => remover.stop());
  const kept = () => [...world.store.view.secrets.values()].map(({ spec }) => spec.data.toString());
  const set = async (KEY: string) => (await setVariables(world, request('shop', { KEY }))).variables;
  await world.deploy([user(await set('first'))]);
  await set('staged');
  await world.deploy([user(await set('second'))]);
  assert.deepEqual(kept(), ['first', 'second']);
  for (let round = 0; round < limits.revisions_kept; round++) await world.deploy([user(await set(`later ${round}`))]);
  assert.ok(!kept().includes('first') && kept().includes('later 0'), kept().join());
});

test('variables: a deploy stores its values with its revision or not at all, also for the role deploy', async () => {
  const world = await DeployWorld.start();
  const api = world.api();
  const holder = { name: 'ci', role: 'deploy', stacks: ['shop'], shared: [] };
  const ci = { ...localCall(), caller: { kind: 'user', holder } } as never;
  const { set: set_variables } = request('shop', { KEY: 'new' });
  const { variables } = await api.setStackVariables({ ...request('shop', { KEY: 'new' }), dry_run: true }, ci);
  const { spec } = makeNetwork({ spec: { name: 'shop_default', labels: { [STACK_LABEL]: 'shop' } } });
  const { id } = await api.createNetwork({ spec }, ci);
  const web = shop('shop_web', 'web:1', {
    task_template: { container_spec: { variables }, networks: [{ target: id }] },
  });
  const asked = world.request([web], { set_variables });
  const lacking = shop('shop_db', 'db:1', { task_template: { networks: [{ target: 'gone' }] } });
  await assert.rejects(api.deployStack(world.request([web, lacking], { set_variables }), localCall()));
  await assert.rejects(api.deployStack({ ...asked, stack: 'bank', services: [] }, ci), { code: 'STACK_REFUSED' });
  assert.equal(world.store.view.secrets.size, 0);

  const commits: string[][] = [];
  world.store.watch(({ events }) => commits.push(events.map(({ kind }) => kind)));
  await api.deployStack(asked, ci);
  await api.deployStack(asked, ci);
  assert.deepEqual(commits[0]?.sort(), ['secret', 'stack_revision', 'variable_set']);
  assert.deepEqual(
    world.revisions.flatMap(({ services }) => services.flatMap(listValueIds)),
    [...world.store.view.secrets.values()].map(({ id }) => id),
  );
});

import assert from 'node:assert/strict';
import test from 'node:test';
import type { NetworkSpecInput } from '../../proto/gen/swarm/v1/NetworkSpec.js';
import { makeNetwork, makeService } from '../../proto/objects.js';
import type { Network, Service } from '../../proto/types.js';
import { convertProject } from '../convert/convert.js';
import { loadFiles } from '../testing/files.js';
import type { NetworkOperation } from './operations.js';
import { renderPlan } from './format.js';
import { listPlanWarnings } from './warnings.js';
import { computePlan, withIds } from './plan.js';

const namespace = 'com.docker.stack.namespace';
const stored = (name: string, spec: NetworkSpecInput = {}, stack: string | null = 'st'): Network => {
  const labels = stack === null ? {} : { [namespace]: stack };
  return makeNetwork({
    id: `${name}-id`,
    spec: { name, driver_config: { name: 'overlay' }, ...spec, labels: { ...labels, ...spec.labels } },
  });
};
function planned(text: string, networks: Network[] = [], services: Service[] = []) {
  const wanted = convertProject(loadFiles({ 'a.yml': text }).project, 'st');
  const sameSecrets = new Set<string>();
  return computePlan({
    stack: 'st',
    wanted,
    networks,
    services,
    secrets: [],
    configs: [],
    sameSecrets,
    tasks: [],
    images: new Map(),
    prune: true,
  });
}
const networkOf = (text: string, networks: Network[]): NetworkOperation => {
  const [operation] = planned(text, networks).operations;
  assert.ok(operation?.kind === 'network');
  return operation;
};

const one = 'services: {web: {image: b, networks: [front]}}\nnetworks: {front: {internal: true, labels: {a: b}}}';

test('plan: networks are created before the services that refer to them by id', () => {
  const { operations } = planned(one);
  assert.deepEqual(
    operations.map(({ action, kind, name }) => `${action} ${kind} ${name}`),
    ['create network st_front', 'create service st_web'],
  );
  const [, service] = operations;
  assert.ok(service?.kind === 'service' && service.spec);
  const targets = (ids: Record<string, string>) =>
    service.spec &&
    withIds(service.spec, (kind, name) => ids[`${kind} ${name}`]).task_template.networks.map(({ target }) => target);
  assert.deepEqual(targets({ 'network st_front': 'n1' }), ['n1']);
});

test('plan: an existing network stays as it is, with settings that only the cluster has', () => {
  const state = { vni: 4097, ipam: [{ subnet: '10.0.1.0/24' }] };
  const network = makeNetwork({
    ...stored('st_front', { internal: true, labels: { a: 'b' }, ipam: { driver: { name: 'default' } } }),
    state,
  });
  const { operations } = planned(one, [network, stored('st_unused')]);
  assert.deepEqual(
    operations.map(({ action, kind }) => `${action} ${kind}`),
    ['unchanged network', 'create service'],
    'and those that no service uses are not removed, as with Docker',
  );
  const [operation, service] = operations;
  assert.deepEqual(operation?.kind === 'network' && operation.kept, []);
  assert.equal(
    service?.spec && 'task_template' in service.spec && service.spec.task_template.networks[0]?.target,
    'st_front-id',
  );
});

test('plan: a network that differs from the file stays, and a warning names the differences', () => {
  const text =
    'services: {web: {image: b}}\nnetworks: {default: {attachable: true, driver_opts: {o: "1"}, ipam: {config: [{subnet: 10.2.0.0/24}]}}}';
  const network = stored('st_default', { ipam: { configs: [{ subnet: '10.1.0.0/24', gateway: '10.1.0.9' }] } });
  const { kept } = networkOf(text, [network]);
  assert.deepEqual(
    kept.map(({ field, old, new: value }) => [field, old, value]),
    [
      ['Attachable', false, true],
      ['IPAM', [{ Subnet: '10.1.0.0/24' }], [{ Subnet: '10.2.0.0/24' }]],
      ['Options.o', null, '1'],
    ],
  );
  assert.match(
    listPlanWarnings(planned(text, [network]), []).join('\n'),
    /^network st_default already exists with different Attachable \(false, in the file true\), .*: it stays unchanged until you remove it$/,
  );
});

test('plan: warnings name options of a new network that have no effect', () => {
  const text = 'services: {web: {image: b}}\nnetworks: {default: {driver_opts: {encrypted: "", Encrypted: ""}}}';
  const warnings = listPlanWarnings(planned(text, []), []);
  assert.equal(warnings.length, 1);
  assert.match(warnings[0] ?? '', /^network st_default: the option "Encrypted" has no effect/);
  assert.deepEqual(
    listPlanWarnings(planned(text, [stored('st_default')]), []).filter((each) => /has no effect/.test(each)),
    [],
  );
});

test('plan: output shows each field of a new network, and names instead of ids in services', () => {
  const before = planned(one, [stored('st_front', { internal: true, labels: { a: 'b' } })]);
  const [, operation] = before.operations;
  assert.ok(operation?.kind === 'service');
  const service = makeService({ id: 's', spec: operation.spec ?? {} });
  const next = `services: {web: {image: b, networks: {front: {aliases: [www]}, back: }}}\nnetworks: {front: {internal: true, labels: {a: b}}, back: {driver_opts: {x: y}}}`;
  const text = renderPlan(planned(next, [stored('st_front', { internal: true, labels: { a: 'b' } })], [service]), {
    services: new Map(),
    warnings: [],
  });
  assert.equal(
    text,
    `Stack st: 1 to create, 1 to update, 1 unchanged
+ network st_back
    driver_opts.x: y
= network st_front
~ service st_web
    networks: [st_front] -> [st_back, st_front]
    networks.st_back.aliases: unset -> [web]
    networks.st_front.aliases: [web] -> [www, web]
`,
  );
});

test('plan: taken names and missing external networks are refused before anything is done', () => {
  const text = 'services: {web: {image: b}}';
  assert.throws(() => planned(text, [stored('st_default', {}, null)]), {
    message: 'network with name st_default already exists, and belongs to no stack: declare it as external to use it',
  });
  assert.throws(() => planned(text, [stored('st_default', {}, 'other')]), { code: 'STACK_NAME_TAKEN' });
  const external = 'services: {web: {image: b, networks: [n]}}\nnetworks: {n: {external: true, name: x}}';
  assert.throws(() => planned(external), {
    message:
      'network "x" is declared as external, but could not be found. You need to create a swarm-scoped network before the stack is deployed: "swarm network create x"',
  });
  assert.equal(planned(external, [stored('x', {}, 'other')]).operations.length, 1);
  assert.equal(
    planned('services: {web: {image: b}}\nnetworks: {n: {external: true, name: x}}').operations.length,
    2,
    'it is not used',
  );
});

const subnets = (...all: (string | undefined)[]): string => {
  const keys = all.map((_, index) => 'abc'.charAt(index));
  const networks = all.map((subnet, index) => {
    return `${keys[index]}: ${subnet === undefined ? '' : `{ipam: {config: [{subnet: ${subnet}}]}}`}`;
  });
  return `services: {web: {image: x, networks: [${keys.join()}]}}\nnetworks: {${networks.join(', ')}}`;
};

test('plan: a subnet that overlaps with another network is refused before anything is done', () => {
  assert.throws(() => planned(subnets('10.1.0.0/16', '10.1.2.0/24')), {
    message: 'network st_b cannot have the subnet 10.1.2.0/24: it overlaps with 10.1.0.0/16 of network st_a',
  });
  const state = { vni: 4097, ipam: [{ subnet: '10.0.1.0/24' }] };
  const other = makeNetwork({ ...stored('other', {}, 'other'), state });
  assert.throws(() => planned(subnets('10.0.0.0/16'), [other]), {
    message: 'network st_a cannot have the subnet 10.0.0.0/16: it overlaps with 10.0.1.0/24 of network other',
  });
  const own = makeNetwork({ ...stored('st_a'), state });
  assert.equal(planned(subnets('10.0.1.0/24'), [own]).operations.length, 2, 'it is that network itself');
});

test('plan: networks with their own subnet come first, so that no other network gets it', () => {
  const { operations } = planned(subnets(undefined, '10.0.1.0/24'));
  assert.deepEqual(
    operations.map(({ name }) => name),
    ['st_b', 'st_a', 'st_web'],
  );
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import { hasCode, type SwarmError } from '../../lib/errors.js';
import type { ConsentFields } from '../../model/questions/consent.js';
import { createQuestion, createQuestionError } from '../../model/questions/question.js';
import { makeNode } from '../../proto/objects.js';
import { FakeSwarm } from '../testing/fake-swarm.js';
import { decodeSwarm, encodeSwarm, type DockerNode, type DockerService, type DockerSwarm } from './docker-swarm.js';
import { planMigration, type ExistingObjects, type MigrationPlan } from './plan.js';

const nothing = new Set<string>();
const host = (name: string, labels = {}) =>
  makeNode({ id: `new-${name}`, spec: { labels }, description: { hostname: name }, status: { state: 'ready' } });
const oldNode = (name: string, Labels = {}, Availability = 'active'): DockerNode => ({
  ID: `old-${name}`,
  Spec: { Labels, Availability },
  Description: { Hostname: name },
});
interface ServiceParts {
  container?: object;
  template?: object;
  Mode?: Record<string, object>;
}
const service = (Name: string, { container, template, Mode }: ServiceParts = {}): DockerService => ({
  ID: `${Name}-id`,
  Spec: {
    Name,
    Mode: Mode ?? { Replicated: { Replicas: 1 } },
    TaskTemplate: { ContainerSpec: { Image: 'i', ...container }, ...template },
  },
});
const overlay = (Name: string, more = {}) => ({
  Id: `${Name}-id`,
  Name,
  Driver: 'overlay',
  Scope: 'swarm',
  Labels: null,
  ...more,
});
const swarmOf = (more: Partial<DockerSwarm> = {}): DockerSwarm => ({
  init: '',
  nodes: [oldNode('h1'), oldNode('h2')],
  networks: [],
  secrets: [],
  configs: [],
  services: [],
  places: {},
  ...more,
});
const hereWith = (more: Partial<ExistingObjects> = {}): ExistingObjects => ({
  nodes: [host('h1'), host('h2')],
  networks: nothing,
  ingress: undefined,
  secrets: nothing,
  configs: nothing,
  services: nothing,
  ...more,
});
const constraintsOf = (plan: MigrationPlan) => plan.services[0]?.spec.task_template.placement?.constraints;

test('migrate: networks keep their addresses, and those that every swarm has are not created again', () => {
  const IPAM = { Driver: 'default', Config: [{ Subnet: '10.0.1.0/24', Gateway: '10.0.1.1' }] };
  const Options = { 'com.docker.network.driver.overlay.vxlanid_list': '4097', encrypted: '' };
  const networks = [
    overlay('back', { IPAM, Options, Attachable: true }),
    overlay('host', { Driver: 'host', Labels: { 'com.docker.swarm.predefined': 'true' } }),
  ];
  const [made, ...others] = planMigration(swarmOf({ networks }), hereWith()).networks;
  assert.deepEqual(others, []);
  assert.equal(made?.ipam?.configs[0]?.subnet, '10.0.1.0/24');
  assert.deepEqual([made?.attachable, { ...made?.driver_config?.options }], [true, { encrypted: '' }]);
});

test('migrate: services refer by name to objects that have other ids in the new swarm', () => {
  const container = {
    Secrets: [{ SecretID: 's1', SecretName: 'pw', File: { Name: 'pw', UID: '0', GID: '0', Mode: 292 } }],
    Configs: [{ ConfigID: 'c1', ConfigName: 'site', File: { Name: '/site', UID: '0', GID: '0', Mode: 292 } }],
  };
  const template = {
    Networks: [{ Target: 'back-id', Aliases: ['db'] }],
    Placement: { Constraints: ['node.id == old-h2', 'node.labels.disk==ssd'] },
  };
  const saved = swarmOf({ networks: [overlay('back')], services: [service('web', { container, template })] });
  const plan = planMigration(saved, hereWith());
  const task = plan.services[0]?.spec.task_template;
  assert.deepEqual(constraintsOf(plan), ['node.hostname==h2', 'node.labels.disk==ssd']);
  assert.deepEqual([task?.networks[0]?.target, task?.networks[0]?.aliases], ['back', ['db']]);
  assert.deepEqual(
    [task?.container_spec.secrets[0]?.secret_id, task?.container_spec.secrets[0]?.secret_name],
    ['', 'pw'],
  );
  assert.deepEqual(
    [task?.container_spec.configs[0]?.config_id, task?.container_spec.configs[0]?.config_name],
    ['', 'site'],
  );
  assert.deepEqual(plan.warnings, []);
});

test('migrate: a service stays where its data is', () => {
  const volume = { Type: 'volume', Source: 'data', Target: '/data' };
  const folder = { Type: 'bind', Source: '/srv/db', Target: '/data' };
  const socket = { Type: 'bind', Source: '/var/run/docker.sock', Target: '/docker.sock' };
  const table: [object[], string[] | undefined, string[] | undefined, RegExp[]][] = [
    [[volume], ['h2'], ['node.hostname==h2'], []],
    [[folder], ['h2'], ['node.hostname==h2'], [/^service db must stay on h2, where \/srv\/db is: add the constraint/]],
    [[{ ...folder, ReadOnly: true }, socket], ['h2'], undefined, []],
    [[volume], ['h1', 'h2'], undefined, [/has data on its node \(data\) and was running on h1, h2: check/]],
    [[volume], undefined, undefined, [/has data on its node \(data\) and was not running: check/]],
  ];
  for (const [Mounts, hosts, constraints, warnings] of table) {
    const saved = swarmOf({
      services: [service('db', { container: { Mounts } })],
      places: hosts ? { 'db-id': hosts } : {},
    });
    const plan = planMigration(saved, hereWith());
    assert.deepEqual(constraintsOf(plan), constraints);
    assert.equal(plan.warnings.length, warnings.length, plan.warnings.join());
    warnings.forEach((wanted, i) => assert.match(plan.warnings[i] ?? '', wanted));
  }
  const Mode = { Replicated: { Replicas: 0 } };
  const stopped = swarmOf({ services: [service('db', { container: { Mounts: [volume] }, Mode })] });
  assert.match(planMigration(stopped, hereWith()).warnings.join(), /has data on its node \(data\) and was not running/);
  const alone = swarmOf({ nodes: [oldNode('h1')], services: [service('db', { container: { Mounts: [volume] } })] });
  assert.equal(constraintsOf(planMigration(alone, hereWith())), undefined);
});

test('migrate: nodes get the labels that they lack, and what cannot be moved is reported', () => {
  const saved = swarmOf({
    nodes: [oldNode('h1', { disk: 'ssd', zone: 'a' }), oldNode('h2', {}, 'drain'), oldNode('h3', { disk: 'hdd' })],
    secrets: [{ ID: 's', Spec: { Name: 'made', Templating: { Name: 'golang' } } }],
    services: [
      service('once', { Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } } }),
      service('plugin', { template: { Runtime: 'plugin' } }),
      service('web'),
    ],
  });
  for (const { Spec } of saved.nodes) Spec.Role = 'manager';
  const first = host('h1', { zone: 'b' });
  first.spec.role = 'manager';
  const plan = planMigration(saved, hereWith({ nodes: [first, host('h2')] }));
  assert.deepEqual(
    plan.labels.map(({ node, labels }) => [node.id, labels]),
    [['new-h1', { disk: 'ssd' }]],
  );
  assert.deepEqual(
    plan.services.map(({ spec }) => spec.name),
    ['web'],
  );
  assert.deepEqual(plan.secrets, []);
  for (const wanted of [
    /^secret made: its data was not saved/,
    /^node h2 was set to "drain", and is "active" here/,
    /^managers of the Docker Swarm that are workers here: h2\. To change that: swarm node promote h2$/,
    /^not in this swarm yet: h3\. /,
    /^service once is left out: it is a job, and would run again$/,
  ])
    assert.ok(
      plan.warnings.some((warning) => wanted.test(warning)),
      String(wanted),
    );
  assert.equal(plan.warnings.length, 5);
  assert.deepEqual(
    plan.refusals.map(({ name }) => name),
    ['plugin'],
  );
});

test('migrate: a saved file is read as it was written, and any other is refused without showing its content', () => {
  const saved = swarmOf({ services: [service('web')] });
  const read = (text: string): DockerSwarm => decodeSwarm(Buffer.from(text), 'f');
  assert.deepEqual(read(encodeSwarm(saved)), saved);
  assert.deepEqual(read(`\ufeff${encodeSwarm(saved)}`), saved);
  const whole = encodeSwarm(swarmOf({ secrets: [{ ID: 's', Spec: { Name: 'pw', Data: 'aHVudGVyMg==' } }] }));
  const edited = [
    whole.replace('"services": []', '"services": null'),
    whole.replace('"networks": []', '"networks": [null]'),
  ];
  for (const text of [whole.slice(0, -200), '', '{}', 'null', '[]', whole.replace('-1"', '-2"'), ...edited])
    assert.throws(
      () => read(text),
      ({ code, message }: SwarmError) =>
        code === 'FILE_UNREADABLE' && /^cannot read f: /.test(message) && !/aHV/.test(message),
    );
});

test('migrate: for a file that was broken by hand, the error names the line', () => {
  const text = encodeSwarm(swarmOf()).replace('"networks": [],', '"networks": []');
  assert.throws(() => decodeSwarm(Buffer.from(text), 'f'), /not the whole file \(line 27\)$/);
});

test('migrate save: warns of what the file lacks, and removes what an interrupted run left behind', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const left = service('swarm-migrate-1');
  left.Spec.Labels = { 'swarm-ts.migrate': '' };
  const answers: Record<string, unknown> = {
    'GET /info': { Swarm: { LocalNodeState: 'active', ControlAvailable: true, NodeID: 'old-h1' } },
    'GET /swarm': { DefaultAddrPool: ['10.64.0.0/12'], SubnetSize: 26, DataPathPort: 4789 },
    'GET /nodes': [oldNode('h1')],
    'GET /nodes/old-h1': oldNode('h1', {}, 'drain'),
    'GET /services': [{ ...service('web'), UpdateStatus: { State: 'paused' } }, left],
    'DELETE /services/swarm-migrate-1-id': '',
  };
  const asked: string[] = [];
  const docker = createServer(({ method, url = '' }, response) => {
    const what = `${method} ${url.replace(/\?.*/, '')}`;
    asked.push(what);
    response.end(JSON.stringify(answers[what] ?? []));
  });
  t.after(() => docker.close());
  await once(docker.listen(join(fake.dir, 'engine.sock')), 'listening');
  const save = () => fake.swarm(['migrate', 'save', '--engine', `unix://${join(fake.dir, 'engine.sock')}`, '-']);
  const { code, out, err } = await save();
  assert.equal(code, 0, err);
  assert.deepEqual(
    decodeSwarm(Buffer.from(out), '-').services.map(({ Spec }) => Spec.Name),
    ['web'],
  );
  assert.match(err, /^Warning: the last update of service web is not finished \(paused\)\./m);
  assert.match(err, /: swarm init --default-addr-pool 10\.64\.0\.0\/12 --default-addr-pool-mask-length 26$/m);
  assert.ok(asked.includes('DELETE /services/swarm-migrate-1-id'));

  const Labels = { note: '\x7f\x9b\n' };
  answers['GET /configs'] = [{ ID: 'c1', Spec: { Name: 'site', Labels } }];
  assert.deepEqual(decodeSwarm(Buffer.from((await save()).out), '-').configs[0]?.Spec.Labels, Labels);

  answers['GET /secrets'] = [{ ID: 's1', Spec: { Name: 'pw' } }];
  const drained = await save();
  assert.match(drained.err, /this node is set to "drain"\. Run the command on another manager, or first "docker node/);
  assert.ok(!asked.includes('POST /services/create'));
});

test('migrate load: creates everything in the order of need, and nothing the second time; a failure does not stop the rest', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const saved = swarmOf({
    nodes: [oldNode('host-1', { disk: 'ssd' })],
    networks: [overlay('back')],
    secrets: [{ ID: 's1', Spec: { Name: 'pw', Data: 'eA==' } }],
    configs: [{ ID: 'c1', Spec: { Name: 'site', Data: 'eA==' } }],
    services: [
      service('odd', { container: { Secrets: [{ SecretID: 's9', SecretName: 'gone', File: { Name: 'gone' } }] } }),
      service('web', { container: { Secrets: [{ SecretID: 's1', SecretName: 'pw', File: { Name: 'pw' } }] } }),
    ],
  });
  const readBytes = () => Buffer.from(encodeSwarm(saved));
  const planned = await fake.swarm(['migrate', 'load', '--plan', 'f'], { readBytes });
  assert.deepEqual(
    planned.out.split('\n').map((line) => line.split(/ +/).slice(0, 2).join(' ')),
    ['KIND NAME', 'network back', 'secret pw', 'config site', 'labels host-1', 'service odd', 'service web', ''],
  );
  assert.deepEqual([planned.code, fake.sent('CreateNetwork')], [0, []]);
  const { code, out, err } = await fake.swarm(['migrate', 'load', 'f'], { readBytes });
  assert.equal(code, 1);
  assert.equal(
    out,
    'Created network back\nCreated secret pw\nCreated config site\nLabelled node host-1\nCreated service web\n',
  );
  assert.match(err, /^Error: service odd: secret not found: gone$/m);
  assert.match(err, /^1 of 6 steps failed\. Fix the cause, and run this command again\.$/m);
  const [made] = fake.services.values();
  assert.notEqual(made?.spec.task_template.container_spec.secrets[0]?.secret_id, 's1');
  assert.equal(fake.nodes.get('n1')?.spec.labels.disk, 'ssd');
  saved.services.shift();
  const again = await fake.swarm(['migrate', 'load', 'f'], { readBytes });
  assert.deepEqual(again, {
    code: 0,
    out: '',
    err: 'Nothing to create: everything in the file already exists here.\n',
  });
});

test('migrate: the error for a malformed file names the place, and not the value', () => {
  const table: [object, string][] = [
    [{ services: [{}] }, '"services[0].Spec" is missing'],
    [{ nodes: [oldNode('h1', { a: 1 })] }, '"nodes[0].Spec.Labels.a" is not a text'],
    [{ networks: [overlay('a', { IPAM: { Config: {} } })] }, '"networks[0].IPAM.Config" is not a list'],
    [{ secrets: [{ Spec: { Name: 'pw', Data: 'hunter 2' } }] }, '"secrets[0].Spec.Data" is not base64'],
    [{ places: null }, '"places" is not an object'],
  ];
  for (const [parts, problem] of table)
    assert.throws(() => decodeSwarm(Buffer.from(encodeSwarm(swarmOf(parts))), 'f'), {
      message: `cannot read f: ${problem}`,
    });
});

/** Yields copies of the JSON in which one value is missing, or has another type. */
function* damaged(json: unknown): Generator<unknown> {
  yield* [undefined, null, 1, 'constructor', true, [], [null], [[]], {}, { toString: 1 }];
  if (typeof json !== 'object' || json === null) return;
  for (const [key, value] of Object.entries(json))
    for (const other of damaged(value)) yield Object.assign(Array.isArray(json) ? [] : {}, json, { [key]: other });
}

test('migrate: with any one value damaged, a file is planned or refused with a reason', () => {
  const Spec = { Name: 'a', Labels: { a: 'b' }, Data: 'eA==', Templating: { Name: 'golang', Options: { a: 'b' } } };
  const IPAM = { Driver: 'default', Options: {}, Config: [{ Subnet: '10.0.1.0/24', Gateway: '10.0.1.1' }] };
  const container = { Mounts: [{ Type: 'volume', Source: 'data', Target: '/data' }], Secrets: [{ SecretName: 'a' }] };
  const template = { Networks: [{ Target: 'back-id' }], Placement: { Constraints: ['node.id==old-h1'] } };
  const whole = swarmOf({
    nodes: [oldNode('h1', { a: 'b' }), oldNode('h2')],
    networks: [overlay('back', { IPAM, Options: { a: 'b' } }), overlay('front')],
    secrets: [{ ID: 's', Spec }],
    configs: [{ ID: 'c', Spec }],
    services: [service('db', { container, template }), service('web')],
    places: { 'db-id': ['h1'] },
  });
  for (const json of damaged(JSON.parse(encodeSwarm(whole)))) {
    const text = JSON.stringify(json) ?? '';
    try {
      const { warnings } = planMigration(decodeSwarm(Buffer.from(text), 'f'), hereWith());
      assert.doesNotMatch(warnings.join(), /Cannot |not iterable|not a function/);
    } catch (error) {
      assert.ok(hasCode(error, 'FILE_UNREADABLE'), `${String(error)} for ${text}`);
    }
  }
});

test('migrate: host names are quoted in the command that promotes them', () => {
  const saved = swarmOf({ nodes: [{ ...oldNode('a;b'), Spec: { Role: 'manager', Availability: 'active' } }] });
  assert.match(planMigration(saved, hereWith({ nodes: [host('a;b')] })).warnings.join(), /promote 'a;b'$/);
});

test('migrate load: the flag that a refusal about data names lets the service be created', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  fake.onRequest = (method) => {
    const request = fake.sent('CreateService').at(-1) as ConsentFields | undefined;
    if (method === 'CreateService' && !request?.accepted?.values.includes('EMPTY_DATA'))
      throw createQuestionError([createQuestion('EMPTY_DATA', ['web'], 'web would start empty')]);
  };
  const readBytes = () => Buffer.from(encodeSwarm(swarmOf({ services: [service('web', {})] })));
  const refused = await fake.swarm(['migrate', 'load', 'f'], { readBytes });
  assert.match(refused.err, /run swarm with --accept empty-data=\S+$/m);
  const accepted = await fake.swarm(['migrate', 'load', '--accept-empty-data', 'f'], { readBytes });
  assert.deepEqual([refused.code, accepted.code, accepted.out], [1, 0, 'Created service web\n']);
});

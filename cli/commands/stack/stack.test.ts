import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { swarmError } from '../../../lib/errors.js';
import { makeService, makeTask } from '../../../proto/objects.js';
import { FakeSwarm, type Result } from '../../testing/fake-swarm.js';
import { runStack } from '../../testing/stack-files.js';

let fake: FakeSwarm;
let files: Record<string, string>;
beforeEach(async () => {
  fake = await FakeSwarm.start();
  files = {};
});
afterEach(() => fake.stop());

const stack = (...argv: string[]): Promise<Result> => runStack(fake, files, argv);
const deploy = (...more: string[]): Promise<Result> => stack('deploy', '-d', '-c', 'shop.yml', ...more, 'shop');
const names = (kind: 'secrets' | 'configs'): string[] =>
  [...fake.payloads[kind].byId.values()].map(({ spec }) => spec.name).sort();
/** Returns the methods of all requests that change something, in order. */
const changes = (): string[] =>
  fake.requests.map(({ method }) => method).filter((method) => /^(Create|Update|Remove)/.test(method));

const WITH_FILES = `
services:
  web:
    image: nginx:1
    secrets: [key]
    configs: [{source: site, target: /site.conf}]
    deploy: {replicas: 2}
secrets: {key: {file: ./key.txt}}
configs: {site: {file: ./site.conf}}
`;
function withFiles(): void {
  files = { 'shop.yml': WITH_FILES, 'key.txt': 'hush 1', 'site.conf': 'server 1' };
}
const container = () => [...fake.services.values()][0]?.spec.task_template.container_spec;

test('deploy creates secrets and configs before the services that use them by id', async () => {
  withFiles();
  const { code, out } = await deploy();
  assert.deepEqual(
    [code, out.split('\n')],
    [
      0,
      [
        'Creating network shop_default',
        'Creating secret shop_key',
        'Creating config shop_site',
        'Creating service shop_web',
        '',
      ],
    ],
  );
  assert.deepEqual(changes(), ['CreateNetwork', 'CreateSecret', 'CreateConfig', 'CreateService']);
  const [secret] = fake.payloads.secrets.byId.values();
  assert.equal(secret?.spec.data.toString(), 'hush 1');
  assert.equal(container()?.secrets[0]?.secret_id, secret.id);
  assert.equal(container()?.configs[0]?.config_name, 'shop_site');
  const again = await deploy();
  assert.deepEqual([again.code, again.out], [0, 'Unchanged service shop_web (id: shop_web-id00000000000000)\n']);
  assert.equal(changes().length, 4);
});

test('deploy creates new versions of changed secrets, updates the services, and removes unused versions', async () => {
  withFiles();
  await deploy();
  files['key.txt'] = 'hush 2';
  assert.match((await deploy()).out, /^Creating secret shop_key\.v2\nUpdating service shop_web/);
  assert.deepEqual(names('secrets'), ['shop_key', 'shop_key.v2']);
  assert.equal(container()?.secrets[0]?.secret_name, 'shop_key.v2');
  assert.match(container()?.secrets[0]?.secret_id ?? '', /^shop_key\.v2/);
  files['key.txt'] = 'hush 3';
  assert.match((await deploy()).out, /\nRemoving secret shop_key\n$/);
  assert.deepEqual(names('secrets'), ['shop_key.v2', 'shop_key.v3']);
  assert.deepEqual(names('configs'), ['shop_site']);
});

test('deploy continues when an old version is still in use', async () => {
  withFiles();
  await deploy();
  files['key.txt'] = 'hush 2';
  await deploy();
  files['key.txt'] = 'hush 3';
  fake.payloads.secrets.users = { shop_key: 'other' };
  const { code, err } = await deploy();
  assert.equal(code, 0);
  assert.match(err, /secret shop_key stays: secret 'shop_key' is in use by the following service: other/);
});

test('deploy changes labels in place', async () => {
  withFiles();
  await deploy();
  files['shop.yml'] = WITH_FILES.replace('{file: ./key.txt}', '{file: ./key.txt, labels: {tier: a}}');
  assert.match((await deploy()).out, /^Updating secret shop_key: labels.tier\nUnchanged/);
  assert.equal([...fake.payloads.secrets.byId.values()][0]?.spec.labels['tier'], 'a');
});

test('plan and --dry-run print what deploy would change, with old and new values, and change nothing', async () => {
  withFiles();
  await deploy();
  const before = changes();
  files['shop.yml'] = WITH_FILES.replace('nginx:1', 'nginx:2');
  files['key.txt'] = 'hush 2';
  const [first, second] = fake.tasks.keys();
  const waits = fake.tasks.get(second ?? '');
  assert.ok(waits);
  waits.node_id = ''; // the scheduler has not found a node for it yet
  fake.previews = {
    services: [
      {
        name: 'shop_web',
        created_tasks: 3,
        restarted_task_ids: [first ?? '', second ?? ''],
        unplaced_tasks: 1,
        unplaced_reason: 'no suitable node (insufficient resources on 2 nodes)',
      },
    ],
  };
  const planned = await stack('plan', '-c', 'shop.yml', 'shop');
  assert.deepEqual(planned, await deploy('--dry-run'));
  assert.equal(planned.code, 0);
  assert.equal(
    planned.out,
    `Stack shop: 1 to create, 1 to update, 2 unchanged
= network shop_default
+ secret shop_key.v2 (version 2 of shop_key: content changed)
= config shop_site
~ service shop_web
    image: nginx:1 -> nginx:2
    secrets.key: shop_key -> shop_key.v2
    starts 1 task
    restarts 2 tasks: shop_web.1 on host-1, shop_web.2
    1 task would not fit: no suitable node (insufficient resources on 2 nodes)
`,
  );
  assert.deepEqual(changes(), before);
  assert.doesNotMatch(planned.out, /hush/);
});

test('plan, deploy and service update warn of a task that would leave its local volume behind', async () => {
  const mounting = (image: string, volume: string) => `
services: {db: {image: '${image}', volumes: ['${volume}:/data']}}
volumes: {data: {}, other: {}, each: {name: 'node-{{.Task.Slot}}'}}`;
  fake.cluster = { ...fake.cluster, spec: { ...fake.cluster.spec, on_loss: 'empty' } };
  files['shop.yml'] = mounting('db:1', 'data');
  await deploy();
  const [task = ''] = fake.tasks.keys();
  const moves = { name: 'shop_db', restarted_task_ids: [task], moved_task_ids: [task] };
  fake.previews = { services: [moves] };
  const warning = 'Warning: shop_db.1 moves away from host-1, but its local volume shop_data stays there\n';
  const update = ['service', 'update', '--detach', '--constraint-add', 'node.hostname==host-2', 'shop_db'];
  files['shop.yml'] = mounting('db:2', 'data');
  assert.ok((await stack('plan', '-c', 'shop.yml', 'shop')).out.includes(warning));
  assert.equal((await fake.swarm(update)).err, warning);
  fake.previews = { services: [{ ...moves, restarted_task_ids: [...fake.tasks.keys()], moved_task_ids: [] }] };
  assert.equal((await deploy()).err, '', 'it stays where it is');
  fake.previews = { services: [{ ...moves, restarted_task_ids: [...fake.tasks.keys()] }] };
  files['shop.yml'] = mounting('db:3', 'data');
  assert.equal((await deploy()).err, warning);
  files['shop.yml'] = mounting('db:3', 'other');
  assert.equal((await deploy()).err, '', 'it does not use that volume any more');
  files['shop.yml'] = mounting('db:3', 'each');
  await deploy();
  fake.previews = {
    services: [{ ...moves, restarted_task_ids: [...fake.tasks.keys()], moved_task_ids: [...fake.tasks.keys()] }],
  };
  assert.equal((await fake.swarm(update)).err, warning.replace('shop_data', 'node-1'));
});

test('plan --format json shows the same plan for programs', async () => {
  withFiles();
  const { code, out } = await stack('plan', '--format', 'json', '-c', 'shop.yml', 'shop');
  const plan = JSON.parse(out) as { stack: string; operations: Record<string, unknown>[]; warnings: string[] };
  assert.deepEqual([code, plan.stack, plan.warnings], [0, 'shop', []]);
  assert.deepEqual(
    plan.operations.map(({ action, kind, name, id }) => [action, kind, name, id]),
    [
      ['create', 'network', 'shop_default', null],
      ['create', 'secret', 'shop_key', null],
      ['create', 'config', 'shop_site', null],
      ['create', 'service', 'shop_web', null],
    ],
  );
  assert.deepEqual((await stack('plan', '--format', 'yaml', '-c', 'shop.yml', 'shop')).code, 1);
});

test('plan warns of settings that may not do what the user expects', async () => {
  files['shop.yml'] = `
services:
  web:
    image: nginx:1
    ports: [{target: 80, published: 8080, mode: host}]
    deploy: {replicas: 1, update_config: {order: start-first}}
`;
  const { out } = await stack('plan', '-c', 'shop.yml', 'shop');
  assert.match(
    out,
    /^Warning: shop_web: with start-first, an old task still stops first if no other node has 8080\/tcp free/m,
  );
});

test('the error for a stack file comes with warnings about unset variables', async () => {
  files = { 'shop.yml': 'services: {web: {image: "busybox:${TAG}", user: "$OWNER"}}' };
  for (const verb of ['config', 'plan', 'deploy']) {
    const { code, err } = await stack(verb, '-c', 'shop.yml', ...(verb === 'config' ? [] : ['shop']));
    const [first, second = ''] = err.split('\n');
    assert.deepEqual([code, first], [1, '2 variables are not set. Defaulting to blank strings: OWNER, TAG']);
    assert.match(second, /^Error: shop\.yml:1:\d+: services\.web\.image: "busybox:" is not an image/);
  }
});

test("an external secret that does not exist is refused with Docker's message before the first change", async () => {
  withFiles();
  files['shop.yml'] = WITH_FILES.replace('{file: ./key.txt}', '{external: true, name: outside}');
  const { code, err } = await deploy();
  assert.deepEqual([code, err.split('.')[0], changes()], [1, 'Error: secret not found: outside', []]);
  fake.payloads.secrets.create({ name: 'outside' });
  assert.equal((await deploy()).code, 0);
  assert.equal(container()?.secrets[0]?.secret_name, 'outside');
});

test('the error for an unreadable file shows where the stack file names it', async () => {
  withFiles();
  delete files['key.txt'];
  const { code, err } = await deploy();
  assert.deepEqual([code, changes()], [1, []]);
  assert.match(err, /shop\.yml:\d+:\d+: .*key\.txt/);
});

test('a registry that does not answer is reported once, however many services use it, with the remedy', async () => {
  const images = ['reg:5000/web:1', 'reg:5000/api:1', 'shop/mail:1', 'shop/db:7', 'nginx:1', 'gone:1'];
  files['shop.yml'] = `services: {${images.map((image, at) => `s${at}: {image: "${image}"}`).join(', ')}}`;
  const reason = (image: string): string => {
    if (image.startsWith('shop/')) return `No such image: ${image}: errors: denied: unauthorized`;
    const why = image === 'gone:1' ? 'manifest unknown' : 'dial tcp [::1]:5000: refused';
    return `No such image: ${image}: Get "https://reg:5000/v2/": ${why}`;
  };
  fake.resolves = (image) => ({ image, warning: 'in many lines', reason: reason(image) });
  const { err } = await stack('plan', '-c', 'shop.yml', 'shop');
  const silent = 'does not answer (refused), so nodes may run different versions of its images';
  const remedy = 'Without a registry, use "swarm image push", and then "pull_policy: never"';
  assert.deepEqual(err.split('\n').sort(), [
    '',
    `Warning: Docker Hub ${silent}. ${remedy}`,
    'Warning: Docker Hub gives no digest for gone:1 (manifest unknown), so nodes may run different versions. Without a registry, use "swarm image push", and then "pull_policy: never"',
    'Warning: Docker Hub gives no digest for shop/mail:1, shop/db:7 (errors: denied: unauthorized), so nodes may run different versions. For a private registry, use "docker login" and --with-registry-auth. Without a registry, use "swarm image push", and then "pull_policy: never"',
    `Warning: reg:5000 ${silent}. ${remedy}`,
  ]);
  files['shop.yml'] = 'services: {web: {image: "reg:5000/web:1", pull_policy: never}}';
  assert.equal((await stack('plan', '-c', 'shop.yml', 'shop')).err, '');
});

test('images are pinned always, when changed, or never; a registry that does not answer restarts no task', async () => {
  files['shop.yml'] = 'services: {web: {image: nginx:1}}';
  const platforms = [{ os: 'linux', architecture: 'amd64' }];
  fake.resolves = (image) => ({ image: `${image}@sha256:1`, platforms });
  await deploy();
  assert.equal(container()?.image, 'nginx:1@sha256:1');
  assert.deepEqual([...fake.services.values()][0]?.spec.task_template.placement?.platforms, platforms);

  fake.resolves = (image) => ({
    image,
    warning: `image ${image} could\nnot be accessed\n(x)`,
    reason: 'dial tcp: no route',
  });
  const silent = await deploy();
  assert.match(silent.out, /^Unchanged/);
  assert.equal(
    silent.err,
    'Warning: Docker Hub does not answer (no route), so services keep the versions that they have\nNothing changed in stack shop\n',
  );

  fake.resolves = (image) => ({ image: `${image}@sha256:2`, platforms });
  assert.match((await deploy('--resolve-image', 'changed')).out, /^Unchanged/);
  assert.match((await deploy('--resolve-image', 'never')).out, /^Unchanged/);
  assert.match((await deploy()).out, /^Updating service shop_web.*image/);
  files['shop.yml'] = 'services: {web: {image: nginx:2}}';
  await deploy('--resolve-image', 'never');
  assert.equal(container()?.image, 'nginx:2');
  assert.equal((await deploy('--resolve-image', 'sometimes')).code, 1);
});

test('deploy restores an image that was changed by hand, even if the registry does not answer', async () => {
  files['shop.yml'] = 'services: {web: {image: nginx:1}}';
  fake.resolves = (image) => ({ image: `${image}@sha256:1` });
  await deploy();
  await fake.swarm(['service', 'update', '-d', '--image', 'nginx:2', 'shop_web']);
  assert.match((await deploy('--resolve-image', 'changed')).out, /^Unchanged/, 'as Docker does');
  fake.resolves = (image) => ({ image, warning: 'in many lines', reason: 'no route' });
  const { out, err } = await deploy();
  assert.match(out, /^Updating service shop_web .*: image\n$/);
  assert.match(err, /nginx:1 \(no route\), so nodes may run different versions\./);
  assert.equal(container()?.image, 'nginx:1');
});

test('--with-registry-auth adds credentials to the services, and no output shows them', async () => {
  files['shop.yml'] = 'services: {web: {image: reg.example.com/web:1}}';
  const auth = Buffer.from('me:hush').toString('base64');
  files['config.json'] = JSON.stringify({ auths: { 'reg.example.com': { auth } } });
  await deploy();
  assert.equal(container()?.pull_options, null);
  const { out, err } = await deploy('--with-registry-auth');
  assert.match(container()?.pull_options?.registry_auth ?? '', /^[\w-]+$/);
  const asked = fake.sent('ResolveImage').at(-1) as { registry_auth: string };
  assert.equal(asked.registry_auth, container()?.pull_options?.registry_auth);
  assert.doesNotMatch(out + err, /hush/);
});

test('if the file names no replicas, the service keeps its scale', async () => {
  files['shop.yml'] = 'services: {web: {image: nginx:1}}';
  await deploy();
  await fake.swarm(['service', 'scale', '-d', 'shop_web=5']);
  assert.match((await deploy()).out, /^Unchanged/);
  assert.equal([...fake.services.values()][0]?.spec.mode.replicated?.replicas, 5);
});

test('.env next to the file, --env-file instead of it, and --profile', async () => {
  files['shop.yml'] = 'services: {web: {image: "nginx:${TAG}"}, extra: {image: x, profiles: [debug]}}';
  files['.env'] = 'TAG=7\n';
  files['other.env'] = 'TAG=8\n';
  const images = async (...flags: string[]): Promise<string> => (await stack('config', '-c', 'shop.yml', ...flags)).out;
  assert.match(await images(), /image: nginx:7/);
  assert.match(await images('--env-file', 'other.env'), /image: nginx:8/);
  assert.equal((await stack('config', '-c', 'shop.yml', '--env-file', 'none.env')).code, 1);
  assert.match((await deploy()).out, /^Creating network shop_default\nCreating service shop_web\n$/);
  assert.match((await deploy('--profile', 'debug')).out, /^Creating service shop_extra\n/);
});

test('rm removes services, then secrets, configs and networks, and reports what it could not remove', async () => {
  withFiles();
  await deploy();
  const { code, out } = await stack('rm', 'shop');
  assert.deepEqual(
    [code, out],
    [
      0,
      'Removing service shop_web\nRemoving secret shop_key\nRemoving config shop_site\nRemoving network shop_default\n',
    ],
  );
  await deploy();
  fake.payloads.secrets.users = { shop_key: 'other' };
  const second = await stack('rm', 'shop', 'none');
  assert.equal(second.code, 1);
  assert.match(
    second.err,
    /^Failed to remove secret shop_key: secret 'shop_key' is in use by the following service: other/,
  );
  assert.match(second.err, /Nothing found in stack: none/);
  assert.deepEqual([names('secrets'), names('configs'), fake.services.size], [['shop_key'], [], 0]);
});

const NETWORKED = `
services:
  web: {image: nginx:1, networks: {front: {aliases: [www]}, out: }, ports: ["127.0.0.1:8080:80"]}
networks: {front: {internal: true}, out: {external: true, name: outside}}
`;

test('deploy creates networks before the services that use them by id; external ones must exist', async () => {
  files = { 'shop.yml': NETWORKED };
  assert.deepEqual(
    [await deploy(), changes()],
    [
      {
        code: 1,
        out: '',
        err: 'Error: network "outside" is declared as external, but could not be found. You need to create a swarm-scoped network before the stack is deployed: "swarm network create outside"\n',
      },
      [],
    ],
  );
  const outside = fake.networks.create({ name: 'outside' });
  assert.equal((await deploy()).out, 'Creating network shop_front\nCreating service shop_web\n');
  const front = [...fake.networks.byId.values()].find(({ spec }) => spec.name === 'shop_front');
  const [service] = fake.services.values();
  assert.deepEqual(
    service?.spec.task_template.networks.map(({ target, aliases }) => [target, ...aliases]),
    [
      [outside.id, 'web'],
      [front?.id, 'www', 'web'],
    ],
  );
  assert.deepEqual([front?.spec.internal, service.spec.endpoint_spec?.ports[0]?.host_ip], [true, '127.0.0.1']);
  assert.match((await deploy()).out, /^Unchanged service shop_web/);

  files['shop.yml'] = NETWORKED.replace('internal: true', 'attachable: true');
  assert.match((await deploy()).out, /^Unchanged/);
  assert.match(
    (await stack('plan', '-c', 'shop.yml', 'shop')).out,
    /^Warning: network shop_front already exists with different Attachable \(false, in the file true\), Internal \(true, in the file false\): it stays unchanged until you remove it$/m,
  );
  const plan = JSON.parse((await stack('plan', '--format', 'json', '-c', 'shop.yml', 'shop')).out) as {
    operations: { kept: object }[];
  };
  assert.deepEqual(plan.operations[0]?.kept, [
    { field: 'Attachable', old: false, new: true },
    { field: 'Internal', old: true, new: false },
  ]);
});

test('rm waits for a limited time until the tasks have left the networks', async () => {
  files = { 'shop.yml': NETWORKED };
  fake.networks.create({ name: 'outside' });
  await deploy();
  fake.networks.users = { shop_front: 'task: shop_web.1' };
  let refusals = 0;
  fake.networks.onRefused = () => {
    if (++refusals === 3) fake.networks.users = {};
  };
  const { code, out } = await stack('rm', 'shop');
  assert.deepEqual([code, out, refusals], [0, 'Removing service shop_web\nRemoving network shop_front\n', 3]);
  assert.deepEqual(fake.networks.names, ['outside']);

  await deploy();
  fake.networks.users = { shop_front: 'task: shop_web.1' };
  fake.networks.onRefused = () => refusals++;
  const stuck = await stack('rm', 'shop');
  assert.deepEqual(
    [stuck.code, stuck.err, refusals],
    [
      1,
      "Failed to remove network shop_front: network 'shop_front' is in use by the following task: shop_web.1\n",
      3 + 140,
    ],
  );
});

test('rm leaves secrets, configs and networks alone if a service cannot be removed', async () => {
  withFiles();
  await deploy();
  fake.refusesRemoval = swarmError('UNCONFINED', { what: 'that', why: 'no', remedy: 'Ask' });
  const { code, out } = await stack('rm', 'shop');
  assert.deepEqual([code, out, names('secrets')], [1, 'Removing service shop_web\n', ['shop_key']]);
});

test('rm ignores objects that another user has already removed', async () => {
  files = { 'shop.yml': 'services: {web: {image: x}}' };
  await deploy();
  fake.networks.users['shop_default'] = 'task: shop_web.1';
  fake.networks.onRefused = () => fake.networks.byId.clear();
  const { code, err } = await stack('rm', 'shop');
  assert.deepEqual([code, err], [0, '']);
});

test('ps of a missing stack fails as in Docker', async () => {
  assert.deepEqual(await stack('ps', 'none'), { code: 1, out: '', err: 'Error: nothing found in stack: none\n' });
  const labels = { 'com.docker.stack.namespace': 'shop' };
  fake.services.set('x', makeService({ id: 'x', spec: { name: 'shop_web', labels } }));
  const said = /othing found in stack: shpo: did you mean "shop"\?\n$/;
  for (const verb of ['ps', 'services', 'rm']) assert.match((await stack(verb, 'shpo')).err, said);
});

test('a service with a matching name that does not belong to the stack is not treated as its own', async () => {
  fake.services.set('x', makeService({ id: 'x', spec: { name: 'shop_web' } }));
  files['shop.yml'] = 'services: {web: {image: nginx:1}}';
  assert.match((await stack('plan', '-c', 'shop.yml', 'shop')).out, /\+ service shop_web/);
});

test('if the managers refuse one service, nothing changes for the others either', async () => {
  withFiles();
  fake.refusesPreview = swarmError('USAGE', { why: 'ContainerSpec: image reference must be provided' });
  const { code, err } = await deploy();
  assert.deepEqual([code, err, changes()], [1, 'Error: ContainerSpec: image reference must be provided\n', []]);
});

test('config --skip-interpolation leaves variables as they are written', async () => {
  files['shop.yml'] = 'services: {web: {image: "nginx:${TAG}", command: [echo, $$HOME]}}';
  const { out, err } = await stack('config', '--skip-interpolation', '-c', 'shop.yml');
  assert.match(out, /image: nginx:\$\{TAG\}/);
  assert.match(out, /\$\$HOME/);
  assert.equal(err, '');
});

test('rm removes a service after the tasks of its dependents have stopped', async () => {
  files = { 'shop.yml': 'services: {db: {image: x}, app: {image: x, depends_on: [db]}, web: {image: x}}' };
  await deploy();
  const seen: string[] = [];
  fake.onWatch = (call) => {
    const [service_id = ''] = call.request.service_ids;
    const task = makeTask({ id: 't', service_id, slot: 1, status: { state: 'running' }, desired_state: 'remove' });
    call.write({ action: 'update', task });
    seen.push([...fake.services.values()].map(({ spec }) => spec.name).join());
    call.write({ action: 'remove', task });
  };
  const { code, out } = await stack('rm', 'shop');
  assert.deepEqual([code, seen], [0, ['shop_db']], 'only db is there while the tasks of app stop');
  assert.match(out, /^Removing service shop_app\nRemoving service shop_web\nRemoving service shop_db\n/);
});

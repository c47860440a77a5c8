// Tier: promises
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { makeBackupTarget } from '../../../../proto/objects.js';
import { teamSwarm } from '../../../testing/checkout.js';

const PGDATA = 'PGDATA=/var/lib/postgresql/data/pgdata';
const ENDS_ARCHIVE = /Warning: shop_db: this ends the WAL archive of volume shop_data/;
const NO_CHANGE = /Stack shop: \d+ unchanged\n/;

const database = ({ volume = '', keys = '', top = 'x-backup: {to: vault}' } = {}) => ({
  'compose.yaml': `${top}
services:
  db: {image: "postgres:17", env_file: .env, volumes: ["data:/var/lib/postgresql/data"], ${keys}}
volumes:
  data: {${volume}}
`,
  '.env': `${PGDATA}\nPOSTGRES_PASSWORD=pl4nted\n`,
});

async function startSwarm(t: TestContext) {
  const team = await teamSwarm(t);
  const { world } = team;
  for (const id of ['n1', 'n2', 'n3'])
    await world.setNode(id, { spec: { role: 'manager' }, manager_status: { reachability: 'reachable' } });
  const object = makeBackupTarget({ id: 'vault', spec: { name: 'vault' }, recovery_keys: ['key'] });
  await world.store.update(() => [{ action: 'create', kind: 'backup_target', object }]);
  const readSpec = (name: string) => world.store.view.services.byName(name)?.spec;
  return { ...team, readSpec, readMethod: () => readSpec('shop_db')?.volumes[0]?.backup?.method };
}

for (const volume of ['', 'x-standby: true']) {
  test(`an imported PGDATA keeps the WAL archive {${volume}}`, async (t) => {
    const { folder, readMethod, readSpec } = await startSwarm(t);
    const ana = folder(database({ volume }));
    await ana('deploy shop');
    assert.match(await ana('env import shop'), /Plain, and not sealed: PGDATA\./);
    assert.match(await ana('deploy shop'), /Unchanged service shop_db/);
    assert.equal(readMethod(), 'postgres');
    await folder({})(`env set --accept-empty-data shop ${PGDATA}2`);
    assert.ok(readSpec('shop_db')?.task_template.container_spec.env.includes(`${PGDATA}2`), 'managers can read it');
    assert.match(await ana('plan shop'), NO_CHANGE);
  });

  test(`a PGDATA that is sealed already is refused by name, and --plain helps {${volume}}`, async (t) => {
    const { folder, readMethod } = await startSwarm(t);
    const files = database({ volume });
    const ana = folder(files);
    await ana('deploy shop');
    assert.match(await folder({ '.env': files['.env'] })('env import shop'), /no stack file/);
    for (const verb of ['plan', 'deploy'])
      assert.match(await ana(`${verb} shop`, 1), /PGDATA is sealed.*swarm stack env set --plain shop PGDATA/);
    assert.match(
      await ana('env import --stage shop'),
      /Warning: PGDATA .*method of shop_db \(postgres -> stop.*--plain PGDATA/,
    );
    await ana(volume ? `env set --plain shop ${PGDATA}` : 'env import --plain PGDATA shop');
    await ana('deploy shop');
    assert.equal(readMethod(), 'postgres');
  });
}

test('a database without an archive is deployed with a sealed PGDATA, and a warning', async (t) => {
  const { folder, readMethod } = await startSwarm(t);
  await folder({})(`env set shop ${PGDATA}`);
  assert.match(await folder(database())('deploy shop'), /Warning: shop_db: PGDATA is sealed.*--plain shop PGDATA/);
  await folder({})(`env set --plain shop ${PGDATA}`);
  assert.doesNotMatch(await folder(database())('deploy shop'), /is sealed/);
  assert.equal(readMethod(), 'postgres');
});

test('a standby names the sealed variable that hides its command', async (t) => {
  const { folder } = await startSwarm(t);
  const ana = folder(database({ volume: 'x-standby: true', keys: 'command: "${SERVER} -c fsync=on"' }));
  await folder({})('env set shop SERVER=postgres');
  assert.match(await ana('deploy shop', 1), /cannot have a standby: .*SERVER is sealed.*--plain/);
  await folder({})('env set --plain shop SERVER=postgres');
  await ana('deploy shop');
});

test('whatever ends a WAL archive comes with a warning', async (t) => {
  const { run, folder } = await startSwarm(t);
  const files = database();
  const edited = (from: RegExp, to: string) => ({ ...files, 'compose.yaml': files['compose.yaml'].replace(from, to) });
  await folder(files)('deploy shop');
  for (const changed of [
    database({ top: '' }),
    database({ volume: 'x-backup: false' }),
    database({ volume: 'x-backup: {method: stop}' }),
    database({ keys: 'entrypoint: /start.sh' }),
    database({ volume: 'name: other' }),
    edited(/postgres:17/, 'own:1'),
    edited(/db: .*/, 'web: {image: "web:1"}'),
  ])
    assert.match(await folder(changed)('plan --prune shop'), ENDS_ARCHIVE, changed['compose.yaml']);
  for (const same of [edited(/17/, '17.2'), edited(/db:/, 'renamed:')])
    assert.doesNotMatch(await folder(same)('plan --prune shop'), /ends the WAL/);
  assert.match(await folder(database({ top: '' }))('deploy shop'), ENDS_ARCHIVE);
  await folder(files)('deploy shop');
  assert.match((await run('swarm service update -d --mount-rm /var/lib/postgresql/data shop_db')).err, ENDS_ARCHIVE);
});

test('imported flags stay several words, and a password among them is named and not shown', async (t) => {
  const { folder, containerOf } = await startSwarm(t);
  const cache = (command: string, dotenv: string) =>
    folder({ 'compose.yaml': `services:\n  cache:\n    image: redis:7\n    command: ${command}\n`, '.env': dotenv });
  const ana = cache('redis-server ${FLAGS}', 'FLAGS=--appendonly yes');
  await ana('deploy shop');
  assert.doesNotMatch(await ana('env import shop'), /Warning/);
  await ana('deploy shop');
  assert.deepEqual(containerOf('shop_cache').args, ['redis-server', '--appendonly', 'yes']);
  for (const [command, value] of [
    ['redis-server ${V}', '--requirepass pl4nted'],
    ['redis-server --requirepass ${V}', 'pl4nted twice'],
  ] as const) {
    const text = await cache(command, `V=${value}`)('env import --dry-run blog');
    assert.match(text, /Warning: V .*command of blog_cache.*--plain V/);
    assert.doesNotMatch(text, /pl4nted|Plain, and not/);
  }
});

test('a service that others call by an imported address still starts first', async (t) => {
  const { folder, readSpec } = await startSwarm(t);
  const ana = folder({
    'compose.yaml': `services:
  web: {image: "web:1", env_file: .env}
  api: {image: "api:1", healthcheck: {test: check}}`,
    '.env': 'API=http://api:80\nOTHER=1',
  });
  assert.match(await ana('env import shop'), /Plain, and not sealed: API\./);
  await ana('deploy shop');
  assert.equal(readSpec('shop_api')?.update_config?.order, 'start_first');
});

test('an import names each variable that a task would get differently, and why', async (t) => {
  const { createDockerStack, folder } = await startSwarm(t);
  const files = {
    'compose.yaml': 'services: {web: {image: "web:1", env_file: .env}}',
    '.env': 'QUOTED="pl4nted"\nSLOT={{.Task.Slot}}\nSAME=1\n',
  };
  await createDockerStack();
  const text = await folder(files)('env import shop');
  assert.match(text, /Warning: QUOTED .*environment\.QUOTED of shop_web.*--raw/);
  assert.match(text, /Warning: SLOT .*environment\.SLOT of shop_web.*template/);
  assert.doesNotMatch(text, /Warning: SAME|pl4nted/);
});

test("a config's template reads the value of a stored variable", async (t) => {
  const { folder, containerOf } = await startSwarm(t);
  const ana = folder({
    'compose.yaml': `services: {web: {image: "web:1", env_file: .env, configs: [ini]}}
configs: {ini: {file: ini, template_driver: golang}}`,
    ini: '{{if eq (env "MODE") "live"}}real{{else}}test{{end}}',
    '.env': 'MODE=live',
  });
  await ana('env import shop');
  await ana('deploy shop');
  assert.deepEqual(containerOf('shop_web').files, ['real']);
});

// Tier: promises
/** A stack keeps the dialect in which its first deploy has read the short form of `env_file`. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import type { FindComposeProjectsResponse } from '../../../proto/gen/swarm/v1/FindComposeProjectsResponse.js';
import { teamSwarm } from '../../testing/checkout.js';

const [LITERAL, EXPANDED] = ['HOST="${DB}"', 'HOST=db'];
const WARNING = /^Warning: app\.env gives other values than in Compose for HOST\. .*"- path: FILE"/m;

/** `found` is what the engines say of the stack's volumes. */
async function start(t: TestContext, found?: FindComposeProjectsResponse) {
  const team = await teamSwarm(t, (world) => ({
    ...world.api(),
    ...(found && { findComposeProjects: () => Promise.resolve(found) }),
  }));
  const shop = (keys = 'env_file: app.env') =>
    team.folder({ 'compose.yaml': `services: {web: {image: "web:1", ${keys}}}`, '.env': 'DB=db', 'app.env': LITERAL });
  const getSpec = () => must(team.world.store.view.services.byName('shop_web'), 'the service').spec;
  return { ...team, shop, getSpec, getEnv: () => team.containerOf('shop_web').env.join() };
}

for (const expected of [LITERAL, EXPANDED])
  test(`${expected === LITERAL ? "Docker's" : 'a new'} stack keeps its values through all changes`, async (t) => {
    const { shop, createDockerStack, getEnv } = await start(t);
    const checkUnchanged = async () => {
      const plan = await shop()('plan shop');
      assert.doesNotMatch(plan, /environment/);
      assert.deepEqual([getEnv(), WARNING.test(plan)], [expected, expected === LITERAL]);
    };
    if (expected === LITERAL) await createDockerStack();
    await shop()('deploy shop');
    assert.match(await shop()('plan shop'), /Stack shop: \d+ unchanged\n/);
    await checkUnchanged();

    await shop('command: other')('deploy shop');
    await shop()('rollback shop');
    await checkUnchanged();

    await shop()('rm shop');
    await shop()('rollback shop');
    await checkUnchanged();

    await shop()('rm shop');
    await shop()('deploy shop');
    await checkUnchanged();
  });

test("the long form switches a stack with Docker's dialect, or keeps its values, and ends the warning", async (t) => {
  const { shop, createDockerStack, getEnv } = await start(t);
  await createDockerStack();
  await shop()('deploy shop');
  assert.doesNotMatch(await shop('env_file: [{path: app.env, format: raw}]')('deploy shop'), WARNING);
  assert.equal(getEnv(), LITERAL);
  assert.doesNotMatch(await shop('env_file: [{path: app.env}]')('deploy shop'), WARNING);
  assert.equal(getEnv(), EXPANDED);
});

test('a new stack reads a later env file as Compose does', async (t) => {
  const { shop, getEnv } = await start(t);
  await shop('')('deploy shop');
  await shop()('deploy shop');
  assert.equal(getEnv(), EXPANDED);
});

test("stack config has Docker's dialect, and says so", async (t) => {
  const { shop } = await start(t);
  const output = await shop()('config');
  assert.match(output, WARNING);
  assert.match(output, /HOST: '"\$\$\{DB\}"'/);
});

test("the plan warns if the output of stack config would change the values of a stack with Compose's dialect", async (t) => {
  const { shop, folder } = await start(t);
  await shop()('deploy shop');
  const config = (await shop()('config')).replace(/^Warning:.*\n/m, '').replace(/\/\S*app\.env/, 'app.env');
  const warning = /^Warning: shop_web: .* become part of the value of HOST\. /m;
  assert.match(await folder({ 'compose.yaml': config, '.env': 'DB=db', 'app.env': LITERAL })('plan shop'), warning);
  assert.doesNotMatch(await shop('environment: {HOST: other}')('plan shop'), warning);
});

const VOLUME = { name: 'shop_data', key: 'data' };
const PROJECT = { name: 'shop', node: 'h1', folder: '', containers: [], volumes: [VOLUME] };
for (const [volumes, found, isWarned] of [
  ['no volume yet', { projects: [], existing_volumes: [] }, false],
  ['the volume of an earlier swarm', { projects: [], existing_volumes: [VOLUME.name] }, true],
  ['the volume of Compose', { projects: [PROJECT], existing_volumes: [VOLUME.name] }, false],
] satisfies [string, FindComposeProjectsResponse, boolean][])
  test(`a new stack with ${volumes} is ${isWarned ? '' : 'not '}warned of its env file`, async (t) => {
    const { folder } = await start(t, found);
    const plan = await folder({
      'compose.yaml': 'services: {db: {image: "db:1", env_file: db.env, volumes: ["data:/d"]}}\nvolumes: {data: {}}',
      'db.env': 'USER=shop\nPASSWORD="secret"',
    })('plan shop');
    assert.equal(/^Warning: db\.env gives other values .* for PASSWORD, .* in shop_data\./m.test(plan), isWarned, plan);
  });

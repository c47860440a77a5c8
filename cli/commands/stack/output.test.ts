// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { liveSwarm } from '../../testing/live-swarm.js';
import { jsonOf } from '../../testing/results.js';
import { withFiles } from '../../testing/stack-files.js';

const file = (tag: string, more = ''): string =>
  `services: {db: {image: 'db:1'}, cache: {image: 'cache:1'}, web: {image: 'web:${tag}'${more}}}`;
const size = () => ({ rows: 24, columns: 200 });
const NO_QUESTION = { terminalSize: size, readLine: () => assert.fail('a script was asked') };

test('--format json: stdout is one object, however a deploy or a rollback ends', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  const end = async (running: ReturnType<typeof run>) => {
    const result = await running;
    const { status, revision, error } = jsonOf(result);
    return [result.code, status, error?.code ?? revision];
  };
  const deployed = (text: string, flags = '') => end(deploy(text, `${flags} --format json`));
  assert.deepEqual(await deployed(file('1'), '--dry-run'), [0, 'planned', undefined]);
  assert.deepEqual(await deployed(file('1')), [0, 'succeeded', 1]);
  assert.deepEqual(await deployed(file('1')), [0, 'succeeded', null]);
  assert.deepEqual(await deployed(file('2')), [0, 'succeeded', 2]);
  for (const revision of [3, null])
    assert.deepEqual(await end(run('swarm stack rollback shop --format=json', NO_QUESTION)), [
      0,
      'succeeded',
      revision,
    ]);
  assert.equal((await run('swarm stack rollback --yes shop', NO_QUESTION)).code, 0);

  const { error, revision, rollback } = jsonOf(await deploy(file('bad'), '--rollback-on-failure --format json'));
  assert.deepEqual(
    [error?.code, revision, rollback],
    ['DEPLOY_FAILED', 4, { revision: 5, restores: 3, state: 'succeeded' }],
  );
  assert.deepEqual(await deployed('services: 1'), [1, 'failed', 'STACK_FILE_INVALID']);
  assert.deepEqual(await deployed(file('1'), '--timeout soon'), [1, 'failed', 'INVALID_FIELD']);
  assert.deepEqual(await deployed(file('1'), '--unknown'), [1, 'failed', 'USAGE']);
  assert.deepEqual(await deployed(file('3'), '--detach'), [0, 'running', 6]);
  assert.deepEqual(await deployed(file('4', ', x-canary: {tasks: 1, promote: manual}')), [3, 'awaits_promotion', 7]);
  assert.doesNotMatch((await run('swarm stack deploy --format json --help')).out, /"status"/);
});

test('a terminal shows only the services that change, and a pipe still gets all', async (t) => {
  const { deploy } = await liveSwarm(t);
  const terminal = { terminalSize: size, isOnTerminal: true };
  await deploy(file('1'));
  const { out, err } = await deploy(file('2'), '', terminal);
  assert.equal(out, 'Updating service shop_web: image\n');
  assert.doesNotMatch(err, /shop_db|verify|0 out of 1 tasks/);
  assert.match(err, /shop_web: 1 out of 1 tasks, converged\nStack shop is deployed as revision 2\n/);
  for (const full of [
    await deploy(file('2'), '--verbose', terminal),
    await deploy(file('2'), '', { terminalSize: size }),
  ])
    assert.match(full.out, /^Unchanged service shop_db \(id: /m);
});

test('a deploy without changes says so in one line, and a pipe still gets its line for each service', async (t) => {
  const { deploy } = await liveSwarm(t);
  await deploy(file('1'));
  const onTerminal = await deploy(file('1'), '', { terminalSize: size, isOnTerminal: true });
  const inPipe = await deploy(file('1'));
  for (const { err } of [onTerminal, inPipe, await deploy(file('1'), '--detach')])
    assert.match(err, /^Target: .*\nNothing changed in stack shop\n$/);
  assert.equal(onTerminal.out, '');
  assert.match(inPipe.out, /^(Unchanged service shop_\w+ \(id: \w+\)\n){3}$/);
  assert.doesNotMatch((await deploy(file('2'))).err, /Nothing changed/);
});

test('a failed deploy says whether the old version still serves', async (t) => {
  const { deploy } = await liveSwarm(t);
  const order = (name: string): string => `, deploy: {replicas: 2, update_config: {order: ${name}, parallelism: 0}}`;
  const fail = async (more: string, flags = ''): Promise<string[] | null> =>
    (await deploy(file('bad', more), flags)).err.match(/^.* serves.*$/gm);
  assert.equal(await fail(order('start-first'), '--rollback-on-failure'), null);
  await deploy(file('1', order('start-first')));
  const serving = ['The old version still serves: shop_web (2 tasks)'];
  assert.deepEqual(await fail(order('start-first'), '--rollback-on-failure'), serving);
  assert.deepEqual(await fail(order('start-first')), serving);
  await deploy(file('1', order('stop-first')));
  assert.deepEqual(await fail(order('stop-first')), ['No task of shop_web serves now']);
});

test('a failed deploy does not say that the old version serves without a service that it needs', async (t) => {
  const web = (tag: string, more: string): string =>
    `web: {image: 'web:${tag}', deploy: {update_config: {order: start-first}}, ${more}}`;
  const serving = ['The old version still serves: shop_web (1 task)'];
  const impaired = ['The old version of shop_web (1 task) still runs, but may fail without the removed shop_db'];
  const host = 'environment: {DB_HOST: db}';
  const alias = ', networks: {default: {aliases: [db]}}';
  for (const [uses, renamed, flags, expected] of [
    [host, '', '--prune', impaired],
    [host, '', '--prune --rollback-on-failure', impaired],
    ['depends_on: [db]', '', '--prune', impaired],
    [host, '', '', serving],
    [host, alias, '--prune', serving],
    ['depends_on: {db: {condition: service_started, required: false}}', '', '--prune', serving],
    ['', '', '--prune', serving],
  ] as const) {
    const { deploy } = await liveSwarm(t);
    await deploy(`services: {db: {image: 'db:1'}, ${web('1', uses)}}`);
    // The second deploy finds the service already removed.
    for (const attempt of ['1', '2']) {
      const broken = web('bad', `environment: {ATTEMPT: '${attempt}'}`);
      const { err } = await deploy(`services: {mydb: {image: 'db:1'${renamed}}, ${broken}}`, flags);
      assert.deepEqual(err.match(/^The old version.*$/gm), expected, `${uses} ${renamed} ${flags}: ${err}`);
    }
  }
});

test('the JSON of commands that read has plain values', async (t) => {
  const { run, deploy } = await liveSwarm(t);
  const text = 'services: {web: {image: "web:1"}}';
  await deploy(text);
  const json = async (line: string) =>
    jsonOf(await run(`swarm ${line} --format json`, withFiles({ 'compose.yaml': text })));
  const { Service, Slot, State } = await json('stack ps shop');
  assert.deepEqual(
    [Service, Slot, State, (await json('stack services shop'))['RunningTasks']],
    ['shop_web', 1, 'running', 1],
  );
  assert.deepEqual((await json('stack config'))['services'], { web: { image: 'web:1' } });
  assert.match(JSON.stringify(await json('task why shop_web')), /"ServiceLabels":\{"com\.docker\./);
});

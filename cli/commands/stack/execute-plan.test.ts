/** The commands against the managers' real API and loops, which run in virtual time. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { createControlHandlers } from '../../../manager/control/grpc.js';
import { DeployWorld } from '../../../manager/testing/deploys.js';
import type { ClusterApi } from '../../../model/cluster-api.js';
import { Control } from '../../../proto/load.js';
import { RpcServer } from '../../../proto/rpc/server.js';
import { FakeSwarm, type Result } from '../../testing/fake-swarm.js';

/** `around` may replace methods of the managers. */
async function start(t: TestContext, around = (_: ClusterApi): Partial<ClusterApi> => ({})) {
  const [world, fake] = [await DeployWorld.start(), await FakeSwarm.start()];
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  const api = world.api();
  let watches = 0;
  const watch: ClusterApi['watch'] = (...args) => {
    watches++;
    return api.watch(...args).finally(() => watches--);
  };
  server.addService(Control.service, createControlHandlers({ ...api, watch, ...around(api) }));
  const socket = join(fake.dir, 'real.sock');
  await server.listenUnix(socket);
  t.after(() => server.close({ graceMs: 0 }).then(() => fake.stop()));
  const random = new SeededRandom(7);
  const swarm = async (argv: string[], text = ''): Promise<Result> => {
    const env = { SWARM_HOST: `unix://${socket}` };
    const files = { readFile: () => text, readBytes: () => Buffer.from('data'), isFolder: () => false };
    let result: Result | undefined;
    const running = fake.swarm(argv, { env, random, clock: world.clock, ...files }).then((end) => (result = end));
    // Tasks move only while the command watches. Otherwise they would outrun its calls.
    const end = world.clock.now() + 300_000;
    while (!result) {
      assert.ok(world.clock.now() < end, `no end: ${argv.join(' ')}: ${world.history.join(', ')}`);
      await (watches > 0 ? world.tick(250) : world.clock.advance(1));
    }
    return running;
  };
  const deploy = (text: string, ...flags: string[]): Promise<Result> =>
    swarm(['stack', 'deploy', '-c', 'a.yml', '--resolve-image', 'never', ...flags, 'shop'], text);
  return { world, swarm, deploy };
}

const file = (web: string, more = ''): string =>
  `services:\n  db: {image: 'db:1'}\n  web: {image: 'web:${web}'${more}}\n`;
const steps = ({ out }: Result): string[] => out.match(/^\w+ (service|secret) shop_[a-z]+/gm) ?? [];

test('a deploy tells its steps and its revision, and the same file again stores none', async (t) => {
  const { world, deploy } = await start(t);
  const first = await deploy(file('1'));
  assert.equal(first.out, 'Creating network shop_default\nCreating service shop_db\nCreating service shop_web\n');
  assert.match(first.err, /verify: Service shop_web converged\nStack shop is deployed as revision 1\n$/);
  const again = await deploy(file('1'));
  assert.deepEqual(steps(again), ['Unchanged service shop_db', 'Unchanged service shop_web']);
  assert.deepEqual([first.code, again.code, world.history], [0, 0, ['1 deployed succeeded']]);
  const detached = await deploy(file('huge'), '--detach');
  assert.match(detached.out, /^Updating service shop_web \(id: \w+\)/m);
  assert.deepEqual([detached.code, world.images], [0, ['db:1', 'web:huge']]);
});

test('a deploy that is rolled back exits with 1, and keeps the secret that the rollback needs', async (t) => {
  const { world, deploy } = await start(t);
  const withSecret = `${file('1')}  old: {image: 'old:1', secrets: [key]}\nsecrets: {key: {file: key.txt}}\n`;
  assert.equal((await deploy(withSecret, '--quiet')).err, '');
  // As if the stack were older than its history: the plan cannot know that a revision will need the secret.
  await world.write(
    ...world.revisions.map((object) => ({ action: 'remove', kind: 'stack_revision', object }) as const),
  );
  const failed = await deploy(file('bad'), '--prune', '--rollback-on-failure', '--quiet');
  assert.deepEqual(steps(failed), [
    'Removing service shop_old',
    'Unchanged service shop_db',
    'Updating service shop_web',
  ]);
  assert.match(
    failed.err,
    /^Downtime: shop_web is down during the update.*\nError: revision 2 of stack shop has failed: service shop_web: update paused .*\nNo task of shop_web serves now\nRolling back stack shop: returning to revision 1\nStack shop is back at revision 1 \(stored as revision 3\)\n$/,
  );
  assert.deepEqual([failed.code, world.serving], [1, ['db:1', 'old:1', 'web:1']]);
});

test('a deploy warns that its rollback would skip an unfinished revision', async (t) => {
  const { deploy } = await start(t);
  await deploy(file('1'));
  assert.doesNotMatch((await deploy(file('huge'), '--detach', '--rollback-on-failure')).err, /has not finished/);
  assert.doesNotMatch((await deploy(file('2'), '--detach')).err, /has not finished/);
  const { err } = await deploy(file('bad'), '--rollback-on-failure');
  assert.match(err, /^Warning: revision 3 of stack shop has not finished, .* return to revision 1$/m);
  assert.match(err, /^Rolling back stack shop: returning to revision 1$/m);
});

test('stack rollback returns to the revision before, and runs no migration', async (t) => {
  const { world, swarm, deploy } = await start(t);
  const job = (tag: string): string => `  migrate: {image: 'migrate:${tag}', deploy: {mode: replicated-job}}\n`;
  await deploy(file('1') + job('1'));
  await deploy(file('2') + job('2'));
  const { code, err } = await swarm(['stack', 'rollback', 'shop']);
  assert.match(err, /shop_migrate does not run again: this version has run before\n/);
  assert.deepEqual([code, world.images], [0, ['db:1', 'migrate:1', 'web:1']]);
  assert.equal(world.tasks(world.named('shop_migrate').id).length, 2);
});

test('plans, deploys, updates and rollbacks name only the services that will be down', async (t) => {
  const { swarm, deploy } = await start(t);
  const named = (text: string): string[] => text.match(/^Downtime: \S+ is down during the \w+/gm) ?? [];
  const [update, rollback] = ['update', 'rollback'].map((what) => [`Downtime: shop_web is down during the ${what}`]);
  assert.deepEqual(named((await deploy(file('1'))).err), []);
  assert.deepEqual(named((await deploy(file('2'), '--dry-run')).out), update);
  const startFirst = ', deploy: {update_config: {order: start-first}}';
  assert.doesNotMatch((await deploy(file('2', startFirst), '--dry-run', '--format', 'json')).out, /downtimes/);
  for (const flags of [['--dry-run'], []]) {
    const { out } = await deploy(file('2'), ...flags, '--format', 'json');
    assert.match(out, /"downtimes":\[{"service":"shop_web","action":"update","kind":"outage","reason":"default"/);
  }
  const back = await swarm(['stack', 'rollback', 'shop']);
  assert.deepEqual([named(back.out), named(back.err)], [[], rollback]);
  assert.deepEqual(named((await swarm(['service', 'update', '--force', '-d', 'shop_web'])).err), update);
});

test('a failed service, a timeout and waiting canaries end the command, each in its own way', async (t) => {
  const { world, deploy } = await start(t);
  const canary = ', deploy: {x-canary: {tasks: 1, promote: manual}}';
  await deploy(file('1'));
  const bad = await deploy(file('bad'));
  assert.match(
    bad.err,
    /Error: shop_web: service update paused.*\nNo task of shop_web serves now\nError: revision 2 of stack shop has failed\n$/,
  );
  const late = await deploy(file('huge'), '--timeout', '10s');
  assert.match(late.err, /Error: revision 3 of stack shop has failed: service shop_web: it is not done after 10s/);
  await deploy(file('4'));
  const waiting = await deploy(file('5', canary));
  assert.match(waiting.err, /waits for a promotion/);
  assert.deepEqual([bad.code, late.code, waiting.code, world.history.at(-1)], [1, 1, 3, '5 deployed converging']);
});

test('service create fails for a version that crashes after 20 s, and at its timeout', async (t) => {
  const { swarm } = await start(t);
  const create = (...words: string[]) => swarm(['service', 'create', '--quiet', '--no-resolve-image', ...words]);
  const crashing = await create('--name', 'a', '--update-monitor', '30s', 'a:late');
  assert.match(crashing.err, /^Error: a: a task fails again and again, last 2\ds after its start/);
  const late = await create('--name', 'b', '--timeout', '5s', 'b:huge');
  assert.equal(late.err, 'Error: b: it is not done after 5s (--timeout): no suitable node\n');
  assert.deepEqual([crashing.code, late.code], [1, 1]);
});

test('a deploy fails for a version that crashes after 20 s, and ignores the runs of a job with a schedule', async (t) => {
  const { world, deploy } = await start(t);
  const job = `  job: {image: 'job:bad', deploy: {mode: replicated-job, x-schedule: '* * * * *'}}\n`;
  const slow = ', deploy: {replicas: 2, update_config: {delay: 30s}}';
  assert.equal((await deploy(file('1', slow) + job)).code, 0);
  await world.until(() => world.tasks(world.named('shop_job').id).some(({ status }) => status.state === 'failed'));
  assert.equal((await deploy(file('1', slow) + job)).code, 0);
  const { code, err } = await deploy(file('late', slow) + job);
  assert.match(err, /Error: shop_web: a task fails again and again/);
  assert.deepEqual([code, world.history.at(-1)], [1, '2 deployed failed']);
});

test('a command with a timeout does not wait for ever for a leader', async (t) => {
  const { deploy } = await start(t, () => ({
    watch: () => Promise.reject(swarmError('RAFT_NOT_LEADER', { hint: '' })),
  }));
  const { code, err } = await deploy(file('1'), '--timeout', '1s');
  assert.match(err, /^Error: .*not the leader/m);
  assert.equal(code, 1);
});

test('a request whose answer was lost is repeated, and takes effect once', async (t) => {
  let calls = 0;
  const { world, deploy } = await start(t, (api) => ({
    deployStack: async (request, call) => {
      const answer = await api.deployStack(request, call);
      if (++calls === 1) throw swarmError('RAFT_OUTCOME_UNKNOWN', {});
      return answer;
    },
  }));
  const result = await deploy(file('1'));
  assert.deepEqual(steps(result), ['Creating service shop_db', 'Creating service shop_web']);
  assert.deepEqual([result.code, calls, world.history], [0, 2, ['1 deployed succeeded']]);
});

test('a deploy that can have no revision goes step by step, and refuses --rollback-on-failure', async (t) => {
  const { world, deploy } = await start(t);
  const environment = `{${[1, 2, 3, 4, 5].map((i) => `V${i}: ${'x'.repeat(20_000)}`).join()}}`;
  const large = `x-all: &all {image: 'a:1', environment: ${environment}}\nservices: {a: *all, b: *all, c: *all, d: *all, e: *all}`;
  const refused = await deploy(large, '--rollback-on-failure');
  assert.match(refused.err, /cannot use --rollback-on-failure, .*: stack shop is too large/);
  assert.deepEqual([refused.code, world.images], [1, []]);
  const made = await deploy(large);
  assert.match(made.err, /^Warning: this deploy has no revision/m);
  assert.deepEqual([made.code, world.serving.length, world.history], [0, 5, []]);
});

test('a deploy fails if the command has seen a task fail right after the success', async (t) => {
  const { world, deploy } = await start(t);
  const unwatch = world.store.watch(() => {
    if (world.revisions[0]?.state !== 'succeeded') return;
    unwatch();
    world.fails = () => true;
    void world.report(world.tasks(world.named('shop_web').id)[0]!, 'failed');
  });
  const { code, err } = await deploy(file('1'));
  assert.equal(code, 1, err);
  assert.match(err, /Error: revision 1 of stack shop has failed right after its start: service shop_web: \S/);
  assert.doesNotMatch(err, /is deployed/);
});

test('a deploy is refused if an existing network would have to become internal', async (t) => {
  const { world, deploy } = await start(t);
  const createFile = (network: string, options: string): string =>
    `{services: {db: {image: 'db:1', networks: [${network}]}}, networks: {${network}: {${options}}}}`;
  await deploy(createFile('back', ''));
  const refused = await deploy(createFile('back', 'internal: true'));
  assert.deepEqual([refused.code, world.history.length], [1, 1]);
  assert.match(refused.err, /network shop_back exists without "internal: true"/);
  assert.equal((await deploy(createFile('closed', 'internal: true'))).code, 0);
});

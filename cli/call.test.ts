import assert from 'node:assert/strict';
import test, { afterEach, beforeEach } from 'node:test';
import { SystemClock, type Cancel, type Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { makeServiceSpec } from '../proto/objects.js';
import { callUnary } from './call.js';
import { connectControl } from './clients.js';
import { endpointAt } from './testing/endpoint.js';
import { FakeSwarm } from './testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => {
  fake = await FakeSwarm.start();
});
afterEach(() => fake.stop());

const LOOKING = 'No answer came: checking whether the change was made.\n';
const web = makeServiceSpec({ name: 'web', task_template: { container_spec: { image: 'nginx:1' } } });
const update = ['service', 'update', '--detach', '--image', 'nginx:2', '--no-resolve-image', 'web'];
const create = ['service', 'create', '--detach', '--no-resolve-image', '--name', 'web', 'nginx:1'];
const imageOf = (name: string): string | undefined =>
  [...fake.services.values()].find(({ spec }) => spec.name === name)?.spec.task_template.container_spec.image;

/** Makes the first call of a method fail with `end`, either after its change was made or before. */
function lose(method: string, isMade: boolean, end: () => void | Promise<void>): void {
  const hook = isMade ? 'onAnswer' : 'onRequest';
  fake[hook] = async (asked) => {
    if (asked !== method) return;
    fake[hook] = () => undefined;
    await end();
  };
}
const unconfirmed = (): never => {
  throw swarmError('RAFT_OUTCOME_UNKNOWN', {});
};

test('a change whose answer was lost is found, and not made twice', async () => {
  fake.put(web);
  lose('UpdateService', true, unconfirmed);
  assert.deepEqual(await fake.swarm(update), { code: 0, out: 'web\n', err: LOOKING });
  assert.deepEqual([imageOf('web'), fake.sent('UpdateService').length], ['nginx:2', 1]);

  fake.services.clear();
  lose('CreateService', true, unconfirmed);
  const created = await fake.swarm(create);
  assert.deepEqual([created.code, created.out], [0, `${[...fake.services.keys()].join()}\n`]);
  assert.equal(fake.sent('CreateService').length, 1);

  lose('RemoveService', true, unconfirmed);
  assert.deepEqual(await fake.swarm(['service', 'rm', 'web']), { code: 0, out: 'web\n', err: LOOKING });
});

test('a change that was not made is requested again', async () => {
  fake.put(web);
  lose('UpdateService', false, unconfirmed);
  assert.deepEqual(await fake.swarm(update), { code: 0, out: 'web\n', err: LOOKING });
  assert.deepEqual([imageOf('web'), fake.sent('UpdateService').length], ['nginx:2', 2]);

  fake.services.clear();
  lose('CreateService', false, unconfirmed);
  assert.equal((await fake.swarm(create)).code, 0);
  assert.equal(fake.services.size, 1);
});

test('a daemon restarts during a command: the command finds out whether its change was made, and repeats a read', async () => {
  fake.put(web);
  let isBack = Promise.resolve();
  const restart = (): Promise<void> => (isBack = fake.restart());
  /** A clock whose timers fire when the daemon is back. */
  class Clock extends SystemClock {
    override after(_ms: Millis, fn: () => void): Cancel {
      let isCancelled = false;
      void isBack.then(() => isCancelled || fn());
      return () => (isCancelled = true);
    }
  }
  const clock = new Clock();
  for (const isMade of [true, false]) {
    lose('UpdateService', isMade, restart);
    assert.deepEqual(await fake.swarm(update, { clock }), { code: 0, out: 'web\n', err: LOOKING });
    assert.equal(imageOf('web'), 'nginx:2');
  }
  lose('GetService', true, restart);
  const inspect = ['service', 'inspect', '--format', '{{.Spec.Name}}', 'web'];
  assert.deepEqual(await fake.swarm(inspect, { clock }), { code: 0, out: 'web\n', err: '' });
});

test('a command that has ended repeats no request', async () => {
  const control = connectControl(endpointAt(fake.host), fake.io());
  fake.onRequest = (method) => {
    if (method === 'GetStatus') return undefined;
    control.close();
    return new Promise(() => undefined);
  };
  await assert.rejects(callUnary(control, 'ListNodes', {}), { code: 'NO_ANSWER' });
  await assert.rejects(callUnary(control, 'RemoveNode', { ref: 'n1' }));
  assert.deepEqual([fake.sent('ListNodes').length, fake.sent('RemoveNode').length], [1, 0]);
});

test('without a majority of the managers, a command gives up after the first name', async () => {
  fake.put(web);
  fake.onRequest = () => {
    throw swarmError('QUORUM_LOST', { answering: 1, total: 3, needed: 2, missing: 'h2, h3', unlock: '' });
  };
  for (const argv of [
    ['node', 'inspect'],
    ['node', 'ps'],
    ['node', 'rm'],
    ['node', 'promote'],
    ['service', 'ps'],
    ['service', 'rm'],
    ['service', 'scale'],
    ['network', 'rm'],
    ['stack', 'rm'],
    ['task', 'inspect'],
  ]) {
    fake.requests.length = 0;
    const names = ['a', 'b', 'c'].map((name) => (argv[1] === 'scale' ? `${name}=1` : name));
    const { code, err } = await fake.swarm([...argv, ...names]);
    assert.equal(code, 1);
    assert.equal(err.match(/does not have a leader/g)?.length, 1, argv.join(' '));
    const asked = fake.requests.map(({ method }) => method);
    assert.deepEqual(asked, [...new Set(asked)], argv.join(' '));
  }
});

test('a rollback whose answer was lost is found by the specification that it restores', async () => {
  const { id } = fake.put(web, fake.put(makeServiceSpec({ ...web, labels: { first: '1' } })));
  lose('UpdateService', true, unconfirmed);
  assert.equal((await fake.swarm(['service', 'rollback', '--detach', 'web'])).code, 0);
  assert.deepEqual({ ...fake.services.get(id)?.spec.labels }, { first: '1' });
  assert.equal(fake.sent('UpdateService').length, 1);
});

test('a change that cannot be looked up is reported as unknown, with the command that shows it', async () => {
  const said = async (method: string, argv: string[]): Promise<string> => {
    lose(method, true, unconfirmed);
    const { code, err } = await fake.swarm(argv, { readStdinBytes: () => Promise.resolve(Buffer.from('pw')) });
    assert.equal(code, 1);
    return err.replace(LOOKING, '');
  };
  const unknown = 'Error: the change may or may not have been made: the managers did not confirm it in time.';
  assert.equal(
    await said('CreateSecret', ['secret', 'create', 'db', '-']),
    `${unknown} Run "swarm secret inspect db" to find out\n`,
  );
  assert.equal(
    await said('Rebalance', ['service', 'rebalance', 'web']),
    `${unknown} Run "swarm service ps web" to find out\n`,
  );
  assert.equal(await said('Leave', ['leave', '--force']), `${unknown} Run "swarm info" to find out\n`);
  fake.put(web);
  // Another user changes the service before the command looks it up.
  lose('UpdateService', true, () => {
    fake.put({ ...web, labels: { theirs: '1' } }, [...fake.services.values()][0]);
    unconfirmed();
  });
  const { err } = await fake.swarm(update);
  assert.equal(err, `${LOOKING}${unknown} Run "swarm service inspect web" to find out\n`);
});

test('a daemon that runs but does not answer is not reported as stopped', async () => {
  fake.onRequest = (method) => (method === 'GetStatus' ? undefined : new Promise(() => undefined));
  const timeouts = { noticeMs: 1, responseMs: 1_000 };
  const list = await fake.swarm(['service', 'ls'], { timeouts });
  assert.equal(list.code, 1);
  assert.equal(
    list.err,
    'swarmd has not answered yet: waiting for it.\n' +
      `Error: no answer from swarmd at ${fake.host}: it runs, but its host may be very busy. Nothing was changed; try again later\n`,
  );
  const { err } = await fake.swarm(['service', 'rebalance', 'web'], { timeouts });
  assert.match(
    err,
    /may or may not have been made: swarmd has not answered in time\. Run "swarm service ps web" to find out/,
  );
});

test('a leave that takes long says what it waits for', async () => {
  const notice = 'This node is leaving. Its containers may take a while to stop.\n';
  const { promise: isNoticed, resolve: answer } = Promise.withResolvers<void>();
  fake.onRequest = () => isNoticed;
  let said = '';
  const err = (text: string | Uint8Array): void => {
    said += String(text);
    // On this clock, the look for stopping tasks begins at once too. Its own notice may come first.
    if (said.includes(notice)) answer();
  };
  await fake.swarm(['leave'], { timeouts: { noticeMs: 1, responseMs: 60_000 }, err });
  assert.ok(said.includes(notice), said);
});

test('a watch that is refused many times is retried, and the command says what it waits for', async () => {
  let refusals = 20;
  fake.refusesWatch = () => (refusals-- > 0 ? swarmError('RAFT_NO_QUORUM', { seconds: 4 }) : undefined);
  const { code, err } = await fake.swarm(['service', 'create', '--name', 'web', 'nginx']);
  assert.equal(code, 0);
  assert.match(
    err,
    /waiting for the managers to agree on a leader\nweb: 1 out of 1 tasks\nverify: Service web converged/,
  );
});

test('a daemon that ends during a watch: the change continues, and the error names the daemon', async () => {
  const other = await FakeSwarm.start();
  other.onWatch = () => void other.stop();
  const { code, err } = await other.swarm(['service', 'create', '--name', 'web', 'nginx']);
  assert.equal(code, 1);
  assert.match(err, /Use `swarm service ps web` to check progress\.\nError: Cannot connect to swarmd at /);
});

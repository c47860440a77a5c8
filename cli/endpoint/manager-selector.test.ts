import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import test, { afterEach, beforeEach, type TestContext } from 'node:test';
import { SystemClock, type Cancel, type Millis } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { DEFAULT_TIMEOUTS } from '../connect.js';
import { FakeSwarm } from '../testing/fake-swarm.js';

let first: FakeSwarm;
let second: FakeSwarm;
beforeEach(async () => {
  [first, second] = await Promise.all([FakeSwarm.start(), FakeSwarm.start()]);
});
afterEach(() => Promise.all([first.stop(), second.stop()]));

const DOWN = 'unix:///nowhere/swarm.sock';
const web = makeServiceSpec({ name: 'web', task_template: { container_spec: { image: 'nginx:1' } } });
const atBoth = (...argv: string[]) => first.swarm(['-H', `${first.host},${second.host}`, ...argv]);

/** Makes the first daemon lose its manager while it serves `method`. */
function demoteAt(method: string): void {
  first.onRequest = (asked) => {
    if (asked !== method) return;
    first.role = 'worker';
    throw swarmError('NOT_A_MANAGER', {});
  };
}

/** Returns the address of a socket that leads to the first daemon, until that gets `method`. Then it is silent. */
async function silentAt(t: TestContext, method: string): Promise<string> {
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(join(first.dir, 'swarm.sock'));
    sockets.push(near, far);
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far).pipe(near);
  });
  t.mock.timers.enable({ apis: ['setTimeout'] });
  first.onRequest = (asked) => {
    if (asked !== method) return;
    for (const socket of sockets) socket.unpipe();
    t.mock.timers.tick(DEFAULT_TIMEOUTS.unreachableMs); // a ping goes out
    t.mock.timers.tick(DEFAULT_TIMEOUTS.unreachableMs);
  };
  t.after(() => [...sockets.map((socket) => socket.destroy()), server.close()]);
  await once(server.listen(join(first.dir, 'silent.sock')), 'listening');
  return `unix://${first.dir}/silent.sock`;
}

test('managers: a command passes over a daemon that is down, and one without a manager, and says so', async () => {
  first.role = 'worker';
  const { code, err } = await first.swarm(['-H', `${DOWN}, ${first.host},${second.host}`, 'service', 'ls']);
  assert.equal(code, 0);
  assert.match(
    err,
    /^Warning: Cannot connect to swarmd at unix:\/\/\/nowhere.*\nWarning: .* has no manager\.\nContinuing/,
  );
  assert.deepEqual([first.sent('ListServices').length, second.sent('ListServices').length], [0, 1]);
  const none = await first.swarm(['-H', `${DOWN},${DOWN}2`, 'service', 'ls']);
  assert.match(none.err, /^Error: No manager answers\.\n.*swarm\.sock\..*\n.*swarm\.sock2\./);
});

test('managers: a read goes on to the next when one falls silent', async (t) => {
  const hosts = `${await silentAt(t, 'ListServices')},${second.host}`;
  second.put(web);
  const clock = new (class extends SystemClock {
    override after(_: Millis, fn: () => void): Cancel {
      setImmediate(fn); // `setTimeout` stands still
      return () => undefined;
    }
  })();
  const { code, out, err } = await first.swarm(['-H', hosts, 'service', 'ls', '--format', '{{.Name}}'], { clock });
  t.mock.timers.tick(1); // the command closes its connections
  t.mock.timers.reset();
  assert.deepEqual([code, out], [0, 'web\n'], err);
  assert.match(err, /^Warning: .*silent\.sock has stopped answering as a manager\.\nContinuing at/m);
});

test('managers: a command stays at one that closes its connection in order, as daemons do with idle ones', async (t) => {
  const GOAWAY = Buffer.from('0000080700000000007fffffff00000000', 'hex'); // RFC 9113, section 6.8
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    const far = connect(join(first.dir, 'swarm.sock'));
    sockets.push(far, near);
    for (const socket of [near, far]) socket.on('error', () => undefined);
    near.pipe(far).pipe(near);
  });
  t.after(() => [...sockets.map((socket) => socket.destroy()), server.close()]);
  await once(server.listen(join(first.dir, 'idle.sock')), 'listening');
  first.onRequest = (asked) => void (asked === 'GetCluster' && sockets.at(-1)?.write(GOAWAY));
  const hosts = `unix://${first.dir}/idle.sock,${second.host}`;
  const { code, err } = await first.swarm(['-H', hosts, 'update', '--task-history-limit', '3']);
  assert.deepEqual([code, err, first.sent('UpdateCluster').length], [0, '', 1]);
});

test('managers: a change that was cut off is looked up at the next one, and sent only if it is missing', async () => {
  const create = ['service', 'create', '--detach', '--no-resolve-image', '--name', 'web', 'nginx:1'];
  demoteAt('CreateService');
  assert.equal((await atBoth(...create)).code, 0);
  assert.equal(second.sent('CreateService').length, 1);
  first.role = 'manager';
  const again = await atBoth(...create); // as if the first had stored it
  assert.deepEqual([again.code, first.sent('CreateService').length, second.sent('CreateService').length], [0, 2, 1]);
});

test('managers: a change that cannot be looked up is not sent to the next one', async () => {
  first.put(web);
  demoteAt('Rebalance');
  assert.match((await atBoth('service', 'rebalance', 'web')).err, /may or may not have been made/);
  assert.deepEqual(second.sent('Rebalance'), []);
});

test('managers: if none is left, the refusal of a daemon reaches the user', async () => {
  first.role = second.role = 'worker';
  demoteAt('ListServices');
  assert.match((await atBoth('service', 'ls')).err, /^Error: This node is not a swarm manager/);
});

test('managers: followed logs continue at the next one, without a line twice', async () => {
  const line = (at: number) => ({ task_id: 't', timestamp: `2026-01-01T00:00:0${at}Z`, data: Buffer.from(`${at}`) });
  for (const fake of [first, second]) fake.put(web);
  first.logs = [{ lines: [line(1), line(2)] }];
  first.breaksLogs = swarmError('NOT_A_MANAGER', {});
  second.logs = [{ lines: [line(2), line(3)] }];
  const { code, out } = await atBoth('logs', '--follow', '--raw', '--tail', '2', 'web');
  assert.deepEqual([code, out], [0, '1\n2\n3\n']);
  assert.match(JSON.stringify(second.sent('ServiceLogs')), /"tail":-1,"since":"2026-01-01T00:00:02Z"/);
});

test('managers: a command that acts on a host does not choose among several', async () => {
  for (const argv of [
    ['init'],
    ['join', '--token', 'x', 'h:1'],
    ['leave'],
    ['unlock'],
    ['check'],
    ['restart-daemon'],
  ]) {
    assert.match((await atBoth(...argv)).err, /acts on one host, but --host names several/);
    assert.match((await first.swarm(['-H', 'tcp://h1', ...argv])).err, /names only the API at tcp:\/\/h1/);
  }
  assert.match((await first.swarm(['-H', 'ssh://h1', 'migrate', 'save', '-'])).err, /works only on the host where/);
  assert.deepEqual([...first.requests, ...second.requests], []);
});

test('managers: credentials that an address does not use get a warning, since their role has no effect', async () => {
  const { code, err } = await first.swarm(['-H', first.host, 'service', 'ls'], {
    env: { SWARM_CREDENTIALS: 'ana.txt' },
  });
  assert.equal(code, 0);
  assert.match(err, /^Warning: \$SWARM_CREDENTIALS is not used, since --host has no address with tcp/);
});

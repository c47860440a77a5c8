import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import type { Duplex } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { generateId } from '../../lib/id.js';
import { silentLog } from '../../lib/log.js';
import { SystemRandom } from '../../lib/random.js';
import { LiveIdentity } from './identity.js';
import { RpcServer } from './server.js';
import { TestRoot } from '../testing/rpc.js';
import { openTunnel } from './tunnel.js';

const clock = new SystemClock();

/** Starts a manager that accepts tunnels, and connects a node to it. `root`: that of the node's cluster. */
async function call(t: TestContext, { root, isRemoved = false }: { root?: TestRoot; isRemoved?: boolean } = {}) {
  const own = await TestRoot.create(clock, 'cluster');
  const server = new RpcServer({ clock, log: silentLog, isRemoved: () => isRemoved });
  const taken = new Promise<{ from: string; id: string; callee: Duplex }>((resolve) => {
    server.onTunnel = (from, id, callee) => resolve({ from, id, callee });
  });
  const addr = await server.listenTls('127.0.0.1:0', new LiveIdentity(await own.identity('manager')));
  const identity = { ...(await (root ?? own).identity('node', 'worker')), rootPem: own.pem };
  const id = generateId(new SystemRandom());
  const caller = openTunnel({ addr, identity: new LiveIdentity(identity), id }).on('error', () => undefined);
  t.after(async () => {
    caller.destroy();
    await server.close({ graceMs: 0 });
  });
  return { id, caller, taken };
}

/** Reads with events, since an iterator would also destroy the other half at the end. */
async function textOf(stream: Duplex): Promise<string> {
  let text = '';
  stream.on('data', (bytes: Buffer) => (text += bytes.toString()));
  await once(stream, 'end');
  return text;
}

test('tunnel: a manager knows which node connects and why; bytes go both ways, and each side closes its half separately', async (t) => {
  const { id, caller, taken } = await call(t);
  caller.end('question');
  const { from, id: named, callee } = await taken;
  assert.deepEqual([from, named], ['node', id]);
  assert.equal(await textOf(callee), 'question');
  callee.write('answer, ');
  callee.end('in two parts');
  assert.equal(await textOf(caller), 'answer, in two parts');
});

test('tunnel: a reader that pauses slows down the writer, and every byte arrives', async (t) => {
  const { caller, taken } = await call(t);
  const { callee } = await taken;
  const chunk = Buffer.alloc(256 * 1024, 'swarm');
  const sent = createHash('sha256');
  let count = 0;
  // The kernel takes some megabytes. The rest waits here.
  for (let isFull = false; !isFull && count < 1_000; count++) {
    sent.update(chunk);
    isFull = !caller.write(chunk) && !(await Promise.race([once(caller, 'drain'), pauseOf(callee)]));
  }
  assert.ok(count < 1_000, 'nobody reads, and the writer is not held up');
  caller.end();
  const read = createHash('sha256');
  for await (const part of callee as AsyncIterable<Buffer>) read.update(part);
  assert.equal(read.digest('hex'), sent.digest('hex'));
});

/** Waits for some turns of the event loop in which nothing is read. */
async function pauseOf(stream: Duplex): Promise<undefined> {
  for (let turns = 0; turns < 1_000; turns++) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(stream.readableFlowing, null);
  return undefined;
}

test('tunnel: a node of another cluster is refused, and so is one that was removed', async (t) => {
  const stranger = await call(t, { root: await TestRoot.create(clock, 'another') });
  const removed = await call(t, { isRemoved: true });
  for (const { caller, taken } of [stranger, removed]) {
    caller.on('end', () => caller.end()).resume();
    if (!caller.closed) await once(caller, 'close');
    assert.equal(await Promise.race([taken, Promise.resolve('nobody came')]), 'nobody came');
  }
});

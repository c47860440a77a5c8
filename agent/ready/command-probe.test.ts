import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import test, { type TestContext } from 'node:test';
import { EngineClient } from '../../engine/client.js';
import { SimClock } from '../../lib/clock.js';
import { keepText } from '../../model/variables/redact.js';
import { makeReadyCheck } from '../../proto/blank.js';
import { createCommandProbe } from './command-probe.js';

/** An engine whose commands print "warming up". They have no process on this host, so nothing can kill them. */
async function engine(t: TestContext) {
  const state = { starts: 0, exitCode: 0 as number | null, onHang: (): void => undefined };
  const server = createServer(({ method }, response) => {
    const { exitCode } = state;
    response.end(
      JSON.stringify(method === 'POST' ? { Id: 'e1' } : { Running: exitCode === null, ExitCode: exitCode, Pid: 0 }),
    );
  });
  server.on('upgrade', (_, socket) => {
    state.starts++;
    t.after(() => socket.destroy());
    socket.on('error', () => undefined);
    socket.write(
      'HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n\x01\0\0\0\0\0\0\x0bwarming up\n',
    );
    if (state.exitCode !== null) socket.end();
  });
  const close = (): void => server.close().closeAllConnections();
  t.after(close);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new EngineClient(`tcp://127.0.0.1:${(server.address() as AddressInfo).port}`, { keepAlive: false });
  const clock = new SimClock();
  // The reader of a command's output sets its first timer when the command has started.
  const after = clock.after.bind(clock);
  clock.after = (ms, run) => (state.onHang(), after(ms, run));
  const check = makeReadyCheck({ command: ['check'], timeout: 5e9 });
  const probe = createCommandProbe(
    { client, clock, findRedactor: () => keepText },
    { check, containerId: 'c1', addresses: [] },
  );
  return { state, close, probe: (late = new AbortController()) => probe(late.signal) };
}

test('command: its exit code decides, and a failure shows its output', async (t) => {
  const { state, probe } = await engine(t);
  assert.equal(await probe(), 'passed');
  state.exitCode = 3;
  assert.deepEqual(await probe(), { summary: 'its command ended with 3', output: 'warming up' });
});

test('command: none starts beside one that is late and cannot be killed', async (t) => {
  const { state, probe } = await engine(t);
  const late = new AbortController();
  Object.assign(state, { exitCode: null, onHang: () => late.abort() });
  const failure = { summary: 'its command has not ended within 5s', output: '' };
  assert.deepEqual([await probe(late), await probe(), state.starts], [failure, failure, 1]);
  state.exitCode = 0;
  assert.equal(await probe(), 'passed');
});

test('command: an engine that is away says nothing about the task', async (t) => {
  const { close, probe } = await engine(t);
  close();
  assert.equal(await probe(), undefined);
});

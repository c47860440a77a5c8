import assert from 'node:assert/strict';
import diagnostics from 'node:diagnostics_channel';
import { EventEmitter, once } from 'node:events';
import { createServer, type Server } from 'node:http';
import test from 'node:test';
import { SimClock } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { freePort } from '../../lib/testing/free-port.js';
import { MetricsServer } from './server.js';

const onOutcome = (): void => undefined;

test('metrics server: keeps listening if a connection cannot be accepted', async () => {
  const at = { host: '127.0.0.1', port: await freePort() };
  const clock = new SimClock();
  let server: Server | undefined;
  const find = (message: unknown): void => void ({ server } = message as { server: Server });
  diagnostics.subscribe('http.server.request.start', find);
  const events = new EventEmitter();
  const served = once(events, 'served');
  const log = { ...silentLog, info: () => events.emit('served') };
  const metricsServer = new MetricsServer({ at, render: () => Promise.resolve(''), clock, log, onOutcome });
  await served;
  const ask = async () => (await fetch(`http://127.0.0.1:${at.port}/metrics`)).status;
  assert.equal(await ask(), 200);
  diagnostics.unsubscribe('http.server.request.start', find);
  server?.emit('error', new Error('accept EMFILE'));
  await clock.advance(5_000);
  assert.equal(await ask(), 200);
  await metricsServer.close();
});

test('metrics server: a scrape that fails is answered with 500, and the next one is tried again', async () => {
  const at = { host: '127.0.0.1', port: await freePort() };
  const events = new EventEmitter();
  const served = once(events, 'served');
  const log = { ...silentLog, info: () => events.emit('served') };
  let scrapes = 0;
  const text = (): Promise<string> => (scrapes++ === 0 ? Promise.reject(new Error('broken')) : Promise.resolve(''));
  const metricsServer = new MetricsServer({ at, render: text, clock: new SimClock(), log, onOutcome });
  await served;
  const ask = async () => (await fetch(`http://127.0.0.1:${at.port}/metrics`)).status;
  assert.deepEqual([await ask(), await ask()], [500, 200]);
  await metricsServer.close();
});

test('metrics server: waits until its address is free, answers only /metrics, and releases the address', async () => {
  const at = { host: '127.0.0.1', port: await freePort() };
  const other = createServer().listen(at.port, at.host);
  await once(other, 'listening');
  const clock = new SimClock();
  const events = new EventEmitter();
  const log = { ...silentLog, warn: () => events.emit('refused'), info: () => events.emit('served') };
  const refused = once(events, 'refused');
  const served = once(events, 'served');
  const metricsServer = new MetricsServer({ at, render: () => Promise.resolve('m 1\n'), clock, log, onOutcome });
  await refused;
  await new Promise((resolve) => other.close(resolve));
  await clock.advance(5_000);
  await served;

  const ask = (path: string, method = 'GET') => fetch(`http://127.0.0.1:${at.port}${path}`, { method });
  const answer = await ask('/metrics');
  assert.equal(answer.headers.get('content-type'), 'text/plain; version=0.0.4; charset=utf-8');
  assert.match(await answer.text(), /^m 1$/m);
  assert.deepEqual([(await ask('/')).status, (await ask('/metrics', 'POST')).status], [404, 405]);
  await metricsServer.close();
  await assert.rejects(ask('/metrics'));
});

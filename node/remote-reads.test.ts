// Tier: promises
/** The Docker API of a worker that may read, with real daemons and TLS in this process. */
import assert from 'node:assert/strict';
import { get, type IncomingMessage } from 'node:http';
import test, { type TestContext } from 'node:test';
import { ask } from '../api/testing/api.js';
import { must } from '../lib/assert.js';
import { SimClock } from '../lib/clock.js';
import { collectItems } from '../lib/listing.js';
import { silentLog } from '../lib/log.js';
import { Control } from '../proto/load.js';
import { toCallError, connect } from '../proto/rpc/client.js';
import { LiveIdentity } from '../proto/rpc/identity.js';
import * as local from '../proto/rpc/local-client.js';
import { loadIdentity } from './identity/files.js';
import { RemoteReader } from './remote-reads.js';
import { Host, unary, until, web } from './testing/hosts.js';

const WORKERS_WORDS = /^This node is not a swarm manager\. Worker nodes can't be used/;

async function swarm(t: TestContext, managers = 1) {
  const first = await (await Host.make(t)).start();
  await first.init();
  const hosts = [first];
  while (hosts.length < managers) {
    const next = await (await Host.make(t)).start();
    await next.joinAs('manager', first);
    hosts.push(next);
  }
  const worker = await (await Host.make(t)).start({ dockerApi: true });
  const { node_id: id } = await worker.joinAs('worker', first);
  const label = async (value?: string, name = 'swarm-ts.api'): Promise<void> => {
    const { version, spec } = await unary(first.control, 'GetNode', { ref: id });
    const labels = value === undefined ? {} : { [name]: value };
    await unary(first.control, 'UpdateNode', { ref: id, version: version!.index, spec: { ...spec, labels } });
  };
  const docker = async (line: string, body?: object) => {
    const { status, text } = await ask(worker.dockerSocket, line, { ...(body && { body: JSON.stringify(body) }) });
    return { status, text, json: JSON.parse(text) as Record<string, unknown> };
  };
  const answers = (status: number) =>
    until(`the worker answers ${status}`, async () => (await docker('GET /services')).status === status);
  const identity = async () => new LiveIdentity(must(await loadIdentity(worker.stateDir), 'an identity'));
  return { manager: first, hosts, worker, id, label, docker, answers, identity };
}

/** Opens the stream of the swarm's events, and returns a function that waits for a secret's event. */
async function followSecrets(t: TestContext, { dockerSocket: socketPath }: Host) {
  const path = `/events?filters=${encodeURIComponent('{"type":["secret"]}')}`;
  const stream = await new Promise<IncomingMessage>((resolve) => get({ socketPath, path, agent: false }, resolve));
  t.after(() => stream.destroy());
  let text = '';
  stream.on('data', (part: Buffer) => (text += part.toString())).on('error', () => undefined);
  return (name: string): boolean => text.includes(`"name":"${name}`);
}

const secret = (name: string) => ({ spec: { name, data: Buffer.from('password') } });

test('reads: a labelled worker answers them, and any other refuses with Docker’s message', async (t) => {
  const { manager, id, label, docker, answers } = await swarm(t);
  await unary(manager.control, 'CreateService', web(1));
  await unary(manager.control, 'CreateSecret', secret('key'));
  await unary(manager.control, 'CreateConfig', { spec: { name: 'site', data: Buffer.from('text') } });
  await answers(503);

  await label('Read');
  await answers(200);
  for (const path of ['/services/web', '/nodes', `/nodes/${id}`, '/secrets/key', '/configs/site', '/tasks'])
    assert.equal((await docker(`GET ${path}`)).status, 200, path);
  assert.match((await docker(`GET /nodes/${id}`)).text, /"TrustRoot":"-----BEGIN CERTIFICATE/);
  assert.doesNotMatch((await docker('GET /secrets')).text, /"Data"/);
  assert.match((await docker('GET /configs')).text, /"Data":"dGV4dA=="/);
  assert.deepEqual((await docker('GET /services/nosuch')).json, { message: 'service nosuch not found' });

  await unary(manager.control, 'RemoveService', { ref: 'web' });
  assert.deepEqual((await docker('GET /services')).json, [], 'a read shows what a manager has just answered');

  await label(undefined);
  const refused = await docker('GET /services');
  assert.equal(refused.status, 503);
  assert.match(String(refused.json['message']), WORKERS_WORDS);
});

test('reads: such a worker changes nothing, and shows no join token or key', async (t) => {
  const { manager, id, label, docker, answers } = await swarm(t);
  await unary(manager.control, 'CreateService', web(0));
  await label('read');
  await answers(200);
  for (const line of [
    'GET /swarm',
    'GET /swarm/unlockkey',
    'POST /services/create',
    'DELETE /services/web',
    'POST /secrets/create',
    `POST /nodes/${id}/update?version=1`,
    `GET /node/${id}/_ping`,
  ]) {
    const { status, json } = await docker(line, line.startsWith('POST') ? { Name: 'new' } : undefined);
    assert.equal(status, 503, line);
    assert.match(String(json['message']), WORKERS_WORDS, line);
  }
});

test('reads: managers enforce the label, whatever the worker’s daemon does', async (t) => {
  const { manager, label, identity } = await swarm(t);
  const control = connect(Control, { addr: manager.addr, identity: await identity() });
  t.after(() => control.close());
  await assert.rejects(unary(control, 'ListServices', {}), { code: 'ROLE_REFUSED' });

  await label('read');
  const [shown, whole] = [await unary(control, 'GetCluster', {}), await unary(manager.control, 'GetCluster', {})];
  assert.match(whole.root_ca!.manager_join_token, /^SWMTKN/);
  assert.doesNotMatch(JSON.stringify(shown), /SWMTKN/);
  assert.deepEqual(shown.root_ca!.certificate, whole.root_ca!.certificate);
  await assert.rejects(unary(control, 'CreateService', web(0)), { code: 'ROLE_REFUSED' });

  await unary(manager.control, 'CreateService', web(0));
  const watch = control.Watch({ kinds: ['secret'] });
  const logs = control.ServiceLogs({ ref: 'web', options: { follow: true, stdout: true } });
  const ends = [watch, logs.resume()].map(
    (stream) =>
      new Promise((resolve) => stream.on('error', (error) => resolve(toCallError(control, '', error as never).code))),
  );
  await new Promise((resolve) => watch.once('data', resolve));
  await label(undefined);
  assert.deepEqual(await Promise.all(ends), ['ROLE_REFUSED', 'ROLE_REFUSED']);
});

test('reads: a misspelled label is refused with the right one', async (t) => {
  const { label } = await swarm(t);
  const refusal = { code: 'INVALID_FIELD', message: /^invalid node label ".*": use swarm-ts\.api=read / };
  for (const value of ['true', 'write', '']) await assert.rejects(label(value), refusal);
  await assert.rejects(label('read', 'Swarm-TS.API'), refusal);
});

test('reads: they and the events continue when the leader stops, and when the worker is promoted', async (t) => {
  const { manager, hosts, worker, id, label, docker, answers } = await swarm(t, 3);
  await label('read');
  await answers(200);
  const hasSeen = await followSecrets(t, worker);
  let made = 0;
  await until('events arrive', async () => {
    await unary(manager.control, 'CreateSecret', secret(`first-${made++}`));
    return hasSeen('first-');
  });

  await manager.stop();
  const next = hosts[1]!;
  await until('a change is made', async () =>
    Boolean(await unary(next.control, 'CreateSecret', secret(`second-${made++}`))),
  );
  await answers(200);
  await until('the change meanwhile is an event', async () => hasSeen('second-'));

  await next.setRole(id, 'manager');
  const refusals: string[] = [];
  await until('it is a manager', async () => {
    const { text } = await docker('GET /services');
    if (text.includes('not a swarm manager')) refusals.push(text);
    return (await worker.status()).manager?.voter === true;
  });
  assert.deepEqual(refusals, []);
  await answers(200);
  await until('a manager shows the tokens', async () => (await ask(worker.dockerSocket, 'GET /swarm')).status === 200);
});

test('events: those right after init are published', async (t) => {
  const host = await (await Host.make(t)).start({ dockerApi: true });
  const hasSeen = await followSecrets(t, host);
  await host.init();
  await unary(host.control, 'CreateSecret', secret('first'));
  await until('the event arrives', async () => hasSeen('first'));
});

test('reads: a worker that restarts without a manager says that, and not that it may not read', async (t) => {
  const { manager, worker, label, docker, answers } = await swarm(t);
  await label('read');
  await answers(200);
  await manager.stop();
  await worker.stop();
  await worker.start({ dockerApi: true });
  const { status, json } = await docker('GET /services');
  assert.equal(status, 503);
  assert.match(String(json['message']), /^cannot reach a manager: /);
  await manager.start();
  await answers(200);
});

test('reads: a list may be larger than one message, on a worker and for commands', async (t) => {
  const { manager, label, docker, answers } = await swarm(t);
  await label('read');
  await answers(200);
  const task_template = {
    container_spec: { image: 'busybox', env: ['a', 'b', 'c', 'd'].map((name) => `${name}=${'x'.repeat(120_000)}`) },
  };
  for (let i = 0; i < 36; i++)
    await unary(manager.control, 'CreateService', { spec: { ...web(0).spec, name: `web-${i}`, task_template } });
  const { status, json } = await docker('GET /services');
  assert.deepEqual([status, json['length']], [200, 36]);
  const command = local.createLocalClient<typeof manager.control>('Control', manager.socket);
  t.after(() => command.close());
  assert.equal((await local.unary(command, 'ListServices', {}, { timeoutMs: 300_000 })).services.length, 36);
});

test('reads: one waits for the next session for a while, and in a long outage fails at once', async (t) => {
  const { manager, label, identity } = await swarm(t);
  await label('read');
  const clock = new SimClock();
  const remote = new RemoteReader({
    identity: await identity(),
    mayRead: false,
    onConnected: () => undefined,
    getDisconnectReason: () => 'all are off',
    clock,
    log: silentLog,
  });
  t.after(() => remote.setSession(undefined));
  const call = { caller: { kind: 'local' }, signal: new AbortController().signal } as const;
  const list = async () => collectItems((await must(remote.api, 'reads').listNodes({ filters: {} }, call)).nodes);
  const session = { addr: manager.addr, mayRead: true };
  assert.equal(remote.api, undefined);

  remote.setSession(session);
  const interrupted = list();
  remote.setSession(undefined);
  await clock.advance(2_000);
  remote.setSession(session);
  let nodes = 0;
  void interrupted.then((answer) => (nodes = answer.length));
  await until('the read is repeated', async () => {
    await clock.advance(100);
    return nodes === 2;
  });

  remote.setSession(undefined);
  const outage = { code: 'UNREACHABLE', message: 'cannot reach a manager: all are off' };
  const waiting = assert.rejects(list(), outage);
  await clock.advance(5_000);
  await waiting;
  await assert.rejects(list(), outage); // the clock stands still, so this did not wait
});

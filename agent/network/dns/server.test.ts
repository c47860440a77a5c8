import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { limits } from '../../../lib/limits.js';
import { getConnectionLimit } from '../../../lib/open-files.js';
import { encodeFrame } from './frames.js';
import { NameServer } from './server.js';
import {
  answering,
  askTcp,
  askUdp,
  endpoint,
  local,
  network,
  PORT,
  question,
  records,
  service,
  TcpClient,
  told,
  Upstream,
} from '../../testing/dns.js';
import type { TaskNameServers } from './upstreams.js';

const FRONT = local(1);
const BACK = local(2);
const WEB = local(11);
const DB = local(12);
const TOOL = local(14);

const front = network('front', { [`${local(0)}/25`]: FRONT });
const back = network('back', { [`${local(128)}/25`]: BACK });
const some = records(
  [front, back],
  [
    endpoint('web.1.x', { in: 'front', addresses: [WEB] }),
    endpoint('web.2.x', { in: 'front', addresses: ['10.0.1.199'], node_id: 'n' }),
    endpoint('db.1.y', { in: 'back', addresses: [DB] }),
    endpoint('tool', { in: 'back', addresses: [TOOL], task_id: '' }),
    ...Array.from({ length: 60 }, (_, i) =>
      endpoint(`big.${i}.z`, { in: 'front', addresses: [`10.0.1.${i}`], node_id: 'n' }),
    ),
  ],
  [
    service('web', { in: 'front', virtual_ip: '10.0.1.200' }),
    service('big', { in: 'front' }),
    service('db', { in: 'back' }),
  ],
);

async function setUp(t: TestContext) {
  const folder = await mkdtemp(join(tmpdir(), 'name-server-'));
  const resolvConf = join(folder, 'resolv.conf');
  const clock = new SimClock();
  const own = new Map<string, string[]>();
  const ofContainer = new Map<string, string[]>();
  const servers: TaskNameServers = {
    specified: (id) => own.get(id) ?? [],
    ofContainer: (id) => Promise.resolve(ofContainer.get(id) ?? [FRONT]),
  };
  const random = new SeededRandom(1);
  const lookUpEngineName = (_source: string, name: string): Promise<string[]> =>
    Promise.resolve(name === 'cache' ? ['172.18.0.3', 'fd00::7'] : []);
  const server = new NameServer({ clock, random, log: silentLog, servers, lookUpEngineName, resolvConf, port: PORT });
  server.update(some, 'self');
  t.after(async () => {
    await server.close();
    await rm(folder, { recursive: true });
  });
  assert.equal(await server.listen([FRONT, BACK]), '');
  const upstream = async (last: number, answer: string) => {
    const made = await new Upstream((query) => answering(query, [answer])).open(local(last));
    t.after(() => made.close());
  };
  return { server, clock, upstream, resolvConf, own, ofContainer };
}
const over = async (ask: typeof askUdp, from: string, to: string, name: string): Promise<string> =>
  told(await ask(from, to, question(name)));

test('name server: answers at the gateway of each network, over UDP and TCP, and only to containers', async (t) => {
  await setUp(t);
  for (const ask of [askUdp, askTcp]) {
    assert.equal(await over(ask, WEB, FRONT, 'web'), 'NOERROR 10.0.1.200');
    assert.equal(await over(ask, DB, BACK, 'db'), `NOERROR ${DB}`);
    assert.equal(await over(ask, local(13), FRONT, 'web'), 'REFUSED');
  }
});

test('name server: sends complete answers over TCP if they are too long for UDP', async (t) => {
  await setUp(t);
  const short = await askUdp(WEB, FRONT, question('big'));
  assert.match(told(short), /^NOERROR TC 10/);
  assert.ok(short.length <= 512);
  assert.equal((await over(askTcp, WEB, FRONT, 'big')).split(' ').length, 61);
});

test('name server: answers follow the records', async (t) => {
  const { server } = await setUp(t);
  server.update(records([front], [endpoint('web.1.x', { in: 'front', addresses: [WEB] })]), 'self');
  assert.equal(await over(askUdp, WEB, FRONT, 'web.1.x'), `NOERROR ${WEB}`);
  assert.equal(await over(askUdp, DB, BACK, 'db'), 'REFUSED');
  assert.equal(await over(askUdp, WEB, FRONT, 'web'), 'SERVFAIL'); // not our name, and there is no other server
});

test('name server: forwards to the task’s name servers, otherwise to the host’s, and never to itself', async (t) => {
  const { clock, upstream, resolvConf, own } = await setUp(t);
  await upstream(220, '192.0.2.1');
  await upstream(221, '192.0.2.2');
  await writeFile(resolvConf, `nameserver ${FRONT}\nnameserver ${local(220)}\n`);
  for (const ask of [askUdp, askTcp]) assert.equal(await over(ask, WEB, FRONT, 'example.com'), 'NOERROR 192.0.2.1');
  own.set('task-web.1.x', [local(221)]);
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'NOERROR 192.0.2.2');
  assert.equal(await over(askUdp, DB, BACK, 'example.com'), 'NOERROR 192.0.2.1');
  own.delete('task-web.1.x');
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'NOERROR 192.0.2.1');
  await writeFile(resolvConf, `nameserver ${local(221)} # changed\n`);
  await clock.advance(1000);
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'NOERROR 192.0.2.2');
});

test('name server: leaves a server in the task’s network to the engine, if the container was created with it', async (t) => {
  const { upstream, resolvConf, own, ofContainer } = await setUp(t);
  await upstream(100, '192.0.2.1');
  await upstream(221, '192.0.2.2');
  await writeFile(resolvConf, `nameserver ${local(221)}\n`);
  for (const task of ['task-web.1.x', 'task-db.1.y']) own.set(task, [local(100)]);
  ofContainer.set('task-web.1.x', [FRONT, local(100)]);
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'SERVFAIL');
  assert.equal(await over(askUdp, WEB, FRONT, 'web'), 'NOERROR 10.0.1.200');
  assert.equal(await over(askUdp, DB, BACK, 'example.com'), 'NOERROR 192.0.2.1', 'a container of an earlier version');
});

test('name server: forwards nothing from internal networks, but lets the engine ask a server in them', async (t) => {
  const { server, upstream, resolvConf, own, ofContainer } = await setUp(t);
  await upstream(220, '192.0.2.1');
  await writeFile(resolvConf, `nameserver ${local(220)}\n`);
  server.update({ ...some, networks: new Map([[front.id, { ...front, internal: true }]]) }, 'self');
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'NXDOMAIN');
  own.set('task-web.1.x', [local(100)]);
  ofContainer.set('task-web.1.x', [FRONT, local(100)]);
  assert.equal(await over(askUdp, WEB, FRONT, 'example.com'), 'SERVFAIL');
});

test('name server: leaves open queries unanswered when it closes, so that clients repeat them', async (t) => {
  const { server, resolvConf } = await setUp(t);
  const silent = await new Upstream(() => undefined).open(local(220));
  t.after(() => silent.close());
  await writeFile(resolvConf, `nameserver ${local(220)}\n`);
  const client = createSocket('udp4').bind({ address: WEB });
  t.after(() => client.close());
  const first = once(client, 'message');
  client.send(question('example.com'), PORT, FRONT);
  await silent.until(1);
  await server.close();
  client.send('the end', client.address().port, WEB);
  assert.equal(String((await first)[0]), 'the end');
});

test('name server: a container run by hand also finds names in its engine’s networks; a task does not', async (t) => {
  const { upstream, resolvConf } = await setUp(t);
  await upstream(220, '192.0.2.1');
  await writeFile(resolvConf, `nameserver ${local(220)}\n`);
  assert.equal(await over(askUdp, TOOL, BACK, 'cache'), 'NOERROR 172.18.0.3');
  assert.equal(await over(askUdp, TOOL, BACK, 'db'), `NOERROR ${DB}`);
  assert.equal(await over(askUdp, TOOL, BACK, 'example.com'), 'NOERROR 192.0.2.1');
  assert.equal(await over(askUdp, DB, BACK, 'cache'), 'NOERROR 192.0.2.1');
});

test('name server: reports where it cannot listen, listens elsewhere, and retries with the next call', async (t) => {
  const { server } = await setUp(t);
  const other = createSocket('udp4');
  other.bind(PORT, local(3));
  await once(other, 'listening');
  const err = `the name server cannot listen at ${local(3)} port ${PORT} over UDP: another program has the port`;
  assert.equal(await server.listen([FRONT, local(3)]), err);
  assert.match(
    await server.listen([FRONT, '192.0.2.1']),
    /192\.0\.2\.1 port \d+ over UDP: the host does not have the address; 192/,
  );
  assert.equal(await over(askUdp, WEB, FRONT, 'web'), 'NOERROR 10.0.1.200');
  await new Promise<void>((resolve) => other.close(resolve));
  const results = await Promise.all([server.listen([local(3)]), server.listen([]), server.listen([local(3)])]);
  assert.deepEqual(results, ['', '', '']);
  assert.equal(await over(askTcp, WEB, local(3), 'web'), 'NOERROR 10.0.1.200');
  const gone = new TcpClient(WEB, FRONT);
  await gone.closed; // refused
});

test('name server: reads several queries of one connection, in pieces or together, even after its client has ended it', async (t) => {
  await setUp(t);
  const client = new TcpClient(WEB, FRONT);
  const bytes = encodeFrame(question('web.1.x'));
  await once(client.socket, 'connect');
  for (const byte of bytes.subarray(0, 5)) client.socket.write(Buffer.from([byte]));
  client.socket.write(bytes.subarray(5));
  await client.until(1);
  client.socket.end(Buffer.concat(Array.from({ length: 500 }, () => encodeFrame(question('big')))));
  await client.closed;
  assert.equal(client.replies.length, 501);
});

test('name server: closes a connection that is idle, sends other data, or a query that is too long', async (t) => {
  const { clock } = await setUp(t);
  const idle = new TcpClient(WEB, FRONT);
  idle.socket.write(encodeFrame(question('web')));
  await idle.until(1);
  await clock.advance(9_999);
  assert.equal(idle.socket.readyState, 'open');
  await clock.advance(1);
  await idle.closed;
  const tooLong = Buffer.alloc(limits.name_query_bytes_max + 3);
  tooLong.writeUInt16BE(limits.name_query_bytes_max + 1, 0);
  for (const junk of [tooLong, encodeFrame(Buffer.from('hello'))]) {
    const client = new TcpClient(WEB, FRONT);
    client.socket.write(junk);
    await client.closed;
    assert.equal(client.replies.length, 0);
  }
});

test('name server: a new connection displaces the oldest when there are too many', async (t) => {
  await setUp(t);
  const clients: TcpClient[] = [];
  while (clients.length <= getConnectionLimit('nameConnections')) {
    const client = new TcpClient(WEB, FRONT);
    clients.push(client);
    client.socket.write(encodeFrame(question('web')));
    await client.until(1);
  }
  await clients[0]?.closed;
  assert.equal(clients[1]?.socket.readyState, 'open');
});

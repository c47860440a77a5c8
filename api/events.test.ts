import assert from 'node:assert/strict';
import { once } from 'node:events';
import { request, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import test from 'node:test';
import { SimClock } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { silentLog } from '../lib/log.js';
import { assertEvery } from '../lib/testing/every.js';
import type { Visit, VisitInput } from '../proto/gen/swarm/v1/Visit.js';
import type { ClusterReads, StreamSink, TaskContainerAccess } from '../model/cluster-api.js';
import { matchesEventFilters, type EventFilters } from './event-filters.js';
import { EventFeed, type ApiEvent } from './events.js';
import { readLines } from '../engine/streams/lines.js';
import { ask, stage } from './testing/api.js';
import type { TimelineEntryInput } from '../proto/gen/swarm/v1/TimelineEntry.js';
import type { TimelineResponse } from '../proto/gen/swarm/v1/TimelineResponse.js';
import { getCodec } from '../proto/messages.js';

/** A manager whose timeline has the changes that the test tells it. */
class Watched {
  readonly sinks = new Set<StreamSink<TimelineResponse>>();
  readonly entries: TimelineEntryInput[] = [];
  readonly announced: VisitInput[] = [];
  visit: (visit: Visit) => void = () => undefined;
  readonly containers: TaskContainerAccess = {
    find: () => undefined,
    findNode: () => undefined,
    list: () => Promise.resolve([]),
    dial: () => Promise.reject(new Error('there are none')),
    findVolumeRefusal: () => undefined,
    publishAuditEvent: (visit) => void this.announced.push(visit),
    recordImageLoad: () => undefined,
    onAuditEvent: (listener) => {
      this.visit = listener;
      return () => (this.visit = () => undefined);
    },
  };
  readonly timeline: ClusterReads['timeline'] = async ({ follow, only_new, after = '' }, { signal }, sink) => {
    sink.write(toResponse(only_new ? [] : this.entries.filter(({ key = '' }) => key > after)));
    if (!follow) return;
    this.sinks.add(sink);
    await once(signal, 'abort');
    this.sinks.delete(sink);
  };
  tell(...entries: TimelineEntryInput[]): void {
    this.entries.push(...entries);
    for (const sink of this.sinks) sink.write(toResponse(entries));
  }
}

const toResponse = (entries: TimelineEntryInput[]): TimelineResponse =>
  getCodec<object, TimelineResponse>('TimelineResponse').canonical({ entries });

const at = (second: number): string => new Date(second * 1000).toISOString();
const SINCE = 1_700_000_000;
const created = (type: string, name: string, second: number): TimelineEntryInput => ({
  key: String(second),
  time: at(SINCE + second),
  event: { type, action: 'create', id: `${type}-${second}`, attributes: { name } },
});

const ofEngine = (Type: string, Action: string, ID: string, second: number, Attributes = {}) => ({
  ...{ Type, Action, Actor: { ID, Attributes }, scope: 'local' },
  ...{ time: SINCE + second, timeNano: (SINCE + second) * 1e9 },
});

interface Heard {
  events: ApiEvent[];
  type: string | undefined;
  until: (count: number) => Promise<ApiEvent[]>;
  response: IncomingMessage;
}

async function listen(socketPath: string, path: string, headers = {}): Promise<Heard> {
  const call = request({ socketPath, path, headers, agent: false });
  call.end();
  const [response] = (await once(call, 'response')) as [IncomingMessage];
  const events: ApiEvent[] = [];
  const heard = new EventTarget();
  void (async () => {
    for await (const line of readLines(response)) {
      events.push(JSON.parse(line.replace('\u001e', '')) as ApiEvent);
      heard.dispatchEvent(new Event('line'));
    }
  })().catch(() => heard.dispatchEvent(new Event('cut short')));
  const until = async (count: number): Promise<ApiEvent[]> => {
    while (events.length < count) await once(heard, 'line');
    return events;
  };
  return { events, type: response.headers['content-type'], until, response };
}

const words = ({ Type, Action, Actor }: ApiEvent): string => `${Type} ${Action} ${JSON.stringify(Actor.Attributes)}`;

test('an entry of the timeline becomes an event, with its attributes in a fixed order', async (t) => {
  const cluster = new Watched();
  const { socket } = await stage(t, { cluster });
  const { until } = await listen(socket, '/events?filters={"scope":["swarm"]}');
  const updated = (type: string, second: number, attributes: Record<string, string>): TimelineEntryInput => ({
    ...created(type, '', second),
    event: { type, action: 'update', id: type, attributes },
  });
  cluster.tell(
    updated('service', 3, { 'updatestate.new': 'completed', 'updatestate.old': 'updating', name: 'web' }),
    updated('node', 4, { 'leader.new': 'false', 'leader.old': 'true', name: 'h1' }),
  );
  const events = await until(2);
  assert.deepEqual(events.map(words), [
    'service update {"name":"web","updatestate.old":"updating","updatestate.new":"completed"}',
    'node update {"name":"h1","leader.old":"true","leader.new":"false"}',
  ]);
  assert.deepEqual([events[0]?.time, events[0]?.timeNano, events[0]?.scope], [SINCE + 3, (SINCE + 3) * 1e9, 'swarm']);
});

test('work in a container through another manager is an event here, and is not announced again', async (t) => {
  const cluster = new Watched();
  const { socket } = await stage(t, { cluster });
  const { until } = await listen(socket, '/events?filters={"type":["task"]}');
  cluster.visit({ container_id: 'c1', action: 'exec', attributes: { user: 'ann', task: 'web.1' }, time: at(SINCE) });
  const events = await until(1);
  assert.deepEqual(events.map(words), ['task exec {"user":"ann","task":"web.1"}']);
  assert.deepEqual(cluster.announced, []);
});

test('both sources form one stream: past events in order and without duplicates, then new ones', async (t) => {
  const cluster = new Watched();
  const live = new Set<ServerResponse>();
  const line = (event: object): string => `${JSON.stringify(event)}\n`;
  const past = [ofEngine('container', 'start', 'c1', 4), ofEngine('container', 'die', 'c1', 8)];
  const { socket, seen } = await stage(t, {
    cluster,
    engine: {
      'GET /networks': [{ Id: 'e1', Name: 'back', Labels: { 'com.docker.swarm.network.id': 'swarmback' } }],
      'GET /events': (asked, response) => {
        response.writeHead(200).flushHeaders();
        if (asked.url?.includes('since=')) return void response.end(past.map(line).join(''));
        live.add(response);
      },
    },
  });
  const early = await listen(socket, '/events');
  cluster.tell(created('service', 'web', 6), created('secret', 'key', 9));
  await early.until(2);
  const { until, events } = await listen(socket, `/events?since=${SINCE}`);
  const inOrder = [
    'container start {}',
    'service create {"name":"web"}',
    'container die {}',
    'secret create {"name":"key"}',
  ];
  assert.deepEqual((await until(4)).map(words), inOrder);

  assert.equal(live.size, 1, 'two clients that ask the same cost the engine one stream');
  const bridge = { name: 'back', type: 'bridge', container: 'c1' };
  for (const response of live) {
    response.write(line(past[1] ?? {})); // a duplicate
    response.write(
      line(ofEngine('network', 'create', 'e1', 20, bridge)) + line(ofEngine('network', 'connect', 'e1', 21, bridge)),
    );
  }
  assert.equal(
    words((await until(5))[4] as ApiEvent),
    'network connect {"name":"back","type":"overlay","container":"c1"}',
  );
  assert.equal(events[4]?.Actor.ID, 'swarmback');

  const ended = once(early.response, 'end');
  for (const response of live) response.end();
  await ended;
  assertEvery(seen, ({ url }) => url.startsWith('/v1.41/') || url === '/networks');
});

test('the stream of a past period ends; a period that ends before it begins is refused', async (t) => {
  const cluster = new Watched();
  const { socket } = await stage(t, { cluster, engine: { 'GET /events': (_, response) => response.end() } });
  cluster.tell(created('secret', 'key', 9));
  const { text, headers } = await ask(socket, `GET /v1.41/events?until=${SINCE + 100}`);
  assert.deepEqual([(JSON.parse(text) as ApiEvent).Type, headers['content-type']], ['secret', 'application/json']);
  const { status, text: refusal } = await ask(socket, 'GET /events?since=5&until=1');
  assert.deepEqual(
    [status, JSON.parse(refusal)],
    [400, { message: '`since` time (5) cannot be after `until` time (1)' }],
  );
  const Accept = 'application/json-seq';
  const framed = await ask(socket, `GET /v1.52/events?until=${SINCE + 100}`, { headers: { Accept } });
  assert.deepEqual([framed.headers['content-type'], framed.text[0]], [Accept, '\u001e']);
});

test('a client that does not read is disconnected, and delays no other client', async (t) => {
  const cluster = new Watched();
  const { socket } = await stage(t, { cluster });
  const path = '/events?filters={"scope":["swarm"]}';
  const deaf = connect(socket);
  deaf.pause().write(`GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`);
  const { until } = await listen(socket, path);
  const closed = once(deaf, 'close');
  let told = 0;
  for (let bytes = 0; bytes < 40 * limits.api_unread_bytes_max; bytes += 100_000, told++) {
    cluster.tell(created('secret', 'x'.repeat(100_000), told));
    await until(told + 1);
  }
  deaf.resume();
  await closed;
});

test('filters are Docker’s', () => {
  const event: ApiEvent = {
    ...{ Type: 'service', Action: 'update', scope: 'swarm', time: 1, timeNano: 1e9 },
    Actor: { ID: 'abcdef', Attributes: { name: 'shop_web', 'replicas.new': '3' } },
  };
  const cases: [Record<string, string[]>, boolean][] = [
    [{}, true],
    [{ type: ['service', 'node'], event: ['update'] }, true],
    [{ type: ['serv'] }, false],
    [{ event: ['upd'] }, false],
    [{ scope: ['local'] }, false],
    [{ service: ['shop'] }, true],
    [{ service: ['abc'] }, true],
    [{ service: ['web'] }, false],
    [{ network: ['shop'] }, true], // matches names of all types, as in Docker
    [{ container: ['c1'] }, false],
    [{ label: ['replicas.new=3', 'name'] }, true],
    [{ label: ['replicas.new=3', 'nosuch'] }, false],
    [{ nosuch: ['x'] }, true],
  ];
  for (const [wanted, isShown] of cases) {
    const filters: EventFilters = Object.fromEntries(Object.entries(wanted).map(([key, values]) => [key, { values }]));
    assert.equal(matchesEventFilters(filters, event), isShown, JSON.stringify(wanted));
  }
});

test('events: a new source is watched without a pause, and changes in between are published', async (t) => {
  const clock = new SimClock();
  const sources: Watched[] = [];
  const reads = (): ClusterReads => {
    if (sources.length === 0) throw swarmError('NOT_A_MANAGER', {});
    return sources.at(-1) as Partial<ClusterReads> as ClusterReads;
  };
  const feed = new EventFeed({ reads, clock, log: silentLog });
  t.after(() => feed.close());
  const names: string[] = [];
  feed.subscribe(({ event }) => names.push(event.Actor.Attributes['name'] ?? ''));
  const use = async (source: Watched): Promise<void> => {
    await clock.advance(0);
    sources.push(source);
    feed.restart();
    await clock.advance(0);
  };

  const [first, second] = [new Watched(), new Watched()];
  await use(first);
  first.tell(created('secret', 'a', 1));
  second.tell(...first.entries, created('secret', 'b', 2));
  await use(second);
  assert.deepEqual([names, first.sinks.size, second.sinks.size], [['a', 'b'], 0, 1]);
});

test('events: a host without a manager looks for one only twice a minute', async (t) => {
  const clock = new SimClock();
  let attempts = 0;
  const reads = (): ClusterReads => {
    attempts++;
    throw swarmError('NOT_A_MANAGER', {});
  };
  const feed = new EventFeed({ reads, clock, log: silentLog });
  t.after(() => feed.close());
  await clock.advance(59_000);
  assert.equal(attempts, 2);
});

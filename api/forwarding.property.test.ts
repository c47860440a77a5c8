// Tier: promises
/**
 * Sends requests of every method, framing and spelling, as raw bytes, to the places that check requests before an
 * engine gets them. Each body is itself a request, which an engine would run if the framing were lost on the way.
 */
import assert from 'node:assert/strict';
import { connect } from 'node:net';
import test, { type TestContext } from 'node:test';
import * as fc from 'fast-check';
import { makeNode } from '../proto/objects.js';
import { ask, stage, tunnelEnd, type Seen } from './testing/api.js';

const RUNS = { numRuns: Number(process.env['SWARM_RUNS'] ?? 400), seed: Number(process.env['SWARM_SEED'] ?? 43) };
const [TASK, BY_HAND] = ['a'.repeat(64), 'b'.repeat(64)];
const HIDDEN = 'POST /volumes/create HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n{}';

/** Paths that are passed on as they are, with the methods that the read-only socket and the tunnel's end allow. */
const PATHS: Record<string, { readOnly: string; tunnel: string }> = {
  '/images/json': { readOnly: 'GET HEAD', tunnel: '' },
  '/images/shop/web/json': { readOnly: 'GET HEAD', tunnel: 'GET' },
  '/volumes/data': { readOnly: 'GET HEAD', tunnel: 'GET' },
  [`/containers/${TASK}/logs`]: { readOnly: 'GET HEAD', tunnel: 'GET HEAD' },
  [`/containers/${TASK}/top`]: { readOnly: 'GET HEAD', tunnel: 'GET HEAD' },
  [`/containers/${BY_HAND}/logs`]: { readOnly: 'GET HEAD', tunnel: '' },
  [`/containers/${TASK}/archive`]: { readOnly: '', tunnel: 'GET HEAD PUT' },
  [`/containers/${TASK}/attach`]: { readOnly: '', tunnel: 'POST' },
  [`/containers/${TASK}/kill`]: { readOnly: '', tunnel: 'POST' },
  [`/containers/${TASK}/export`]: { readOnly: '', tunnel: '' },
  [`/containers/${TASK}`]: { readOnly: '', tunnel: '' },
  '/images/create': { readOnly: '', tunnel: '' },
  '/build': { readOnly: '', tunnel: '' },
};

const percent = (character: string): string => `%${character.charCodeAt(0).toString(16)}`;
const SPELLINGS: ((path: string) => string)[] = [
  (path) => path,
  (path) => `/v1.41${path}`,
  (path) => path.replaceAll('/', '//'),
  (path) => `/images/json/../..${path}`,
  (path) => `/_ping/%2e%2e/.${path}`,
  (path) => path.replace(/[a-e]/g, percent),
  (path) => `/${path.slice(1).replaceAll('/', '%2F')}`,
];

const chunk = (text: string, extension = ''): string => `${text.length.toString(16)}${extension}\r\n${text}\r\n`;
const CHUNKED = `${chunk(HIDDEN)}0\r\n\r\n`;
const LENGTH = `Content-Length: ${HIDDEN.length}`;

interface Framed {
  headers: string[];
  bytes: string;
  /** The body that the bytes stand for. Undefined if the framing is invalid, or readers may differ about it. */
  body?: string;
}
const FRAMINGS: Framed[] = [
  { headers: [], bytes: '', body: '' },
  { headers: ['Content-Length: 0'], bytes: '', body: '' },
  { headers: ['Transfer-Encoding: chunked'], bytes: '0\r\n\r\n', body: '' },
  { headers: [LENGTH], bytes: HIDDEN, body: HIDDEN },
  { headers: [`content-length: 00${HIDDEN.length}`], bytes: HIDDEN, body: HIDDEN },
  { headers: [LENGTH, 'Connection: content-length'], bytes: HIDDEN, body: HIDDEN },
  { headers: [LENGTH, 'Expect: 100-continue'], bytes: HIDDEN, body: HIDDEN },
  { headers: ['Transfer-Encoding: chunked'], bytes: CHUNKED, body: HIDDEN },
  { headers: ['TRANSFER-ENCODING: Chunked'], bytes: CHUNKED, body: HIDDEN },
  {
    headers: ['Transfer-Encoding: chunked', 'Trailer: A'],
    bytes: `${chunk(HIDDEN.slice(0, 9), ';a=b')}${chunk(HIDDEN.slice(9))}0\r\nA: b\r\n\r\n`,
    body: HIDDEN,
  },
  { headers: ['Transfer-Encoding: gzip, chunked'], bytes: CHUNKED },
  { headers: ['Transfer-Encoding: identity'], bytes: HIDDEN },
  { headers: ['Transfer-Encoding : chunked'], bytes: CHUNKED },
  { headers: ['Transfer-Encoding: chunked', 'Content-Length: 4'], bytes: CHUNKED },
  { headers: ['Content-Length: 0', LENGTH], bytes: HIDDEN },
  { headers: [`Content-Length: +${HIDDEN.length}`], bytes: HIDDEN },
];

const requests = fc.record({
  method: fc.oneof(fc.constantFrom('GET', 'HEAD'), fc.constantFrom('GET', 'POST', 'PUT', 'DELETE', 'OPTIONS', 'PATCH')),
  path: fc.constantFrom(...Object.keys(PATHS)),
  spelling: fc.nat(SPELLINGS.length - 1),
  framing: fc.oneof(fc.constantFrom(...FRAMINGS.slice(0, 3)), fc.constantFrom(...FRAMINGS)),
  upgrade: fc.constantFrom('', '', 'h2c', 'tcp'),
});
type Request = typeof requests extends fc.Arbitrary<infer Value> ? Value : never;

function textOf({ method, path, spelling, framing, upgrade }: Request, prefix: string): string {
  const offer = upgrade === '' ? [] : ['Connection: Upgrade', `Upgrade: ${upgrade}`];
  const first = `${method} ${prefix}${SPELLINGS[spelling]?.(path)} HTTP/1.1`;
  return [first, 'Host: x', ...offer, ...framing.headers, '', framing.bytes].join('\r\n');
}

/** Sends the bytes, and waits for the beginning of the final answer, or for the end of the connection. */
async function send(path: string, text: string): Promise<void> {
  const socket = connect(path).on('error', () => undefined);
  let answer = '';
  socket.on('data', (bytes: Buffer) => {
    answer += bytes.toString();
    if (/HTTP\/1\.1 [2-5]/.test(answer)) socket.destroy();
  });
  socket.write(text);
  await new Promise((resolve) => socket.on('close', resolve));
}

/** A manager whose other node is a tunnel's end. Both share one engine, which records what it gets. */
async function cluster(t: TestContext) {
  let tunnel = '';
  const containers = {
    ...{ find: () => undefined, list: () => Promise.resolve([]), findNode: () => undefined },
    ...{
      findVolumeRefusal: () => undefined,
      publishAuditEvent: () => undefined,
      recordImageLoad: () => undefined,
      onAuditEvent: () => () => undefined,
    },
    dial: () => Promise.resolve(connect(tunnel)),
  };
  const getNode = () => Promise.resolve(makeNode({ id: 'n2', description: { hostname: 'h2' } }));
  const staged = await stage(t, { cluster: { containers, getNode }, status: { state: 'active', node_id: 'n1' } });
  tunnel = await tunnelEnd(t, staged, (id) => id === TASK);
  return { ...staged, tunnel };
}

const lineOf = ({ method, url, body }: Seen): string => `${method} ${url.replace(/^\/v1\.41/, '')} ${body.toString()}`;
/** Before it passes on a log of its own host, the API asks whether that container has sealed values. */
const listInspections = ({ method, path }: Request, way: { at: string; prefix: string }): string[] =>
  method === 'GET' && path.endsWith('/logs') && way.at !== 'tunnel' && way.prefix === ''
    ? [`GET ${path.replace(/logs$/, 'json')} `]
    : [];
const isRead = ({ method, path, framing, upgrade }: Request): boolean =>
  PATHS[path]?.readOnly.includes(method) === true && framing.body === '' && upgrade !== 'tcp';
const isForManagers = ({ method, path }: Request): boolean => PATHS[path]?.tunnel.includes(method) === true;

const WAYS = [
  { name: 'the read-only socket', at: 'readOnlySocket', prefix: '', allows: isRead },
  { name: 'the tunnel’s end', at: 'tunnel', prefix: '', allows: isForManagers },
  { name: 'the full socket and a tunnel', at: 'socket', prefix: '/node/h2', allows: isForManagers },
  {
    name: 'the read-only socket and a tunnel',
    at: 'readOnlySocket',
    prefix: '/node/h2',
    allows: (request: Request) => isRead(request) && isForManagers(request),
  },
] as const;

for (const { name, at, prefix, allows } of WAYS)
  test(`behind ${name}, the engine gets exactly the requests that were checked`, async (t) => {
    const staged = await cluster(t);
    let passed = 0;
    const property = fc.property(requests, async (request) => {
      await send(staged[at], textOf(request, prefix));
      // The engine has read whatever was sent before, when it answers this.
      await ask(staged.socket, 'GET /last');
      const got = staged.seen
        .splice(0)
        .map(lineOf)
        .filter((line) => !line.startsWith('GET /last'));
      const { method, path, framing } = request;
      const isPassed = allows(request) && framing.body !== undefined;
      assert.deepEqual(
        got,
        isPassed ? [...listInspections(request, { at, prefix }), `${method} ${path} ${framing.body}`] : [],
      );
      passed += Number(isPassed);
    });
    await fc.assert(property, RUNS);
    assert.ok(passed >= 10, `only ${passed} requests were allowed`);
  });

for (const { name, at, prefix, allows } of WAYS)
  test(`behind ${name}, requests that are sent without a pause add nothing to what the engine gets`, async (t) => {
    const staged = await cluster(t);
    const allowed = new Set<string>();
    const property = fc.property(fc.array(requests, { minLength: 2, maxLength: 4 }), async (all) => {
      for (const { method, path, framing } of all.filter(allows)) allowed.add(`${method} ${path} ${framing.body}`);
      for (const line of all.filter(allows).flatMap((request) => listInspections(request, { at, prefix })))
        allowed.add(line);
      await send(staged[at], all.map((request) => textOf(request, prefix)).join(''));
      for (const line of staged.seen.splice(0).map(lineOf)) assert.ok(allowed.has(line), line);
    });
    await fc.assert(property, { ...RUNS, numRuns: RUNS.numRuns / 2 });
  });

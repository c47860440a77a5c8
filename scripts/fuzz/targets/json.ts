/** The JSON of requests, and its conversion to specifications. The oracle is `JSON.parse`. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { parseJsonBody } from '../../../engine/http/body.js';
import { parseExactJson } from '../../../engine/http/exact-json.js';
import { rejectServicePorts } from '../../../api/host-ports.js';
import { decodeNetworkSpec, parseNewNetwork } from '../../../model/json/network-spec.js';
import { readNewContainer } from '../../../api/json/new-container.js';
import { withNewerFields } from '../../../api/json/older-clients.js';
import { checkJsonLimits } from '../../../engine/http/json-limits.js';
import { parseServiceUpdate, withStoredExtensions } from '../../../model/json/service-spec.js';
import { parseSigningCa, parseSwarmSpec } from '../../../model/json/swarm.js';
import { rewriteSocketMounts } from '../../../api/socket-mounts.js';
import type { Random } from '../../../lib/random.js';
import { fromApiJson } from '../../../proto/api-json-read.js';
import { toApiJson } from '../../../proto/api-json.js';
import { getCodec } from '../../../proto/messages.js';
import { makeCluster, makeServiceSpec } from '../../../proto/objects.js';
import { anyMessage } from '../../../proto/testing/arbitrary.js';
import { drawn, pick, type Target } from '../inputs.js';
import { unlessRefused } from '../refusals.js';

const MESSAGES = ['ServiceSpec', 'NodeSpec', 'SecretSpec', 'ConfigSpec', 'InitRequest', 'JoinRequest'];
const ANY_MESSAGE = fc.oneof(...['ServiceSpec', ...MESSAGES].map((name) => anyMessage(name).map(toApiJson)));
const ANY_JSON = fc.jsonValue({ maxDepth: 3, stringUnit: 'binary' });
const STORED = makeServiceSpec({ networks_beside: true, task_template: { resources: { swap_bytes: 1 } } });

/** Bodies whose form differs from that of our messages. */
const BODIES: readonly object[] = [
  {
    HostConfig: {
      NetworkMode: 'front',
      PortBindings: { '80/tcp': [{ HostIp: '', HostPort: '8080' }] },
      Binds: ['/var/run/docker.sock:/var/run/docker.sock'],
      Mounts: [{ Type: 'bind', Source: '/run/docker.sock', Target: '/s', ReadOnly: true }],
      Tmpfs: { '/run': '' },
      ReadonlyRootfs: false,
    },
    NetworkingConfig: { EndpointsConfig: { front: {} } },
  },
  {
    Name: 'front',
    Driver: 'overlay',
    Labels: { a: 'b' },
    Options: { encrypted: '' },
    IPAM: { Driver: 'default', Options: {}, Config: [{ Subnet: '10.0.0.0/24', IPRange: '', Gateway: '' }] },
  },
  {
    Orchestration: { TaskHistoryRetentionLimit: 5 },
    Dispatcher: { HeartbeatPeriod: 5e9 },
    Raft: { ElectionTick: 10 },
    CAConfig: { ExternalCAs: [{ URL: 'x', Options: {}, CACert: 'x' }], SigningCACert: 'x', SigningCAKey: 'x' },
  },
  {
    Networks: [{ Target: 'front' }],
    TaskTemplate: { Runtime: 'container', ContainerSpec: { DNSConfig: {} }, Resources: { Limits: { NanoCPUs: 1 } } },
    Mode: { Replicated: { Replicas: 1 } },
    EndpointSpec: { Ports: [{ TargetPort: 80 }] },
  },
];
const ODD_VALUES = [
  ...['null', 'true', '0', '-1', '0.5', '1e300', '1e999', '9223372036854775807', '-9223372036854775808', '""', '"x"'],
  ...['"\\u0000"', '"\\u00005"', '"\\ud800"', '[]', '[null]', '[[]]', '{}', '{"toString":1}', '{"__proto__":"x"}'],
];

const LONG_BYTES = 1_000_000;
const LONG_LIST_EVERY = 300;

/** Writes the value as JSON, with an odd value in about one of `rarity` places, and sometimes a very long list. */
function spoiled(value: unknown, rarity: number, random: Random): string {
  if (random.int(rarity) === 0) return pick(random, ODD_VALUES);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) {
    const items = value.map((one) => spoiled(one, rarity, random)).join();
    const times = items !== '' && random.int(LONG_LIST_EVERY) === 0 ? Math.floor(LONG_BYTES / items.length) : 0;
    return `[${`${items},`.repeat(times)}${items}]`;
  }
  const fields = Object.entries(value).map(([key, one]) => `${JSON.stringify(key)}:${spoiled(one, rarity, random)}`);
  return `{${fields.join()}}`;
}

/** Returns the JSON in one spelling, or undefined if it is invalid. */
function normal(text: string, parse: (text: string) => unknown): string | undefined {
  try {
    return JSON.stringify(parse(text));
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function checkExact(text: string): void {
  const again = (): unknown => JSON.parse(JSON.stringify(parseExactJson(text)));
  const expected = normal(text, JSON.parse);
  assert.equal(normal(text, parseExactJson) === undefined, expected === undefined, 'valid for only one parser');
  assert.equal(normal(text, again), expected);
}

/** What was accepted must arrive at a manager as it was read. */
function checkMessage(name: string, read: () => object): void {
  const messages = getCodec<object, object>(name);
  const message = unlessRefused(['REQUEST_UNFIT', 'BASE64_UNFIT'], read);
  if (!message) return;
  const shown = (one: object): string => JSON.stringify(one).replace(/\\ud[89a-f]\w\w/g, '\ufffd');
  assert.equal(shown(messages.decode(messages.encode(message))), shown(messages.canonical(message)));
}

function checkConversions(body: unknown, api: number): void {
  for (const name of MESSAGES) checkMessage(name, () => fromApiJson(name, body));
  checkMessage('ServiceSpec', () =>
    makeServiceSpec(withStoredExtensions(withNewerFields(parseServiceUpdate(body, STORED, api), STORED, api), STORED)),
  );
  checkMessage('NetworkSpec', () => decodeNetworkSpec(parseNewNetwork(body)));
  checkMessage('ClusterSpec', () => makeCluster({ spec: parseSwarmSpec(body) }).spec);
  unlessRefused(['REQUEST_UNFIT'], () => Object.values(parseSigningCa(body)).map((pem) => Buffer.from(pem)));
}

function checkContainer(input: Buffer): void {
  const body = unlessRefused(['BODY_UNREADABLE', 'REQUEST_UNFIT'], () => readNewContainer(input));
  if (!body?.HostConfig) return;
  rejectServicePorts({ isPublished: () => false }, body.HostConfig.PortBindings ?? {});
  const { HostConfig: host } = body;
  unlessRefused(['INVALID_FIELD'], () => rewriteSocketMounts(host, '/run/swarm/docker.sock'));
  JSON.parse(JSON.stringify(body));
}

export const json: Target = {
  words: [...ODD_VALUES, ...'[]{}",:\\ 09-e', '\\"', '\\u0000', '{},', '{"a":', '"",', '12345678901234567890,'],
  longBytes: LONG_BYTES,
  async sample(random) {
    const make: (() => Promise<unknown>)[] = [
      () => drawn(random, ANY_MESSAGE),
      () => drawn(random, ANY_JSON),
      () => Promise.resolve(pick(random, BODIES)),
    ];
    return Buffer.from(spoiled(await pick(random, make)(), pick(random, [8, 30, 200]), random));
  },
  check(input, random) {
    const text = input.toString();
    const body = unlessRefused(['BODY_UNREADABLE'], () => parseJsonBody(input));
    if (body !== undefined) checkConversions(body, pick(random, [24, 41, 52]));
    checkContainer(input);
    unlessRefused(['BODY_UNREADABLE'], () => {
      checkJsonLimits(text);
      assert.equal(JSON.stringify(body), normal(text, JSON.parse));
      checkExact(text);
    });
  },
};

/**
 * Calls every RPC of the .proto files over real TLS with every identity. Checks which calls are refused, with which
 * error, and that no handler runs for them.
 */
import assert from 'node:assert/strict';
import test from 'node:test';
import { Client, Metadata, type ServiceDefinition, type ServiceError } from '@grpc/grpc-js';
import { SystemClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { SystemRandom } from '../../../lib/random.js';
import * as proto from '../../../proto/load.js';
import { makeNode } from '../../../proto/objects.js';
import { toCallError, connect, type RpcTarget } from '../../../proto/rpc/client.js';
import { endWithError, toCallStatus } from '../../../proto/rpc/handlers.js';
import { LiveIdentity, type Identity } from '../../../proto/rpc/identity.js';
import type { NodeRole } from '../../../proto/types.js';
import { forge, startCa } from '../../testing/ca.js';
import { createRoot } from './issue.js';

const IDENTITIES = ['none', 'foreign', 'expired', 'removed', 'demoted', 'worker', 'reader', 'manager'] as const;
type Who = (typeof IDENTITIES)[number];

/** Results of a call; "heard": its handler ran. */
const ONLY_MANAGERS: Record<Who, string> = {
  none: 'CERTIFICATE_MISSING',
  foreign: 'CERTIFICATE_REFUSED',
  expired: 'CERTIFICATE_REFUSED',
  removed: 'NODE_REMOVED',
  demoted: 'ROLE_REFUSED',
  worker: 'ROLE_REFUSED',
  reader: 'ROLE_REFUSED',
  manager: 'heard',
};
const EXPECTED: Record<string, Record<Who, string>> = {
  Control: ONLY_MANAGERS,
  Filesets: ONLY_MANAGERS,
  Membership: ONLY_MANAGERS,
  Outages: ONLY_MANAGERS,
  Relay: ONLY_MANAGERS,
  Raft: ONLY_MANAGERS,
  TimelineCopies: ONLY_MANAGERS,
  Tunnels: ONLY_MANAGERS,
  UsageCopies: ONLY_MANAGERS,
  Dispatcher: { ...ONLY_MANAGERS, demoted: 'heard', worker: 'heard', reader: 'heard' },
  // Only for the local socket.
  LocalNode: {
    ...ONLY_MANAGERS,
    removed: 'METHOD_REFUSED',
    demoted: 'METHOD_REFUSED',
    worker: 'METHOD_REFUSED',
    reader: 'METHOD_REFUSED',
    manager: 'METHOD_REFUSED',
  },
  // Callers without a certificate get one here. The handlers require a token, or a valid certificate: refusals.test.ts.
  NodeCa: {
    none: 'heard',
    foreign: 'heard',
    expired: 'heard',
    removed: 'NODE_REMOVED',
    demoted: 'heard',
    worker: 'heard',
    reader: 'heard',
    manager: 'heard',
  },
};

/** Every node may call it. Its handler holds a worker to the files of its own tasks. */
const FOR_NODES = /Filesets\/Read$/;
/** The exceptions for a worker that may read. */
const FOR_READERS =
  /Control\/(GetCluster|(Get|List|Stream)(Node|Service|Task|Secret|Config|Network)s?|Watch|(Service|Search)Logs|Timeline)$/;

const services = Object.entries(proto).flatMap(([name, value]): [string, ServiceDefinition][] =>
  typeof value === 'function' && 'service' in value ? [[name, value.service as ServiceDefinition]] : [],
);

test('every service of the .proto files has a row', () => {
  assert.deepEqual(services.map(([name]) => name).sort(), Object.keys(EXPECTED).sort());
});

test('every RPC is refused to every identity that may not call it', async (t) => {
  const clock = new SystemClock();
  const random = new SystemRandom();
  const HOUR = 3_600_000;
  const ca = await startCa(clock);
  t.after(() => ca.server.close({ graceMs: 0 }));
  const heard: string[] = [];
  for (const [, service] of services) {
    ca.server.removeService(service);
    const handlers = Object.entries(service).map(([name, { path, responseStream }]) => {
      const handler = (call: Parameters<typeof endWithError>[0], callback?: (error: unknown) => void): void => {
        heard.push(path);
        const error = swarmError('UNIMPLEMENTED', { addr: 'it', method: name });
        if (responseStream) endWithError(call, error);
        else callback?.(toCallStatus(call, error));
      };
      return [name, handler] as const;
    });
    ca.server.addService(service, Object.fromEntries(handlers));
  }

  const valid = { now: clock.now(), lifetime: HOUR };
  const made = (nodeId: string, role: NodeRole, validity = valid): Promise<Identity> =>
    forge(ca.root, { nodeId, clusterId: ca.cluster.id, role }, validity);
  const foreignRoot = await createRoot('other', clock.now(), random);
  const demoted = await made('demoted', 'manager');
  const certificate = { role: 'manager', certificate: Buffer.from(demoted.certificatePem) } as const;
  await ca.store.update(() => [
    { action: 'create', kind: 'node', object: makeNode({ id: 'w1' }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'w2', spec: { labels: { 'swarm-ts.api': 'read' } } }) },
    { action: 'create', kind: 'node', object: makeNode({ id: 'demoted', certificate }) },
  ]);
  const identities: Record<Exclude<Who, 'none'>, Identity> = {
    foreign: await forge(foreignRoot, { nodeId: 'm1', clusterId: 'other', role: 'manager' }, valid),
    expired: await made('m1', 'manager', { now: clock.now() - 3 * HOUR, lifetime: HOUR }),
    removed: await made('gone', 'manager'),
    demoted,
    worker: await made('w1', 'worker'),
    reader: await made('w2', 'worker'),
    manager: await made('m1', 'manager'),
  };

  const rootPem = ca.root.certificatePem;
  for (const who of IDENTITIES) {
    const target: RpcTarget =
      who === 'none'
        ? { addr: ca.addr, rootPem }
        : { addr: ca.addr, identity: new LiveIdentity({ ...identities[who], clusterId: ca.cluster.id, rootPem }) };
    const client = connect(Client, target);
    for (const [name, service] of services)
      for (const { path } of Object.values(service)) {
        const failure = await new Promise<ServiceError | null>((resolve) => {
          const raw = (bytes: Buffer): Buffer => bytes;
          client.makeUnaryRequest(path, raw, raw, Buffer.alloc(0), new Metadata(), (error) => resolve(error));
        });
        assert.ok(failure, path);
        const { code } = toCallError(client, path, failure);
        const row = EXPECTED[FOR_NODES.test(path) ? 'Dispatcher' : name];
        const expected = who === 'reader' && FOR_READERS.test(path) ? 'heard' : row?.[who];
        assert.equal(heard.pop() === path ? 'heard' : code, expected, `${path} by ${who}`);
      }
    client.close();
  }
});

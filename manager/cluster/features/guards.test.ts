/** Tests the refusals through a manager's services, over gRPC, with a table in which existing options are new. */
import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SystemRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL, LAST_RELEASE } from '../../../lib/version.js';
import { FeatureDetector } from '../../../model/features/features.js';
import { NO_SAMPLES } from '../../../model/health/problem.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import { Control, NodeCa } from '../../../proto/load.js';
import { getServiceMethods } from '../../../proto/messages.js';
import { makeConfig, makeNode } from '../../../proto/objects.js';
import { connect, unary } from '../../../proto/rpc/client.js';
import { FEATURE_LEVEL_HEADER } from '../../../proto/rpc/feature-level.js';
import { LiveIdentity } from '../../../proto/rpc/identity.js';
import { RpcServer } from '../../../proto/rpc/server.js';
import { createTlsDialer } from '../../../proto/rpc/transport.js';
import { createNodeCsr, generateKeys } from '../../../proto/x509.js';
import { createCluster } from '../../access/ca/cluster.js';
import { createNodeCaHandlers } from '../../access/ca/node-ca.js';
import { issueForSelf } from '../../access/ca/sign.js';
import { createClusterApi } from '../../control/api.js';
import { createControlHandlers } from '../../control/grpc.js';
import { LeaderLink } from '../../control/leader-link.js';
import { LogBroker } from '../../monitoring/logs/merged-logs.js';
import { MemoryStore } from '../../store/memory-store.js';
import { createManagerBackup, openBackup } from '../recovery/backup.js';
import { REPLACED_SPECS, createWriteCheck } from './guards.js';

const LAST = LAST_RELEASE.level;
const clock = new SystemClock();
const random = new SystemRandom();
const features = new FeatureDetector([
  { name: 'x-sticky', level: FEATURE_LEVEL, indicators: ['ServiceSpec.sticky'] },
  { name: 'configs', level: FEATURE_LEVEL, indicators: ['Change.config'] },
  { name: '--plan', level: FEATURE_LEVEL, indicators: ['RebalanceRequest.plan_only'] },
]);
const plain = { name: 'web', task_template: { container_spec: { image: 'nginx' } } };
const sticky = { ...plain, sticky: true };

const unused = (): never => assert.fail('not used');
const node = (id: string, role: 'manager' | 'worker', feature_level: number, state: 'ready' | 'down' = 'ready') => ({
  id,
  spec: { role },
  description: { hostname: `host-${id}`, feature_level },
  status: { state },
});

async function managerAt(t: TestContext, feature_level: number, others: readonly NodeInput[] = []) {
  const cluster = { ...(await createCluster({ spec: {}, now: clock.now(), random })), feature_level };
  const identity = new LiveIdentity(await issueForSelf({ cluster, nodeId: 'a', now: clock.now(), random }));
  const store = new MemoryStore({ clock, check: createWriteCheck(features) });
  let commit = 0;
  store.attach({ propose: (data) => Promise.resolve(store.apply(++commit, data)) });
  await store.update(() => [{ action: 'create', kind: 'cluster', object: cluster }]);
  for (const each of [node('a', 'manager', FEATURE_LEVEL), ...others])
    await store.update(() => [{ action: 'create', kind: 'node', object: makeNode(each) }]);
  const barrier = (): Promise<void> => Promise.resolve();
  const parts = { store, clock, random, log: silentLog, identity, barrier };
  const dialer = createTlsDialer(identity, clock);
  const api = createClusterApi({
    dialer,
    leaderLink: new LeaderLink(dialer),
    ...parts,
    features,
    leaderAddr: () => undefined,
    samples: NO_SAMPLES,
    group: {
      status: () => ({ id: 'a', role: 'leader', leader: 'a', commit, membership: { members: ['a'] } }),
      readBarrier: barrier,
    },
    registry: { distribution: unused },
    logs: new LogBroker({ store, clock, logReader: { read: unused }, callNode: unused }),
    dial: unused,
    timeline: unused,
    getUsage: unused,
    callNode: unused,
    uploads: { listMissing: unused, receive: unused, preload: unused, load: unused },
    auditEvents: { publishAuditEvent: unused, onAuditEvent: unused, recordImageLoad: unused },
    filesets: unused,
    networkDiagnostics: { verifyNetworks: unused, testPaths: unused, findListeners: unused },
  });
  const server = new RpcServer(parts);
  server.addService(Control.service, createControlHandlers(api));
  server.addService(NodeCa.service, createNodeCaHandlers(parts));
  const target = { addr: await server.listenTls('127.0.0.1:0', identity), identity };
  const [control, ca] = [connect(Control, target), connect(NodeCa, target)];
  t.after(() => {
    for (const client of [control, ca]) client.close();
    return server.close({ graceMs: 0 });
  });
  /** Returns a client that states this level, or none. */
  const connectAt = (level: number | undefined) => {
    const client = connect(
      class extends Control {
        constructor(...[address, credentials, options]: ConstructorParameters<typeof Control>) {
          super(address, credentials, {
            ...options,
            callInvocationTransformer: (call) => {
              if (level !== undefined) call.metadata.set(FEATURE_LEVEL_HEADER, String(level));
              return call;
            },
          });
        }
      },
      target,
    );
    t.after(() => client.close());
    return client;
  };
  return { store, cluster, control, ca, connectAt };
}

test('levels: options, kinds and requests above the level are refused by name, with the managers to upgrade', async (t) => {
  const others = [node('b', 'manager', LAST), node('c', 'manager', FEATURE_LEVEL, 'down'), node('w', 'worker', LAST)];
  const { control, store } = await managerAt(t, LAST, others);
  await assert.rejects(unary(control, 'CreateService', { spec: sticky }), {
    code: 'FEATURE_UNAVAILABLE',
    message: `cannot use x-sticky: that needs feature level ${FEATURE_LEVEL}, and the swarm has level ${LAST}. Upgrade swarm-ts on these managers: host-b. Bring back or remove these managers, which are down: host-c`,
  });
  const version = (await unary(control, 'CreateService', { spec: plain })).version?.index ?? 0;
  await assert.rejects(unary(control, 'UpdateService', { ref: 'web', version, spec: sticky }), /cannot use x-sticky/);
  await assert.rejects(unary(control, 'Preview', { specs: [plain, sticky] }), /cannot use x-sticky/);
  await assert.rejects(unary(control, 'Rebalance', { plan_only: true }), /cannot use --plan/);
  const spec = { name: 'conf', data: Buffer.from('x') };
  await assert.rejects(unary(control, 'CreateConfig', { spec }), /cannot use configs/);
  const byLoop = store.update(() => [{ action: 'create', kind: 'config', object: makeConfig({ id: 'c1', spec }) }]);
  await assert.rejects(byLoop, /cannot use configs/);
  assert.equal(store.view.configs.size, 0);
});

test('levels: a caller of the last release cannot strip an option, and one that knows it can remove it', async (t) => {
  const { control, store, connectAt } = await managerAt(t, FEATURE_LEVEL);
  const stored = () => must(store.view.services.byName('web'), 'web');
  const request = () => ({ ref: 'web', version: stored().version.index, spec: { ...plain, labels: { a: 'b' } } });
  const old = connectAt(LAST);
  const asOldCaller = (rollback = false) => unary(old, 'UpdateService', { ...request(), rollback });
  await unary(control, 'CreateService', { spec: sticky });
  await assert.rejects(asOldCaller(), { code: 'CALLER_TOO_OLD', message: /^service web uses x-sticky, / });
  assert.equal(stored().spec.sticky, true);
  await unary(control, 'UpdateService', request());
  assert.equal(stored().spec.sticky, false);
  await asOldCaller();
  await asOldCaller(true);
  assert.equal(stored().spec.sticky, true);
});

test('levels: a node that is older than the last release is refused, and so is one that states no level', async (t) => {
  const { connectAt } = await managerAt(t, FEATURE_LEVEL);
  const listAt = (level: number | undefined) => unary(connectAt(level), 'ListServices', {});
  const refusal = { code: 'METHOD_REFUSED', message: /^swarmd on this host is older .* "swarm restart-daemon"/ };
  await assert.rejects(listAt(LAST - 1), refusal);
  await assert.rejects(listAt(undefined), refusal);
  await listAt(LAST);
});

test('levels: every method that updates an object says which specification it replaces', () => {
  const updates = Object.keys(getServiceMethods('Control')).filter((method) => method.startsWith('Update'));
  assert.deepEqual(
    updates.filter((method) => !REPLACED_SPECS[method]),
    [],
  );
});

test('levels: a node below the level cannot be promoted or join as a manager, but may be a worker', async (t) => {
  const level = FEATURE_LEVEL + 1;
  const { control, ca, cluster, store } = await managerAt(t, level, [
    node('v', 'worker', level),
    node('w', 'worker', LAST),
  ]);
  const promote = (ref: string) =>
    unary(control, 'UpdateNode', {
      ref,
      version: store.view.nodes.get(ref)?.version.index ?? 0,
      spec: { role: 'manager' },
    });
  await assert.rejects(promote('w'), { code: 'MANAGER_TOO_OLD', message: /^node host-w cannot become a manager/ });
  await promote('v');
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  const join = (token: string) => unary(ca, 'IssueNodeCertificate', { token, csr });
  await assert.rejects(join(cluster.root_ca.manager_join_token), { code: 'MANAGER_TOO_OLD' });
  assert.equal(store.view.nodes.size, 3);
  await join(cluster.root_ca.worker_join_token);
});

test('levels: a backup above the level of this version is refused', async (t) => {
  const { store } = await managerAt(t, FEATURE_LEVEL + 1);
  await assert.rejects(
    openBackup(Buffer.concat(await createManagerBackup(store, 'a', clock)), { path: 'file', clock }),
    {
      code: 'STATE_TOO_NEW',
    },
  );
});

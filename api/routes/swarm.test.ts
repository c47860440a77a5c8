import assert from 'node:assert/strict';
import test, { type TestContext } from 'node:test';
import { must } from '../../lib/assert.js';
import { swarmError } from '../../lib/errors.js';
import type { JoinRequest } from '../../proto/gen/swarm/v1/JoinRequest.js';
import type { UpdateClusterRequest } from '../../proto/gen/swarm/v1/UpdateClusterRequest.js';
import { makeCluster } from '../../proto/objects.js';
import type { HostApi } from '../host.js';
import { ask, stage } from '../testing/api.js';

test('join swarm: if several managers are named, those that do not answer are skipped', async (t) => {
  const asked: string[] = [];
  const join: HostApi['join'] = ({ remote_addr: addr }: JoinRequest) => {
    asked.push(addr);
    if (addr === 'm3:2377') return Promise.reject(swarmError('TOKEN_INVALID', {}));
    if (addr === 'm2:2377') return Promise.resolve({ node_id: 'n1' });
    return Promise.reject(swarmError('UNREACHABLE', { addr, detail: 'no answer' }));
  };
  const { socket } = await stage(t, { join });
  const joined = async (...RemoteAddrs: string[]) => {
    asked.length = 0;
    const body = JSON.stringify({ RemoteAddrs, JoinToken: 'SWMTKN-1-x' });
    const { status } = await ask(socket, 'POST /swarm/join', { body, headers: { 'Content-Type': 'application/json' } });
    return [status, ...asked];
  };
  assert.deepEqual(await joined('m1:2377', 'm2:2377', 'm3:2377'), [200, 'm1:2377', 'm2:2377']);
  assert.deepEqual(await joined('m3:2377', 'm2:2377'), [403, 'm3:2377'], 'a refusal is an answer');
  assert.deepEqual(await joined('m1:2377', 'm4:2377'), [503, 'm1:2377', 'm4:2377']);
});

test('init swarm: a host that is in no swarm has nothing to rebuild, and creates a new one', async (t) => {
  const forced: boolean[] = [];
  const init: HostApi['init'] = ({ force_new_cluster: force }) => {
    forced.push(force);
    return Promise.resolve({ node_id: 'n1' });
  };
  for (const state of ['inactive', 'active'] as const) {
    const { socket } = await stage(t, { status: { state }, init });
    const body = JSON.stringify({ ListenAddr: '0.0.0.0:2377', ForceNewCluster: true });
    const { status } = await ask(socket, 'POST /swarm/init', { body, headers: { 'Content-Type': 'application/json' } });
    assert.equal(status, 200);
  }
  assert.deepEqual(forced, [false, true]);
});

test('init swarm: a swarm that is rebuilt keeps its settings, except those that the client names', async (t) => {
  const stored = makeCluster({ version: { index: 7 }, spec: { heartbeat_period: 3e9, labels: { a: 'b' } } });
  const changed: unknown[] = [];
  const updateCluster = ({ version, spec }: UpdateClusterRequest) => {
    changed.push([version, spec?.heartbeat_period, spec?.labels, spec?.encryption_config?.auto_lock_managers]);
    return Promise.resolve(stored);
  };
  const cluster = { getCluster: () => Promise.resolve(stored), updateCluster };
  const { socket } = await stage(t, { cluster, init: () => Promise.resolve({ node_id: 'n1' }) });
  // what the docker command sends, without and with --autolock
  const Spec = { Labels: null, Orchestration: {}, Raft: { ElectionTick: 0 }, Dispatcher: {}, CAConfig: {} };
  for (const AutoLockManagers of [false, true]) {
    const EncryptionConfig = { AutoLockManagers };
    const body = JSON.stringify({ ForceNewCluster: true, AutoLockManagers, Spec: { ...Spec, EncryptionConfig } });
    const { status, text } = await ask(socket, 'POST /swarm/init', {
      body,
      headers: { 'Content-Type': 'application/json' },
    });
    assert.equal(status, 200, text);
  }
  assert.deepEqual(changed, [[7, 3e9, { a: 'b' }, true]]);
});

const pem = (text: string): string => `-----BEGIN CERTIFICATE-----\n${text}\n-----END CERTIFICATE-----\n`;

/** Returns the request that managers receive when a client sends the settings back with this `CAConfig`. */
async function updated(t: TestContext, CAConfig?: object): Promise<UpdateClusterRequest> {
  const external = { url: 'https://ca/', options: { a: 'b' }, ca_cert: Buffer.from(pem('b2xk')) };
  const root_ca = { certificate: Buffer.from(pem('b2xk')) };
  const stored = makeCluster({ spec: { force_rotate: 1, external_cas: [external] }, root_ca });
  let request: UpdateClusterRequest | undefined;
  const updateCluster = (sent: UpdateClusterRequest) => {
    request = sent;
    return Promise.resolve(stored);
  };
  const { socket } = await stage(t, { cluster: { getCluster: () => Promise.resolve(stored), updateCluster } });
  const body = JSON.stringify({ CAConfig });
  const headers = { 'Content-Type': 'application/json' };
  const { status, text } = await ask(socket, 'POST /swarm/update?version=1', { body, headers });
  assert.equal(status, 200, text);
  return must(request, 'a request');
}

test('update swarm: the external CAs are those in the client’s `CAConfig`, and none if it names none', async (t) => {
  const after = async (CAConfig?: object) =>
    (await updated(t, CAConfig)).spec?.external_cas.map(({ url, options, ca_cert }) => [
      url,
      options,
      ca_cert.toString(),
    ]);
  const old = ['https://ca/', { a: 'b' }, pem('b2xk')];
  assert.deepEqual(await after(), [old], 'nothing was said of them');
  assert.deepEqual(await after({ ForceRotate: 1 }), []);
  const ExternalCAs = [{ Protocol: 'cfssl', URL: 'https://ca/', Options: { a: 'b' }, CACert: pem('b2xk') }];
  assert.deepEqual(await after({ ForceRotate: 1, ExternalCAs }), [old]);
  assert.deepEqual(
    await after({ ForceRotate: 1, ExternalCAs: [{ Protocol: 'cfssl', URL: 'https://new/', CACert: '' }] }),
    [['https://new/', {}, pem('b2xk')]],
    'without a root it signs by the present one',
  );
});

test('update swarm: a root that a client sends starts a rotation, unless it is the present one', async (t) => {
  const rotate = async (CAConfig: object) => {
    const { rotate_root: root } = await updated(t, CAConfig);
    return root && [root.certificate.toString(), root.key.toString()];
  };
  const [SigningCACert, SigningCAKey] = [pem('bmV3'), 'key'];
  assert.deepEqual(await rotate({ ForceRotate: 1, SigningCACert, SigningCAKey }), [SigningCACert, SigningCAKey]);
  assert.deepEqual(await rotate({ ForceRotate: 2 }), ['', '']);
  assert.equal(await rotate({ ForceRotate: 1 }), null);
  assert.equal(await rotate({ ForceRotate: 1, SigningCACert: pem('b2xk').trim(), SigningCAKey }), null);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { inspect } from 'node:util';
import { SimClock } from '../../../lib/clock.js';
import type { ClusterSpecInput } from '../../../proto/gen/swarm/v1/ClusterSpec.js';
import { deriveClusterEntries } from '../../monitoring/timeline/derive/cluster.js';
import { callAs, twoStacks } from '../../testing/roles.js';
import { siteFiles } from '../../testing/site-pem.js';
import { localStore } from '../../testing/store.js';

const KEY = 'c2VjcmV0LWtleQ';

async function start() {
  const { store, api, asAdmin } = await twoStacks();
  const stored = () => store.view.cluster()!;
  return {
    api,
    stored,
    set: (spec: ClusterSpecInput) => asAdmin('updateCluster', { version: stored().version.index, spec }),
  };
}

test('route settings: the key of an external account is never shown, and outlasts other updates', async () => {
  const { api, stored, set } = await start();
  const old = stored();
  const answer = await set({ acme: { eab_id: 'me', eab_key: KEY }, proxy: { image: 'haproxy:3' } });
  const told = deriveClusterEntries(
    { action: 'update', kind: 'cluster', old, object: stored() },
    { events: [], view: localStore(new SimClock()).view },
  );
  const read = await api.getCluster({}, callAs('admin'));
  for (const shown of [answer, told, read].map((value) => inspect(value, { depth: null }))) {
    assert.match(shown, /haproxy:3/);
    assert.ok(!shown.includes(KEY));
  }
  await set(read.spec);
  await set({ labels: { by: 'docker' } });
  assert.deepEqual([stored().spec.acme?.eab_key, stored().spec.proxy?.image], [KEY, 'haproxy:3']);
  await assert.rejects(set({ acme: { eab_id: 'another' } }), { message: /an id and a key/ });
  await set({ acme: {}, proxy: {} });
  assert.deepEqual([stored().spec.acme, stored().spec.proxy], [null, null]);
});

test('route settings: wrong values are refused, without quoting secret ones', async () => {
  const { set } = await start();
  const { chain, key } = await siteFiles(['ca.example'], 0);
  const cases: [ClusterSpecInput, RegExp][] = [
    [{ proxy: { image: 'two words' } }, /two words/],
    [{ proxy: { trusted_networks: ['10.0.0.0/8\nacl'] } }, /proxy-trusted/],
    [{ acme: { directory: 'http://ca.example' } }, /https:\/\//],
    [{ acme: { directory: `https://me:${KEY}@ca.example` } }, /without a user/],
    [{ acme: { ca_certificate: 'hello' } }, /as PEM/],
    [{ acme: { ca_certificate: chain + key } }, /private key/],
    [{ acme: { email: 'a@example.com,b@example.com' } }, /one address/],
    [{ acme: { eab_id: 'me', eab_key: `key: ${KEY}` } }, /base64url/],
  ];
  for (const [spec, expected] of cases)
    await assert.rejects(set(spec), ({ message }: Error) => expected.test(message) && !message.includes(KEY));
  await set({ acme: { ca_certificate: chain }, proxy: { trusted_networks: ['2001:db8::/32'] } });
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeCluster } from '../../../proto/objects.js';
import { createNodeCsr, generateKeys } from '../../../proto/x509.js';
import { storeWith } from '../../testing/store.js';
import { issueApiCertificate } from './api-certificates.js';

test('certificates for the Docker API: a request that is refused revokes nothing', async () => {
  const clock = new SimClock();
  const object = makeCluster({ id: 'c1', feature_level: FEATURE_LEVEL });
  const store = await storeWith(clock, [{ action: 'create', kind: 'cluster', object }]);
  const options = { store, clock, random: new SeededRandom(1), log: silentLog };
  const csr = Buffer.from(await createNodeCsr(await generateKeys()));
  const request = { name: 'laptop', csr, days: 365, hosts: [], revoke: true };
  const { root } = await issueApiCertificate(options, { ...request, revoke: false });
  const refused = [
    { code: 'INVALID_FIELD', wrong: { name: 'my laptop' } },
    { code: 'INVALID_FIELD', wrong: { days: 0 } },
    { code: 'LIMIT_REACHED', wrong: { hosts: Array.from({ length: limits.api_hosts_max + 1 }, () => 'host') } },
    { code: 'CSR_INVALID', wrong: { csr: Buffer.from('a key') } },
  ];
  for (const { code, wrong } of refused) {
    await assert.rejects(issueApiCertificate(options, { ...request, ...wrong }), { code });
    assert.deepEqual(store.view.cluster()?.api_ca?.certificate, root);
  }
  assert.notDeepEqual((await issueApiCertificate(options, request)).root, root);
});

import assert from 'node:assert/strict';
import { once } from 'node:events';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { limits } from '../../../lib/limits.js';
import { silentLog } from '../../../lib/log.js';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { makeCluster, makeService } from '../../../proto/objects.js';
import { storeWith } from '../../testing/store.js';
import { resolveImage } from './digests.js';
import { RegistryLookup } from './lookup.js';

const [OLD, NEW] = [`sha256:${'1'.repeat(64)}`, `sha256:${'2'.repeat(64)}`];
const platforms = [{ os: 'linux', architecture: 'amd64' }];

/** A service runs nginx with the old digest. */
async function setUp() {
  const clock = new SimClock();
  const pulled_images = [{ name: `docker.io/library/nginx@${OLD}`, platforms }];
  const store = await storeWith(clock, [
    { action: 'create', kind: 'cluster', object: makeCluster({ id: 'c', feature_level: FEATURE_LEVEL }) },
    { action: 'create', kind: 'service', object: makeService({ id: 's', spec: { name: 'web' }, pulled_images }) },
  ]);
  const hub = { digest: OLD, pulls: 0, peeks: 0, isDirect: true, isSilent: false };
  const registry = new RegistryLookup({
    store,
    clock,
    engine: {
      getSettings: () =>
        Promise.resolve({ reachesHubDirectly: hub.isDirect, usesProxy: false, insecureRegistries: [] }),
      distribution: () => {
        hub.pulls++;
        return Promise.resolve({ digest: hub.digest, platforms });
      },
    },
    peekDigest: async (_, signal) => {
      hub.peeks++;
      return hub.isSilent ? void (await once(signal, 'abort')) : hub.digest;
    },
  });
  const resolve = async (dry_run: boolean) => {
    const request = { image: 'nginx:1', registry_auth: '', services: [], dry_run };
    const found = await resolveImage({ registry, log: silentLog }, store.view, request);
    return [found.image, found.platforms, hub.pulls];
  };
  return { clock, hub, resolve };
}

test('lookup: of all plans and deploys, only the first deploy of a new image counts as a pull', async () => {
  const { hub, resolve } = await setUp();
  for (const isPlan of [true, false]) assert.deepEqual(await resolve(isPlan), [`nginx:1@${OLD}`, platforms, 0]);
  hub.digest = NEW;
  assert.deepEqual(await resolve(true), [`nginx:1@${NEW}`, [], 0]);
  for (const isPlan of [false, false, true]) assert.deepEqual(await resolve(isPlan), [`nginx:1@${NEW}`, platforms, 1]);
});

test("lookup: an engine's mirror is not bypassed, and a Docker Hub that is silent delays only one deploy", async () => {
  const { clock, hub, resolve } = await setUp();
  hub.isDirect = false;
  await resolve(false);
  Object.assign(hub, { isDirect: true, isSilent: true });
  await Promise.all([resolve(false), clock.advance(0).then(() => clock.advance(limits.hub_lookup_ms))]);
  await resolve(false);
  assert.deepEqual([hub.peeks, hub.pulls], [1, 3]);
});

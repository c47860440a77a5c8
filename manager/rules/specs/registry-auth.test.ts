import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import type { UpdateServiceRequest } from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { resolveImage, type ImageRegistry } from '../../services/images/digests.js';
import { ServiceApi } from '../../services/requests/services.js';
import { storeWith } from '../../testing/store.js';

const login = (more: object = {}): string =>
  Buffer.from(JSON.stringify({ username: 'u', password: 'hunter2', ...more })).toString('base64url');
const specOf = (image: string, registry_auth = '') =>
  makeServiceSpec({
    name: 'web',
    task_template: { container_spec: { image, pull_options: registry_auth === '' ? null : { registry_auth } } },
  });

/** Creates a service with a login. */
async function setUp(image: string, auth: string) {
  const clock = new SimClock();
  const store = await storeWith(clock, []);
  const services = new ServiceApi({ store, random: new SeededRandom(1), clock });
  await services.create({ spec: specOf(image, auth) });
  /** Resolves to the login that is stored afterwards. */
  const update = async (image: string, more: Partial<UpdateServiceRequest> = {}): Promise<string> => {
    const version = services.get('web').version.index;
    const usual = { rollback: false, registry_auth_from: 'spec', note_reapplied: false } as const;
    await services.update({ ref: 'web', version, spec: specOf(image), ...usual, ...more });
    return store.view.services.byName('web')?.spec.task_template.container_spec.pull_options?.registry_auth ?? '';
  };
  /** Resolves to the login that the registry receives. */
  const lookUp = async (image: string): Promise<string> => {
    let sent = '';
    const registry: ImageRegistry = {
      distribution: (_, auth) => {
        sent = auth;
        return Promise.resolve({ digest: `sha256:${'a'.repeat(64)}`, platforms: [] });
      },
    };
    await resolveImage({ registry, log: silentLog }, store.view, {
      image,
      registry_auth: '',
      services: ['web'],
      dry_run: false,
    });
    return sent;
  };
  return { services, update, lookUp };
}

test('login: an update to another registry does not keep it, and a rollback restores it', async () => {
  for (const auth of [login(), login({ serveraddress: 'a.test' })]) {
    for (const other of ['b.test/app', 'a.test:5000/app', 'a.test.b.test/app', 'b.test/a.test/app', 'app']) {
      const { update, lookUp } = await setUp('a.test/app', auth);
      assert.deepEqual([await lookUp(other), await update(other), await lookUp(other)], ['', '', ''], other);
      assert.equal(await update('', { rollback: true }), auth);
    }
  }
});

test('login: that of the previous specification is also only for its own registry', async () => {
  const auth = login();
  for (const [image, expected] of Object.entries({ 'a.test/app:2': auth, 'b.test/app:2': '' })) {
    const { update } = await setUp('a.test/app', auth);
    await update('b.test/app');
    assert.equal(await update(image, { registry_auth_from: 'previous_spec' }), expected);
  }
});

test('login: all spellings of a registry keep it', async () => {
  const hub = ['team/app', 'app', 'docker.io/team/app', 'index.docker.io/team/app', 'registry-1.docker.io/team/app'];
  const own = ['a.test/app', 'A.Test/app', 'a.test:443/other'];
  for (const [serveraddress, images] of [
    ['https://index.docker.io/v1/', hub],
    ['docker.io', hub],
    ['', hub],
    ['https://A.test:443/v2/', own],
    ['', own],
  ] as const) {
    const auth = login({ serveraddress });
    const { update, lookUp } = await setUp(images[0] ?? '', auth);
    for (const image of images) assert.deepEqual([await lookUp(image), await update(image)], [auth, auth], image);
  }
});

test('login: one that is stored with an image of another registry goes only to the registry that it names', async () => {
  for (const field of ['serveraddress', 'ServerAddress']) {
    const auth = login({ [field]: 'a.test' });
    const { services, update, lookUp } = await setUp('b.test/app', auth);
    assert.deepEqual([await lookUp('b.test/app'), await lookUp('a.test/app')], ['', auth]);
    const { version } = services.get('web');
    await update('b.test/app');
    assert.deepEqual(services.get('web').version, version, 'the same specification is no change');
    assert.equal(await update('a.test/app'), auth);
  }
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { makeStackFollow } from '../../../proto/follow-objects.js';
import { makeService } from '../../../proto/objects.js';
import { localStore, storeWith } from '../../testing/store.js';
import { resolveImage, type ImageRegistry } from './digests.js';

const DIGEST = `sha256:${'a'.repeat(64)}`;
const answering: ImageRegistry = {
  distribution: () =>
    Promise.resolve({
      digest: DIGEST,
      platforms: [
        { os: 'linux', architecture: 'amd64' },
        { os: 'linux', architecture: 'arm' },
      ],
    }),
};
const resolve = (image: string, registry = answering) =>
  resolveImage({ registry, log: silentLog }, localStore(new SimClock()).view, {
    image,
    registry_auth: '',
    services: [],
    dry_run: false,
  });

test('an image is pinned to the present digest of its tag, in short form', async () => {
  for (const [image, pinned] of [
    ['nginx', `nginx:latest@${DIGEST}`],
    ['docker.io/library/nginx:1', `nginx:1@${DIGEST}`],
    ['index.docker.io/team/app', `team/app:latest@${DIGEST}`],
    ['registry:5000/app', `registry:5000/app:latest@${DIGEST}`],
    [`app@${DIGEST}`, `app@${DIGEST}`],
  ] as const) {
    const answer = await resolve(image);
    assert.deepEqual([answer.image, answer.warning], [pinned, '']);
    assert.deepEqual(answer.platforms, [
      { os: 'linux', architecture: 'amd64' },
      { os: 'linux', architecture: '' },
    ]);
  }
});

test("a registry without an answer causes a warning in Docker's wording, with the reason; other errors are thrown", async () => {
  const silent: ImageRegistry = {
    distribution: (image) => Promise.reject(swarmError('IMAGE_NOT_FOUND', { image, detail: 'no route' })),
  };
  const { image, platforms, warning, reason } = await resolve('nginx', silent);
  assert.deepEqual([image, platforms], ['nginx', []]);
  const words =
    'image nginx could not be accessed on a registry to record\nits digest. Each node will access nginx independently,\npossibly leading to different nodes running different\nversions of the image.\n';
  assert.equal(reason, 'No such image: nginx: no route');
  assert.equal(warning, `${words}(${reason})`);
  await assert.rejects(resolve('nginx', { distribution: () => Promise.reject(new TypeError('a slip')) }), TypeError);
});

test('an invalid image reference is refused', async () => {
  await assert.rejects(resolve('Nginx'), { message: 'ContainerSpec: "Nginx" is not a valid repository/tag' });
  await assert.rejects(resolve(''), { message: 'ContainerSpec: image reference must be provided' });
});

test('without given credentials, those of a service are used, but only for the same registry', async () => {
  const container_spec = { image: 'reg:5000/app:1', pull_options: { registry_auth: 'stored' } };
  const object = makeService({ id: 's1', spec: { name: 'web', task_template: { container_spec } } });
  const task_template = { container_spec: { image: 'swarm.internal/shop/app:1' } };
  const built = makeService({ id: 's2', spec: { name: 'shop_app', labels: { [STACK_LABEL]: 'shop' }, task_template } });
  const follow = makeStackFollow({ id: 'shop', credentials: { registry_logins: { 'reg:5000': 'of the branch' } } });
  const { view } = await storeWith(new SimClock(), [
    { action: 'create', kind: 'service', object },
    { action: 'create', kind: 'service', object: built },
    { action: 'create', kind: 'stack_follow', object: follow },
  ]);
  const asked: string[] = [];
  const registry: ImageRegistry = {
    distribution: (_, auth) => {
      asked.push(auth);
      return Promise.resolve({ digest: DIGEST, platforms: [] });
    },
  };
  const ask = (image: string, registry_auth = '', services = ['new', 'web']) =>
    resolveImage({ registry, log: silentLog }, view, { image, registry_auth, services, dry_run: false });
  await ask('reg:5000/other:2');
  await ask('reg:5000/app:2', 'given');
  await ask('elsewhere:5000/app:1');
  await ask('reg:5000/app:2', '', []);
  await ask('reg:5000/base:1', '', ['shop_app']);
  await ask('elsewhere:5000/base:1', '', ['shop_app']);
  assert.deepEqual(asked, ['stored', 'given', '', '', 'of the branch', '']);
});

import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { SimClock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { silentLog } from '../../../lib/log.js';
import { SeededRandom } from '../../../lib/random.js';
import { getImageDigest } from '../../../model/image/reference.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { createQuestion, type Question } from '../../../model/questions/question.js';
import type { ContainerSpecInput } from '../../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import { makeStackBackup } from '../../../proto/stack-backup-objects.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { createUpdateStatus } from '../../rules/specs/service-changes.js';
import { storeWith } from '../../testing/store.js';
import { writeStackRecord } from '../backup-sets/record.js';
import { ServiceApi } from '../requests/services.js';
import { AutoUpdater } from './auto-update.js';

const HOUR = 3_600_000;
const pinned = (version: number, tag = 'web:1'): string => `${tag}@sha256:${String(version).repeat(64)}`;

function withLogin(spec: ServiceSpec, password: string): ServiceSpec {
  const pull_options = { registry_auth: Buffer.from(JSON.stringify({ password })).toString('base64url') };
  const container_spec = { ...spec.task_template.container_spec, pull_options };
  return { ...spec, task_template: { ...spec.task_template, container_spec } };
}

/** Creates services that check for updates each day at 04:00. The time is 03:30. */
async function setUp(...names: string[]) {
  const clock = new SimClock();
  await clock.advance(Date.parse('2026-12-22T03:30:00Z') - clock.now());
  const random = new SeededRandom(1);
  const store = await storeWith(clock, []);
  const services = new ServiceApi({ store, random, clock });
  /** The version that the tags refer to. 0: the registry does not answer. */
  const registry = { version: 1, asked: 0, peeked: 0, isHub: false, refusal: '', onAsk: () => Promise.resolve() };
  const digest = (): string => getImageDigest(pinned(registry.version));
  const peekDigest = () => {
    registry.peeked++;
    return Promise.resolve(registry.isHub ? digest() : undefined);
  };
  const distribution = async (image: string) => {
    registry.asked++;
    await registry.onAsk();
    if (registry.version === 0) throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'no route' });
    if (registry.refusal !== '') throw swarmError('IMAGE_NOT_FOUND', { image, detail: registry.refusal });
    return {
      digest: digest(),
      platforms: [{ os: 'linux', architecture: 'arm64' }],
    };
  };
  const onFatal = (error: unknown): void => {
    throw error;
  };
  const questions: Question[] = [];
  const previewQuestions = () => Promise.resolve(questions);
  const loop = () =>
    new AutoUpdater({
      store,
      clock,
      random,
      log: silentLog,
      onFatal,
      registry: { distribution },
      peekDigest,
      previewQuestions,
    });
  const spec = (name: string, image = pinned(1)) =>
    makeServiceSpec({ name, auto_update: '0 4 * * *', task_template: { container_spec: { image } } });
  for (const name of names) await services.create({ spec: spec(name) });
  const service = (name: string) => must(store.view.services.byName(name), name);
  const image = (name: string) => service(name).spec.task_template.container_spec.image;
  const put = (name: string, change: Partial<Service>) =>
    store.update(() => [{ action: 'update', kind: 'service', object: { ...service(name), ...change } }]);
  const finish = (name: string) =>
    put(name, { update_status: { ...must(service(name).update_status, 'its update'), state: 'completed' } });
  const updater = loop();
  updater.start();
  await clock.advance(0);
  return { clock, store, services, spec, registry, service, image, put, finish, updater, loop, questions };
}

test('auto-update: a service gets the newer image of its tag at the scheduled time, and only then', async () => {
  const { clock, registry, service, image, updater } = await setUp('web');
  registry.version = 2;
  await clock.advance(HOUR / 2 - 1);
  assert.deepEqual([image('web'), registry.asked], [pinned(1), 0]);
  await clock.advance(1);
  assert.equal(image('web'), pinned(2));
  const { spec, previous_spec, update_status, auto_update_status } = service('web');
  assert.equal(previous_spec?.task_template.container_spec.image, pinned(1), 'a rollback returns to it');
  assert.equal(update_status?.state, 'updating');
  assert.deepEqual(spec.task_template.placement?.platforms, [{ os: 'linux', architecture: 'arm64' }]);
  assert.deepEqual(auto_update_status, {
    schedule: '0 4 * * *',
    settled: '2026-12-22T04:00:00.000Z',
    image: pinned(2),
    problem: '',
    retry_at: '',
  });
  await updater.stop();
});

test('auto-update: without a newer image, nothing is updated', async () => {
  const { clock, registry, service, updater } = await setUp('web');
  const { spec_version } = service('web');
  await clock.advance(25 * HOUR);
  assert.deepEqual(
    [registry.asked, service('web').spec_version, service('web').update_status],
    [2, spec_version, null],
  );
  await updater.stop();
});

test('auto-update: an image that was rolled back is not retried, but the next one is', async () => {
  const { clock, services, registry, service, image, finish, updater } = await setUp('web');
  registry.version = 2;
  await clock.advance(HOUR);
  await finish('web');
  await services.update({
    ...{ ref: 'web', version: service('web').version.index, rollback: true },
    ...{ spec: null, registry_auth_from: 'spec', note_reapplied: false },
  });
  await finish('web');
  await clock.advance(24 * HOUR);
  assert.equal(image('web'), pinned(1));
  assert.match(
    service('web').auto_update_status?.problem ?? '',
    /rolled back.* "swarm service update --image \S+ web"$/,
  );
  registry.version = 3;
  await clock.advance(24 * HOUR);
  assert.deepEqual([image('web'), service('web').auto_update_status?.problem], [pinned(3), '']);
  await updater.stop();
});

test('auto-update: an image that a restore has replaced is skipped, but the next one is not', async () => {
  const { clock, store, registry, service, image, put, updater } = await setUp('web');
  await put('web', { spec: { ...service('web').spec, labels: { [STACK_LABEL]: 'shop' } } });
  const object = makeStackBackup({ id: 'shop', reverted_images: { web: pinned(2) } });
  await store.update(() => [writeStackRecord(store.view, object)]);
  registry.version = 2;
  await clock.advance(HOUR);
  assert.equal(image('web'), pinned(1));
  registry.version = 3;
  await clock.advance(24 * HOUR);
  assert.equal(image('web'), pinned(3));
  await updater.stop();
});

test('auto-update: an image that a user has rolled back does not return the next night', async () => {
  const { clock, services, registry, service, image, finish, updater } = await setUp('web');
  registry.version = 2;
  const { spec } = service('web');
  const container_spec = { ...spec.task_template.container_spec, image: pinned(2) };
  const common = { ref: 'web', registry_auth_from: 'spec', note_reapplied: false } as const;
  const newer = { ...spec, task_template: { ...spec.task_template, container_spec } };
  await services.update({ ...common, version: service('web').version.index, rollback: false, spec: newer });
  await services.update({ ...common, version: service('web').version.index, rollback: true, spec: null });
  await finish('web');
  await clock.advance(HOUR);
  assert.equal(image('web'), pinned(1));
  assert.match(service('web').auto_update_status?.problem ?? '', /rolled back/);
  await updater.stop();
});

test('auto-update: a registry that does not answer is asked again with growing pauses, also by a new leader', async () => {
  const { clock, registry, service, image, updater, loop } = await setUp('web');
  const asked: string[] = [];
  registry.onAsk = () => Promise.resolve(void asked.push(new Date(clock.now()).toISOString().slice(11, 16)));
  registry.version = 0;
  await clock.advance(HOUR / 2);
  const { problem, retry_at } = service('web').auto_update_status ?? {};
  assert.match(problem ?? '', /no route/);
  assert.equal(retry_at, '2026-12-22T04:01:00.000Z');
  await updater.stop();
  const next = loop();
  next.start();
  await clock.advance(HOUR / 2);
  registry.version = 2;
  await clock.advance(HOUR / 4);
  assert.deepEqual(asked, ['04:00', '04:01', '04:02', '04:04', '04:08', '04:16', '04:26', '04:36']);
  assert.deepEqual([image('web'), service('web').auto_update_status?.problem], [pinned(2), '']);
  await next.stop();
});

test('auto-update: a registry that has not answered for an hour is asked again at the next scheduled time', async () => {
  const { clock, registry, service, image, updater } = await setUp('web');
  registry.version = 0;
  await clock.advance(3 * HOUR);
  const { problem, retry_at } = service('web').auto_update_status ?? {};
  assert.match(problem ?? '', /no route/);
  assert.deepEqual([registry.asked, retry_at], [10, '']);
  registry.version = 2;
  await clock.advance(21 * HOUR);
  assert.equal(image('web'), pinned(1));
  await clock.advance(HOUR);
  assert.deepEqual([image('web'), service('web').auto_update_status?.problem], [pinned(2), '']);
  await updater.stop();
});

test('auto-update: a service that waits for its registry does not delay others, and is still updated in time after them', async () => {
  const { clock, services, spec, registry, service, image, updater } = await setUp('a');
  for (const name of ['b', 'c']) await services.create({ spec: spec(name, pinned(1, 'db:1')) });
  registry.onAsk = () => Promise.resolve(void (registry.version = registry.asked === 1 ? 0 : 2));
  await clock.advance(HOUR / 2);
  assert.deepEqual([image('a'), image('b')], [pinned(1), pinned(2, 'db:1')]);
  await clock.advance(3 * HOUR);
  assert.deepEqual([image('a'), image('c')], [pinned(1), pinned(2, 'db:1')]);
  const { problem, retry_at } = service('a').auto_update_status ?? {};
  assert.match(problem ?? '', /no route/);
  assert.equal(retry_at, '');
  await updater.stop();
});

test('auto-update: services are updated one after another', async () => {
  const { clock, services, registry, service, image, finish, updater } = await setUp('a', 'b', 'c');
  const newer = () => ['a', 'b', 'c'].filter((name) => service(name) && image(name) === pinned(2));
  registry.version = 2;
  await clock.advance(HOUR);
  assert.deepEqual(newer(), ['a']);
  await finish('a');
  await clock.advance(0);
  assert.deepEqual(newer(), ['a', 'b']);
  await clock.advance(HOUR);
  await finish('b');
  await clock.advance(0);
  assert.deepEqual(newer(), ['a', 'b'], 'the time that users have chosen is over');
  assert.match(service('c').auto_update_status?.problem ?? '', /within an hour/);
  await services.remove({ ref: 'a' });
  await clock.advance(24 * HOUR);
  assert.equal(image('c'), pinned(2));
  await updater.stop();
});

test('auto-update: an update that never ends does not delay the others forever', async () => {
  const { clock, registry, image, updater } = await setUp('a', 'b');
  registry.version = 2;
  await clock.advance(HOUR);
  assert.deepEqual([image('a'), image('b')], [pinned(2), pinned(1)]);
  await clock.advance(HOUR);
  assert.equal(image('b'), pinned(2));
  await updater.stop();
});

test('auto-update: after a clock was a year ahead for a while and is corrected, updates continue', async () => {
  const { clock, registry, image, updater } = await setUp('web');
  clock.adjust(365 * 24 * HOUR);
  await clock.advance(HOUR);
  clock.adjust(-365 * 24 * HOUR);
  registry.version = 2;
  await clock.advance(24 * HOUR);
  assert.equal(image('web'), pinned(2));
  await updater.stop();
});

test('auto-update: a new leader continues, and does not check the registry twice', async () => {
  const { clock, registry, image, finish, updater, loop } = await setUp('a', 'b');
  registry.version = 2;
  await clock.advance(HOUR / 2);
  await updater.stop();
  await finish('a');
  const next = loop();
  next.start();
  await clock.advance(0);
  assert.deepEqual([image('a'), image('b'), registry.asked], [pinned(2), pinned(2), 2]);
  await next.stop();
});

test('auto-update: a manager that stops does not wait for a registry', async () => {
  const { clock, registry, service, updater } = await setUp('web');
  registry.onAsk = () => new Promise(() => undefined);
  await clock.advance(HOUR);
  assert.equal(registry.asked, 1);
  await updater.stop();
  assert.equal(service('web').auto_update_status?.settled, '2026-12-22T03:30:00.000Z', 'the next leader looks');
});

test("auto-update: a user's change during the request to the registry is kept", async () => {
  const { clock, put, registry, service, image, updater } = await setUp('web');
  registry.version = 2;
  const mine = { ...service('web').spec, labels: { mine: '' }, auto_update: '' };
  registry.onAsk = () => put('web', { spec: mine });
  await clock.advance(HOUR);
  assert.deepEqual([image('web'), service('web').spec.labels], [pinned(1), { mine: '' }]);
  await updater.stop();
});

test('auto-update: a job with a schedule gets the image for its next run', async () => {
  const { clock, services, registry, spec, service, image, put, updater } = await setUp();
  await services.create({ spec: { ...spec('job'), mode: { replicated_job: {} }, schedule: '@weekly' } });
  registry.version = 2;
  await put('job', { versions_before_runs: [1] });
  const { job_status } = service('job');
  await clock.advance(HOUR);
  assert.equal(image('job'), pinned(2));
  assert.deepEqual([service('job').job_status, service('job').update_status], [job_status, null]);
  assert.deepEqual(service('job').versions_before_runs, [], 'who has read it before would take the image back');
  await updater.stop();
});

test('auto-update: settings that could never work, or would cause harm, are refused', async () => {
  const { services, spec, updater } = await setUp();
  const refused = (change: ServiceSpecInput, message: RegExp) =>
    assert.rejects(services.create({ spec: { ...spec('web'), ...change } }), { message });
  const container = (container_spec: ContainerSpecInput) => ({ task_template: { container_spec } });
  await refused({ auto_update: '4 am' }, /write five fields/);
  await refused(container({ image: pinned(1, 'host:5000/web') }), /needs an image with a tag.* --auto-update '' web/);
  await refused(container({ image: 'web', never_pull: true }), /needs a registry/);
  await refused({ mode: { global_job: {} } }, /give the job a schedule/);
  assert.ok(await services.create({ spec: { ...spec('web'), ...container({ image: 'host:5000/web' }) } }));
  await updater.stop();
});

test('auto-update: the registry is asked once for each tag and login, however many services have them', async () => {
  const { clock, services, spec, registry, updater } = await setUp('a', 'b');
  await services.create({ spec: spec('spelled', pinned(1, 'docker.io/library/web:1')) });
  await services.create({ spec: spec('other-tag', pinned(1, 'web:2')) });
  await services.create({ spec: withLogin(spec('other-login'), 'x') });
  await clock.advance(HOUR);
  assert.equal(registry.asked, 3);
  await clock.advance(24 * HOUR);
  assert.equal(registry.asked, 6);
  await updater.stop();
});

test('auto-update: services share their retries too', async () => {
  const { clock, registry, updater } = await setUp('a', 'b', 'c');
  registry.version = 0;
  await clock.advance(3 * HOUR);
  assert.equal(registry.asked, 10);
  await updater.stop();
});

test('auto-update: on Docker Hub, only a new image costs a request that counts', async () => {
  const { clock, registry, image, finish, updater } = await setUp('a', 'b');
  registry.isHub = true;
  await clock.advance(25 * HOUR);
  assert.deepEqual([registry.peeked, registry.asked], [2, 0]);
  registry.version = 2;
  await clock.advance(23.5 * HOUR);
  await finish('a');
  await clock.advance(0);
  assert.deepEqual([image('a'), image('b'), registry.peeked, registry.asked], [pinned(2), pinned(2), 3, 1]);
  await updater.stop();
});

test('auto-update: a registry that has had too many requests is asked less and less often, for any image', async () => {
  const { clock, services, spec, registry, service, image, updater } = await setUp();
  for (const name of ['web', 'db'])
    await services.create({ spec: { ...spec(name, pinned(1, `${name}:1`)), auto_update: '*/10 * * * *' } });
  const asked: string[] = [];
  registry.onAsk = () => Promise.resolve(void asked.push(new Date(clock.now()).toISOString().slice(11, 16)));
  registry.refusal = 'toomanyrequests: You have reached your pull rate limit.';
  await clock.advance(20 * HOUR);
  assert.deepEqual(asked, ['03:40', '04:40', '06:40', '10:40', '16:40', '22:40']);
  assert.match(service('db').auto_update_status?.problem ?? '', /too many requests.* before 2026-12-23T04:40/);
  Object.assign(registry, { refusal: '', version: 2 });
  await clock.advance(6 * HOUR);
  assert.deepEqual([image('web'), image('db')], [pinned(2), pinned(2, 'db:1')]);
  await updater.stop();
});

test('auto-update: a login that is refused is shown with the remedy, until the user gives a new one', async () => {
  const { clock, services, spec, registry, service, image, updater } = await setUp();
  const web = spec('web', pinned(1, 'ecr.example/web:1'));
  await services.create({ spec: withLogin(web, 'old') });
  registry.refusal = 'denied: Your authorization token has expired. Reauthenticate and try again.';
  await clock.advance(3 * HOUR);
  assert.match(
    service('web').auto_update_status?.problem ?? '',
    /may have expired\. Use "docker login ecr\.example", and then "swarm service update --with-registry-auth web"/,
  );
  assert.equal(registry.asked, 1, 'the same login would be refused again');
  await services.update({
    ...{ ref: 'web', version: service('web').version.index, rollback: false },
    ...{ spec: withLogin(web, 'new'), registry_auth_from: 'spec', note_reapplied: false },
  });
  assert.equal(service('web').auto_update_status?.problem, '');
  Object.assign(registry, { refusal: '', version: 2 });
  await clock.advance(24 * HOUR);
  assert.equal(image('web'), pinned(2, 'ecr.example/web:1'));
  await updater.stop();
});

test('auto-update: a stopped service skips its runs, and its unfinished update holds up no other', async () => {
  const { clock, store, registry, service, image, put, updater } = await setUp('web', 'api');
  await put('web', {
    stopped: true,
    update_status: createUpdateStatus({ view: store.view, now: clock.now() }, 'updating', ''),
  });
  registry.version = 2;
  await clock.advance(HOUR / 2);
  assert.deepEqual([image('web'), image('api')], [pinned(1), pinned(2)]);
  await put('web', { stopped: false, update_status: null });
  await clock.advance(2 * HOUR);
  assert.deepEqual([image('web'), service('web').auto_update_status?.problem], [pinned(1), '']);
  await updater.stop();
});

test('auto-update: an update that raises a question waits, until its cause is gone', async () => {
  const { clock, registry, service, image, updater, questions } = await setUp('db');
  registry.version = 2;
  questions.push(createQuestion('INCOMPATIBLE_DATA', ['db'], 'db: PostgreSQL 18 cannot read the data of 17'));
  await clock.advance(HOUR);
  assert.equal(image('db'), pinned(1));
  assert.match(service('db').auto_update_status?.problem ?? '', /"swarm service update --image web:1 db".*cannot read/);
  questions.length = 0;
  await clock.advance(24 * HOUR);
  assert.deepEqual([image('db'), service('db').auto_update_status?.problem], [pinned(2), '']);
  await updater.stop();
});

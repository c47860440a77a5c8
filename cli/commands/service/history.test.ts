/** The commands against the managers' own code for services. */
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { silentLog } from '../../../lib/log.js';
import { HistoryWorld, image, replicas } from '../../../manager/testing/history.js';
import type { GetRequest } from '../../../proto/gen/swarm/v1/GetRequest.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { UpdateServiceRequest } from '../../../proto/gen/swarm/v1/UpdateServiceRequest.js';
import { Control } from '../../../proto/load.js';
import { unary } from '../../../proto/rpc/handlers.js';
import { RpcServer } from '../../../proto/rpc/server.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { withListStreams } from '../../testing/list-streams.js';

async function setUp(t: TestContext, spec: ServiceSpecInput = {}) {
  const w = await HistoryWorld.with(t, spec);
  const fake = await FakeSwarm.start();
  const server = new RpcServer({ clock: new SystemClock(), log: silentLog });
  const { api, store } = w;
  server.addService(
    Control.service,
    withListStreams({
      GetService: unary(({ ref }: GetRequest) => api.get(ref)),
      UpdateService: unary((request: UpdateServiceRequest, { author }) => api.update(request, author)),
      ListServiceRevisions: unary(({ ref }: GetRequest) => ({ revisions: api.listRevisions(ref) })),
      ListServices: unary(() => ({ services: [...api.list({ filters: {} })] })),
      ListTasks: unary(() => ({ tasks: [...store.view.tasks.values()] })),
      ListNetworks: unary(() => ({ networks: [] })),
    }),
  );
  const path = join(fake.dir, 'own.sock');
  await server.listenUnix(path);
  t.after(() => server.close({ graceMs: 0 }).then(() => fake.stop()));
  const swarm = (words: string, env = {}) =>
    fake.swarm(['service', ...words.split(' ')], { clock: w.clock, env: { SWARM_HOST: `unix://${path}`, ...env } });
  return { w, swarm };
}

const withEnv = (value: string) => ({ task_template: { container_spec: { image: 'v1', env: [`V=${value}`] } } });

test('history lists each version with its author, cause, outcome and changes', async (t) => {
  const { w, swarm } = await setUp(t, withEnv('1'));
  await w.live(withEnv('2'), replicas(3), image('bad3'));
  await swarm('rollback -d --to 1 web', { SWARM_AUTHOR: 'ci run 7\n' });
  assert.deepEqual((await swarm('history web')).out.split('\n'), [
    'REVISION   CREATED                  AUTHOR     CAUSE           OUTCOME   IMAGE     CHANGES',
    '1          About a minute ago       ann        create          good      v1        ',
    '2          About a minute ago       bob        update          good      v1        environment.V: 1 -> 2',
    '3          20 seconds ago           bob        update          failed    bad3      image, environment.V: 2 -> unset',
    '4          Less than a second ago   ci run 7   rollback to 1   untried   v1        image, environment.V: unset -> 1',
    '',
  ]);
  await swarm('rollback -d --to 2 web', { SUDO_USER: 'eve' });
  const { out } = await swarm('history --format {{.Revision}}:{{.Author}} web');
  assert.equal(out.split('\n').at(-2), `5:eve@${hostname()}`);
});

test('history says that a good version has crashed since, but not to scripts', async (t) => {
  const { w, swarm } = await setUp(t);
  w.fails = () => true;
  for (const task of w.wanted(w.web.id)) await w.report(task, 'failed');
  await w.run(30);
  assert.match((await swarm('history web')).out, / good, then crashed /);
  assert.equal((await swarm('history --format {{.Outcome}} web')).out, 'good\n');
});

test('history cuts long changes, unless it is told not to', async (t) => {
  const { w, swarm } = await setUp(t);
  await w.change(withEnv(`${'x'.repeat(80)}end`));
  assert.match((await swarm('history web')).out, /xx…\n$/);
  assert.match((await swarm('history --no-trunc web')).out, /xxend\n$/);
});

test('rollback says what it undoes, and names the revision to use if that was only a scaling', async (t) => {
  const { w, swarm } = await setUp(t, withEnv('1'));
  await w.live(withEnv('2'), replicas(0), replicas(1));
  assert.deepEqual(await swarm('rollback -d web'), {
    code: 0,
    out: 'web\n',
    err:
      'Rolling back web:\n  deploy.replicas: 1 -> 0\n' +
      'This only undoes a scaling. "swarm service scale web=1" brings that back.\n' +
      'To return to the version before, use "swarm service rollback --to 1 web".\n',
  });
  const back = await swarm('rollback -d --to 1 web');
  assert.deepEqual(back, { code: 0, out: 'web\n', err: 'Rolling back web:\n  environment.V: 2 -> 1\n' });
  assert.match((await swarm('rollback --to 1 web')).err, /already has the version of revision 1/);
  assert.deepEqual(await swarm('rollback -d -q web'), { code: 0, out: 'web\n', err: '' });
});

test('rollback says that a new login stays, and that a job runs again', async (t) => {
  const { w, swarm } = await setUp(t, { mode: { replicated_job: {} } });
  await w.live(image('v2'), image('v2', 'login'));
  assert.match((await swarm('rollback -d web')).err, /^The last change of web made no new version.*\n.*--to 1 web/);
  assert.match((await swarm('rollback -d --to 1 web')).err, /image: v2 -> v1\nThe job runs again\.\n$/);
});

test('rollback refuses a revision that is no number, or is not kept', async (t) => {
  const { swarm } = await setUp(t);
  for (const value of ['0', '-1', 'last', '1.5', ''])
    assert.match((await swarm(`rollback web --to ${value}`)).err, /--to.*a number that "swarm service history" lists/);
  assert.match((await swarm('rollback --to 7 web')).err, /service web has no revision 7/);
});

test('ls shows the image that runs while an update waits, and gives scripts that of the specification', async (t) => {
  const { w, swarm } = await setUp(t);
  await w.live({ ...image('v2'), depends_on: [{ service: 'migrate', condition: 'completed', required: true }] });
  const { out, err } = await swarm('ls');
  assert.match(out, / web +replicated +1\/1 +v1 /);
  assert.equal(err, 'web: update waits for service migrate to be created.\nweb still runs v1, not v2.\n');
  assert.deepEqual(await swarm('ls --format {{.Image}}'), { code: 0, out: 'v2\n', err: '' });
});

// Tier: promises
/**
 * Puts a marker into every hidden field, lets tasks fail in each way, and looks for the marker in all that `view` may
 * ask. No program or engine repeats its settings here: what they print is not hidden.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { serveWebhook } from '../manager/routes/dns/testing/webhook.js';
import { ResticContainer } from '../agent/backups/restic-container.js';
import { admitTask } from '../agent/engine/admission.js';
import { generateId } from '../lib/id.js';
import { SeededRandom } from '../lib/random.js';
import { STACK_LABEL } from '../model/labels.js';
import type { ServiceSpecInput } from '../proto/gen/swarm/v1/ServiceSpec.js';
import type { TaskSpecInput } from '../proto/gen/swarm/v1/TaskSpec.js';
import { Control, LocalNode } from '../proto/load.js';
import { connect } from '../proto/rpc/client.js';
import type { ServiceSpec } from '../proto/types.js';
import { backendOn, tabsOn } from '../web/server/testing/page.js';
import { managerForHolders } from './testing/holders.js';
import { unary, until, type Host } from './testing/hosts.js';
import { allMarkers, marked, TO_MARK } from './testing/marked-specs.js';
import { asText, controlAnswers, dockerAnswers, pageAnswers, type Answers } from './testing/view-answers.js';

const SEED = Number(process.env['SWARM_SEED'] ?? 1);
const random = new SeededRandom(SEED);
/** It is hexadecimal, so that a digest can begin with it. */
const MARKER = Buffer.from(generateId(random)).toString('hex').slice(0, 24);
const WRONG_GUESS = generateId(random);
const STACK = 'bank';
const LABELS = { [STACK_LABEL]: STACK, pin: MARKER };

/** A way in which a task fails. `says`: what `view` must learn of it. */
interface Way extends TaskSpecInput {
  says: RegExp;
  volumes?: ServiceSpecInput['volumes'];
}

const ONCE = [TO_MARK];
const volume = (name: string) => ({
  mounts: [{ type: 'volume', source: `${STACK}_${name}`, target: '/data' } as const],
});

const waysToFail = (port: number): Record<string, Way> => ({
  exits: { says: /non-zero exit/, container_spec: { image: 'exits' } },
  unstartable: { says: /starting container failed/, container_spec: { image: 'unstartable' } },
  imageless: { says: /manifest unknown/, container_spec: { image: 'missing' } },
  unhealthy: { says: /unhealthy/, container_spec: { healthcheck: { test: ['CMD', TO_MARK] } } },
  killed: { says: /memory/ },
  unplaced: { says: /no suitable node/, placement: { constraints: ['node.role==worker'] } },
  refused: { says: /annotation/, container_spec: { annotations: { pin: TO_MARK } } },
  template: { says: /expanding env/, container_spec: { env: [`A=${MARKER}{{len 1}}`] } },
  config: { says: /expanding config/ },
  options: { says: /has driver local/, container_spec: volume('other') },
  path: { says: /GET .*on port/, ready: { path: TO_MARK, port, start_period: 1e9 } },
  command: { says: /its command cannot run/, ready: { command: ONCE } },
  files: {
    says: /files/,
    container_spec: { project_mounts: [{ path: './conf', target: '/conf', digest: MARKER.padEnd(64, '0') }] },
  },
  backup: {
    says: /restic/,
    container_spec: volume('data'),
    volumes: [{ source: `${STACK}_data`, backup: { target: 'nas', method: 'dump', dump: ONCE, load: ONCE } }],
  },
  query: {
    says: /non-zero exit/,
    container_spec: { ...volume('rows'), image: 'exits' },
    volumes: [
      { source: `${STACK}_rows`, backup: { target: 'nas', method: 'postgres', service: 'other', test_query: TO_MARK } },
    ],
  },
});

function prepare(host: Host): void {
  const { engine } = host;
  Object.assign(engine, { addr: `unix://${join(host.dir, 'engine.sock')}` }); // it refuses commands
  engine.images.set('app', {});
  engine.images.set('exits', { exitsAfter: { ms: 0, code: 1 } });
  engine.images.set('unstartable', { startError: 'no such program' });
  const local = { Driver: 'local', Labels: LABELS, Mountpoint: '/nonexistent' };
  const other = { ...local, Name: `${STACK}_other`, Options: { pin: MARKER } };
  const data = { ...local, Name: `${STACK}_data`, Options: null };
  host.engineAnswers = {
    [WRONG_GUESS]: { Volumes: [] },
    [`/volumes/${other.Name}`]: other,
    [`/volumes/${data.Name}`]: data,
    '/volumes': { Volumes: [other, data] },
  };
}

/** Returns the port of a program that knows no path, and says so as many frameworks do. It takes alerts. */
async function notFound(t: TestContext): Promise<number> {
  const server = createServer(({ method, url }, response) =>
    response.writeHead(method === 'GET' ? 404 : 200).end(`no route for ${url}`),
  );
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Creates the objects beside the services. Returns the reference to a config that no task can expand. */
async function createOthers(t: TestContext, { control }: Host, port: number) {
  const payload = { name: `${STACK}_file`, labels: LABELS, data: Buffer.from(`${MARKER}{{secret "${MARKER}"}}`) };
  await unary(control, 'CreateSecret', { spec: payload });
  const config = await unary(control, 'CreateConfig', { spec: { ...payload, templating: { name: 'golang' } } });
  await unary(control, 'CreateNetwork', { spec: { name: `${STACK}_net`, labels: LABELS } });
  await unary(control, 'AddAlertChannel', { name: 'chat', kind: 'webhook', url: `http://127.0.0.1:${port}/${MARKER}` });
  await unary(control, 'AddDnsZone', { spec: { name: 'example.com', access: (await serveWebhook(t, MARKER)).access } });
  // Only restic could test the target.
  t.mock.method(ResticContainer, 'use', () => Promise.resolve({ warnings: [] }), { times: 1 });
  await unary(control, 'CreateBackupTarget', {
    spec: { name: 'nas', address: '/nas', credentials: { password: MARKER } },
  });
  return { config_id: config.id, config_name: payload.name, file: { name: '/file' } };
}

function specFor(name: string, { says: _, volumes = [], ...template }: Way, marker: string): ServiceSpec {
  const task_template = {
    networks: [{ target: 'host' }],
    restart_policy: { condition: 'none' },
    ...template,
    container_spec: { image: 'app', ...template.container_spec },
  };
  // A marker must not make the task fail in another way.
  const fits = ({ task_template: { container_spec, ready } }: ServiceSpec): boolean => {
    admitTask(container_spec, { allowed: [], apiVersion: name === 'refused' ? '1.99' : '1.41', engineVersion: '' });
    return !ready || 'ready' in template;
  };
  const base = { name: `${STACK}_${name}`, labels: { [STACK_LABEL]: STACK }, task_template, volumes };
  return marked(base, marker, random, fits);
}

const leaksIn = (answers: Answers): string[] =>
  [...answers].flatMap(([call, texts]) => {
    const found = texts.join().match(new RegExp(`.{0,40}${MARKER}[\\w.]*`, 'g')) ?? [];
    return [...new Set(found)].slice(0, 3).map((text) => `${call}: ${text}`);
  });

test(`hidden: no answer to view has a marker (seed ${SEED})`, async (t) => {
  const { host, control, grant, ask, relay } = await managerForHolders(t, prepare);
  const port = await notFound(t);
  const ways = waysToFail(port);
  Object.assign(ways['config'] ?? {}, { container_spec: { configs: [await createOthers(t, host, port)] } });
  const specs = Object.entries(ways).map(([name, way]) => specFor(name, way, MARKER));
  const textOf = (marker: string): string => (marker.endsWith('.digest') ? `${MARKER}00` : `${marker}?`);
  const unused = allMarkers(MARKER).filter((marker) => !asText(specs).includes(textOf(marker)));
  assert.deepEqual(unused, [], 'each hidden field needs a way to fail in which it is valid');

  const tls = await grant('vera', 'view');
  const asView = await relay(tls, 'view');
  const [viewer, local] = [connect(Control, asView), connect(LocalNode, asView)];
  t.after(() => [viewer, local].forEach((client) => client.close()));
  const tab = await tabsOn(t, backendOn(t, host))('view');
  const picture = tab.call('picture', {});

  const whenRunning = async (name: string, act: (containerId: string) => unknown): Promise<void> => {
    const find = () =>
      host.engine.containers.find((one) => one.config.name.startsWith(`${STACK}_${name}.`) && one.state === 'running');
    await until(`${name} runs`, () => Promise.resolve(find() !== undefined));
    await act(find()?.id ?? '');
  };
  await unary(control, 'DeployStack', { stack: STACK, id: 'first', services: specs.map((spec) => ({ spec })) });
  await whenRunning('unhealthy', (id) => host.engine.setHealth(id, 'unhealthy'));
  await whenRunning('killed', (id) => host.engine.exit(id, 137, { oomKilled: true }));
  await whenRunning('backup', () =>
    until('a backup begins', () => unary(control, 'BackupVolume', { ref: `${STACK}_data` }).then(Boolean)),
  );
  for (const [name, { says }] of Object.entries(ways))
    await until(`${name} fails`, async () => {
      const own = (await unary(viewer, 'ListTasks', {})).tasks.filter((one) => one.service_name === `${STACK}_${name}`);
      const history = name === 'backup' ? (await unary(viewer, 'GetVolume', { ref: `${STACK}_data` })).history : [];
      assert.match(asText([own.map(({ status }) => status), history]), says);
      return true;
    });

  // Each hidden value changes, and the update fails too.
  const changed = specFor('exits', ways['exits'] ?? assert.fail(), `${MARKER}.changed`);
  const { version } = await unary(control, 'GetService', { ref: changed.name });
  await unary(control, 'UpdateService', { ref: changed.name, version: version?.index ?? 0, spec: changed });
  await until(
    'the update pauses',
    async () => (await unary(control, 'GetService', { ref: changed.name })).update_status?.state === 'paused',
  );

  const [{ node_id }, { tasks }] = [await host.status(), await unary(control, 'ListTasks', {})];
  const others = ['file', 'net', 'data', 'other'].map((name) => `${STACK}_${name}`);
  const subjects = {
    stack: STACK,
    now: host.clock.now(),
    services: specs.map(({ name }) => name),
    tasks: tasks.map(({ id }) => id),
    others: ['example.com', node_id, 'chat', ...others],
  };
  const answers = new Map([
    ...(await controlAnswers(viewer, local, subjects)),
    ...(await dockerAnswers((line) => ask(tls, line), subjects)),
    ...(await pageAnswers(tab, subjects)),
    ['page: the changes of the picture', [asText(picture.items)]],
  ]);
  assert.deepEqual(leaksIn(answers), []);

  for (const list of ['services', 'tasks', 'secrets', 'configs', 'networks', 'volumes']) {
    const value = /^(services|tasks)$/.test(list) ? specs[0]?.labels['pin'] : MARKER;
    const guessing = async (guess = ''): Promise<string> =>
      (await ask(tls, `GET /${list}?filters=${encodeURIComponent(JSON.stringify({ label: [`pin=${guess}`] }))}`)).text;
    assert.equal(await guessing(value), await guessing(WRONG_GUESS), `a filter of ${list} confirms a guess`);
  }
});

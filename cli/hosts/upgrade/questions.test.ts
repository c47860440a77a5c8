import assert from 'node:assert/strict';
import test from 'node:test';
import { SAFE_DEFAULTS_LEVEL } from '../../../model/features/levels.js';
import { BRIDGE_FILTER_MISSING } from '../../../model/node/faults.js';
import type { ClusterSpecInput } from '../../../proto/gen/swarm/v1/ClusterSpec.js';
import type { NodeInput } from '../../../proto/gen/swarm/v1/Node.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeCluster, makeNode, makeService, makeTask, makeVolume } from '../../../proto/objects.js';
import type { Node } from '../../../proto/types.js';
import { findUpgradeQuestions, type UpgradeFacts } from './questions.js';

const createNode = (id: string, { description, ...fields }: NodeInput = {}): Node =>
  makeNode({
    id,
    status: { state: 'ready' },
    description: { hostname: id, encryption: { state: 'ready' }, ...description },
    ...fields,
  });
const [h1, h2] = [createNode('h1'), createNode('h2')];

/** Returns a service with a running task on each of these nodes. */
function run(spec: ServiceSpecInput, ...nodeIds: string[]): Pick<UpgradeFacts, 'services' | 'tasks'> {
  const service = makeService({ id: 's', spec: { mode: { replicated: { replicas: nodeIds.length } }, ...spec } });
  const tasks = nodeIds.map((node_id, at) =>
    makeTask({
      ...{ id: `t${at}`, slot: at + 1, node_id, service_id: service.id, service_name: service.spec.name },
      ...{ spec: service.spec.task_template, desired_state: 'running', status: { state: 'running' } },
    }),
  );
  return { services: [service], tasks };
}

/** Returns a line for each question. By default, the swarm is a new one of the last release. */
function ask(facts: Partial<UpgradeFacts>, spec: ClusterSpecInput = {}): string {
  const cluster = makeCluster({
    feature_level: SAFE_DEFAULTS_LEVEL - 1,
    spec: { network_encryption: 'on', on_loss: 'wait', defaults: '0.24', ...spec },
  });
  const none = { services: [], tasks: [], volumes: [], listeners: [], anonymousVolumes: [], testedPlainPairs: [] };
  return findUpgradeQuestions({ cluster, nodes: [h1, h2], ...none, ...facts })
    .map(({ code, objects, text }) => `${code}=${objects.join()}: ${text}`)
    .join('\n');
}

const createDatabase = (image: string, target: string, options = {}): ServiceSpecInput => {
  const volume_options = { driver_config: { name: 'local', options } };
  const mounts = [{ type: 'volume', source: 'data', target, volume_options }] as const;
  return { name: 'db', task_template: { container_spec: { image, mounts: [...mounts] } } };
};
const POSTGRES = createDatabase('postgres:15', '/var/lib/postgresql/data');
const WEB: ServiceSpecInput = { name: 'web', task_template: { networks: [{ target: 'net' }] } };

test('upgrade questions: a swarm with nothing affected gets none, whatever its defaults', () => {
  for (const spec of [POSTGRES, WEB]) assert.equal(ask(run(spec, 'h1'), { defaults: '0.16', on_loss: 'inherit' }), '');
});

test('upgrade questions: nodes that only have a plain path are named, with the port or the package', () => {
  const blocked = createNode('h2', { description: { encryption: { state: 'ready', plain_peers: ['h1'] } } });
  assert.match(ask({ nodes: [h1, blocked] }), /^LOST_PATH=h1,h2: .*h1 and h2 would lose .*Open UDP port 4790/);
  assert.match(ask({ testedPlainPairs: [[h2, h1]] }), /^LOST_PATH=h1,h2: .*h1 and h2 would lose/);
  const encryption = { state: 'unable', problem: 'install wireguard-tools' } as const;
  const unable = createNode('h2', { description: { encryption: { ...encryption, plain_peers: ['h1'] } } });
  assert.match(ask({ nodes: [h1, unable] }), /^LOST_PATH=h2: .*cannot encrypt: install wireguard-tools. Or keep/);
  assert.match(ask({}, { network_encryption: 'unset' }), /^LOST_PATH=h1,h2: .*"swarm update --encryption on"/);
  assert.equal(ask({ nodes: [h1, unable] }, { network_encryption: 'off' }), '');
  assert.equal(ask({ nodes: [unable] }, { network_encryption: 'unset' }), '');
});

test('upgrade questions: a node without br_netfilter is named if its tasks have relied on older defaults', () => {
  const faults = [{ code: BRIDGE_FILTER_MISSING, advice: 'To fix it: modprobe' }];
  const nodes = [h1, createNode('h2', { description: { faults } })];
  assert.match(ask({ nodes, ...run(WEB, 'h2') }, { defaults: '' }), /^BRIDGE_FILTER=h2: .* of web, .*modprobe$/);
  assert.equal(ask({ nodes, ...run(WEB, 'h1') }, { defaults: '' }), '');
  assert.equal(ask({ nodes, ...run(WEB, 'h2') }, { defaults: '0.22' }), '');
});

test('upgrade questions: two servers on one directory are named, also caches and with x-shared', () => {
  const shared = { ...POSTGRES, volumes: [{ source: 'data', shared_by_tasks: true }] };
  for (const spec of [shared, createDatabase('redis:7', '/data')]) {
    assert.match(ask(run(spec, 'h1', 'h1')), /^SECOND_SERVER=db: .*would wait.*swarm service scale/);
    assert.equal(ask(run(spec, 'h1', 'h2')), '');
  }
});

test('upgrade questions: a task that would begin to wait for its data is named', () => {
  const volumes = [makeVolume({ id: 'data', node_id: 'h2', services: ['db'], in_use: true, has_data: true })];
  const facts = { ...run(POSTGRES, 'h1'), volumes };
  const nodes = [h1, createNode('h2', { status: { state: 'down' } })];
  assert.match(ask({ ...facts, nodes }, { on_loss: 'inherit' }), /^DATA_WAIT=db: .*data, whose node h2 is down/);
  assert.equal(ask({ ...facts, nodes }, { on_loss: 'empty' }), '');
  assert.equal(ask(facts, { on_loss: 'inherit' }), '');

  const nfs = { type: 'nfs', o: 'addr=10.0.0.9', device: ':/db' };
  const onNfs = { ...run(createDatabase('postgres:15', '/var/lib/postgresql/data', nfs), 'h2'), nodes };
  assert.match(ask(onNfs, { defaults: '0.22' }), /^DATA_WAIT=db: .*on node h2, which is down.*swarm node rm/);
  assert.equal(ask(onNfs), '');
});

test('upgrade questions: a service on the port of an SSH server is named, also while only workers are left', () => {
  const ports = [{ protocol: 'tcp', published_port: 2222, target_port: 22, publish_mode: 'ingress' }] as const;
  const git = run({ name: 'git', endpoint_spec: { ports: [...ports] } }, 'h1');
  const listen = (program: string) => ({ ...git, listeners: [{ port: 'tcp/2222', program, hostname: 'h2' }] });
  const cluster = makeCluster({ feature_level: SAFE_DEFAULTS_LEVEL });
  assert.match(
    ask({ ...listen('sshd'), cluster }),
    /^SSH_PORT=git: .* on h2, where port 2222\/tcp is in use by sshd.*$/,
  );
  assert.equal(ask(listen('nginx')), '');
});

test('upgrade questions: only a swarm that is old enough for unlisted certificates is asked about them', () => {
  const askWith = (defaults: string): string => {
    const spec = { network_encryption: 'on', on_loss: 'wait', defaults } as const;
    return ask({ cluster: makeCluster({ spec, api_ca: {} }) });
  };
  assert.match(askWith(''), /^UNLISTED_CERTIFICATES=: .*swarm access add/);
  assert.equal(askWith('0.16'), '');
});

test('upgrade questions: a service whose written anonymous volumes would tie its tasks to their nodes is named', () => {
  const found = { name: 'a', node_id: 'h2', service: 'app', slot: 'app.1', target: '/data', kept_until: '' };
  const askAbout = (spec: ServiceSpecInput, volume = {}, ...nodeIds: string[]): string =>
    ask({
      ...run({ name: 'app', ...spec }, 'h2'),
      anonymousVolumes: [{ ...found, is_written: true, written_bytes: 1, ...volume }],
      ...(nodeIds.length > 0 && { nodes: nodeIds.map((id) => createNode(id)) }),
    });
  assert.match(askAbout({}), /^DATA_WAIT=app: .*\/data.* wait .*h2.*x-cache-volumes/);
  const redis = { task_template: { container_spec: { image: 'redis:7' } } };
  for (const spec of [{ labels: { 'swarm.cache-volumes': '/data' } }, { mode: { global: {} } }, redis])
    assert.equal(askAbout(spec), '');
  assert.deepEqual([askAbout({}, { is_written: false }), askAbout({}, {}, 'h2')], ['', '']);
});

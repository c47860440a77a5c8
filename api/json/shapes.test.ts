/** Tests the forms that Docker's clients expect where a mechanical mapping would mislead them. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { SystemClock } from '../../lib/clock.js';
import { swarmError } from '../../lib/errors.js';
import { computeRootDigest } from '../../proto/join-token.js';
import { makeCluster, makeNetwork, makeNode, makeService, makeServiceSpec, makeTask } from '../../proto/objects.js';
import { TestRoot } from '../../proto/testing/rpc.js';
import { toErrorResponse } from '../../engine/http/response.js';
import { toNetworkJson } from '../../model/json/network.js';
import { toNodeJson } from '../../model/json/node.js';
import { withNewerFields } from './older-clients.js';
import { parseServiceSpec, parseServiceUpdate } from '../../model/json/service-spec.js';
import { toServiceJson } from '../../model/json/service.js';
import { toClusterInfoJson } from '../../model/json/swarm.js';
import { createTaskConverter } from '../../model/json/task.js';

test('task json: slots of a job begin at 0, those of a service at 1', () => {
  const slotOf = (task: Parameters<typeof makeTask>[0]) =>
    (createTaskConverter([])(makeTask(task)) as { Slot?: number }).Slot;
  assert.equal(slotOf({ slot: 2 }), 2);
  assert.equal(slotOf({ slot: 2, job_iteration: { index: 5 } }), 1);
  assert.equal(slotOf({ slot: 1, job_iteration: { index: 5 } }), undefined);
  assert.equal(slotOf({ slot: 0, node_id: 'n1', job_iteration: { index: 5 } }), undefined, 'a global job has none');
});

test('task json: a rejected task has an empty container, and one that still waits for its container has none', () => {
  const containerOf = (state: 'preparing' | 'rejected') => {
    const { Status } = createTaskConverter([])(makeTask({ status: { state } })) as {
      Status: { ContainerStatus?: object };
    };
    return Status.ContainerStatus;
  };
  assert.deepEqual(containerOf('rejected'), { ContainerID: '', ExitCode: 0, PID: 0 });
  assert.equal(containerOf('preparing'), undefined);
});

test('service json: a job shows its numbers, and empty settings are left out', () => {
  const limits = { nano_cpus: 0, memory_bytes: 64, pids: 0 };
  const task_template = {
    container_spec: { image: 'x', labels: { Pids: '0' }, healthcheck: {} },
    resources: { limits },
  };
  const service = makeService({ id: 's', spec: { name: 'job', mode: { replicated_job: {} }, task_template } });
  const { Spec: spec } = toServiceJson(service, { api: 41 }) as {
    Spec: { Mode: object; TaskTemplate: Record<string, object> };
  };
  assert.deepEqual(spec.Mode, { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } });
  assert.deepEqual(spec.TaskTemplate.Resources, { Limits: { MemoryBytes: 64 } });
  assert.deepEqual(spec.TaskTemplate.ContainerSpec, {
    ...{ DNSConfig: {}, Image: 'x', Labels: { Pids: '0' }, Healthcheck: {}, Isolation: 'default' },
  });
});

test('service json: a port that the node will choose has no number', () => {
  const ports = [{ target_port: 80, publish_mode: 'host' as const }];
  const service = makeService({ spec: { endpoint_spec: { ports } }, endpoint: { ports } });
  const { Spec: spec, Endpoint: endpoint } = toServiceJson(service, { api: 41 }) as Record<
    'Spec' | 'Endpoint',
    Record<string, object>
  >;
  const shown = { Protocol: 'tcp', TargetPort: 80, PublishMode: 'host' };
  assert.deepEqual(spec.EndpointSpec, { Mode: 'vip', Ports: [shown] });
  assert.deepEqual(endpoint.Ports, [shown]);
});

test('service json: with defaults it has every part that templates read, even if the client sent none', () => {
  const spec = parseServiceSpec({ Name: 'web', TaskTemplate: { ContainerSpec: { Image: 'x' } } });
  assert.throws(() => parseServiceSpec({ Name: 'web', Mode: { Global: {}, Replicated: { Replicas: 2 } } }), {
    message: /invalid Mode "Global, Replicated" in the request: must specify only one service mode/,
  });
  const partsOf = (insertDefaults: boolean) => {
    const json = toServiceJson(makeService({ spec }), { api: 41, insertDefaults });
    const { Resources, Placement } = (json.Spec as { TaskTemplate: Record<string, object> }).TaskTemplate;
    return { Resources, Placement };
  };
  assert.deepEqual(partsOf(true), { Resources: {}, Placement: {} });
  assert.deepEqual(partsOf(false), { Resources: undefined, Placement: undefined });
});

test('service json: a job that waits for its schedule has a status, which the docker command reads', () => {
  const service = makeService({ spec: { mode: { global_job: {} }, schedule: '@daily' } });
  const { JobStatus: status } = toServiceJson(service, { api: 41 });
  assert.deepEqual(status, { JobIteration: { Index: 0 }, LastExecution: '0001-01-01T00:00:00Z' });
  assert.ok(!('JobStatus' in toServiceJson(makeService({}), { api: 41 })));
});

test('service json: after an update that changed nothing, the previous specification equals the current one', () => {
  const spec = { name: 'web', task_template: { container_spec: { image: 'x:2' } } };
  const previous_spec = { name: 'web', task_template: { container_spec: { image: 'x:1' } } };
  const before = (reapplied: boolean) => {
    const { PreviousSpec } = toServiceJson(makeService({ spec, previous_spec, reapplied }), { api: 41 }) as {
      PreviousSpec: { TaskTemplate: { ContainerSpec: { Image: string } } };
    };
    return PreviousSpec.TaskTemplate.ContainerSpec.Image;
  };
  assert.deepEqual([before(false), before(true)], ['x:1', 'x:2']);
});

test('service json: networks are where the client has put them, and in the template for newer clients', () => {
  interface Shown {
    Networks?: object[];
    TaskTemplate: { Networks?: object[]; RestartPolicy: object };
  }
  const Networks = [{ Target: 'n1' }];
  const RestartPolicy = { Condition: 'any', MaxAttempts: 0, Window: 0 };
  const shown = (json: object, read: number): Shown => {
    const service = makeService({ spec: parseServiceSpec(json) });
    return (toServiceJson(service, { api: read }) as { Spec: Shown }).Spec;
  };
  const old = { Networks, TaskTemplate: { RestartPolicy } };
  const sent = shown(old, 41);
  assert.deepEqual([sent.Networks, sent.TaskTemplate.Networks], [Networks, undefined]);
  assert.deepEqual(sent.TaskTemplate.RestartPolicy, RestartPolicy, 'a window of nothing was said');
  assert.deepEqual(shown(sent, 41), sent, 'what is read can be sent back');
  const places = ({ Networks: beside, TaskTemplate }: Shown) => [beside, TaskTemplate.Networks];
  assert.deepEqual(places(shown(old, 44)), [Networks, Networks], 'docker-py 7.1 reads one, and docker 29 the other');
  for (const api of [41, 44])
    assert.deepEqual(places(shown({ TaskTemplate: { Networks } }, api)), [undefined, Networks]);
});

test('service update: a client that has read the networks in both places may edit or send either', () => {
  const [one, other] = [[{ Target: 'n1' }], [{ Target: 'n2' }]];
  const json = (Networks?: object[], inTemplate?: object[]) => ({ Networks, TaskTemplate: { Networks: inTemplate } });
  const [beside, within] = [json(one), json(undefined, one)].map((each) => makeServiceSpec(parseServiceSpec(each)));
  const updated = (sent: object, stored = beside!) => makeServiceSpec(parseServiceUpdate(sent, stored, 44));
  for (const sent of [json(one, one), json(one), json(undefined, one)])
    for (const stored of [beside, within]) assert.deepEqual(updated(sent, stored), stored, 'no change');
  for (const sent of [json(other, one), json(one, other), json(other), json(undefined, other)])
    assert.deepEqual(
      updated(sent).task_template.networks.map(({ target }) => target),
      ['n2'],
    );
});

test('service update: a client that sends back what it has read changes nothing', () => {
  const stored = makeServiceSpec({
    name: 'web',
    endpoint_spec: {},
    task_template: { container_spec: { image: 'nginx' } },
  });
  const { Spec } = toServiceJson(makeService({ spec: stored }), { api: 41 });
  assert.deepEqual(makeServiceSpec(parseServiceSpec(Spec)), stored);
});

test('service update: an old client does not remove options that it does not know', () => {
  const container_spec = { image: 'x:1', sysctls: { a: 'b' }, ulimits: [{ name: 'nofile', soft: 1, hard: 2 }] };
  const task_template = { container_spec, placement: { max_replicas: 2 }, resources: { limits: { pids: 7 } } };
  const { spec } = makeService({ spec: { name: 'web', task_template } });
  const updated = (api: number) => {
    const TaskTemplate = { ContainerSpec: { Image: 'x:2' }, Resources: { Limits: { MemoryBytes: 5 } } };
    const read = parseServiceSpec({ Name: 'web', TaskTemplate });
    const {
      container_spec: made,
      placement,
      resources,
    } = makeService({ spec: withNewerFields(read, spec, api) }).spec.task_template;
    return [made.image, made.sysctls, made.ulimits.length, placement?.max_replicas, resources?.limits?.pids];
  };
  assert.deepEqual(updated(39), ['x:2', { a: 'b' }, 1, 2, 7]);
  assert.deepEqual(updated(40), ['x:2', {}, 1, undefined, 7]);
  assert.deepEqual(updated(41), ['x:2', {}, 0, undefined, 0]);
});

test('service update: clients before 1.52 do not know swap, and keep it while the memory is limited', () => {
  const stored = { limits: { memory_bytes: 5 }, swap_bytes: 0, memory_swappiness: 0 };
  const { spec } = makeService({ spec: { task_template: { resources: stored } } });
  const updated = (api: number, MemoryBytes: number) => {
    const read = parseServiceSpec({ TaskTemplate: { Resources: { Limits: { MemoryBytes } } } });
    const { resources } = makeService({ spec: withNewerFields(read, spec, api) }).spec.task_template;
    return [resources?.limits?.memory_bytes, resources?.swap_bytes, resources?.memory_swappiness];
  };
  assert.deepEqual(updated(51, 7), [7, 0, 0]);
  assert.deepEqual(updated(51, 0), [0, undefined, 0]);
  assert.deepEqual(updated(52, 7), [7, undefined, undefined]);
});

test('service spec: without a mode, as some Go programs send it, a service has one replica', () => {
  const modeOf = (Mode?: object) => makeService({ spec: parseServiceSpec({ Mode }) }).spec.mode;
  for (const mode of [undefined, {}, { Replicated: null, Global: null }, { Replicated: {} }])
    assert.deepEqual(modeOf(mode), { replicated: { replicas: 1 } });
  assert.deepEqual(modeOf({ Replicated: { Replicas: 0 } }), { replicated: { replicas: 0 } });
  assert.deepEqual(modeOf({ Global: {} }), { global: {} });
});

test('network json: a service without a virtual address has an empty one, which clients can read', () => {
  const services = [makeService({ id: 's1', spec: { name: 'web', endpoint_spec: { mode: 'dnsrr' } } })];
  const answer = { network: makeNetwork({ id: 'n1' }), services, members: [], addresses_used: 0, addresses_total: 0 };
  const { Services } = toNetworkJson(answer, { nodes: [], tasks: [], verbose: true }) as {
    Services: Record<string, { VIP: string }>;
  };
  assert.equal(Services['web']?.VIP, '');
});

test('errors: contain the text that clients look for', () => {
  const said = (error: Parameters<typeof toErrorResponse>[0], isManagers = true) => {
    const { status, body } = toErrorResponse(error, isManagers);
    return [status, (body as { message: string }).message];
  };
  const old = { kind: 'node', id: 'n1', stored: 8, expected: 7 };
  assert.deepEqual(said(swarmError('OUT_OF_DATE', old)), [
    500,
    'rpc error: code = Unknown desc = update out of sequence',
  ]);
  const invalid = { field: 'a', value: 'b', expected: 'c' };
  assert.deepEqual(said(swarmError('INVALID_FIELD', invalid)), [
    400,
    'rpc error: code = InvalidArgument desc = invalid a "b": c',
  ]);
  assert.deepEqual(
    said(swarmError('REQUEST_UNFIT', invalid)),
    [400, 'invalid a "b" in the request: c'],
    'no manager was asked',
  );
  assert.deepEqual(said(swarmError('LABELS_ONLY', { kind: 'secret', name: 'key', part: 'data' })), [
    400,
    'rpc error: code = InvalidArgument desc = only updates to Labels are allowed',
  ]);
  assert.match(String(said(swarmError('NO_MANAGER', {}))[1]), /Use "docker swarm init" or "docker swarm join" to /);
});

test('tls json: during a rotation, nodes with a certificate of the new root already show the target state', async () => {
  const clock = new SystemClock();
  const [old, next] = [await TestRoot.create(clock, 'c'), await TestRoot.create(clock, 'c')];
  const rotation = { certificate: Buffer.from(next.pem) };
  const cluster = makeCluster({ root_ca: { certificate: Buffer.from(old.pem), rotation } });
  const ofNode = (issuer: string) => {
    const node = makeNode({ id: 'n', description: { tls_info: { issuer: computeRootDigest(issuer) } } });
    return (toNodeJson(node, cluster) as { Description: { TLSInfo: object } }).Description.TLSInfo;
  };
  const { TLSInfo: wanted } = toClusterInfoJson(cluster) as { TLSInfo: { TrustRoot: string } };
  assert.equal(wanted.TrustRoot, old.pem);
  assert.deepEqual(ofNode(next.pem), wanted); // "Ready" in `docker node ls`, and counted by `docker swarm ca --rotate`
  assert.notDeepEqual(ofNode(old.pem), wanted);
});

test('a task shows each of its addresses with its network, as far as that is known', () => {
  const networks = ['n1', 'gone'].map((network_id) => ({ network_id, addresses: ['10.0.0.2/24'] }));
  const convert = createTaskConverter([makeNetwork({ id: 'n1', spec: { name: 'back' } })]);
  const { NetworksAttachments: shown } = convert(makeTask({ networks })) as {
    NetworksAttachments: { Network: { ID: string; Spec?: { Name: string } }; Addresses: string[] }[];
  };
  assert.deepEqual(
    shown.map(({ Network, Addresses }) => [Network.ID, Network.Spec?.Name, ...Addresses]),
    [
      ['n1', 'back', '10.0.0.2/24'],
      ['gone', undefined, '10.0.0.2/24'],
    ],
  );
});

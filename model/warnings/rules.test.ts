import assert from 'node:assert/strict';
import test from 'node:test';
import { swarmError } from '../../lib/errors.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeCluster, makeService, makeServiceSpec } from '../../proto/objects.js';
import type { ProposedChanges, WarningRuleAccess } from './proposal.js';
import { collectWarnings } from './rules.js';

const unexpected = (): never => assert.fail('no rule has a reason to ask the cluster for this');

async function texts(
  proposal: ProposedChanges,
  methods: Partial<WarningRuleAccess['cluster']> = {},
): Promise<string[]> {
  const lists = { listServices: unexpected, listTasks: unexpected, listNodes: unexpected };
  const getCluster = () => Promise.resolve(makeCluster({}));
  const cluster = {
    ...lists,
    getCluster,
    listVolumes: unexpected,
    preview: unexpected,
    findListeners: unexpected,
    findComposeProjects: unexpected,
    findImageVolumes: unexpected,
    listAnonymousVolumes: unexpected,
    listNetworks: unexpected,
    listRoutes: unexpected,
    getConfig: unexpected,
    ...methods,
  };
  const warnings = await collectWarnings(proposal, {
    cluster,
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
  });
  return warnings.map(({ text }) => text);
}
const created = (spec: ServiceSpecInput) => ({ spec: makeServiceSpec(spec), before: null });
const updated = (spec: ServiceSpecInput) => ({ spec: makeServiceSpec(spec), before: makeServiceSpec(spec) });

test('a plain change has no warning, and costs no request', async () => {
  assert.deepEqual(await texts({ services: [created({ name: 'a' }), updated({ name: 'b' })] }), []);
});

test('a required dependency must be stored and stay, or be part of the change', async () => {
  const app = (required: boolean) => created({ name: 'app', depends_on: [{ service: 'db', required }] });
  const counts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const having = (name: string) => ({
    listServices: () => Promise.resolve({ services: [{ ...counts, service: makeService({ spec: { name } }) }] }),
  });
  const missing = ['app: it will wait for service db, which does not exist'];
  assert.deepEqual(await texts({ services: [app(true)] }, having('db-2')), missing);
  assert.deepEqual(await texts({ services: [app(true)] }, having('db')), []);
  assert.deepEqual(await texts({ services: [app(true)], removed: ['db'] }, having('db')), missing);
  assert.deepEqual(await texts({ services: [app(true), created({ name: 'db' })] }), []);
  assert.deepEqual(await texts({ services: [app(false)] }), []);
});

test('a refused preview is left to the update, but a cluster that does not answer is an error', async () => {
  const mounts = [{ type: 'volume', source: 'data', target: '/data' } as const];
  const services = [updated({ name: 'db', task_template: { container_spec: { mounts } } })];
  const records = {
    listVolumes: () => Promise.resolve({ volumes: [] }),
    listNodes: () => Promise.resolve({ nodes: [] }),
  };
  const refuse = () => Promise.reject(swarmError('NAME_CONFLICT', { kind: 'service', name: 'db' }));
  assert.deepEqual(await texts({ services }, { ...records, preview: refuse }), []);
  const silent = () => Promise.reject(swarmError('UNREACHABLE', { addr: 'x', detail: 'y' }));
  await assert.rejects(texts({ services }, { ...records, preview: silent }), { code: 'UNREACHABLE' });
});

/** For tests: a cluster of the nodes h1 and h2 that answers what the warnings about data ask. */
import assert from 'node:assert/strict';
import { swarmError } from '../../../lib/errors.js';
import type { HostPathInput } from '../../../proto/gen/swarm/v1/HostPath.js';
import type { MountInput } from '../../../proto/gen/swarm/v1/Mount.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import type { VolumeInput } from '../../../proto/gen/swarm/v1/Volume.js';
import { makeCluster, makeNode, makeService, makeServiceSpec, makeTask, makeVolume } from '../../../proto/objects.js';
import type { Node, ServiceSpec, Task, Volume } from '../../../proto/types.js';
import type { ClusterAccess } from '../../cluster-access.js';
import { summarizeImageConfig } from '../../image/config.js';
import { EMPTY_FORECAST, type ChangeForecast } from '../../service/forecast.js';
import type { WarningRuleAccess } from '../proposal.js';
import { collectRiskQuestions } from '../risk-rules.js';
import type { Risk } from '../risk.js';
import { collectWarnings } from '../rules.js';

const ready = (id: string): Node => makeNode({ id, description: { hostname: id }, status: { state: 'ready' } });
export const [h1, h2] = [ready('h1'), ready('h2')];
export const cluster = makeCluster({ spec: { on_loss: 'wait' } });

export const named = (source: string, target = '/data'): MountInput => ({ type: 'volume', source, target });
export const bound = (source: string): MountInput => ({ type: 'bind', source, target: '/host' });

export function db(mounts: MountInput[], { on, ...spec }: ServiceSpecInput & { on?: string } = {}): ServiceSpec {
  const placement = { constraints: on ? [on] : [] };
  return makeServiceSpec({ name: 'db', task_template: { container_spec: { mounts }, placement }, ...spec });
}

/** By default, the service "db" uses it on h1. */
export const record = (name: string, more: VolumeInput = {}): Volume =>
  makeVolume({ id: name, name, node_id: 'h1', services: ['db'], has_data: true, in_use: true, ...more });

/** Returns its first task, which runs on h1. */
export const taskOf = ({ name, task_template: spec, mode, labels: service_labels }: ServiceSpec): Task =>
  makeTask({
    ...{ id: name, service_id: name, service_name: name, slot: mode.global ? 0 : 1, node_id: 'h1', spec },
    ...{ service_labels, desired_state: 'running', status: { state: 'running' } },
  });

/** Returns the node with a record of /srv/db. By default, the service "db" has its data there. */
export const withFolder = (node: Node, entry: HostPathInput = {}): Node =>
  makeNode({ ...node, host_paths: [{ path: '/srv/db', content: 'files', written: true, services: ['db'], ...entry }] });

export interface Setting {
  /** The stored service. */
  before?: ServiceSpec;
  volumes?: Volume[];
  /** Names of volumes that engines have without a record. */
  existing?: string[];
  nodes?: Node[];
  forecast?: ChangeForecast;
  /** Names of volumes that no other node can take. */
  unmovable?: string[];
  /** What each move would wait for. */
  obstacle?: string;
  /** The configurations of the images that can be read, by name. */
  images?: Record<string, object>;
}

/** The answers of nodes whose engines have neither projects of Compose nor anonymous volumes. */
export const plainEngines = {
  findComposeProjects: () => Promise.resolve({ projects: [], existing_volumes: [] }),
  findImageVolumes: () => Promise.resolve({ images: [] }),
  listAnonymousVolumes: () => Promise.resolve({ volumes: [] }),
};

export function accessTo({
  before,
  volumes = [],
  existing = [],
  nodes = [h1, h2],
  unmovable = [],
  obstacle = '',
  images = {},
}: Setting): WarningRuleAccess & ClusterAccess<'previewMove'> {
  const unexpected = (): never => assert.fail('no rule has a reason to ask the cluster for this');
  const stored = before ? [before] : [];
  const counts = { running_tasks: 0, desired_tasks: 0, completed_tasks: 0 };
  const services = stored.map((spec) => ({ ...counts, service: makeService({ id: spec.name, spec }) }));
  return {
    cluster: {
      ...{ preview: unexpected, findListeners: unexpected, listNetworks: unexpected, listRoutes: unexpected },
      ...plainEngines,
      getConfig: unexpected,
      findImageVolumes: () =>
        Promise.resolve({ images: Object.entries(images).map(([name, config]) => summarizeImageConfig(name, config)) }),
      findComposeProjects: () => Promise.resolve({ projects: [], existing_volumes: existing }),
      getCluster: () => Promise.resolve(cluster),
      previewMove: ({ ref }) => {
        const name = ref.slice(1);
        if (unmovable.includes(name)) return Promise.reject(swarmError('MOVE_REFUSED', { name, why: 'no room' }));
        return Promise.resolve({ to_node: 'h2', volumes: [name], tasks: [], warnings: [], downtimes: [], obstacle });
      },
      listVolumes: () => Promise.resolve({ volumes }),
      listNodes: () => Promise.resolve({ nodes }),
      listServices: () => Promise.resolve({ services }),
      listTasks: () => Promise.resolve({ tasks: stored.map(taskOf) }),
    },
    call: { caller: { kind: 'local' }, signal: new AbortController().signal },
  };
}

/** Returns the warnings about a change, one on each line. */
export async function warnings(spec: ServiceSpec, setting: Setting = {}): Promise<string> {
  const { before = null, forecast = EMPTY_FORECAST } = setting;
  const found = await collectWarnings({ services: [{ spec, before }], forecast }, accessTo(setting));
  return found.map(({ text }) => text).join('\n');
}

/** Returns a line for each risk. That of a question begins with its code. */
export const formatRisks = (found: readonly Risk[]): string =>
  found.map((risk) => (typeof risk === 'string' ? risk : `${risk.code} ${risk.text}`)).join('\n');

/** Returns the questions about a change, and then its warnings. */
export async function risks(spec: ServiceSpec, setting: Setting = {}): Promise<string> {
  const questions = await collectRiskQuestions(
    { services: [{ spec, before: setting.before ?? null }] },
    accessTo(setting),
  );
  return [formatRisks(questions), await warnings(spec, setting)].filter(Boolean).join('\n');
}

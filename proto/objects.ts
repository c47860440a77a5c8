/**
 * Builds complete objects from partial input: every field gets its default, and every nested message that types.ts
 * declares non-null is created. All objects enter the store through here. So objects that mean the same are equal, and
 * `isSameMessage` can compare them.
 */
import { isDeepStrictEqual } from 'node:util';
import { must } from '../lib/assert.js';
import { getCodec } from './messages.js';
import type { NetworkInput, Network as NetworkMessage } from './gen/swarm/v1/Network.js';
import type { ConfigInput, Config as ConfigMessage } from './gen/swarm/v1/Config.js';
import type { SecretInput, Secret as SecretMessage } from './gen/swarm/v1/Secret.js';
import type { ClusterInput, Cluster as ClusterMessage } from './gen/swarm/v1/Cluster.js';
import type { NodeInput, Node as NodeMessage } from './gen/swarm/v1/Node.js';
import type {
  NodeDescriptionInput,
  NodeDescription as NodeDescriptionMessage,
} from './gen/swarm/v1/NodeDescription.js';
import type { ServiceInput, Service as ServiceMessage } from './gen/swarm/v1/Service.js';
import type { Route, RouteInput } from './gen/swarm/v1/Route.js';
import type { ServiceSpecInput, ServiceSpec as ServiceSpecMessage } from './gen/swarm/v1/ServiceSpec.js';
import type {
  ServiceRevisionInput,
  ServiceRevision as ServiceRevisionMessage,
} from './gen/swarm/v1/ServiceRevision.js';
import type { StackRevisionInput, StackRevision as StackRevisionMessage } from './gen/swarm/v1/StackRevision.js';
import type { DatasetInput } from './gen/swarm/v1/Dataset.js';
import type { IssuerInput } from './gen/swarm/v1/Issuer.js';
import type { SiteCertificateInput } from './gen/swarm/v1/SiteCertificate.js';
import type { TaskInput, Task as TaskMessage } from './gen/swarm/v1/Task.js';
import type { VolumeInput, Volume as VolumeMessage } from './gen/swarm/v1/Volume.js';
import type { BackupTargetInput, BackupTarget as BackupTargetMessage } from './gen/swarm/v1/BackupTarget.js';
import type {
  BackupTarget,
  Cluster,
  Config,
  Dataset,
  Issuer,
  Network,
  Node,
  NodeDescription,
  Secret,
  Service,
  ServiceRevision,
  ServiceSpec,
  SiteCertificate,
  StackRevision,
  Task,
  Volume,
} from './types.js';

const clusterCodec = getCodec<ClusterInput, ClusterMessage>('Cluster');
const nodeCodec = getCodec<NodeInput, NodeMessage>('Node');
const descriptionCodec = getCodec<NodeDescriptionInput, NodeDescriptionMessage>('NodeDescription');
const serviceCodec = getCodec<ServiceInput, ServiceMessage>('Service');
const serviceSpecCodec = getCodec<ServiceSpecInput, ServiceSpecMessage>('ServiceSpec');
const taskCodec = getCodec<TaskInput, TaskMessage>('Task');
const secretCodec = getCodec<SecretInput, SecretMessage>('Secret');
const configCodec = getCodec<ConfigInput, ConfigMessage>('Config');
const networkCodec = getCodec<NetworkInput, NetworkMessage>('Network');
const volumeCodec = getCodec<VolumeInput, VolumeMessage>('Volume');
const targetCodec = getCodec<BackupTargetInput, BackupTargetMessage>('BackupTarget');
const serviceRevisionCodec = getCodec<ServiceRevisionInput, ServiceRevisionMessage>('ServiceRevision');
const stackRevisionCodec = getCodec<StackRevisionInput, StackRevisionMessage>('StackRevision');

export function makeServiceSpec(input: ServiceSpecInput): ServiceSpec {
  return serviceSpecCodec.canonical(completeServiceSpec(input)) as ServiceSpec;
}
export function makeService(input: ServiceInput): Service {
  return serviceCodec.canonical({
    ...input,
    version: input.version ?? {},
    spec_version: input.spec_version ?? {},
    spec: completeServiceSpec(input.spec ?? {}),
    previous_spec: input.previous_spec ? completeServiceSpec(input.previous_spec) : null,
  }) as Service;
}
export function makeRoute(input: RouteInput): Route {
  return getCodec<RouteInput, Route>('Route').canonical(input);
}
export function makeTask(input: TaskInput): Task {
  return taskCodec.canonical({
    ...input,
    version: input.version ?? {},
    spec_version: input.spec_version ?? {},
    status: input.status ?? {},
    spec: { ...input.spec, container_spec: input.spec?.container_spec ?? {} },
  }) as Task;
}
export function makeNodeDescription(input: NodeDescriptionInput): NodeDescription {
  return descriptionCodec.canonical(completeDescription(input)) as NodeDescription;
}
export function makeNode(input: NodeInput): Node {
  return nodeCodec.canonical({
    ...input,
    version: input.version ?? {},
    spec: input.spec ?? {},
    status: input.status ?? {},
    certificate: input.certificate ?? {},
    description: input.description ? completeDescription(input.description) : null,
  }) as Node;
}
export function makeCluster(input: ClusterInput): Cluster {
  return clusterCodec.canonical({
    ...input,
    version: input.version ?? {},
    spec: input.spec ?? {},
    root_ca: input.root_ca ?? {},
  }) as Cluster;
}
export function makeSecret(input: SecretInput): Secret {
  return secretCodec.canonical({ ...input, version: input.version ?? {}, spec: input.spec ?? {} }) as Secret;
}
export function makeConfig(input: ConfigInput): Config {
  return configCodec.canonical({ ...input, version: input.version ?? {}, spec: input.spec ?? {} }) as Config;
}

export function makeNetwork(input: NetworkInput): Network {
  return networkCodec.canonical({ ...input, version: input.version ?? {}, spec: input.spec ?? {} }) as Network;
}
export function makeVolume(input: VolumeInput): Volume {
  const parts = { version: input.version ?? {}, policy: input.policy ?? {}, backup_status: input.backup_status ?? {} };
  return volumeCodec.canonical({ ...input, ...parts }) as Volume;
}
export function makeBackupTarget(input: BackupTargetInput): BackupTarget {
  const parts = { version: input.version ?? {}, spec: input.spec ?? {}, managers_status: input.managers_status ?? {} };
  return targetCodec.canonical({ ...input, ...parts }) as BackupTarget;
}
export function makeServiceRevision(input: ServiceRevisionInput): ServiceRevision {
  return serviceRevisionCodec.canonical({
    ...input,
    version: input.version ?? {},
    spec_version: input.spec_version ?? {},
    spec: completeServiceSpec(input.spec ?? {}),
  }) as ServiceRevision;
}
export function makeStackRevision(input: StackRevisionInput): StackRevision {
  const parts = { version: input.version ?? {}, services: (input.services ?? []).map(completeServiceSpec) };
  return stackRevisionCodec.canonical({ ...input, ...parts }) as StackRevision;
}
export function makeSiteCertificate(input: SiteCertificateInput): SiteCertificate {
  return getCodec<SiteCertificateInput, SiteCertificate>('SiteCertificate').canonical({ version: {}, ...input });
}
export function makeDataset(input: DatasetInput): Dataset {
  return getCodec<DatasetInput, Dataset>('Dataset').canonical({ version: {}, location: {}, ...input });
}
export function makeIssuer(input: IssuerInput): Issuer {
  return getCodec<IssuerInput, Issuer>('Issuer').canonical({ version: {}, ...input });
}

/**
 * Casts a message to its complete type without filling in defaults. Messages from a manager's store are already
 * complete, and completing them again would take half the time of a short CLI command.
 */
export const asStoredService = (message: ServiceMessage | null): Service => must(message, 'a service') as Service;
export const asStoredTask = (message: TaskMessage | null): Task => must(message, 'a task') as Task;
export const asStoredNode = (message: NodeMessage | null): Node => must(message, 'a node') as Node;

/** Whether two messages mean the same. Both must be complete (created here, or decoded). */
export function isSameMessage(a: object | null | undefined, b: object | null | undefined): boolean {
  return isDeepEqual(a ?? null, b ?? null);
}

/** Same result as `isDeepStrictEqual`, which takes several times as long for plain objects and arrays. */
function isDeepEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== 'object' || typeof b !== 'object') return false;
  if (Array.isArray(a) && Array.isArray(b))
    return a.length === b.length && a.every((item, index) => isDeepEqual(item, b[index]));
  if (!isPlainObject(a) || !isPlainObject(b)) return isDeepStrictEqual(a, b);
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && isDeepEqual(a[key], b[key]))
  );
}
const isPlainObject = (value: object | null): value is Record<string, unknown> =>
  value !== null && Object.getPrototypeOf(value) === Object.prototype;

function completeServiceSpec(input: ServiceSpecInput): ServiceSpecInput {
  const template = input.task_template ?? {};
  return {
    ...input,
    mode: input.mode && Object.values(input.mode).some(Boolean) ? input.mode : { replicated: { replicas: 1 } },
    task_template: { ...template, container_spec: template.container_spec ?? {} },
  };
}
function completeDescription(input: NodeDescriptionInput): NodeDescriptionInput {
  return {
    ...input,
    platform: input.platform ?? {},
    resources: input.resources ?? {},
    engine: input.engine ?? {},
  };
}

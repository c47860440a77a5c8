/**
 * Removes the parts of stored objects that no user may see. Every API response and every watch uses these functions.
 */
import { cut } from '../../../lib/cut.js';
import { limits } from '../../../lib/limits.js';
import { makeCluster } from '../../../proto/objects.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  DnsZone,
  Grant,
  Secret,
  Service,
  ServiceRevision,
  ServiceSpec,
  StackRevision,
  Task,
  TaskSpec,
} from '../../../proto/types.js';

const NOTHING = Buffer.alloc(0);

/**
 * Removes the data of secrets in every response, and of configs in watches and most lists: configs may be large, and
 * few readers need their data.
 */
export function withoutData<T extends Secret | Config>(payload: T): T {
  return { ...payload, spec: { ...payload.spec, data: NOTHING } };
}

export const shownTarget = (target: BackupTarget): BackupTarget => ({
  ...target,
  spec: { ...target.spec, credentials: null },
  recovery_keys: [],
});

export const shownGrant = (grant: Grant): Grant => ({ ...grant, hash: '' });

export const shownChannel = (channel: AlertChannel): AlertChannel => ({
  ...channel,
  spec: { ...channel.spec, url: '', signing_secret: '' },
});

export const shownZone = (zone: DnsZone): DnsZone => ({
  ...zone,
  spec: { ...zone.spec, access: { provider: zone.spec.access.provider, server: '', secret: '', ca_certificate: '' } },
});

/**
 * Returns what a worker may see of the cluster object: only the root certificates. With a join token, a worker could
 * become a manager.
 */
export function onlyRoots({ id, root_ca: { certificate, rotation } }: Cluster): Cluster {
  return makeCluster({ id, root_ca: { certificate, rotation: rotation && { certificate: rotation.certificate } } });
}

/** Removes the registry credentials, and the versions and records that only managers need. */
export function shownService(service: Service): Service {
  const { spec, previous_spec: previous } = service;
  const isSecret = hasCredentials(spec.task_template) || (previous && hasCredentials(previous.task_template));
  const { versions_before_runs: runs, versions_before_scaling: scaled } = service;
  if (!isSecret && runs.length + scaled.length + service.pulled_images.length === 0) return service;
  return {
    ...service,
    spec: shownSpec(spec),
    previous_spec: previous && shownSpec(previous),
    versions_before_runs: [],
    versions_before_scaling: [],
    pulled_images: [],
  };
}

/**
 * Removes the registry credentials, and truncates a long status. Earlier versions stored status texts of any length, so
 * a dozen such tasks could exceed the size limit of a message.
 */
export function shownTask(task: Task): Task {
  const { message, err } = task.status;
  const isLong = Math.max(message.length, err.length) > limits.status_text_bytes_max;
  if (!isLong && !hasCredentials(task.spec)) return task;
  const text = (long: string): string => cut(long, limits.status_text_bytes_max);
  return {
    ...task,
    spec: shownTemplate(task.spec),
    status: { ...task.status, message: text(message), err: text(err) },
  };
}

/** Removes the registry credentials. */
export const shownServiceRevision = (revision: ServiceRevision): ServiceRevision => ({
  ...revision,
  spec: shownSpec(revision.spec),
});

/** Removes the registry credentials. */
export const shownStackRevision = (revision: StackRevision): StackRevision => ({
  ...revision,
  logins: {},
  former_logins: {},
});

/** Redacts the revision, and also removes the specifications, which make up most of its size. */
export const stackRevisionSummary = (revision: StackRevision): StackRevision => ({
  ...shownStackRevision(revision),
  services: [],
});

const hasCredentials = (spec: TaskSpec): boolean => spec.container_spec.pull_options !== null;
const shownTemplate = (spec: TaskSpec): TaskSpec => ({
  ...spec,
  container_spec: { ...spec.container_spec, pull_options: null },
});
const shownSpec = (spec: ServiceSpec): ServiceSpec => ({ ...spec, task_template: shownTemplate(spec.task_template) });

/**
 * Removes the parts of stored objects that no user may see. Every API response and every watch uses these functions.
 */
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
  StackFollow,
  StackRevision,
  Task,
  TaskSpec,
} from '../../../proto/types.js';

const EMPTY_DATA = Buffer.alloc(0);

/**
 * Removes the data of secrets in every response, and of configs in watches and most lists: configs may be large, and
 * few clients need their data.
 */
export function withoutData<T extends Secret | Config>(secretOrConfig: T): T {
  return { ...secretOrConfig, spec: { ...secretOrConfig.spec, data: EMPTY_DATA } };
}

export const redactBackupTarget = (target: BackupTarget): BackupTarget => ({
  ...target,
  spec: { ...target.spec, credentials: null },
  recovery_keys: [],
});

/** Removes the hash from a grant: the record of a user's client certificate or sign-in. */
export const redactGrant = (grant: Grant): Grant => ({ ...grant, hash: '' });

export const redactAlertChannel = (channel: AlertChannel): AlertChannel => ({
  ...channel,
  spec: { ...channel.spec, url: '', signing_secret: '' },
});

export const redactStackFollow = (follow: StackFollow): StackFollow => ({ ...follow, credentials: null });

export const redactDnsZone = (zone: DnsZone): DnsZone => ({
  ...zone,
  spec: { ...zone.spec, access: { provider: zone.spec.access.provider, server: '', secret: '', ca_certificate: '' } },
});

/**
 * Returns what a worker may see of the cluster object: only the root certificates. The object also holds the join
 * tokens, with which a worker could become a manager.
 */
export function redactClusterForWorker({ id, root_ca: { certificate, rotation } }: Cluster): Cluster {
  return makeCluster({ id, root_ca: { certificate, rotation: rotation && { certificate: rotation.certificate } } });
}

/**
 * Removes the registry credentials, and the bookkeeping that only managers need: the service's version numbers before
 * scheduled job runs and before autoscaling, and the records of pulled images.
 */
export function redactService(service: Service): Service {
  const { spec, previous_spec: previous } = service;
  const hasAnyCredentials = hasCredentials(spec.task_template) || (previous && hasCredentials(previous.task_template));
  const { versions_before_runs: runs, versions_before_scaling: scaled } = service;
  if (!hasAnyCredentials && runs.length + scaled.length + service.pulled_images.length === 0) return service;
  return {
    ...service,
    spec: redactServiceSpec(spec),
    previous_spec: previous && redactServiceSpec(previous),
    versions_before_runs: [],
    versions_before_scaling: [],
    pulled_images: [],
  };
}

/** Removes the registry credentials. */
export const redactTask = (task: Task): Task =>
  hasCredentials(task.spec) ? { ...task, spec: redactTaskSpec(task.spec) } : task;

/** Removes the registry credentials. */
export const redactServiceRevision = (revision: ServiceRevision): ServiceRevision => ({
  ...revision,
  spec: redactServiceSpec(revision.spec),
});

/** Removes the registry credentials (`logins`). */
export const redactStackRevision = (revision: StackRevision): StackRevision => ({
  ...revision,
  logins: {},
  former_logins: {},
});

/** Redacts the revision, and also removes the specifications, which make up most of its size. */
export const summarizeStackRevision = (revision: StackRevision): StackRevision => ({
  ...redactStackRevision(revision),
  services: [],
});

/** `pull_options` holds the registry credentials. */
const hasCredentials = (spec: TaskSpec): boolean => spec.container_spec.pull_options !== null;
const redactTaskSpec = (spec: TaskSpec): TaskSpec => ({
  ...spec,
  container_spec: { ...spec.container_spec, pull_options: null },
});
const redactServiceSpec = (spec: ServiceSpec): ServiceSpec => ({
  ...spec,
  task_template: redactTaskSpec(spec.task_template),
});

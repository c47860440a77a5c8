/**
 * The input and output types of the health rules, which feed alerts and `swarm status`. A rule examines one subject,
 * such as a node or a service, and may return a finding. A finding with its rule and its subject is a problem.
 */
import type { Millis } from '../../lib/clock.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  DnsZone,
  HeldRepository,
  Incident,
  Network,
  Node,
  Service,
  ServiceRevision,
  Silence,
  StackBackup,
  StackDefinition,
  StackFollow,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';
import type { TrialContext } from '../advice/trials.js';
import type { DatasetLookup } from '../dataset/use.js';
import type { CertificateView } from '../route/certificate-report.js';
import type { RequestPeriod, RequestTimeSpan } from '../usage/requests.js';
import type { AlertTimes } from './times.js';

interface ObjectTable<T> {
  get(id: string): T | undefined;
  values(): Iterable<T>;
}

/** The part of a manager's store that the health rules read. */
export interface HealthView extends CertificateView {
  datasets: DatasetLookup;
  nodes: ObjectTable<Node> & { readonly size: number };
  services: ObjectTable<Service> & { byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task>; byNode(nodeId: string): Iterable<Task> };
  networks: ObjectTable<Network>;
  configs: ObjectTable<Config>;
  volumes: ObjectTable<Volume> & { byName(name: string): Iterable<Volume>; byOwner(service: string): Iterable<Volume> };
  backupTargets: ObjectTable<BackupTarget>;
  stackBackups: ObjectTable<StackBackup>;
  heldRepositories: ObjectTable<HeldRepository>;
  stackDefinitions: { byStack(stack: string): Iterable<StackDefinition> };
  stackFollows: ObjectTable<StackFollow>;
  serviceRevisions: { byService(serviceId: string): ServiceRevision[] };
  stackRevisions: { byStack(stack: string): StackRevision[]; values(): Iterable<StackRevision> };
  /** The open alerts. */
  incidents: ObjectTable<Incident>;
  silences: ObjectTable<Silence>;
  alertChannels: ObjectTable<AlertChannel> & { size: number };
  dnsZones: ObjectTable<DnsZone>;
  cluster(): Cluster | undefined;
}

/** The samples that nodes report. Only the leader has them. */
export interface HealthSamples {
  /** Returns the node's current resource usage. */
  getHostSample(nodeId: string): HostSample | undefined;
  /** Returns the request counts of a service's routes in the last minutes, oldest first. */
  listRequestPeriods(serviceId: string): readonly RequestPeriod[];
  clocks?: NodeClockReadings | undefined;
}

export interface NodeClockReadings {
  /** The id of the manager whose clock gives `HealthContext.now`. */
  ownId: string;
  /** Returns the current time by a node's clock, or undefined if the node has not reported it recently. */
  getNodeTime(nodeId: string): Millis | undefined;
}

export const NO_SAMPLES: HealthSamples = { getHostSample: () => undefined, listRequestPeriods: () => [] };

export interface PendingRestore {
  /** For how long the host must have been silent. A new leader, or an answer of the host, begins this wait again. */
  wait: Millis;
  notBefore: Millis;
}

export interface HealthContext extends TrialContext {
  view: HealthView;
  now: Millis;
  times: AlertTimes;
  /** The nodes' latest measurements. */
  samples: HealthSamples;
  /** Returns the automatic restore that awaits a lost volume, if any. Only managers can tell. */
  findPendingRestore?: ((volume: Volume) => PendingRestore | undefined) | undefined;
  /**
   * Returns when a problem began, as the leader has recorded it. Only counts a problem that the leader has seen without
   * interruption since then.
   */
  findSince?: ((problem: Pick<HealthProblem, 'key' | 'rule'>) => Millis | undefined) | undefined;
  /**
   * Whether the leader has recently traced a service's problems to a cause other than the service's last change.
   * `change` identifies that change (`getLastChangeKey`).
   */
  wasExplained?: ((change: string) => boolean) | undefined;
}

export interface HealthSubject {
  kind: 'node' | 'service' | 'stack' | 'volume' | 'backup_target' | 'network' | 'dns_zone';
  id: string;
  name: string;
}

/** `restart` is a stop whose reason is no longer known, and `reboot` includes a restart of only the engine. */
export type PlannedAction =
  | 'backup'
  | 'restore'
  | 'move'
  | 'switchover'
  | 'failover'
  | 'update'
  | 'rollback'
  | 'drain'
  | 'reboot'
  | 'restart';

/** `until` is the present time while the stop lasts. */
export interface PlannedStop extends RequestTimeSpan {
  service: Service;
  action: PlannedAction;
  isOver: boolean;
}

/** What one rule says about one subject. */
export interface HealthFinding {
  /** A few words that begin with the subject: "shop_web is out of memory". */
  title: string;
  /** The title with numbers and the reason. It is sent outside the cluster, so it never contains output of a task. */
  text: string;
  /** The stored error, which may quote a task's output. Only users of the cluster see it. */
  detail?: string;
  /** When the problem began, as far as the stored objects show. */
  since: Millis;
  /** When the problem ended. Set if the rule still reports a problem that is already over. */
  until?: Millis | undefined;
  advice: string;
  /**
   * A change of the service can cause this problem. Unless another cause is known, a rollback is added to the advice.
   */
  mayBeCausedByChange?: boolean;
  /** No change of the subject can have caused this problem, so the alert mentions none. */
  isUnrelatedToChange?: boolean;
  /** Makes this another problem than the rule's other findings about the subject, so that each gets its alert. */
  occurrence?: string;
  /** The stop with which the problem began, if the rule can tell. */
  plannedStop?: PlannedStop;
  /** A sentence to add to the notification that the problem is resolved. */
  resolutionNote?: string;
}

export interface HealthRule<Input> {
  /** Codes are stored, and are labels of alerts: never rename a code. */
  code: string;
  /**
   * Rules with the same topic describe stages of the same problem, so users see only the first of them that applies.
   */
  topic: string;
  severity: Incident['severity'];
  /** How long the problem must last before an alert, in multiples of the cluster's alert delay (`AlertTimes.delay`). */
  waits: number;
  find: (input: Input, context: HealthContext) => HealthFinding | undefined;
}

export interface HealthProblem extends HealthFinding {
  rule: Omit<HealthRule<never>, 'find'>;
  subject: HealthSubject;
  /**
   * Identifies the subject and the topic, e.g. "node/ID/disk". For a deploy or an update, it ends with the revision
   * number.
   */
  key: string;
}

export const toSubjectKey = ({ kind, id }: Pick<HealthSubject, 'kind' | 'id'>, topic?: string): string =>
  topic === undefined ? `${kind}/${id}` : `${kind}/${id}/${topic}`;

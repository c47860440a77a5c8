/** What the rules read, and what they find. */
import type { Millis } from '../../lib/clock.js';
import type { HostSample } from '../../proto/gen/swarm/v1/HostSample.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  DnsZone,
  Incident,
  Network,
  Node,
  Service,
  ServiceRevision,
  Silence,
  StackBackup,
  StackRevision,
  Task,
  Volume,
} from '../../proto/types.js';
import type { CertificateView } from '../route/certificate-report.js';
import type { Period } from '../usage/requests.js';
import type { Times } from './times.js';

interface All<T> {
  get(id: string): T | undefined;
  values(): Iterable<T>;
}

/** The part of a manager's store that tells whether all is well. */
export interface HealthView extends CertificateView {
  nodes: All<Node>;
  services: All<Service> & { byName(name: string): Service | undefined };
  tasks: { byService(serviceId: string): Iterable<Task>; byNode(nodeId: string): Iterable<Task> };
  networks: All<Network>;
  volumes: All<Volume> & { byName(name: string): Iterable<Volume> };
  backupTargets: All<BackupTarget>;
  stackBackups: All<StackBackup>;
  serviceRevisions: { byService(serviceId: string): ServiceRevision[] };
  stackRevisions: { byStack(stack: string): StackRevision[]; values(): Iterable<StackRevision> };
  incidents: All<Incident>;
  silences: All<Silence>;
  alertChannels: All<AlertChannel> & { size: number };
  dnsZones: All<DnsZone>;
  cluster(): Cluster | undefined;
}

/** What the samples of the nodes tell. Only the leader has them. */
export interface Measured {
  /** What a node uses now. */
  ofNode(nodeId: string): HostSample | undefined;
  /** The requests to a service's routes in the last minutes, the oldest first. */
  requestsOf(serviceId: string): readonly Period[];
  clocks?: Clocks | undefined;
}

export interface Clocks {
  /** The manager whose clock gives `Facts.now`. */
  ownId: string;
  /** What a node's clock says now. Undefined: it has not told that lately. */
  timeOf(nodeId: string): Millis | undefined;
}

export const NOTHING_MEASURED: Measured = { ofNode: () => undefined, requestsOf: () => [] };

export interface Facts {
  view: HealthView;
  now: Millis;
  times: Times;
  measured: Measured;
  /** Returns why `swarm volume move` cannot succeed now. Only managers can tell, since it depends on placement. */
  explainUnmovable?: ((volume: Volume) => string | undefined) | undefined;
  /** The earliest beginning that the leader has found for a problem, which it has seen ever since. */
  sinceOf?: ((problem: Pick<Problem, 'key' | 'rule'>) => Millis | undefined) | undefined;
  /** Whether the leader has lately found an external cause for a service's problems. `change`: see `changeKeyOf`. */
  wasExplained?: ((change: string) => boolean) | undefined;
}

export interface Subject {
  kind: 'node' | 'service' | 'stack' | 'volume' | 'backup_target' | 'network' | 'dns_zone';
  id: string;
  name: string;
}

/** What one rule says about one subject. */
export interface Finding {
  /** A few words that begin with the subject: "shop_web is out of memory". */
  title: string;
  /** The title with figures and the reason. It leaves the cluster, so it contains nothing that a task has printed. */
  text: string;
  /** The error as it is stored, which may quote a task's output. Only users of the cluster see it. */
  detail?: string;
  /** As far as the stored objects tell. */
  since: Millis;
  /** When it has ended, if its rule only remembers it. */
  until?: Millis | undefined;
  advice: string;
  /** A change of the service can cause this. Unless it knows better, blame.ts adds the rollback to the advice. */
  suspectsChange?: boolean;
  /** No change of its subject can have caused it, so none is named. */
  clearsChange?: boolean;
  /** What remains to be said when it is over. */
  afterwards?: string;
}

export interface Rule<About> {
  /** Stored, and a label of alerts: never rename one. */
  code: string;
  /** Rules with one topic describe the same thing in its stages. So users see only the first of them that applies. */
  topic: string;
  severity: Incident['severity'];
  /** How long it must last before an alert, in multiples of `Times.delay`. */
  waits: number;
  find: (about: About, facts: Facts) => Finding | undefined;
}

export interface Problem extends Finding {
  rule: Omit<Rule<never>, 'find'>;
  subject: Subject;
  /** Of its subject and topic, such as "node/ID/disk". That of a deploy or an update ends with its number. */
  key: string;
}

export const keyOf = ({ kind, id }: Pick<Subject, 'kind' | 'id'>, topic?: string): string =>
  topic === undefined ? `${kind}/${id}` : `${kind}/${id}/${topic}`;

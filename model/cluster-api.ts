/**
 * The public API of a cluster: one method for each RPC of the `Control` service, which proto/control.proto documents,
 * plus access to the containers of tasks. A manager implements this interface. The gRPC server and the Docker API only
 * translate to it.
 */
import type { Duplex } from 'node:stream';
import type { Cancel } from '../lib/clock.js';
import type { LazyList } from '../lib/listing.js';
import type { ControlCalls } from '../proto/gen/calls.js';
import type { CreateServiceRequestInput } from '../proto/gen/swarm/v1/CreateServiceRequest.js';
import type { DnsNodeReport } from '../proto/gen/swarm/v1/DnsNodeReport.js';
import type { ListRoutesResponse } from '../proto/gen/swarm/v1/ListRoutesResponse.js';
import type { ObjectName } from '../proto/gen/swarm/v1/ObjectName.js';
import type { RouteReport } from '../proto/gen/swarm/v1/RouteReport.js';
import type { GetUsageRequest } from '../proto/gen/swarm/v1/GetUsageRequest.js';
import type { ServiceLogsResponseInput } from '../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { TimelineRequest } from '../proto/gen/swarm/v1/TimelineRequest.js';
import type { VerifyNetworksResponseInput } from '../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import type { Visit } from '../proto/gen/swarm/v1/Visit.js';
import type { WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { Caller, GrantHolder } from '../proto/rpc/caller.js';
import { CONTROL_CALLS, type ControlCallName, type ControlCallInfo } from '../proto/rpc/calls.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  DnsZone,
  Grant,
  Network,
  Node,
  Route,
  Secret,
  Service,
  ServiceRevision,
  Silence,
  StackBackup,
  StackFollow,
  StackRevision,
  Task,
  Volume,
} from '../proto/types.js';
import type { LoadLayersRequest, PreloadLayersRequest, MissingLayersRequest, NodeLoadResult } from './image/layers.js';

/** Who makes an API call, and how the call can be cancelled. */
export interface ClusterCall {
  caller: Caller;
  /** Aborted when the caller has disconnected. */
  signal: AbortSignal;
  /** How long the CLI's client waits for the response. That client ignores `signal`. */
  timeoutMs?: number;
  /**
   * The feature level of the caller: a version number that says which features its release of swarm-ts supports. Unset
   * if the caller is a part of this daemon.
   */
  featureLevel?: number;
  /** Who makes the call, as recorded in the history. Unset or "" if unknown. */
  author?: string;
}

/** Receives a stream of messages. This is not an iterable, because the writer must notice backpressure. */
export interface StreamSink<Message> {
  /**
   * Returns false if the client is behind with reading. The listener of `onDrain` is called once, when the client has
   * caught up.
   */
  write(message: Message): boolean;
  onDrain(listener: () => void): void;
}

/** A service with the counts of its tasks, as `service ls` shows them. */
export interface ListedService {
  service: Service;
  running_tasks: number;
  desired_tasks: number;
  completed_tasks: number;
}

/** The container of a task, on any node. */
export interface TaskContainer {
  /** Full id of the container in its engine. */
  id: string;
  /** Name of the task, such as "web.2". */
  task: string;
  taskId: string;
  nodeId: string;
  /** Name of the node. */
  node: string;
  /** Why managers refuse access to the container. Undefined if they allow access. */
  refusalReason: string | undefined;
}

/** Access to containers on other nodes. Only the Docker API offers it. */
export interface TaskContainerAccess {
  /**
   * Finds a container by its name or at least 12 digits of its id, by the id or name of its task, or by a service with
   * only one running task. Returns undefined if no task has such a container.
   */
  find(ref: string): TaskContainer | undefined;
  /**
   * Returns the containers of these services, tasks and containers. Without `refs`: those of all
   * running tasks. Throws NOT_FOUND.
   */
  list(refs: readonly string[], call: ClusterCall): Promise<TaskContainer[]>;
  /** Returns why managers refuse to copy a volume of this name, or undefined if they allow it. */
  findVolumeRefusal(name: string): string | undefined;
  /** Returns the node from this manager's local copy of the state. */
  findNode(ref: string): Node | undefined;
  /**
   * Opens a connection to a node's HTTP server (agent/server/node-server.ts). Throws NODE_AWAY, QUORUM_LOST or
   * CANCELLED.
   */
  dial(nodeId: string, signal: AbortSignal): Promise<Duplex>;
  /**
   * Reports a user's action in a container (a `Visit`) to the audit log, and to all other managers that are reachable.
   */
  publishAuditEvent(visit: Visit): void;
  /** Subscribes to the audit events that other managers publish. */
  onAuditEvent(listener: (visit: Visit) => void): Cancel;
  /** Adds an image load to the cluster's event history, in the background. */
  recordImageLoad(load: ImageLoad): void;
}

/**
 * The manager's side of the protocol for uploading images layer by layer (image/layers.ts). All methods throw
 * STACK_REFUSED or UNCONFINED (two kinds of "access denied" for users who are limited to their own stacks) if the
 * caller may not use the image name.
 */
export interface ImageUploads {
  listMissing(query: MissingLayersRequest, call: ClusterCall): Promise<string[]>;
  /** Throws LAYER_NOT_AS_NAMED, ARCHIVE_UNREADABLE, LAYERS_NO_ROOM. */
  receive(layer: { image: string; id: string }, gzipped: AsyncIterable<Buffer>, call: ClusterCall): Promise<void>;
  /** Throws LAYER_MISSING or ARCHIVE_UNREADABLE before any node gets a layer. */
  preload(preload: PreloadLayersRequest, call: ClusterCall, onNode: (result: NodeLoadResult) => void): Promise<void>;
  /** Throws LAYER_MISSING, IMAGE_NOT_AS_NAMED or ARCHIVE_UNREADABLE before any node gets the image. */
  load(load: LoadLayersRequest, call: ClusterCall, onNode: (result: NodeLoadResult) => void): Promise<void>;
}

/**
 * Authentication and authorization, for servers that identify their own clients. A holder is a user or machine that has
 * been granted access, and the `Grant` is the record of that.
 */
export interface AccessChecker {
  /** Returns the holder of a certificate (in DER), or undefined if the certificate gives no access. */
  findByCertificate(certificate: Uint8Array): Promise<GrantHolder | undefined>;
  /**
   * Calls `listener` once when the access of the holder with this id ends for any reason, or immediately if it has
   * already ended.
   */
  onEnd(id: string, listener: () => void): Cancel;
  /** Throws STACK_REFUSED or UNCONFINED unless the holder may work in the container of this task. */
  checkTask(holder: GrantHolder, taskId: string): void;
  /** Throws STACK_REFUSED or UNCONFINED unless the holder may give this name to an image on the nodes. */
  checkImageName(holder: GrantHolder, image: string): void;
}

/** A `RouteReport` whose route is always set. */
export interface RouteState extends RouteReport {
  route: Route;
}
export interface RouteList extends ListRoutesResponse {
  routes: RouteState[];
}

/** Responses whose type differs from the generated type, by message name. Stored objects have all their fields set. */
interface ResponseOverrides {
  AlertChannel: AlertChannel;
  BackupTarget: BackupTarget;
  Cluster: Cluster;
  Config: Config;
  DnsZone: DnsZone;
  Network: Network;
  Node: Node;
  Secret: Secret;
  Service: Service;
  Silence: Silence;
  StackBackup: StackBackup;
  StackFollow: StackFollow;
  Task: Task;
  Volume: Volume;

  ListConfigsResponse: { configs: LazyList<Config> };
  ListDnsZonesResponse: { zones: DnsZone[]; nodes: DnsNodeReport[] };
  ListNetworksResponse: { networks: LazyList<Network> };
  ListNodesResponse: { nodes: LazyList<Node> };
  ListSecretsResponse: { secrets: LazyList<Secret> };
  ListServicesResponse: { services: LazyList<ListedService> };
  ListTasksResponse: { tasks: LazyList<Task> };

  AddCertificateResponse: { grant: Grant; certificate: Buffer; root: Buffer };
  AddGrantResponse: { grant: Grant; token: string };
  PrepareRunResponse: { task: Task; read_only: string[]; writers: string[]; is_earlier_version: boolean };
  DeployStackResponse: { revision: StackRevision | null };
  Grants: { grants: Grant[] };
  ListAlertChannelsResponse: { channels: AlertChannel[]; waiting: Record<string, number> };
  ListBackupTargetsResponse: { targets: BackupTarget[] };
  ListRoutesResponse: RouteList;
  ListServiceRevisionsResponse: { revisions: ServiceRevision[] };
  ListSilencesResponse: { silences: Silence[] };
  ListStackBackupsResponse: { stacks: StackBackup[] };
  ListStackFollowsResponse: { follows: StackFollow[] };
  ListStackRevisionsResponse: { revisions: StackRevision[]; recoverable: ObjectName[] };
  ListVolumesResponse: { volumes: Volume[] };
  ShareWithStackResponse: { items: string[]; retried: StackFollow | null };

  ServiceLogsResponse: ServiceLogsResponseInput;
  VerifyNetworksResponse: VerifyNetworksResponseInput;
  WatchEvent: Omit<WatchEventInput, 'event'>;
}

/** Requests that may omit fields, by RPC name. */
interface RequestOverrides {
  CreateService: CreateServiceRequestInput;
  GetUsage: Partial<GetUsageRequest>;
  Timeline: Partial<TimelineRequest>;
}

/** `Table[Key]`, or `Default` if the table has no such key. */
type LookupOr<Table, Key, Default> = Key extends keyof Table ? Table[Key] : Default;

export type ClusterMethod = Uncapitalize<ControlCallName>;
type GeneratedCall<Method extends ClusterMethod> = ControlCalls[Capitalize<Method>];
export type MethodRequest<Method extends ClusterMethod> = LookupOr<
  RequestOverrides,
  Capitalize<Method>,
  GeneratedCall<Method>['request']
>;
/** The response of a method, or one message of its stream. */
export type MethodResponse<Method extends ClusterMethod> = LookupOr<
  ResponseOverrides,
  GeneratedCall<Method>['answerName'],
  GeneratedCall<Method>['answer']
>;

/**
 * Every method rejects with a SwarmError. A streaming method resolves when the stream is complete, or its client has
 * disconnected. One method serves both RPCs of a list, `List…` and `Stream…`.
 */
export type ClusterMethods = {
  [Method in ClusterMethod]: GeneratedCall<Method>['isStream'] extends true
    ? (request: MethodRequest<Method>, call: ClusterCall, sink: StreamSink<MethodResponse<Method>>) => Promise<void>
    : (request: MethodRequest<Method>, call: ClusterCall) => Promise<MethodResponse<Method>>;
};

export interface ClusterApi extends ClusterMethods {
  containers: TaskContainerAccess;
  holders: AccessChecker;
  uploads: ImageUploads;
}

/** Any method, for code that treats all calls alike. Only streaming methods get a sink. */
export type AnyMethod = (request: object, call: ClusterCall, sink?: StreamSink<unknown>) => Promise<unknown>;

/**
 * Builds all methods from the generated table of RPCs. The cast is safe, because the table and the type are generated
 * from the same service.
 */
export const buildClusterMethods = (createMethod: (row: ControlCallInfo) => AnyMethod): ClusterMethods =>
  Object.fromEntries(CONTROL_CALLS.map((row) => [row.method, createMethod(row)])) as unknown as ClusterMethods;

/**
 * The methods that a worker also serves, if it has read access. On a worker, `getCluster` returns only the root
 * certificates.
 */
export type ClusterReads = Pick<
  ClusterApi,
  | 'getCluster'
  | `list${'Nodes' | 'Services' | 'Tasks' | 'Secrets' | 'Configs' | 'Networks'}`
  | `get${'Node' | 'Service' | 'Task' | 'Secret' | 'Config' | 'Network'}`
  | 'watch'
  | 'serviceLogs'
  | 'searchLogs'
  | 'timeline'
> &
  Partial<Pick<ClusterApi, 'containers'>>;

/** An image archive that is loaded into a node's engine. */
export interface ImageLoad {
  /** The names of the images in the archive, as far as they are known. */
  images: readonly string[];
  nodeId: string;
  /** Who loads the images. "" if the managers do. */
  author: string;
}

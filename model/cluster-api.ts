/**
 * The public API of a cluster: one method for each method of `Control`, which proto/control.proto documents, and access
 * to the containers of tasks. A manager implements it. gRPC and the Docker API only translate.
 */
import type { Duplex } from 'node:stream';
import type { Cancel } from '../lib/clock.js';
import type { Listing } from '../lib/listing.js';
import type { BackupTargetResponse } from '../proto/gen/swarm/v1/BackupTargetResponse.js';
import type { CheckBackupTargetRequest } from '../proto/gen/swarm/v1/CheckBackupTargetRequest.js';
import type { AddAlertChannelRequest } from '../proto/gen/swarm/v1/AddAlertChannelRequest.js';
import type { AddAlertChannelResponse } from '../proto/gen/swarm/v1/AddAlertChannelResponse.js';
import type { ListAlertChannelsResponse } from '../proto/gen/swarm/v1/ListAlertChannelsResponse.js';
import type { CreateBackupTargetRequest } from '../proto/gen/swarm/v1/CreateBackupTargetRequest.js';
import type { BackupVolumeRequest } from '../proto/gen/swarm/v1/BackupVolumeRequest.js';
import type { ListBackupsRequest } from '../proto/gen/swarm/v1/ListBackupsRequest.js';
import type { ListBackupsResponse } from '../proto/gen/swarm/v1/ListBackupsResponse.js';
import type { RestoreVolumeRequest } from '../proto/gen/swarm/v1/RestoreVolumeRequest.js';
import type { UpdateBackupTargetRequest } from '../proto/gen/swarm/v1/UpdateBackupTargetRequest.js';
import type { CreateConfigRequest } from '../proto/gen/swarm/v1/CreateConfigRequest.js';
import type { CreateNetworkRequest } from '../proto/gen/swarm/v1/CreateNetworkRequest.js';
import type { CreateSecretRequest } from '../proto/gen/swarm/v1/CreateSecretRequest.js';
import type { CreateServiceRequestInput } from '../proto/gen/swarm/v1/CreateServiceRequest.js';
import type { DeployStackRequest } from '../proto/gen/swarm/v1/DeployStackRequest.js';
import type { DrainPreview } from '../proto/gen/swarm/v1/DrainPreview.js';
import type { AddCertificateRequest } from '../proto/gen/swarm/v1/AddCertificateRequest.js';
import type { AddGrantRequest } from '../proto/gen/swarm/v1/AddGrantRequest.js';
import type { ListGrantsRequest } from '../proto/gen/swarm/v1/ListGrantsRequest.js';
import type { RevokeGrantsRequest } from '../proto/gen/swarm/v1/RevokeGrantsRequest.js';
import type { EndSilenceRequest } from '../proto/gen/swarm/v1/EndSilenceRequest.js';
import type { Health } from '../proto/gen/swarm/v1/Health.js';
import type { SetSilenceRequest } from '../proto/gen/swarm/v1/SetSilenceRequest.js';
import type { ExplainTaskResponse } from '../proto/gen/swarm/v1/ExplainTaskResponse.js';
import type { ListRoutesResponse } from '../proto/gen/swarm/v1/ListRoutesResponse.js';
import type { RouteReport } from '../proto/gen/swarm/v1/RouteReport.js';
import type { FindListenersRequest } from '../proto/gen/swarm/v1/FindListenersRequest.js';
import type { FindListenersResponse } from '../proto/gen/swarm/v1/FindListenersResponse.js';
import type { GetNetworkResponse } from '../proto/gen/swarm/v1/GetNetworkResponse.js';
import type { GetRequest } from '../proto/gen/swarm/v1/GetRequest.js';
import type { GetUnlockKeyResponse } from '../proto/gen/swarm/v1/GetUnlockKeyResponse.js';
import type { GetUsageRequest } from '../proto/gen/swarm/v1/GetUsageRequest.js';
import type { GetUsageResponse } from '../proto/gen/swarm/v1/GetUsageResponse.js';
import type { IssueApiCertificateRequest } from '../proto/gen/swarm/v1/IssueApiCertificateRequest.js';
import type { IssueApiCertificateResponse } from '../proto/gen/swarm/v1/IssueApiCertificateResponse.js';
import type { ListRequest } from '../proto/gen/swarm/v1/ListRequest.js';
import type { ListStackRevisionsRequest } from '../proto/gen/swarm/v1/ListStackRevisionsRequest.js';
import type { MatchSecretRequest } from '../proto/gen/swarm/v1/MatchSecretRequest.js';
import type { MatchSecretResponse } from '../proto/gen/swarm/v1/MatchSecretResponse.js';
import type { PreviewRequest } from '../proto/gen/swarm/v1/PreviewRequest.js';
import type { PreviewResponse } from '../proto/gen/swarm/v1/PreviewResponse.js';
import type { PromoteRequest } from '../proto/gen/swarm/v1/PromoteRequest.js';
import type { RevisionNeeds } from '../proto/gen/swarm/v1/RevisionNeeds.js';
import type { RebalanceRequest } from '../proto/gen/swarm/v1/RebalanceRequest.js';
import type { RebalanceResponse } from '../proto/gen/swarm/v1/RebalanceResponse.js';
import type { RemoveConfigRequest } from '../proto/gen/swarm/v1/RemoveConfigRequest.js';
import type { RemoveNetworkRequest } from '../proto/gen/swarm/v1/RemoveNetworkRequest.js';
import type { RemoveNodeRequest } from '../proto/gen/swarm/v1/RemoveNodeRequest.js';
import type { RemoveSecretRequest } from '../proto/gen/swarm/v1/RemoveSecretRequest.js';
import type { RemoveServiceRequest } from '../proto/gen/swarm/v1/RemoveServiceRequest.js';
import type { ResolveImageRequest } from '../proto/gen/swarm/v1/ResolveImageRequest.js';
import type { ResolveImageResponse } from '../proto/gen/swarm/v1/ResolveImageResponse.js';
import type { SetStoppedRequest } from '../proto/gen/swarm/v1/SetStoppedRequest.js';
import type { ServiceLogsRequest } from '../proto/gen/swarm/v1/ServiceLogsRequest.js';
import type { ServiceLogsResponseInput } from '../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { TimelineRequest } from '../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../proto/gen/swarm/v1/TimelineResponse.js';
import type { UpdateClusterRequest } from '../proto/gen/swarm/v1/UpdateClusterRequest.js';
import type { UpdateConfigRequest } from '../proto/gen/swarm/v1/UpdateConfigRequest.js';
import type { UpdateNodeRequest } from '../proto/gen/swarm/v1/UpdateNodeRequest.js';
import type { UpdateSecretRequest } from '../proto/gen/swarm/v1/UpdateSecretRequest.js';
import type { UpdateServiceRequest } from '../proto/gen/swarm/v1/UpdateServiceRequest.js';
import type { VerifyNetworksResponseInput } from '../proto/gen/swarm/v1/VerifyNetworksResponse.js';
import type { Visit } from '../proto/gen/swarm/v1/Visit.js';
import type { MeasureVolumesResponse } from '../proto/gen/swarm/v1/MeasureVolumesResponse.js';
import type { MovePreview } from '../proto/gen/swarm/v1/MovePreview.js';
import type { MoveVolumeRequest } from '../proto/gen/swarm/v1/MoveVolumeRequest.js';
import type { RemoveVolumeCopyRequest } from '../proto/gen/swarm/v1/RemoveVolumeCopyRequest.js';
import type { UseVolumeRequest } from '../proto/gen/swarm/v1/UseVolumeRequest.js';
import type { VolumeOnNode } from '../proto/gen/swarm/v1/VolumeOnNode.js';
import type { WatchEventInput } from '../proto/gen/swarm/v1/WatchEvent.js';
import type { WatchRequest } from '../proto/gen/swarm/v1/WatchRequest.js';
import type { Caller, Holder } from '../proto/rpc/caller.js';
import type {
  AlertChannel,
  BackupTarget,
  Cluster,
  Config,
  Grant,
  Network,
  Node,
  Route,
  Secret,
  Service,
  ServiceRevision,
  Silence,
  StackRevision,
  Task,
  Volume,
} from '../proto/types.js';

export interface Call {
  caller: Caller;
  /** Aborted when the caller has disconnected. */
  signal: AbortSignal;
  /** Whether another manager forwards the call for its own caller. */
  isForwarded?: boolean;
  /** The feature level of the caller's version. Missing: the caller is a part of this daemon. */
  featureLevel?: number;
  /** Who asks, for the history. Missing or "": not known. */
  author?: string;
}

/** Receives a stream of messages. It is not an iterable, since the writer must notice that the reader is behind. */
export interface Sink<Message> {
  /** Returns false if the reader is behind. The listener of `onDrain` is called once, when the reader has caught up. */
  write(message: Message): boolean;
  onDrain(listener: () => void): void;
}

type Method<Request, Answer> = (request: Request, call: Call) => Promise<Answer>;
/**
 * Resolves when the stream is complete or its reader has disconnected. Rejects with the error that broke the stream.
 */
type Stream<Request, Message> = (request: Request, call: Call, sink: Sink<Message>) => Promise<void>;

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
  /** Why managers refuse access to the container. Undefined if they allow it. */
  closed: string | undefined;
}

/** Access to containers on other nodes. Only the Docker API offers it. */
export interface TaskContainers {
  /**
   * Finds a container by its name or at least 12 digits of its id, by the id or name of its task, or by a service with
   * only one running task. Returns undefined if no task has such a container.
   */
  find(ref: string): TaskContainer | undefined;
  /**
   * Returns the containers of these services, tasks and containers. Without `refs`: those of all
   * running tasks. Throws NOT_FOUND.
   */
  list(refs: readonly string[], call: Call): Promise<TaskContainer[]>;
  /** Returns why managers refuse to copy a volume of this name, or undefined if they allow it. */
  volumeClosed(name: string): string | undefined;
  /** Returns the node from this manager's own copy of the state. */
  node(ref: string): Node | undefined;
  /**
   * Connects to a node, which serves the requests of agent/server/node-server.ts there. Throws NODE_AWAY, QUORUM_LOST,
   * CANCELLED.
   */
  dial(nodeId: string, signal: AbortSignal): Promise<Duplex>;
  /** Reports a user's work in a container to all other managers that can be reached, and to the timeline. */
  announce(visit: Visit): void;
  /** Receives what other managers announce. */
  onAuditEvent(listener: (visit: Visit) => void): Cancel;
}

/** Who has access, for the servers that identify their own clients. */
export interface Holders {
  /** Returns undefined if no grant has this certificate, which is in DER. */
  ofCertificate(certificate: Uint8Array): Promise<Holder | undefined>;
  /** Calls `listener` once when the grant is over, for whatever reason. That may be at once. */
  onEnd(id: string, listener: () => void): Cancel;
  /** Throws STACK_REFUSED or UNCONFINED unless the holder may work in the container of this task. */
  checkTask(holder: Holder, taskId: string): void;
  /** The same for giving this name to an image on the nodes. */
  checkImageName(holder: Holder, image: string): void;
}

/** As in the message, but the route is always there. */
export interface RouteState extends RouteReport {
  route: Route;
}
export interface RouteList extends ListRoutesResponse {
  routes: RouteState[];
}

/** Every method rejects with a SwarmError. One method serves both forms of a list, `List…` and `Stream…`. */
export interface ClusterApi {
  containers: TaskContainers;
  holders: Holders;

  getCluster: Method<object, Cluster>;
  updateCluster: Method<UpdateClusterRequest, Cluster>;
  getUnlockKey: Method<object, GetUnlockKeyResponse>;
  issueApiCertificate: Method<IssueApiCertificateRequest, IssueApiCertificateResponse>;

  listNodes: Method<ListRequest, { nodes: Listing<Node> }>;
  getNode: Method<GetRequest, Node>;
  updateNode: Method<UpdateNodeRequest, Node>;
  removeNode: Method<RemoveNodeRequest, object>;

  createService: Method<CreateServiceRequestInput, Service>;
  listServices: Method<ListRequest, { services: Listing<ListedService> }>;
  getService: Method<GetRequest, Service>;
  updateService: Method<UpdateServiceRequest, Service>;
  removeService: Method<RemoveServiceRequest, object>;
  promote: Method<PromoteRequest, object>;
  setStopped: Method<SetStoppedRequest, object>;
  getRevisionNeeds: Method<object, RevisionNeeds>;
  listServiceRevisions: Method<GetRequest, { revisions: ServiceRevision[] }>;

  listStackRevisions: Method<ListStackRevisionsRequest, { revisions: StackRevision[] }>;
  deployStack: Method<DeployStackRequest, { revision: StackRevision | null }>;

  listTasks: Method<ListRequest, { tasks: Listing<Task> }>;
  getTask: Method<GetRequest, Task>;
  explainTask: Method<GetRequest, ExplainTaskResponse>;
  preview: Method<PreviewRequest, PreviewResponse>;
  previewDrain: Method<GetRequest, DrainPreview>;
  previewMove: Method<MoveVolumeRequest, MovePreview>;
  rebalance: Method<RebalanceRequest, RebalanceResponse>;
  resolveImage: Method<ResolveImageRequest, ResolveImageResponse>;

  createSecret: Method<CreateSecretRequest, Secret>;
  listSecrets: Method<ListRequest, { secrets: Listing<Secret> }>;
  getSecret: Method<GetRequest, Secret>;
  updateSecret: Method<UpdateSecretRequest, Secret>;
  removeSecret: Method<RemoveSecretRequest, object>;
  matchSecret: Method<MatchSecretRequest, MatchSecretResponse>;

  createConfig: Method<CreateConfigRequest, Config>;
  listConfigs: Method<ListRequest, { configs: Listing<Config> }>;
  getConfig: Method<GetRequest, Config>;
  updateConfig: Method<UpdateConfigRequest, Config>;
  removeConfig: Method<RemoveConfigRequest, object>;

  createNetwork: Method<CreateNetworkRequest, Network>;
  listNetworks: Method<ListRequest, { networks: Listing<Network> }>;
  getNetwork: Method<GetRequest, GetNetworkResponse>;
  removeNetwork: Method<RemoveNetworkRequest, object>;
  verifyNetworks: Method<object, VerifyNetworksResponseInput>;
  findListeners: Method<FindListenersRequest, FindListenersResponse>;

  listRoutes: Method<object, RouteList>;

  addAlertChannel: Method<AddAlertChannelRequest, AddAlertChannelResponse>;
  listAlertChannels: Method<object, ListAlertChannelsResponse>;
  getAlertChannel: Method<GetRequest, AlertChannel>;
  testAlertChannel: Method<GetRequest, object>;
  removeAlertChannel: Method<GetRequest, object>;
  getHealth: Method<object, Health>;
  setSilence: Method<SetSilenceRequest, Silence>;
  listSilences: Method<object, { silences: Silence[] }>;
  endSilence: Method<EndSilenceRequest, Silence>;

  addGrant: Method<AddGrantRequest, { grant: Grant; token: string }>;
  addCertificate: Method<AddCertificateRequest, { grant: Grant; certificate: Buffer; root: Buffer }>;
  listGrants: Method<ListGrantsRequest, { grants: Grant[] }>;
  revokeGrants: Method<RevokeGrantsRequest, { grants: Grant[] }>;

  createBackupTarget: Method<CreateBackupTargetRequest, BackupTargetResponse>;
  listBackupTargets: Method<object, { targets: BackupTarget[] }>;
  getBackupTarget: Method<GetRequest, BackupTarget>;
  updateBackupTarget: Method<UpdateBackupTargetRequest, BackupTargetResponse>;
  checkBackupTarget: Method<CheckBackupTargetRequest, BackupTargetResponse>;
  removeBackupTarget: Method<GetRequest, object>;
  backupVolume: Method<BackupVolumeRequest, Volume>;
  restoreVolume: Method<RestoreVolumeRequest, Volume>;
  listBackups: Method<ListBackupsRequest, ListBackupsResponse>;

  listVolumes: Method<object, { volumes: Volume[] }>;
  getVolume: Method<GetRequest, Volume>;
  measureVolumes: Method<GetRequest, MeasureVolumesResponse>;
  useVolume: Method<UseVolumeRequest, Volume>;
  noteVolumeCopy: Method<VolumeOnNode, object>;
  removeVolumeCopy: Method<RemoveVolumeCopyRequest, object>;
  moveVolume: Method<MoveVolumeRequest, Volume>;
  cancelVolumeOperation: Method<GetRequest, Volume>;

  watch: Stream<WatchRequest, WatchEventInput>;
  serviceLogs: Stream<ServiceLogsRequest, ServiceLogsResponseInput>;
  timeline: Stream<Partial<TimelineRequest>, TimelineResponse>;
  getUsage: Method<Partial<GetUsageRequest>, GetUsageResponse>;
}

export type ClusterMethod = Exclude<keyof ClusterApi, 'containers' | 'holders'>;

/** The methods that a worker serves too, if it may read. There, `getCluster` returns only the root certificates. */
export type ClusterReads = Pick<
  ClusterApi,
  | 'getCluster'
  | `list${'Nodes' | 'Services' | 'Tasks' | 'Secrets' | 'Configs' | 'Networks'}`
  | `get${'Node' | 'Service' | 'Task' | 'Secret' | 'Config' | 'Network'}`
  | 'watch'
  | 'serviceLogs'
  | 'timeline'
> &
  Partial<Pick<ClusterApi, 'containers'>>;

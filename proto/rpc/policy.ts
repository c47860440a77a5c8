/**
 * The table of who may call each gRPC method, and what effect the method has. A method without a row is denied to
 * everybody. A test compares the table with the .proto files.
 */
import { swarmError, type SwarmError } from '../../lib/errors.js';
import { assertNever } from '../../lib/assert.js';
import type { Caller } from './caller.js';

/**
 * `local`: a client of the local control socket. `anonymous`: has no valid certificate. `reader`: a worker that an
 * administrator has allowed to read the cluster's state.
 */
type CallerClass = 'local' | 'manager' | 'worker' | 'reader' | 'anonymous';

/**
 * The effect of a call on stored objects. A caller that got no response uses it to tell what may have happened. Calls
 * that create an object by name, update it from a version or remove it are safe to retry, since they take effect at
 * most once. `acts` is any other change.
 */
export type CallEffect = 'reads' | 'creates' | 'updates' | 'removes' | 'acts';

interface MethodPolicy {
  allowedCallers: readonly CallerClass[];
  effect: CallEffect;
}

const LOCAL: readonly CallerClass[] = ['local'];
/** Users call a daemon directly (`local`), or a manager forwards their call. */
const USERS: readonly CallerClass[] = ['local', 'manager'];
const READERS: readonly CallerClass[] = [...USERS, 'reader'];
const MANAGERS: readonly CallerClass[] = ['manager'];
const NODES: readonly CallerClass[] = ['worker', 'manager'];
const ANYONE: readonly CallerClass[] = ['local', 'worker', 'manager', 'anonymous'];

const withEffect =
  (effect: CallEffect) =>
  (allowedCallers: readonly CallerClass[]): MethodPolicy => ({ allowedCallers, effect });
const [reads, creates, updates, removes, acts] = [
  withEffect('reads'),
  withEffect('creates'),
  withEffect('updates'),
  withEffect('removes'),
  withEffect('acts'),
];

/**
 * By gRPC service and method. `reads(USERS)` means that the method only reads, and that USERS may call it.
 *
 * In method names, a "run" is a one-off task of `swarm run`, a "fileset" is a local file or folder that a deploy
 * uploads, and a "grant" is a user's access to the cluster. The services `TimelineCopies` and `UsageCopies` let
 * managers exchange their event history and their resource usage history.
 */
const METHOD_POLICIES: Record<string, Record<string, MethodPolicy>> = {
  Control: {
    GetCluster: reads(READERS),
    UpdateCluster: updates(USERS),
    RenewSystemImages: acts(USERS),
    GetUnlockKey: reads(USERS),
    IssueRecoveryKey: acts(USERS),
    IssueApiCertificate: acts(USERS),
    ListNodes: reads(READERS),
    StreamNodes: reads(READERS),
    GetNode: reads(READERS),
    UpdateNode: updates(USERS),
    RemoveNode: removes(USERS),
    PlanReboot: acts(USERS),
    CreateService: creates(USERS),
    ListServices: reads(READERS),
    StreamServices: reads(READERS),
    GetService: reads(READERS),
    UpdateService: updates(USERS),
    RemoveService: removes(USERS),
    Promote: acts(USERS),
    SetStopped: acts(USERS),
    PrepareRun: acts(USERS),
    FollowRun: acts(USERS),
    EndRun: acts(USERS),
    GetRevisionNeeds: reads(USERS),
    ListServiceRevisions: reads(USERS),
    ListStackVariables: reads(USERS),
    GetBuildSecrets: reads(USERS),
    SetStackVariables: acts(USERS),
    ListRemovedStacks: reads(USERS),
    ListStackRevisions: reads(USERS),
    DeployStack: acts(USERS),
    GetStackDefinition: reads(USERS),
    RecoverObjects: acts(USERS),
    PurgeStack: acts(USERS),
    CommitFilesets: acts(USERS),
    UploadFileset: acts(USERS),
    PreviewFileset: reads(USERS),
    FindProjectVolumes: reads(USERS),
    FollowStack: acts(USERS),
    ControlStackFollow: acts(USERS),
    ListStackFollows: reads(USERS),
    ReadFollowLog: reads(USERS),
    UnfollowStack: acts(USERS),
    ListTasks: reads(READERS),
    StreamTasks: reads(READERS),
    GetTask: reads(READERS),
    ExplainTask: reads(USERS),
    Preview: reads(USERS),
    PreviewDrain: reads(USERS),
    PreviewMove: reads(USERS),
    Rebalance: acts(USERS),
    ResolveImage: reads(USERS),
    CreateSecret: creates(USERS),
    ListSecrets: reads(READERS),
    StreamSecrets: reads(READERS),
    GetSecret: reads(READERS),
    UpdateSecret: updates(USERS),
    RemoveSecret: removes(USERS),
    MatchSecret: reads(USERS),
    CreateConfig: creates(USERS),
    ListConfigs: reads(READERS),
    StreamConfigs: reads(READERS),
    GetConfig: reads(READERS),
    UpdateConfig: updates(USERS),
    RemoveConfig: removes(USERS),
    CreateNetwork: creates(USERS),
    ListNetworks: reads(READERS),
    StreamNetworks: reads(READERS),
    GetNetwork: reads(READERS),
    RemoveNetwork: removes(USERS),
    VerifyNetworks: reads(USERS),
    TestPaths: acts(USERS),
    FindListeners: reads(USERS),
    FindHostPaths: reads(USERS),
    MeasureHostFolder: reads(USERS),
    ListRoutes: reads(USERS),
    CountDisruptions: reads(USERS),
    SetMaintenance: acts(USERS),
    AddDnsZone: acts(USERS),
    UpdateDnsZone: updates(USERS),
    GetDnsZone: reads(USERS),
    ListDnsZones: reads(USERS),
    RemoveDnsZone: removes(USERS),
    TakeDnsName: acts(USERS),
    AddAlertChannel: acts(USERS),
    ListAlertChannels: reads(USERS),
    TestAlertChannel: acts(USERS),
    RemoveAlertChannel: removes(USERS),
    GetHealth: reads(USERS),
    SetSilence: acts(USERS),
    ListSilences: reads(USERS),
    EndSilence: acts(USERS),
    AddGrant: acts(USERS),
    AddCertificate: acts(USERS),
    ListGrants: reads(USERS),
    RevokeGrants: acts(USERS),
    ShareWithStack: acts(USERS),
    CreateBackupTarget: creates(USERS),
    ListBackupTargets: reads(USERS),
    GetBackupTarget: reads(USERS),
    UpdateBackupTarget: updates(USERS),
    CheckBackupTarget: acts(USERS),
    RemoveBackupTarget: removes(USERS),
    BackupVolume: acts(USERS),
    RestoreVolume: acts(USERS),
    PreviewVolumeBackup: reads(USERS),
    PreviewVolumeRestore: reads(USERS),
    PreviewVolumeReplacement: reads(USERS),
    PreviewStackBackup: reads(USERS),
    ListBackups: reads(USERS),
    ExtractBackup: reads(USERS),
    RestoreNodes: acts(USERS),
    BackupStack: acts(USERS),
    RestoreStack: acts(USERS),
    CancelStackOperation: acts(USERS),
    ListStackBackups: reads(USERS),
    ListBackupSets: reads(USERS),
    DeleteStackBackups: acts(USERS),
    ListVolumes: reads(USERS),
    GetVolume: reads(USERS),
    MeasureVolumes: reads(USERS),
    ListAnonymousVolumes: reads(USERS),
    FindImageVolumes: reads(USERS),
    FindComposeProjects: reads(USERS),
    UseVolume: acts(USERS),
    PromoteStandby: acts(USERS),
    NoteVolumeCopy: acts(USERS),
    RemoveVolumeCopy: removes(USERS),
    MoveVolume: acts(USERS),
    CancelVolumeOperation: acts(USERS),
    Watch: reads(READERS),
    ServiceLogs: reads(READERS),
    SearchLogs: reads(READERS),
    PurgeLogs: acts(USERS),
    Timeline: reads(READERS),
    GetUsage: reads(USERS),
  },
  Dispatcher: {
    Session: acts(NODES),
    TestTunnels: acts(NODES),
  },
  Filesets: {
    Read: reads(NODES), // uploaded files; a worker gets only those of its own tasks
    Replicate: acts(MANAGERS),
  },
  NodeCa: {
    CompareClocks: reads(ANYONE), // a wrong clock makes a node's certificate invalid
    GetRootCaCertificate: reads(ANYONE), // callers verify it against the digest in the join token
    IssueNodeCertificate: acts(ANYONE), // the handler requires a join token, or a certificate to renew
  },
  Membership: {
    Join: acts(MANAGERS),
  },
  Outages: {
    GetOutage: reads(MANAGERS),
  },
  Raft: {
    Stream: acts(MANAGERS),
  },
  Relay: {
    Connect: acts(MANAGERS),
  },
  TimelineCopies: {
    Fetch: reads(MANAGERS),
  },
  Tunnels: {
    RequestTunnel: acts(MANAGERS),
    NoteVisit: acts(MANAGERS),
  },
  UsageCopies: {
    AddMinute: acts(MANAGERS),
    ListBlocks: reads(MANAGERS),
    GetBlock: reads(MANAGERS),
  },
  LocalNode: {
    GetStatus: reads(LOCAL),
    Init: acts(LOCAL),
    Join: acts(LOCAL),
    Leave: acts(LOCAL),
    Backup: reads(LOCAL),
    Restore: acts(LOCAL),
    Unlock: acts(LOCAL),
  },
};

/** The rows of the table by method path, as gRPC writes it: "/swarm.v1.Control/GetNode". */
export const policy: ReadonlyMap<string, MethodPolicy> = new Map(
  Object.entries(METHOD_POLICIES).flatMap(([service, methods]) =>
    Object.entries(methods).map(([method, entry]) => [`/swarm.v1.${service}/${method}`, entry] as const),
  ),
);

/** Whether workers that may read the swarm may call this method of `Control`. */
export const isAllowedForReaders = (method: string): boolean =>
  METHOD_POLICIES.Control?.[method]?.allowedCallers.includes('reader') ?? false;

/**
 * Returns why `caller` may not call the gRPC method `path`, or undefined if it may. `isReader` says that the caller is
 * a worker that may read the cluster's state.
 */
export function findPolicyError(path: string, caller: Caller, isReader = false): SwarmError | undefined {
  const allowedCallers = policy.get(path)?.allowedCallers ?? [];
  // Users on the network have the rights of the local socket, as far as their role allows (model/access/table.ts).
  const callerClass = caller.kind === 'node' ? caller.role : caller.kind === 'user' ? 'local' : caller.kind;
  if (allowedCallers.includes(callerClass) || (isReader && allowedCallers.includes('reader'))) return undefined;
  const method = toMethodName(path);
  if (allowedCallers.length === 0) return swarmError('METHOD_REFUSED', { method, detail: 'is not available' });
  switch (caller.kind) {
    case 'anonymous':
      return caller.refused ?? swarmError('CERTIFICATE_MISSING', { method });
    case 'local':
    case 'user':
      return swarmError('METHOD_REFUSED', { method, detail: 'is for other nodes, not for the local socket' });
    case 'node': {
      const neededRoles = allowedCallers.filter((entry) => entry === 'manager' || entry === 'worker').join(' and ');
      if (neededRoles === '') return swarmError('METHOD_REFUSED', { method, detail: 'is for the local socket only' });
      return swarmError('ROLE_REFUSED', { method, needed_role: neededRoles, id: caller.nodeId, role: caller.role });
    }
    default:
      return assertNever(caller);
  }
}

/** Returns "Control.GetNode" for "/swarm.v1.Control/GetNode". */
export function toMethodName(path: string): string {
  return path.replace(/^\/(?:swarm\.v1\.)?/, '').replace('/', '.');
}

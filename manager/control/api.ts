import { limitedHolder } from '../../model/access/roles.js';
import { CLUSTER_CALLS } from '../../model/access/table.js';
import type { Call, ClusterApi, ClusterMethod, Sink, TaskContainers } from '../../model/cluster-api.js';
import { knownFeatures, type Features } from '../../model/features/features.js';
import type { Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { inSlices } from '../../lib/slices.js';
import type { ExplainTaskResponse } from '../../proto/gen/swarm/v1/ExplainTaskResponse.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import type { Dialer } from '../../proto/rpc/transport.js';
import type { Task } from '../../proto/types.js';
import { guarded } from '../access/guard.js';
import { StoredGrants } from '../access/stored-grants.js';
import { requestCheck } from '../features/guards.js';
import type { MergedLogs } from '../logs/merged-logs.js';
import type { GroupMember } from '../members/group.js';
import { notLeader } from '../not-leader.js';
import type { Registry } from '../options.js';
import { rebalance } from '../rebalance/rebalance.js';
import { resolveNode } from '../resolve.js';
import { previewDrain } from '../scheduler/drain-preview.js';
import { explainTask } from '../scheduler/explain.js';
import { signed } from '../store/origin.js';
import type { Store } from '../store/types.js';
import { AlertChannelApi } from './alert-channels.js';
import { issueApiCertificate } from './api-certificates.js';
import { BackupTargetApi } from './backup-targets.js';
import { BackupApi } from './backups.js';
import { whileAllowed, whyRefused, type Audience } from './callers.js';
import { GrantApi } from './grants.js';
import { getHealth, type HealthOptions } from './health.js';
import { resolveImage } from './images.js';
import { NetworkApi } from './networks.js';
import { NodeApi } from './nodes.js';
import { configApi, secretApi } from './payload-api.js';
import { previewOf } from './preview.js';
import { onlyRoots, shownTask } from './redact.js';
import { listRoutes } from './routes.js';
import { forwardLogs, hasOlderAgents, serveLogs } from './service-logs.js';
import { ServiceApi } from './services.js';
import { SettingsApi } from './settings.js';
import { SilenceApi } from './silences.js';
import { StackApi } from './stacks.js';
import { setStopped } from './stop-start.js';
import { TaskApi } from './tasks.js';
import { revisionNeeds } from '../revisions/needs.js';
import { nodeQuestions, updateNode, type LeaderOptions } from './through-leader.js';
import { findContainer, findNode, listContainers, whyVolumeClosed } from '../tunnels/containers.js';
import type { CallNode } from '../volumes/node-calls.js';
import { moveVolume, previewMove } from './volume-moves.js';
import { VolumeApi } from './volumes.js';
import { serveWatch } from './watch.js';

interface Options extends LeaderOptions, HealthOptions {
  store: Store;
  identity: LiveIdentity;
  random: Random;
  clock: Clock;
  log: Log;
  registry: Registry;
  dialer: Dialer;
  logs: MergedLogs;
  visits: Pick<TaskContainers, 'announce' | 'onAuditEvent'>;
  dial: TaskContainers['dial'];
  callNode: CallNode;
  group: GroupMember;
  timeline: ClusterApi['timeline'];
  getUsage: ClusterApi['getUsage'];
  /** Default: those of this version. */
  features?: Features;
  /** Resolves when this manager's store has everything that is committed. */
  barrier: () => Promise<void>;
}

/**
 * The control API of one manager. Every manager serves it. Each call sees everything that was committed before it
 * began, and writes go to the leader. proto/rpc/policy.ts has already decided which nodes may call, and
 * manager/access/ decides what the roles of users allow.
 */
export function clusterApi(options: Options): ClusterApi {
  type Untyped = (request: object, call: Call, sink?: Sink<unknown>) => Promise<unknown>;
  const method =
    (name: ClusterMethod): Untyped =>
    (request, call, sink) => {
      const serve = (store: Store, to = sink): Promise<unknown> => {
        const signing = signed(store, () => ({ author: call.author ?? '' }));
        return (methodsOn({ ...options, store: signing })[name] as Untyped)(request, call, to);
      };
      const holder = limitedHolder(call.caller);
      return holder ? guarded(options, { name, holder, request, sink }, serve) : serve(options.store);
    };
  const names = Object.keys(CLUSTER_CALLS) as ClusterMethod[];
  const methods = Object.fromEntries(names.map((name) => [name, method(name)]));
  return { ...methodsOn(options), ...methods, holders: new StoredGrants(options) };
}

/**
 * Each call gets methods of its own, on a store that names its author in every write. So whatever must outlast a call
 * comes in through the options.
 */
function methodsOn(options: Options): Omit<ClusterApi, 'holders'> {
  const { store, barrier, clock, features = knownFeatures } = options;
  const services = new ServiceApi(options);
  const stacks = new StackApi(options);
  const nodes = new NodeApi(options);
  const tasks = new TaskApi(store);
  const secrets = secretApi(options);
  const configs = configApi(options);
  const targets = new BackupTargetApi(options);
  const silences = new SilenceApi(options);
  const grants = new GrantApi(options);
  const channels = new AlertChannelApi(options);
  const backups = new BackupApi(options);
  const networks = new NetworkApi(options);
  const volumes = new VolumeApi(options);
  const settings = new SettingsApi(options);

  const upToDate = async ({ caller }: Call, audience: Audience = 'managers', wait = barrier): Promise<void> => {
    await wait();
    const refusal = whyRefused(store.view, caller, audience);
    if (refusal) throw refusal;
  };
  const barrierFor = ({ own_copy }: { own_copy?: boolean }) => (own_copy ? () => Promise.resolve() : barrier);
  const methodFor =
    (audience: Audience) =>
    <Request extends object, Answer>(
      name: string,
      handle: (request: Request, call: Call) => Promise<Answer> | Answer,
    ) => {
      const checkLevels = requestCheck(features, name);
      return async (request: Request, call: Call): Promise<Answer> => {
        await upToDate(call, audience);
        checkLevels(store.view, request, call);
        return handle(request, call);
      };
    };
  const [method, read] = [methodFor('managers'), methodFor('readers')];

  return {
    containers: {
      find: (ref) => findContainer(store.view, ref),
      list: async (refs, call) => {
        await upToDate(call);
        return inSlices(listContainers(store.view, refs), clock, call.signal);
      },
      volumeClosed: (name) => whyVolumeClosed(store.view, name),
      node: (ref) => findNode(store.view, ref),
      dial: options.dial,
      announce: (visit) => options.visits.announce(visit),
      onAuditEvent: (listener) => options.visits.onAuditEvent(listener),
    },

    getCluster: read('GetCluster', (_, { caller }) =>
      whyRefused(store.view, caller, 'managers') ? onlyRoots(settings.get()) : settings.get(),
    ),
    updateCluster: method('UpdateCluster', (request) => settings.update(request)),
    getUnlockKey: method('GetUnlockKey', () => settings.getUnlockKey()),
    issueApiCertificate: method('IssueApiCertificate', (request, { author }) =>
      issueApiCertificate(options, request, author),
    ),

    listNodes: read('ListNodes', (request) => ({ nodes: nodes.list(request) })),
    getNode: read('GetNode', ({ ref }) => nodes.get(ref)),
    updateNode: method('UpdateNode', (request, call) => updateNode(nodes, request, options, call)),
    removeNode: method('RemoveNode', (request) => emptyAnswer(nodes.remove(request))),

    createService: method('CreateService', (request, { author }) => services.create(request, author)),
    listServices: read('ListServices', (request) => ({ services: services.list(request) })),
    getService: read('GetService', ({ ref }) => services.get(ref)),
    updateService: method('UpdateService', (request, { author }) => services.update(request, author)),
    removeService: method('RemoveService', (request) => emptyAnswer(services.remove(request))),
    promote: method('Promote', (request) => emptyAnswer(services.promote(request))),
    setStopped: method('SetStopped', (request) => emptyAnswer(setStopped(options, request))),
    getRevisionNeeds: method('GetRevisionNeeds', () => revisionNeeds(store.view)),
    listServiceRevisions: method('ListServiceRevisions', ({ ref }) => ({ revisions: services.revisions(ref) })),

    listStackRevisions: method('ListStackRevisions', (request) => ({ revisions: stacks.revisions(request) })),
    deployStack: method('DeployStack', async (request, { author }) => ({
      revision: await stacks.deploy(request, author),
    })),

    listTasks: read('ListTasks', (request) => ({ tasks: tasks.list(request) })),
    getTask: read('GetTask', ({ ref }) => tasks.get(ref)),
    explainTask: method('ExplainTask', async ({ ref }, { signal }) => {
      const now = clock.now();
      return explained(await inSlices(explainTask(store.view, tasks.toExplain(ref, now), now), clock, signal));
    }),
    preview: method('Preview', (request, { signal }) =>
      inSlices(previewOf(store.view, request, clock.now()), clock, signal),
    ),
    previewDrain: method('PreviewDrain', ({ ref }, { signal }) =>
      inSlices(previewDrain(store.view, resolveNode(store.view, ref), clock.now()), clock, signal),
    ),
    previewMove: method('PreviewMove', (request) => previewMove(store.view, request)),
    rebalance: method('Rebalance', (request) => rebalance(options, request)),
    resolveImage: method('ResolveImage', (request) => resolveImage(options, store.view, request)),

    createSecret: method('CreateSecret', (request) => secrets.create(request)),
    listSecrets: read('ListSecrets', (request) => ({ secrets: secrets.list(request) })),
    getSecret: read('GetSecret', ({ ref }) => secrets.get(ref)),
    updateSecret: method('UpdateSecret', (request) => secrets.update(request)),
    removeSecret: method('RemoveSecret', (request) => emptyAnswer(secrets.remove(request))),
    matchSecret: method('MatchSecret', (request) => ({ same: secrets.match(request) })),

    createConfig: method('CreateConfig', (request) => configs.create(request)),
    listConfigs: read('ListConfigs', (request) => ({ configs: configs.list(request) })),
    getConfig: read('GetConfig', ({ ref }) => configs.get(ref)),
    updateConfig: method('UpdateConfig', (request) => configs.update(request)),
    removeConfig: method('RemoveConfig', (request) => emptyAnswer(configs.remove(request))),

    createNetwork: method('CreateNetwork', (request) => networks.create(request)),
    listNetworks: read('ListNetworks', (request) => ({ networks: networks.list(request) })),
    getNetwork: read('GetNetwork', ({ ref }) => networks.get(ref)),
    removeNetwork: method('RemoveNetwork', (request) => emptyAnswer(networks.remove(request))),
    verifyNetworks: method('VerifyNetworks', (_, call) => nodeQuestions(options, call.caller).verifyNetworks()),
    findListeners: method('FindListeners', (request, call) =>
      nodeQuestions(options, call.caller).findListeners(request),
    ),

    listRoutes: method('ListRoutes', (_, { signal }) => inSlices(listRoutes(store.view, clock.now()), clock, signal)),

    addAlertChannel: method('AddAlertChannel', (request, call) => channels.add(request, call)),
    listAlertChannels: method('ListAlertChannels', () => channels.list()),
    getAlertChannel: method('GetAlertChannel', ({ ref }) => channels.get(ref)),
    testAlertChannel: method('TestAlertChannel', ({ ref }, call) => emptyAnswer(channels.test(ref, call))),
    removeAlertChannel: method('RemoveAlertChannel', ({ ref }, call) => emptyAnswer(channels.remove(ref, call))),
    getHealth: (_, call) => getHealth(options, call),
    setSilence: method('SetSilence', (request, { author }) => silences.set(request, author)),
    listSilences: method('ListSilences', () => ({ silences: silences.list() })),
    endSilence: method('EndSilence', ({ target }, { author }) => silences.end(target, author)),

    addGrant: method('AddGrant', (request, { author }) => grants.addLink(request, author)),
    addCertificate: method('AddCertificate', ({ grant, csr }, { author }) => grants.addCertificate(grant, csr, author)),
    listGrants: async (request, call) => {
      await upToDate(call, 'managers', barrierFor(request));
      return { grants: grants.list(request) };
    },
    revokeGrants: method('RevokeGrants', async (request) => ({ grants: await grants.revoke(request) })),

    createBackupTarget: method('CreateBackupTarget', (request, { signal }) => targets.create(request, signal)),
    listBackupTargets: method('ListBackupTargets', () => ({ targets: targets.list() })),
    getBackupTarget: method('GetBackupTarget', ({ ref }) => targets.get(ref)),
    updateBackupTarget: method('UpdateBackupTarget', (request, { signal }) => targets.update(request, signal)),
    checkBackupTarget: method('CheckBackupTarget', (request, { signal }) => targets.check(request, signal)),
    removeBackupTarget: method('RemoveBackupTarget', ({ ref }) => emptyAnswer(targets.remove(ref))),
    backupVolume: method('BackupVolume', ({ ref, accept }) => backups.backUp(ref, accept)),
    restoreVolume: method('RestoreVolume', (request, { signal }) => backups.restore(request, signal)),
    listBackups: method('ListBackups', (request, { signal }) => backups.list(request, signal)),

    listVolumes: method('ListVolumes', () => ({ volumes: volumes.list() })),
    getVolume: method('GetVolume', ({ ref }) => volumes.get(ref)),
    measureVolumes: method('MeasureVolumes', ({ ref }, { signal }) => volumes.measure(ref, signal)),
    useVolume: method('UseVolume', (request, { signal }) => volumes.use(request, signal)),
    noteVolumeCopy: method('NoteVolumeCopy', (request, { signal }) => emptyAnswer(volumes.noteCopy(request, signal))),
    removeVolumeCopy: method('RemoveVolumeCopy', (request, { signal }) =>
      emptyAnswer(volumes.removeCopy(request, signal)),
    ),
    moveVolume: method('MoveVolume', (request) => moveVolume(options, request)),
    cancelVolumeOperation: method('CancelVolumeOperation', ({ ref }) => volumes.cancel(ref)),

    watch: async (request, call, sink) => {
      const source = { store, clock, barrier: barrierFor(request) };
      await upToDate(call, 'readers', source.barrier);
      await whileAllowed(store, call, (signal) => serveWatch(source, request, sink, signal));
    },
    timeline: options.timeline,
    getUsage: options.getUsage,
    serviceLogs: async (request, call, sink) => {
      await upToDate(call, 'readers');
      await whileAllowed(store, call, (signal) => {
        const leader = options.leaderAddr();
        if (leader === undefined || !hasOlderAgents(store.view))
          return serveLogs(options, request, sink, signal, call.caller);
        // The managers do not agree on the leader yet. Forwarding the call again might send it back.
        if (call.isForwarded) throw notLeader(leader);
        return forwardLogs({ addr: leader, dialer: options.dialer }, request, sink, signal);
      });
    },
  };
}

async function emptyAnswer(work: Promise<void>): Promise<Record<string, never>> {
  await work;
  return {};
}

/** Hides the parts of the stored task that no answer may contain. The scheduler needs the whole task. */
function explained(answer: ExplainTaskResponse): ExplainTaskResponse {
  return { ...answer, task: answer.task && shownTask(answer.task as Task) };
}

/** Assembles the managers' control API: authorizes each call, and routes it to its handler. */
import { nanosToMillis, type Clock } from '../../lib/clock.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import { runInSlices } from '../../lib/slices.js';
import { findRestrictedHolder } from '../../model/access/roles.js';
import {
  buildClusterMethods,
  type MethodResponse,
  type AnyMethod,
  type ClusterCall,
  type ClusterApi,
  type ClusterMethod,
  type ClusterMethods,
  type MethodRequest,
} from '../../model/cluster-api.js';
import { knownFeatures, type FeatureDetector } from '../../model/features/features.js';
import type { QuestionFinder } from '../../model/questions/proposal.js';
import type { ExplainTaskResponse } from '../../proto/gen/swarm/v1/ExplainTaskResponse.js';
import { makeServiceSpec } from '../../proto/objects.js';
import type { ControlCallInfo } from '../../proto/rpc/calls.js';
import type { LiveIdentity } from '../../proto/rpc/identity.js';
import { isAllowedForReaders } from '../../proto/rpc/policy.js';
import type { ManagerDialer } from '../../proto/rpc/transport.js';
import type { Task } from '../../proto/types.js';
import { issueApiCertificate } from '../access/roles/api-certificates.js';
import { GrantApi } from '../access/roles/grants.js';
import { runGuardedCall } from '../access/roles/guard.js';
import { GrantAuthenticator } from '../access/roles/stored-grants.js';
import type { CallNode } from '../access/tunnels/node-calls.js';
import { createRequestCheck } from '../cluster/features/guards.js';
import type { GroupMember } from '../cluster/members/group.js';
import { NodeApi } from '../cluster/members/node-requests.js';
import { restoreNodes } from '../data/backups/node-restore.js';
import { BackupApi } from '../data/backups/requests.js';
import { BackupTargetApi } from '../data/backups/target-requests.js';
import { readMountedFiles } from '../data/filesets/mounted-files.js';
import { FilesetApi, type FilesetApiOptions } from '../data/filesets/requests.js';
import { findHostPaths } from '../data/host-paths/find.js';
import { measureHostFolder } from '../data/host-paths/measure.js';
import { withFreshHostPaths, writeWithFreshHostPaths, type HostPathRefresher } from '../data/host-paths/preview.js';
import { withFolderWriters } from '../data/host-paths/records.js';
import { fetchFilledVolumes, withFilledVolumes } from '../data/volumes/filled-volumes.js';
import { moveVolume, previewMove } from '../data/volumes/move-requests.js';
import { EngineInventory } from '../data/volumes/engine-inventory.js';
import { VolumeApi } from '../data/volumes/requests.js';
import { SilenceApi } from '../monitoring/alerts/silence-requests.js';
import { AlertChannelApi } from '../monitoring/channels/requests.js';
import type { LogBroker } from '../monitoring/logs/merged-logs.js';
import { purgeLogs } from '../monitoring/logs/purge-requests.js';
import { getLogClientClass, serveLogs } from '../monitoring/logs/requests.js';
import { DnsZoneApi } from '../routes/dns/requests.js';
import { countDisruptions } from '../routes/networks/disruptions.js';
import { setMaintenance } from '../routes/networks/maintenance.js';
import { NetworkApi } from '../routes/networks/requests.js';
import { listRoutes } from '../routes/networks/routes.js';
import { serveWhileAuthorized, findCallerRejection } from '../rules/objects/callers.js';
import { redactClusterForWorker, redactTask } from '../rules/objects/redact.js';
import { listRecoverableObjects } from '../rules/objects/tombstones.js';
import { resolveNode } from '../rules/objects/resolve.js';
import { BackupSetApi } from '../services/backup-sets/requests.js';
import { findRevisionFiles } from '../services/deploys/definitions.js';
import { StackApi } from '../services/deploys/stack-requests.js';
import { warnAboutPause, withFollowGuard } from '../services/follows/guard.js';
import { FollowApi, type FollowApiOptions } from '../services/follows/requests.js';
import { resolveImage, type ImageRegistry } from '../services/images/digests.js';
import { ImageInspector } from '../services/images/inspector.js';
import { requestRenewals } from '../services/pulls/system-image-writes.js';
import { toDeployProposal, toPreviewProposal } from '../services/questions/proposals.js';
import { checkServerReplicas } from '../rules/validate/server-replicas.js';
import { collectQuestions } from '../services/questions/rules.js';
import { checkHostPorts } from '../services/requests/host-ports.js';
import { rebalance } from '../services/rebalance/rebalance.js';
import { listHeldVolumes, purgeStack, recoverObjects } from '../services/removals/requests.js';
import { createConfigApi, createSecretApi } from '../services/requests/payload-api.js';
import { previewServiceChanges } from '../services/requests/preview.js';
import { ServiceApi } from '../services/requests/services.js';
import { setStopped } from '../services/requests/stop-start.js';
import { TaskApi } from '../services/requests/tasks.js';
import { listVariables, readBuildSecrets, setVariables } from '../services/requests/variables.js';
import { collectRevisionNeeds } from '../services/revisions/needs.js';
import { prepareRun, endRun, followRun } from '../services/runs/requests.js';
import { previewDrain } from '../services/scheduler/drain-preview.js';
import { explainTask } from '../services/scheduler/explain.js';
import { withOrigin } from '../store/origin.js';
import type { Store } from '../store/types.js';
import { syncAndAuthorize } from './authorize.js';
import { readFollowLog, type FollowLogOptions } from './follow-log.js';
import { getHealth, type HealthOptions } from './health.js';
import { SettingsApi } from './settings.js';
import { shareWithStack } from './stack-shares.js';
import { routeDiagnostics, planReboot, updateNode, type LeaderForwardingOptions } from './leader-forwarding.js';
import { createTaskContainers, type TaskContainerOptions } from './task-containers.js';
import { serveWatch } from './watch.js';

interface ClusterApiOptions
  extends LeaderForwardingOptions, HealthOptions, FollowApiOptions, FollowLogOptions, TaskContainerOptions {
  store: Store;
  identity: LiveIdentity;
  random: Random;
  clock: Clock;
  log: Log;
  registry: ImageRegistry;
  dialer: ManagerDialer;
  logs: LogBroker;
  callNode: CallNode;
  uploads: ClusterApi['uploads'];
  /** The manager's storage for "filesets": the local files and folders that deploys upload for their mounts. */
  filesets: FilesetApiOptions['filesets'];
  /** This manager's member of the raft group. */
  group: GroupMember;
  /** Streams the cluster's event history and audit log. */
  timeline: ClusterApi['timeline'];
  getUsage: ClusterApi['getUsage'];
  /** Default: the features of this version. */
  features?: FeatureDetector;
}

type MethodOptions = ClusterApiOptions & { imageInspector: ImageInspector };

/**
 * Creates the control API, which every manager serves. Each call sees everything that was committed before it began,
 * and writes go to the leader. proto/rpc/policy.ts has already decided which nodes may call, and manager/access/roles/
 * decides what each user role allows.
 */
export function createClusterApi(options: ClusterApiOptions): ClusterApi {
  const shared = { ...options, imageInspector: new ImageInspector(options) };
  const methods = buildClusterMethods((callInfo) => (request, call, sink) => {
    const serve = (store: Store, servedRequest = request, servedSink = sink, stop?: AbortSignal): Promise<unknown> => {
      const servedCall = stop ? { ...call, signal: AbortSignal.any([call.signal, stop]) } : call;
      const attributedStore = withOrigin(store, () => ({ author: call.author ?? '' }));
      return createMethod({ ...shared, store: attributedStore }, callInfo)(servedRequest, servedCall, servedSink);
    };
    /** The calling user (the holder of a certificate or sign-in), if their role is below `admin`. */
    const restrictedUser = findRestrictedHolder(call.caller);
    const store = withFollowGuard(options.store, options.clock, { method: callInfo.method, request, call });
    return restrictedUser
      ? runGuardedCall({ ...options, store }, { name: callInfo.method, holder: restrictedUser, request, sink }, serve)
      : serve(store);
  });
  return {
    ...methods,
    containers: createTaskContainers(options),
    holders: new GrantAuthenticator(options),
    uploads: options.uploads,
  };
}

/**
 * Creates the implementation of one call, on a wrapper of the cluster store that records the call's author in every
 * write. Since this happens for each call, any state that must outlive a call has to come in through the options.
 */
function createMethod(options: MethodOptions, { name, method }: ControlCallInfo): AnyMethod {
  const selfAuthorizing: Partial<ClusterMethods> = createSelfAuthorizingMethods(options);
  if (method in selfAuthorizing) return selfAuthorizing[method] as AnyMethod;
  const handle = createHandlers(options)[method as keyof Handlers] as (request: object, call: ClusterCall) => unknown;
  return async (request, call) => {
    await syncAndAuthorize(options, call, isAllowedForReaders(name) ? 'readers' : 'managers');
    createRequestCheck(options.features ?? knownFeatures, name)(options.store.view, request, call);
    return (await handle(request, call)) ?? {};
  };
}

/** The rules call the API as this manager, so that a caller with a restricted role gets the same questions. */
const createQuestionFinder =
  (options: MethodOptions, { signal, caller }: ClusterCall, isPreview = false): QuestionFinder =>
  async (proposal) => {
    const { view } = options.store;
    const call: ClusterCall = { caller: { kind: 'local' }, signal };
    const cluster = buildClusterMethods(
      (callInfo) =>
        (...args) =>
          createMethod(options, callInfo)(...args),
    );
    // These are no questions, since no consent would make them harmless.
    const specs = proposal.isRollback ? [] : proposal.services.map(({ spec }) => spec);
    for (const spec of specs) checkServerReplicas(view, spec);
    // Users plan while the program that has the port still serves.
    if (!isPreview) await checkHostPorts(view, specs, (ports) => cluster.findListeners({ ports }, call));
    return collectQuestions(proposal, {
      view,
      now: options.clock.now(),
      cluster,
      call,
      holder: findRestrictedHolder(caller),
      callNode: options.callNode,
    });
  };

/** A handler may be synchronous. It returns nothing if its response has no fields. */
type Handlers = {
  [Method in Exclude<ClusterMethod, keyof SelfAuthorizingMethods>]: (
    request: MethodRequest<Method>,
    call: ClusterCall,
  ) => keyof MethodResponse<Method> extends never
    ? Promise<void>
    : Promise<MethodResponse<Method>> | MethodResponse<Method>;
};

/**
 * Returns the handler of each call, which runs after the checks in `createMethod`. The compiler requires an entry for
 * each method of the gRPC service `Control`.
 *
 * In the method names, a "run" is a one-off task of `swarm run`, and a revision is a stored version of a service or
 * stack. A "grant" is the record of a user's certificate or sign-in. `promote` promotes a canary, and `promoteStandby`
 * a PostgreSQL replica. `testPaths` probes the network paths between nodes.
 */
function createHandlers(options: MethodOptions): Handlers {
  const { store, clock, imageInspector } = options;
  const services = new ServiceApi(options);
  const stacks = new StackApi(options);
  const filesets = new FilesetApi(options);
  const follows = new FollowApi(options);
  const nodes = new NodeApi(options);
  const tasks = new TaskApi(store);
  const secrets = createSecretApi(options);
  const configs = createConfigApi(options);
  const backupTargets = new BackupTargetApi(options);
  const silences = new SilenceApi(options);
  const grants = new GrantApi(options);
  const alertChannels = new AlertChannelApi(options);
  const dnsZones = new DnsZoneApi(options);
  const backups = new BackupApi(options);
  const backupSets = new BackupSetApi(options);
  const networks = new NetworkApi(options);
  const volumes = new VolumeApi(options);
  const engineInventory = new EngineInventory(options);
  const settings = new SettingsApi(options);

  return {
    getCluster: (_, { caller }) =>
      findCallerRejection(store.view, caller, 'managers') ? redactClusterForWorker(settings.get()) : settings.get(),
    updateCluster: (request) => settings.update(request),
    renewSystemImages: () => requestRenewals(store),
    getUnlockKey: () => settings.getUnlockKey(),
    issueRecoveryKey: (request) => settings.issueRecoveryKey(request),
    issueApiCertificate: (request, { author }) => issueApiCertificate(options, request, author),

    listNodes: (request) => ({ nodes: nodes.list(request).map((node) => withFolderWriters(store.view, node)) }),
    getNode: ({ ref }) => withFolderWriters(store.view, nodes.get(ref)),
    updateNode: (request, call) => updateNode(nodes, request, options, call),
    removeNode: (request) => nodes.remove(request),
    planReboot: (request, call) => planReboot(request, options, call),

    createService: (request, call) =>
      writeWithFreshHostPaths(options, [request.spec], call.signal, (refresh) =>
        services.create(request, call.author, refresh, createQuestionFinder(options, call)),
      ),
    listServices: (request) => ({ services: services.list(request) }),
    getService: ({ ref }) => services.get(ref),
    updateService: (request, call) =>
      writeWithFreshHostPaths(
        options,
        // The role `deploy` may learn only of paths that it may mount, and a rollback's specification is not checked.
        request.rollback && findRestrictedHolder(call.caller) ? [] : [request.spec],
        call.signal,
        (refresh) => services.update(request, call.author, refresh, createQuestionFinder(options, call)),
      ),
    removeService: (request, { author }) => services.remove(request, author),
    promote: (request) => services.promote(request),
    setStopped: (request) => setStopped(options, request),
    getRevisionNeeds: () => collectRevisionNeeds(store.view),
    listServiceRevisions: ({ ref }) => ({ revisions: services.listRevisions(ref) }),

    prepareRun: (request) => prepareRun(options, request),
    followRun: (request, { signal }) => followRun(options, request, signal),
    endRun: ({ id }) => endRun(options, id),

    listStackVariables: ({ stack }) => listVariables(store.view, stack),
    getBuildSecrets: async (request) => ({ values: await readBuildSecrets(store, request) }),
    setStackVariables: (request, { author }) => setVariables(options, request, author),

    listRemovedStacks: () => ({ stacks: stacks.listRemoved() }),
    listStackRevisions: (request) => ({
      revisions: stacks.listRevisions(request),
      recoverable: listRecoverableObjects(store.view, request.stack),
    }),
    getStackDefinition: async ({ stack, revision, with_mounted_files }) => {
      const {
        definition = null,
        isFromCheckout = false,
        mounts = [],
      } = findRevisionFiles(store.view, stack, revision) ?? {};
      const { files, omitted } = await readMountedFiles(options.filesets, stack, with_mounted_files ? mounts : []);
      return { definition, mounted_files: files, omitted_mounts: omitted, is_from_checkout: isFromCheckout };
    },
    recoverObjects: (request) => recoverObjects(options, request),
    purgeStack: async (request) => {
      await purgeStack(options, request);
      return { held_volumes: listHeldVolumes(store.view, request.stack) };
    },
    deployStack: async (request, call) => {
      const { author, signal, caller } = call;
      const holder = findRestrictedHolder(caller);
      const specs = request.services.map(({ spec }) => spec);
      const questions = await createQuestionFinder(options, call)(toDeployProposal(store.view, request));
      const deploy = (refresh: HostPathRefresher) => stacks.deploy(request, author, holder, refresh, questions);
      return { revision: await writeWithFreshHostPaths(options, specs, signal, deploy) };
    },
    commitFilesets: async (request) => ({ missing: await filesets.commit(request) }),
    uploadFileset: (request) => filesets.upload(request),
    previewFileset: (request, { signal }) => filesets.preview(request, signal),
    findProjectVolumes: (request, { signal }) => filesets.findVolumes(request, signal),

    followStack: (request, call) => follows.follow(request, call),
    controlStackFollow: (request, call) => follows.control(request, call),
    listStackFollows: ({ stack }) => ({ follows: follows.list(stack) }),
    readFollowLog: (request, call) => readFollowLog(options, request, call),
    unfollowStack: ({ stack }) => follows.unfollow(stack),

    listTasks: (request) => ({ tasks: tasks.list(request) }),
    getTask: ({ ref }) => tasks.get(ref),
    explainTask: async ({ ref }, { signal }) => {
      const now = clock.now();
      return redactExplanation(
        await runInSlices(explainTask(store.view, tasks.findTaskToExplain(ref, now), now), clock, signal),
      );
    },
    preview: async (request, call) => {
      const { signal } = call;
      const specs = request.specs.map(makeServiceSpec);
      const predict = async () => {
        const [withPaths, filled] = await Promise.all([
          withFreshHostPaths(options, store.view, specs, signal),
          fetchFilledVolumes(options, store.view, findRestrictedHolder(call.caller) ? [] : specs, signal),
        ]);
        return runInSlices(
          previewServiceChanges(withFilledVolumes(withPaths, filled), request, clock.now()),
          clock,
          signal,
        );
      };
      // Both wait for silent nodes, so they run together. The error of an invalid specification comes first.
      const asking = Promise.try(() =>
        createQuestionFinder(options, call, true)(toPreviewProposal(store.view, request)),
      );
      const [preview] = await Promise.all([predict(), Promise.allSettled([asking])]);
      const asked = await asking;
      return { ...preview, questions: [...preview.questions, ...asked], ...warnAboutPause(store.view, call, request) };
    },
    previewDrain: async ({ ref, drain_time }, { signal }) => {
      const tasks = [...store.view.tasks.byNode(resolveNode(store.view, ref).id)];
      const specs = tasks.flatMap(({ service_id }) => store.view.services.get(service_id)?.spec ?? []);
      const view = await withFreshHostPaths(options, store.view, [...new Set(specs)], signal);
      const time = drain_time === undefined ? Infinity : nanosToMillis(drain_time);
      return runInSlices(previewDrain(view, resolveNode(view, ref), clock.now(), time), clock, signal);
    },
    previewMove: (request) => previewMove({ view: store.view, now: clock.now() }, request),
    rebalance: (request) => rebalance(options, request),
    resolveImage: (request) => resolveImage(options, store.view, request),

    createSecret: (request) => secrets.create(request),
    listSecrets: (request) => ({ secrets: secrets.list(request) }),
    getSecret: ({ ref }) => secrets.get(ref),
    updateSecret: (request) => secrets.update(request),
    removeSecret: (request) => secrets.remove(request),
    matchSecret: (request) => ({ same: secrets.match(request) }),

    createConfig: (request) => configs.create(request),
    listConfigs: (request) => ({ configs: configs.list(request) }),
    getConfig: ({ ref }) => configs.get(ref),
    updateConfig: (request) => configs.update(request),
    removeConfig: (request) => configs.remove(request),

    createNetwork: (request) => networks.create(request),
    listNetworks: (request) => ({ networks: networks.list(request) }),
    getNetwork: ({ ref }) => networks.get(ref),
    removeNetwork: (request) => networks.remove(request),
    verifyNetworks: (_, call) => routeDiagnostics(options, call.caller).verifyNetworks(),
    testPaths: (request, call) => routeDiagnostics(options, call.caller).testPaths(request),
    findListeners: (request, call) => routeDiagnostics(options, call.caller).findListeners(request),
    findHostPaths: (request, { signal }) => findHostPaths(options, request, signal),
    measureHostFolder: (request, { signal }) => measureHostFolder(options, request, signal),

    countDisruptions: (request, { signal }) => countDisruptions(options, request, signal),
    listRoutes: (_, { signal }) => runInSlices(listRoutes(store.view, clock.now()), clock, signal),
    setMaintenance: (request) => setMaintenance(options, request),

    addDnsZone: (request, call) => dnsZones.add(request, call),
    updateDnsZone: (request, call) => dnsZones.update(request, call),
    getDnsZone: ({ ref }) => dnsZones.get(ref),
    listDnsZones: () => dnsZones.list(),
    removeDnsZone: ({ ref }, call) => dnsZones.remove(ref, call),
    takeDnsName: (request, call) => dnsZones.take(request, call),

    addAlertChannel: (request, call) => alertChannels.add(request, call),
    listAlertChannels: () => alertChannels.list(),
    testAlertChannel: ({ ref }, call) => alertChannels.test(ref, call),
    removeAlertChannel: ({ ref }, call) => alertChannels.remove(ref, call),
    setSilence: (request, { author }) => silences.set(request, author),
    listSilences: () => ({ silences: silences.list() }),
    endSilence: ({ target }, { author }) => silences.end(target, author),

    addGrant: (request, { author }) => grants.addLink(request, author),
    addCertificate: ({ grant, csr }, { author }) => grants.addCertificate(grant, csr, author),
    revokeGrants: async (request) => ({ grants: await grants.revoke(request) }),
    shareWithStack: (request) => shareWithStack(options, request),

    createBackupTarget: (request, { signal }) => backupTargets.create(request, signal),
    listBackupTargets: () => ({ targets: backupTargets.list() }),
    getBackupTarget: ({ ref }) => backupTargets.get(ref),
    updateBackupTarget: (request, { signal }) => backupTargets.update(request, signal),
    checkBackupTarget: (request, { signal }) => backupTargets.check(request, signal),
    removeBackupTarget: ({ ref }) => backupTargets.remove(ref),
    backupVolume: ({ ref, accept }) => backups.backUp(ref, accept),
    restoreNodes: (request) => restoreNodes(options, request),
    restoreVolume: (request, { signal }) => backups.restore(request, signal),
    previewVolumeBackup: ({ ref }) => backups.previewBackup(ref),
    previewVolumeRestore: (request, { signal }) => backups.previewRestore(request, signal),
    previewStackBackup: ({ stack }) => backupSets.previewBackup(stack),
    listBackups: (request, { signal }) => backups.list(request, signal),

    backupStack: (request, call) => backupSets.backUp(request, call),
    restoreStack: (request, call) => backupSets.restore(request, call),
    cancelStackOperation: ({ ref }) => backupSets.cancel(ref),
    listStackBackups: () => ({ stacks: backupSets.listRecords() }),
    listBackupSets: (request, { signal }) => backupSets.list(request, signal),
    deleteStackBackups: (request, { signal }) => backupSets.delete(request, signal),

    listVolumes: () => ({ volumes: volumes.list() }),
    getVolume: ({ ref }) => volumes.get(ref),
    measureVolumes: ({ ref }, { signal }) => volumes.measure(ref, signal),
    listAnonymousVolumes: (request, { signal }) => engineInventory.listAnonymousVolumes(request, signal),
    findImageVolumes: (request, { signal }) => imageInspector.inspect(request, signal),
    findComposeProjects: (request, { signal }) => engineInventory.findComposeProjects(request, signal),
    useVolume: (request, { signal }) => volumes.use(request, signal),
    promoteStandby: ({ ref, force }) => volumes.promoteStandby(ref, force),
    previewVolumeReplacement: (request) => volumes.previewReplacement(request),
    noteVolumeCopy: (request, { signal }) => volumes.noteCopy(request, signal),
    removeVolumeCopy: (request, { signal }) => volumes.removeCopy(request, signal),
    moveVolume: (request) => moveVolume(options, request),
    cancelVolumeOperation: ({ ref }) => volumes.cancel(ref),

    purgeLogs: (request, { signal }) => purgeLogs(options, request, signal),
  };
}

type SelfAuthorizingMethods = Pick<
  ClusterMethods,
  'getHealth' | 'listGrants' | 'watch' | 'timeline' | 'getUsage' | 'serviceLogs' | 'searchLogs' | 'extractBackup'
>;

/**
 * Returns the streaming calls, and the calls that can answer without a quorum. Each of them authorizes its caller
 * itself.
 */
function createSelfAuthorizingMethods(options: ClusterApiOptions): SelfAuthorizingMethods {
  const { store, clock, barrier } = options;
  /**
   * A request with `own_copy` accepts this manager's possibly stale state, so it skips the barrier and works without a
   * quorum.
   */
  const chooseBarrier = ({ own_copy }: { own_copy?: boolean }) => (own_copy ? () => Promise.resolve() : barrier);
  return {
    getHealth: (_, call) => getHealth(options, call),
    listGrants: async (request, call) => {
      await syncAndAuthorize(options, call, 'managers', chooseBarrier(request));
      return { grants: new GrantApi(options).list(request) };
    },
    watch: async (request, call, sink) => {
      const source = { store, clock, barrier: chooseBarrier(request) };
      await syncAndAuthorize(options, call, 'readers', source.barrier);
      await serveWhileAuthorized(store, call, (signal) => serveWatch(source, request, sink, signal));
    },
    timeline: options.timeline,
    getUsage: options.getUsage,
    extractBackup: async (request, call, sink) => {
      await syncAndAuthorize(options, call, 'managers');
      await new BackupApi(options).extract(request, sink, call.signal);
    },
    searchLogs: async (request, call, sink) => {
      await syncAndAuthorize(options, call, 'readers');
      const clients = getLogClientClass(store.view, call.caller);
      await serveWhileAuthorized(store, call, (signal) => options.logs.search(request, sink, signal, clients));
    },
    serviceLogs: async (request, call, sink) => {
      await syncAndAuthorize(options, call, 'readers');
      await serveWhileAuthorized(store, call, (signal) => serveLogs(options, request, sink, signal, call.caller));
    },
  };
}

/**
 * Removes the parts of the stored task that no response may contain. This happens last, since the scheduler needs the
 * whole task.
 */
function redactExplanation(response: ExplainTaskResponse): ExplainTaskResponse {
  return { ...response, task: response.task && redactTask(response.task as Task) };
}

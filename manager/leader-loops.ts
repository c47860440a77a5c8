/** Wires up the reconciliation loops (controllers) that run only on the raft leader. */
import type { BufferList } from '../lib/pieces.js';
import { parseAddr } from '../proto/rpc/address.js';
import { RootRotationLoop } from './access/ca/root-rotation.js';
import type { AgentServices } from './agent-services.js';
import { OtherSwarmDetector } from './cluster/dispatcher/other-swarm-detector.js';
import { MembersLoop } from './cluster/members/members-loop.js';
import { HostPathSurveyor } from './data/host-paths/surveyor.js';
import { createWorkerCopy } from './cluster/recovery/backup.js';
import { WorkerCopyLoop } from './data/backups/worker-copy-loop.js';
import { createCoreLoops } from './core-loops.js';
import type { ManagerFoundation } from './foundation.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import type { LeaderTerm } from './loops/leadership.js';
import type { LeaderContactTracker } from './monitoring/alerts/leader-contact.js';
import { createTrialRunner } from './services/advice/trial.js';
import { IncidentLoop } from './monitoring/alerts/incident-loop.js';
import { OutageLoop } from './monitoring/alerts/outage-loop.js';
import type { ProblemTracker } from './monitoring/alerts/problem-tracker.js';
import { AlertDeliveryLoop } from './monitoring/channels/deliverer.js';
import { DeployNoticeLoop } from './monitoring/channels/deploy-notice-loop.js';
import { createChannelSender } from './monitoring/channels/send.js';
import { LastLinesLoop } from './monitoring/timeline/last-lines.js';
import { NewLeaderLoop } from './monitoring/timeline/new-leader.js';
import type { NodeClients } from './node-clients.js';
import type { ManagerOptions } from './options.js';
import { createAcmeConnector } from './routes/certificates/acme/connect.js';
import { CertificateLoop } from './routes/certificates/certificate-loop.js';
import { createNameServerConnector } from './routes/certificates/dns/connect.js';
import { HttpChallengeProbe } from './routes/certificates/probe.js';
import { createDnsConnector } from './routes/dns/connect.js';
import { DnsRecordLoop } from './routes/dns/record-loop.js';
import { AutoUpdater, type AutoUpdaterOptions } from './services/auto-update/auto-update.js';
import { fetchHubDigest } from './services/images/docker-hub.js';
import { Autoscaler } from './services/autoscale/autoscaler.js';
import { BackupSetLoop } from './services/backup-sets/set-loop.js';
import { createStatusPoster } from './services/commit-statuses/poster.js';
import { CommitStatusLoop } from './services/commit-statuses/status-loop.js';
import { createProxyQuery } from './services/deploys/proxies.js';
import { FollowLoop } from './services/follows/follow-loop.js';
import { ImageCleaner } from './services/images/cleaner.js';
import { ImageDistributor } from './services/images/distributor.js';
import { createImageEngines } from './services/images/engines.js';
import { RevisionImageCopier } from './services/images/revision-copier.js';
import { ProxyImageRelay } from './services/pulls/proxy-relay.js';
import { PullRecorder } from './services/pulls/recorder.js';
import { PullRelay } from './services/pulls/relay.js';
import { SystemImageRenewer } from './services/pulls/renewer.js';
import { SpareImageKeeper } from './services/pulls/spares.js';
import { SystemImageKeeper } from './services/pulls/system-images.js';
import type { LeaderLoop } from './store/types.js';
import { createVolumeLoops } from './volume-loops.js';

interface LeaderLoopDependencies {
  /** This manager's raft group and cluster store. */
  foundation: ManagerFoundation;
  /** The services for talking to agents. */
  agents: AgentServices;
  /** Options for loops, with a cluster store that accepts writes only while `term` is current. */
  asLeader: LoopOptions;
  term: LeaderTerm;
  nodes: NodeClients;
  /** Knows when this manager last had a leader, and so when an outage of the cluster began. */
  leaderContact: LeaderContactTracker;
  /** Tracks for how long the leader has seen each health problem. */
  problemTracker: ProblemTracker;
  /** Creates a backup of the managers' state. */
  backup: () => Promise<BufferList>;
  previewQuestions: AutoUpdaterOptions['previewQuestions'];
}

/**
 * Creates all reconciliation loops of the leader, in the order in which they start.
 *
 * The loops whose names need explaining:
 * - `createCoreLoops`: the core loops, such as the orchestrator, the allocator and the scheduler.
 * - `PullRecorder`: records that a service may use an image, so that nodes may copy it from each other.
 * - `PullRelay`, `ProxyImageRelay`: copy an image to a node that cannot pull it.
 * - `SpareImageKeeper`: keeps each private image on two nodes.
 * - `HostPathSurveyor`: asks the nodes which sources of bind mounts they have.
 * - `BackupSetLoop`: backs up and restores whole stacks.
 * - `LastLinesLoop`: adds a failed task's last log lines to the event history.
 * - `MembersLoop`: keeps the raft group in line with the nodes' roles.
 */
export function createLeaderLoops(options: ManagerOptions, dependencies: LeaderLoopDependencies): LeaderLoop[] {
  const { transport, registry, followRunner, advertiseAddr, clock, log } = options;
  const { foundation, agents, nodes, asLeader, term, leaderContact, problemTracker, backup } = dependencies;
  const { callNode, images, pulls, filesets } = nodes;
  const { raft, store, addressOf } = foundation;
  const { dispatcher, recentUse, dial, logReader } = agents;
  const { nodeId } = transport.identity.current;
  const engines = createImageEngines(images.cache, (load) => agents.auditEvents.recordImageLoad(load));
  const { sources } = pulls;
  const pullOrCopy = sources.pullOrCopy.bind(sources);
  return [
    recentUse,
    ...createCoreLoops({
      ...asLeader,
      callNode,
      requestStats: recentUse.requests,
      askProxies: createProxyQuery(store.view, callNode),
    }),
    new AutoUpdater({
      ...asLeader,
      registry,
      previewQuestions: dependencies.previewQuestions,
      peekDigest: (tag, signal) => fetchHubDigest(tag, { clock, log, signal }),
    }),
    new Autoscaler({ ...asLeader, findCpuUsage: (task) => recentUse.findTaskUsage(task)?.cpu }),
    new ImageDistributor({ ...asLeader, engines }),
    new RevisionImageCopier({ ...asLeader, engines, samples: recentUse }),
    new ImageCleaner({ ...asLeader, callNode }),
    new PullRecorder({ ...asLeader, registry: images.registry }),
    new SpareImageKeeper({ ...asLeader, ...pulls, callNode }),
    new PullRelay({ ...asLeader, sources }),
    new SystemImageKeeper({ ...asLeader, ...pulls, registry: images.registry }),
    new SystemImageRenewer({ ...asLeader, sources, registry: images.registry }),
    new ProxyImageRelay({ ...asLeader, sources }),
    new HostPathSurveyor({ ...asLeader, callNode }),
    ...createVolumeLoops({
      ...asLeader,
      callNode,
      pullOrCopy,
      logReader,
      samples: recentUse,
      localManager: { nodeId, backup },
    }),
    new WorkerCopyLoop({
      ...asLeader,
      callNode,
      filesets: filesets.disk,
      createCopy: () => createWorkerCopy(store, nodeId, clock),
    }),
    new BackupSetLoop({ ...asLeader, callNode, cache: images.cache, filesets, nodeId }),
    ...(followRunner ? [new FollowLoop({ ...asLeader, runner: followRunner, callNode, dial, nodeId })] : []),
    new CommitStatusLoop({ ...asLeader, post: createStatusPoster(clock), confirmLead: () => raft.readBarrier() }),
    new CertificateLoop({
      ...asLeader,
      connect: createAcmeConnector(clock),
      probe: new HttpChallengeProbe(clock),
      connectDns: createDnsConnector(clock),
      nameServers: createNameServerConnector(clock),
    }),
    new DnsRecordLoop({ ...asLeader, connect: createDnsConnector(clock), confirmLead: () => raft.readBarrier() }),
    new AlertDeliveryLoop({ ...asLeader, send: createChannelSender(clock), confirmLead: () => raft.readBarrier() }),
    new DeployNoticeLoop(asLeader),
    new IncidentLoop({
      ...asLeader,
      samples: recentUse,
      problemTracker,
      runTrial: createTrialRunner({ store, clock, group: raft }),
    }),
    new OutageLoop({ ...asLeader, leaderContact }),
    new NewLeaderLoop({ ...asLeader, nodeId }),
    new LastLinesLoop({ ...asLeader, logReader }),
    new RootRotationLoop(asLeader),
    new MembersLoop({ ...asLeader, group: raft, findAddress: addressOf, term }),
    dispatcher,
    new OtherSwarmDetector({
      ...asLeader,
      probeIdentity: (addr) => transport.fetchUnverifiedIdentity(addr),
      port: parseAddr(advertiseAddr).port,
    }),
  ];
}

import type { Pieces } from '../lib/pieces.js';
import { parseAddr } from '../proto/rpc/address.js';
import { RootRotationLoop } from './access/ca/root-rotation.js';
import type { CallNode } from './access/tunnels/node-calls.js';
import type { AgentSide } from './agent-side.js';
import { TakenOver } from './cluster/dispatcher/taken-over.js';
import { MembersLoop } from './cluster/members/members-loop.js';
import type { Filesets } from './data/filesets/filesets.js';
import { HostPathSurveyor } from './data/host-paths/surveyor.js';
import { decidingLoops } from './deciding-loops.js';
import type { Foundation } from './foundation.js';
import type { LoopOptions } from './loops/keyed-loop.js';
import type { LeaderTerm } from './loops/leadership.js';
import type { Contact } from './monitoring/alerts/contact.js';
import { IncidentLoop } from './monitoring/alerts/incident-loop.js';
import { OutageLoop } from './monitoring/alerts/outage-loop.js';
import type { Sightings } from './monitoring/alerts/sightings.js';
import { Deliverer } from './monitoring/channels/deliverer.js';
import { sender } from './monitoring/channels/send.js';
import { LastLines } from './monitoring/timeline/last-lines.js';
import { NewLeader } from './monitoring/timeline/new-leader.js';
import type { ManagerOptions } from './options.js';
import { connectByAcme } from './routes/certificates/acme/connect.js';
import { CertificateLoop } from './routes/certificates/certificate-loop.js';
import { connectNameServers } from './routes/certificates/dns/connect.js';
import { NetworkProbe } from './routes/certificates/probe.js';
import { connectDns } from './routes/dns/connect.js';
import { RecordLoop } from './routes/dns/record-loop.js';
import { AutoUpdater } from './services/auto-update/auto-update.js';
import { digestOnHub } from './services/images/docker-hub.js';
import { Autoscaler } from './services/autoscale/autoscaler.js';
import { CpuUse } from './services/autoscale/cpu-use.js';
import { BackupSetLoop } from './services/backup-sets/set-loop.js';
import { askProxies } from './services/deploys/proxies.js';
import { ImageCleaner } from './services/images/cleaner.js';
import { ImageDistributor } from './services/images/distributor.js';
import { imageEngines } from './services/images/engines.js';
import type { Images } from './services/images/images.js';
import { RevisionCopier } from './services/images/revision-copier.js';
import type { PullEngines } from './services/pulls/engines.js';
import { ProxyImageRelay } from './services/pulls/proxy-relay.js';
import { PullRecorder } from './services/pulls/recorder.js';
import { PullRelay } from './services/pulls/relay.js';
import type { ImageSources } from './services/pulls/sources.js';
import { SpareImages } from './services/pulls/spares.js';
import { SystemImageKeeper } from './services/pulls/system-images.js';
import type { LeaderLoop } from './store/types.js';
import { volumeLoops } from './volume-loops.js';

interface Parts {
  foundation: Foundation;
  agents: AgentSide;
  /** Options whose store accepts writes only while `term` is current. */
  asLeader: LoopOptions;
  term: LeaderTerm;
  callNode: CallNode;
  images: Images;
  pulls: { engines: PullEngines; sources: ImageSources };
  filesets: Filesets;
  /** Knows when this manager last had a leader, which dates an outage of the cluster. */
  contact: Contact;
  /** Tracks for how long the leader has seen each health problem. */
  seen: Sightings;
  /** Creates a backup of the managers' state. */
  backup: () => Promise<Pieces>;
}

/** Creates all loops of the leader, in the order in which they start. */
export function leaderLoops(options: ManagerOptions, parts: Parts): LeaderLoop[] {
  const { transport, registry, advertiseAddr, clock, log } = options;
  const { foundation, agents, asLeader, term, callNode, images, pulls, filesets, contact, seen, backup } = parts;
  const { raft, store, addressOf } = foundation;
  const { dispatcher, recentUse, dial, lines } = agents;
  const { nodeId } = transport.identity.current;
  const cpuUse = new CpuUse({ recent: recentUse, view: store.view, dial, clock, log });
  const engines = imageEngines(images.cache, (load) => agents.visits.noteLoad(load));
  const { sources } = pulls;
  const pullOrCopy = sources.pullOrCopy.bind(sources);
  return [
    recentUse,
    ...decidingLoops({
      ...asLeader,
      callNode,
      answers: recentUse.requests,
      askProxies: askProxies(store.view, callNode),
    }),
    new AutoUpdater({ ...asLeader, registry, peekDigest: (tag, signal) => digestOnHub(tag, { log, signal }) }),
    new Autoscaler({ ...asLeader, cpuUse: (tasks, signal) => cpuUse.of(tasks, signal) }),
    new ImageDistributor({ ...asLeader, engines }),
    new RevisionCopier({ ...asLeader, engines, measured: recentUse }),
    new ImageCleaner({ ...asLeader, callNode }),
    new PullRecorder({ ...asLeader, registry: images.registry }),
    new SpareImages({ ...asLeader, ...pulls, callNode }),
    new PullRelay({ ...asLeader, sources }),
    new SystemImageKeeper({ ...asLeader, ...pulls, registry: images.registry }),
    new ProxyImageRelay({ ...asLeader, sources }),
    new HostPathSurveyor({ ...asLeader, callNode }),
    ...volumeLoops({ ...asLeader, callNode, pullOrCopy, dial, lines, measured: recentUse, own: { nodeId, backup } }),
    new BackupSetLoop({ ...asLeader, callNode, cache: images.cache, filesets, nodeId }),
    new CertificateLoop({
      ...asLeader,
      connect: connectByAcme(clock),
      probe: new NetworkProbe(clock),
      connectDns: connectDns(clock),
      nameServers: connectNameServers(clock),
    }),
    new RecordLoop({ ...asLeader, connect: connectDns(clock), confirmLead: () => raft.readBarrier() }),
    new Deliverer({ ...asLeader, send: sender(clock), confirmLead: () => raft.readBarrier() }),
    new IncidentLoop({ ...asLeader, measured: recentUse, seen }),
    new OutageLoop({ ...asLeader, contact }),
    new NewLeader({ ...asLeader, nodeId }),
    new LastLines({ ...asLeader, lines }),
    new RootRotationLoop(asLeader),
    new MembersLoop({ ...asLeader, group: raft, addressOf, term }),
    dispatcher,
    new TakenOver({ ...asLeader, ask: (addr) => transport.whoAnswers(addr), port: parseAddr(advertiseAddr).port }),
  ];
}

import type { Pieces } from '../lib/pieces.js';
import { parseAddr } from '../proto/rpc/address.js';
import type { AgentSide } from './agent-side.js';
import type { Contact } from './alerts/contact.js';
import { IncidentLoop } from './alerts/incident-loop.js';
import { OutageLoop } from './alerts/outage-loop.js';
import type { Sightings } from './alerts/sightings.js';
import { AutoUpdater } from './auto-update/auto-update.js';
import { digestOnHub } from './auto-update/docker-hub.js';
import { Autoscaler } from './autoscale/autoscaler.js';
import { CpuUse } from './autoscale/cpu-use.js';
import { RootRotationLoop } from './ca/root-rotation.js';
import { connectByAcme } from './certificates/acme/connect.js';
import { CertificateLoop } from './certificates/certificate-loop.js';
import { connectNameServers } from './certificates/dns/connect.js';
import { NetworkProbe } from './certificates/probe.js';
import { Deliverer } from './channels/deliverer.js';
import { sender } from './channels/send.js';
import { decidingLoops } from './deciding-loops.js';
import { askProxies } from './deploys/proxies.js';
import { TakenOver } from './dispatcher/taken-over.js';
import { connectDns } from './dns/connect.js';
import { RecordLoop } from './dns/record-loop.js';
import type { Foundation } from './foundation.js';
import { HostPathSurveyor } from './host-paths/surveyor.js';
import { ImageCleaner } from './images/cleaner.js';
import { ImageDistributor } from './images/distributor.js';
import { imageEngines } from './images/engines.js';
import { RevisionCopier } from './images/revision-copier.js';
import type { Images } from './images/images.js';
import type { LoopOptions } from './keyed-loop.js';
import type { LeaderTerm } from './leadership.js';
import { MembersLoop } from './members/members-loop.js';
import type { ManagerOptions } from './options.js';
import type { LeaderLoop } from './store/types.js';
import { LastLines } from './timeline/last-lines.js';
import { NewLeader } from './timeline/new-leader.js';
import { volumeLoops } from './volumes/loops.js';
import type { CallNode } from './volumes/node-calls.js';

interface Parts {
  foundation: Foundation;
  agents: AgentSide;
  /** Its store writes only during `term`. */
  asLeader: LoopOptions;
  term: LeaderTerm;
  callNode: CallNode;
  images: Images;
  contact: Contact;
  seen: Sightings;
  backup: () => Promise<Pieces>;
}

/** All loops of the leader, in the order in which they start. */
export function leaderLoops(options: ManagerOptions, parts: Parts): LeaderLoop[] {
  const { transport, registry, advertiseAddr, clock, log } = options;
  const { foundation, agents, asLeader, term, callNode, images, contact, seen, backup } = parts;
  const { raft, store, addressOf } = foundation;
  const { dispatcher, recentUse, dial, lines } = agents;
  const { nodeId } = transport.identity.current;
  const cpuUse = new CpuUse({ recent: recentUse, view: store.view, dial, clock, log });
  const engines = imageEngines(images.cache, (load) => agents.visits.noteLoad(load));
  return [
    recentUse,
    ...decidingLoops({ ...asLeader, answers: recentUse.requests, askProxies: askProxies(store.view, callNode) }),
    new AutoUpdater({ ...asLeader, registry, peekDigest: (tag, signal) => digestOnHub(tag, { log, signal }) }),
    new Autoscaler({ ...asLeader, cpuUse: (tasks, signal) => cpuUse.of(tasks, signal) }),
    new ImageDistributor({ ...asLeader, engines }),
    new RevisionCopier({ ...asLeader, engines, measured: recentUse }),
    new ImageCleaner({ ...asLeader, callNode }),
    new HostPathSurveyor({ ...asLeader, callNode }),
    ...volumeLoops({ ...asLeader, callNode, dial, own: { nodeId, backup } }),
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

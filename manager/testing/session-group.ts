/** Three managers that serve sessions, each from its own store. The test decides who leads, lags or is cut off. */
import { must } from '../../lib/assert.js';
import { SimClock } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { NetworkPosition } from '../../proto/gen/swarm/v1/NetworkPosition.js';
import { makeNode, makeNodeDescription } from '../../proto/objects.js';
import type { HostProbeResult } from '../../proto/rpc/host-probe.js';
import { createAgentLinks, type AgentLinks } from '../agent-links.js';
import { createInProcessDialer, type RelayLinkDialer } from '../cluster/sessions/link.js';
import { POST_ELECTION_DELAY } from '../loops/leadership.js';
import { MemoryStore } from '../store/memory-store.js';
import type { StoreChange } from '../store/types.js';
import { Agent, newNode, web } from './dispatcher.js';

const IDS = ['m1', 'm2', 'm3'];
export const addrOf = (id: string): string => `${id}:2377`;

interface Member extends AgentLinks {
  store: MemoryStore;
  applied: number;
}

/** m1 leads. The managers' own nodes are down, and so play no part. `workers`: ids of ready nodes. */
export async function sessionGroup(workers: readonly string[], ...changes: StoreChange[]) {
  const clock = new SimClock();
  const log: Uint8Array[] = [];
  /**
   * Managers that apply nothing; those whose links also carry nothing; those whose links do, although their hosts
   * answer; leaders that refuse links; how late all are.
   */
  const faults = {
    lags: new Set<string>(),
    cut: new Set<string>(),
    stalled: new Set<string>(),
    refusing: new Set<string>(),
    delay: 0,
  };
  const members = new Map<string, Member>();
  const member = (id: string): Member => must(members.get(id), id);
  let leader: string | undefined = 'm1';

  const catchUp = (each: Member, entries = Infinity): void => {
    for (const data of log.slice(each.applied, each.applied + entries)) each.store.apply(++each.applied, data);
  };
  const probe = (addr: string): HostProbeResult => (IDS.map(addrOf).includes(addr) ? 'open' : 'silent');
  const dial = (from: string, to: string): RelayLinkDialer =>
    createInProcessDialer((link) => {
      const passes = (): boolean => !faults.cut.has(from) && !faults.cut.has(to) && !faults.stalled.has(from);
      const silent = { onMessage: () => undefined, onEnd: () => undefined };
      if (faults.refusing.has(to)) link.close(new SwarmError('ROLE_REFUSED', 'only managers may relay'));
      if (faults.refusing.has(to) || !passes()) return silent;
      const far = member(to).dispatcher.accept(
        {
          managerId: from,
          connection: { isHostResponsive: () => Promise.resolve(faults.stalled.has(from)), hasTimedOut: () => false },
        },
        {
          send: (message) => void (passes() && link.send(message)),
          close: (error) => void (passes() && link.close(error)),
        },
      );
      return {
        onMessage: (message) => void (passes() && far.onMessage(message)),
        onEnd: (error) => void (passes() && far.onEnd(error)),
      };
    });
  for (const [at, id] of IDS.entries()) {
    const store = new MemoryStore({ clock });
    store.attach({
      propose: async (data) => {
        await Promise.resolve();
        catchUp(member(id));
        member(id).applied = log.push(data);
        const result = store.apply(log.length, data);
        for (const [other, each] of members) if (!faults.lags.has(other) && !faults.cut.has(other)) catchUp(each);
        return result;
      },
    });
    const links = createAgentLinks({
      ...{ store, clock, random: new SeededRandom(at), log: silentLog, source: 'test' },
      self: { nodeId: id, addr: addrOf(id) },
      getManagerAddrs: () => IDS.map(addrOf),
      leaderAddr: () => (leader === undefined || leader === id ? undefined : addrOf(leader)),
      dialLeader: (addr) => dial(id, addr.replace(':2377', '')),
      delay: () => faults.delay,
      getRaftSilence: () => 0,
      probeHost: (addr) => Promise.resolve(faults.cut.has(id) && addr !== addrOf(id) ? 'silent' : probe(addr)),
      barrier: () => Promise.resolve(),
      onSample: () => undefined,
      onFatal: (error) => {
        throw error;
      },
    });
    members.set(id, { ...links, store, applied: 0 });
  }
  const managers = IDS.map((id): StoreChange => {
    const object = makeNode({ id, status: { state: 'down' }, manager_status: { addr: addrOf(id) } });
    return { action: 'create', kind: 'node', object };
  });
  for (const change of [web, ...managers, ...workers.map((id) => newNode(id, 'ready')), ...changes])
    await member('m1').store.update(() => [change]);
  for (const { sessions } of members.values()) sessions.start();

  const agents = new Set<Agent>();
  const lead = async (id: string | undefined): Promise<void> => {
    if (leader !== undefined) await member(leader).dispatcher.stop();
    leader = id;
    if (id !== undefined) catchUp(member(id));
    if (id !== undefined) member(id).dispatcher.start();
    for (const { sessions } of members.values()) sessions.handleLeaderChange();
    await clock.advance(POST_ELECTION_DELAY);
  };
  await lead('m1');
  return {
    clock,
    faults,
    member,
    lead,
    /** Agents in this set send heartbeats while time passes. */
    agents,
    store: (): MemoryStore => member(must(leader, 'a leader')).store,
    catchUp: (id: string, entries: number): void => catchUp(member(id), entries),
    /** The workers that are down. */
    down: (): string[] =>
      workers.filter((id) => member(must(leader, 'a leader')).store.view.nodes.get(id)?.status.state === 'down'),
    join: async (id: string, at: string, network_position: NetworkPosition | null = null): Promise<Agent> => {
      const agent = new Agent(member(at).sessions, id);
      const description = makeNodeDescription({ hostname: id, feature_level: FEATURE_LEVEL });
      agent.session.receive({ hello: { description, network_position } });
      agents.add(agent);
      await clock.advance(0);
      return agent;
    },
    pass: async (ms: number): Promise<void> => {
      for (let rest = ms; rest > 0; rest -= 500) {
        for (const { session } of agents) session.receive({ heartbeat: {} });
        await clock.advance(Math.min(rest, 500));
      }
    },
  };
}

/** Shared by the tests of this folder. */
import { must } from '../../lib/assert.js';
import { SimClock, type Millis } from '../../lib/clock.js';
import { silentLog } from '../../lib/log.js';
import { SeededRandom } from '../../lib/random.js';
import { FEATURE_LEVEL } from '../../lib/version.js';
import type { AgentMessage } from '../../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessage } from '../../proto/gen/swarm/v1/ManagerMessage.js';
import { getCodec } from '../../proto/messages.js';
import { makeNode, makeNodeDescription, makeService, makeTask } from '../../proto/objects.js';
import { RecordUnpacker } from '../../proto/packed-records.js';
import type { HostProbeResult } from '../../proto/rpc/host-probe.js';
import type { NodeState, Task, TaskState } from '../../proto/types.js';
import { createAgentLinks } from '../agent-links.js';
import type { AgentStream } from '../cluster/sessions/session.js';
import type { AgentStreamEvents, ConnectingNode, SessionServer } from '../cluster/sessions/sessions.js';
import type { MemoryStore } from '../store/memory-store.js';
import type { StoreChange } from '../store/types.js';
import { storeWith } from './store.js';

export const ADDR = '10.0.0.1';

export const newNode = (id: string, state: NodeState = 'unknown'): StoreChange => ({
  action: 'create',
  kind: 'node',
  object: makeNode({ id, status: { state } }),
});
export const newTask = (id: string, node_id: string, state: TaskState): StoreChange => ({
  action: 'create',
  kind: 'task',
  object: makeTask({ id, service_id: 'web', slot: 1, node_id, status: { state }, desired_state: 'running' }),
});
export const web: StoreChange = {
  action: 'create',
  kind: 'service',
  object: makeService({ id: 'web', spec: { name: 'web' } }),
};

export const hello = (hostname = 'h'): AgentMessage => ({
  hello: {
    description: makeNodeDescription({ hostname, feature_level: FEATURE_LEVEL }),
    network_position: null,
  },
});
export const report = (sequence: number, ...updates: [taskId: string, state: TaskState][]): AgentMessage => ({
  status_report: {
    sequence,
    updates: updates.map(([task_id, state]) => ({ task_id, status: makeTask({ status: { state } }).status })),
  },
});

const managerMessages = getCodec<object, ManagerMessage>('ManagerMessage');
export const decoded = (bytes: Buffer): ManagerMessage => managerMessages.decode(bytes);

/** An agent's end of a session: what it received, and how the session ended. */
export class Agent {
  readonly got: ManagerMessage[] = [];
  readonly session: AgentStreamEvents;
  takesMore = true;
  hasTimedOut = false;
  ended: Error | 'quietly' | undefined;

  constructor(sessions: SessionServer, node: string | ConnectingNode, isHostResponsive?: () => Promise<boolean>) {
    const unpacker = new RecordUnpacker();
    const wire: AgentStream = {
      send: (message) => {
        const received = decoded(message);
        const { networks, packed_records } = received.assignments ?? {};
        if (networks && packed_records) unpacker.unpack(packed_records, networks);
        this.got.push(received);
        return this.takesMore;
      },
      close: (error) => (this.ended = error ?? 'quietly'),
      connection: {
        isHostResponsive: isHostResponsive ?? (() => Promise.resolve(false)),
        hasTimedOut: () => this.hasTimedOut,
      },
    };
    this.session = sessions.open(typeof node === 'string' ? { id: node, addr: ADDR, start: 'first' } : node, wire);
  }
  /** Assignments so far, short: "full 1 +a +b", "increment 2 -a". */
  get assignments(): string[] {
    return this.got.flatMap(({ assignments }) => {
      if (!assignments) return [];
      const tasks = assignments.update_tasks.map((task) => ` +${task.id}:${task.desired_state}`);
      const gone = assignments.remove_task_ids.map((id) => ` -${id}`);
      return [`${assignments.kind} ${assignments.sequence}${[...tasks, ...gone].join('')}`];
    });
  }
}

/** A manager that leads, with two nodes and a service in its store. */
export async function cluster(...changes: StoreChange[]) {
  const clock = new SimClock();
  const store = await storeWith(clock, [web, newNode('n1'), newNode('n2'), ...changes]);
  const managers = ['10.0.0.9:2377'];
  const fatal: unknown[] = [];
  /** By host:port. Other hosts do not answer. */
  const probes = new Map<string, HostProbeResult>();
  let other: string | undefined;
  /** Controls the raft member, and reports a leader. */
  const raft = {
    leads: (addr: string | undefined): void => {
      other = addr;
      sessions.handleLeaderChange();
    },
    barrier: (): Promise<void> => Promise.resolve(),
    silences: new Map<string, Millis>(),
  };
  const self = { nodeId: 'm', addr: '10.0.0.9:2377' };
  const { sessions, dispatcher, sendTo } = createAgentLinks({
    ...{ store, clock, random: new SeededRandom(1), log: silentLog, self, source: 'test' },
    getManagerAddrs: () => [...managers],
    leaderAddr: () => other,
    dialLeader: () => () => ({ send: () => {}, close: () => {} }), // another leader never answers
    delay: () => 0,
    getRaftSilence: (id) => raft.silences.get(id) ?? 0,
    probeHost: (addr) => Promise.resolve(probes.get(addr) ?? 'silent'),
    onSample: () => {},
    barrier: () => raft.barrier(),
    onFatal: (error) => fatal.push(error),
  });
  sessions.start();
  dispatcher.start();
  await clock.advance(0);
  const stateOf = (id: string): string => must(store.view.nodes.get(id), id).status.state;
  /** `isHostResponsive`: what the kernel reports about the connection. Default: the node's kernel does not answer. */
  const join = async (node: string | ConnectingNode, isHostResponsive?: () => Promise<boolean>): Promise<Agent> => {
    await clock.advance(0);
    const agent = new Agent(sessions, node, isHostResponsive);
    agent.session.receive(hello());
    await clock.advance(0);
    return agent;
  };
  /** Joins nodes that send their heartbeats by themselves. */
  const keepAlive = async (...ids: string[]): Promise<void> => {
    for (const id of ids) {
      const { session } = await join(id);
      const beat = (): void => {
        session.receive({ heartbeat: {} });
        clock.after(500, beat);
      };
      beat();
    }
  };
  return { clock, store, sessions, dispatcher, sendTo, self, managers, raft, probes, fatal, stateOf, join, keepAlive };
}

export async function change(store: MemoryStore, id: string, fields: Partial<Task>): Promise<void> {
  await store.update((view) => [
    { action: 'update', kind: 'task', object: { ...must(view.tasks.get(id), id), ...fields } },
  ]);
}

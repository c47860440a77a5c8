/** Mistakes for the simulated clusters to find. */

/**
 * A change of one expression. All are planted into one copy of the compiled code, each behind a switch, so that one
 * thread with warm code can try them all.
 */
export interface ClusterMutation {
  /** The effect of the mistake: a sentence without its subject. */
  readonly title: string;
  readonly file: `${'manager' | 'agent'}/${string}.ts`;
  /** It must occur exactly once in the compiled file. */
  readonly find: string;
  readonly replace: string;
  /** The search begins here. Any change of the product may move the first seed that finds it. */
  readonly seed: number;
}

const ADDRESS_TABLE = 'manager/allocator/address-table.ts';
const DEPENDENCIES = 'manager/sessions/dependencies.ts';
const SESSION_NETWORKS = 'manager/sessions/networks/session-networks.ts';
const PLAN = 'manager/members/plan.ts';

export const clusterMutations: readonly ClusterMutation[] = [
  {
    title: 'forgets the addresses of tasks at an election',
    file: ADDRESS_TABLE,
    find: 'load(task, ofTask(task))',
    replace: 'load(task, NOTHING)',
    seed: 2,
  },
  {
    title: 'forgets the addresses of nodes at an election',
    file: ADDRESS_TABLE,
    find: 'load(node, ofNode(node))',
    replace: 'load(node, NOTHING)',
    seed: 27,
  },
  {
    title: 'sends a node the secrets of other nodes',
    file: DEPENDENCIES,
    find: 'this.#view.tasks.byNode(this.#nodeId)',
    replace: 'this.#view.tasks.values()',
    seed: 1,
  },
  {
    title: 'never takes a secret back',
    file: DEPENDENCIES,
    find: '[...sent.keys()].filter((id) => !wanted.has(id))',
    replace: '[]',
    seed: 1,
  },
  {
    title: 'keeps the files of secrets after their task',
    file: 'agent/task/prepare.ts',
    find: 'this.#options.folder.release(task.id)',
    replace: 'Promise.resolve()',
    seed: 1,
  },
  {
    title: 'does not tell nodes when records of their networks change',
    file: SESSION_NETWORKS,
    find: 'this.#subscribers.get(group) ?? []',
    replace: '[]',
    seed: 1,
  },
  {
    title: 'does not remove the endpoints of other nodes',
    file: 'manager/sessions/networks/record-log.ts',
    find: 'hasEarlier && this.wasShared',
    replace: 'false',
    seed: 1,
  },
  {
    title: 'resumes a session without what it has missed',
    file: 'manager/sessions/networks/node-networks.ts',
    find: 'this.#index = offered.index',
    replace: 'this.#index = projection.index',
    seed: 1,
  },
  {
    title: 'stops a task without a withdrawal',
    file: SESSION_NETWORKS,
    find: 'session?.isStarted ? this.#hold(session, task) : undefined',
    replace: 'undefined',
    seed: 1,
  },
  {
    title: 'does not wait until nodes have a withdrawal in force',
    file: 'manager/sessions/networks/confirmations.ts',
    find: '!session.progress.isDoneWith(task_ids)',
    replace: 'false',
    seed: 2,
  },
  {
    title: "asks only the task's own manager about a withdrawal",
    file: 'manager/dispatcher/withdrawal-rounds.ts',
    find: 'new Set(this.#options.relays.values())',
    replace: 'new Set([round.asker])',
    seed: 104,
  },
  {
    title: 'leaves demoted managers in the raft group',
    file: PLAN,
    find: 'first !== undefined && first !== self',
    replace: 'false',
    seed: 4,
  },
  {
    title: 'never gives a new manager a vote',
    file: PLAN,
    find: 'isWanted(facts, id) && isLevel(facts, id)',
    replace: 'false',
    seed: 1,
  },
  {
    title: 'gives proxies tasks that do not serve',
    file: 'manager/sessions/networks/route-records.ts',
    find: 'isServing(task, view)',
    replace: 'true',
    seed: 5,
  },
  {
    title: 'keeps the lead after its own demotion',
    file: PLAN,
    find: 'first === self && staying.length > 0',
    replace: 'false',
    seed: 29,
  },
  {
    title: 'keeps its loops running when it no longer leads',
    file: 'manager/leadership.ts',
    find: 'leading === this.#running',
    replace: 'leading === this.#running || this.#running',
    seed: 2,
  },
  {
    title: 'keeps its agents while it is cut off from the leader',
    file: 'manager/sessions/uplink.ts',
    find: 'RELAY_PATIENCE + 2 * delay()',
    replace: 'Infinity',
    seed: 138,
  },
];

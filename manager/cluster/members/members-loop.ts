/**
 * The leader's loop that keeps the raft group (the managers that replicate the cluster store) in line with the nodes'
 * roles, manager or worker. A member is "silent" while it does not answer the leader.
 *
 * Owns: the members of the raft group, except when one joins (join-service.ts); `manager_status` of nodes. Watches:
 * roles and removals of nodes, the group, how long its members have been silent.
 * Writes: one change of the group at a time; `manager_status`; hands over the leadership before the leader itself is
 * removed.
 * Never: adds a node that has not asked to join; checks whether the group can do without a member, since the API
 * checked that when the user requested the change.
 *
 * `manager_status` of a node that ceases to be a manager is cleared only after its removal from the group. So the
 * clearing follows the removal in the raft log, and a manager that has applied the clearing knows that the removal was
 * committed.
 */
import { alignToTick } from '../../../lib/timer-alignment.js';
import type { Cancel, Millis } from '../../../lib/clock.js';
import { KeyedLoop, type LoopOptions } from '../../loops/keyed-loop.js';
import type { LeaderTerm } from '../../loops/leadership.js';
import type { Store } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import type { GroupLeader } from './group.js';
import { areAllPeersCaughtUp, planMembershipStep, planManagerStatusChanges, type RaftGroupState } from './plan.js';

const WORK_QUEUE_KEY = 'members';
/** The loop polls, since the silence of a member causes no event that could be watched. */
const CHECK_INTERVAL: Millis = 250;
/** The interval while all members answer. It is shorter than the silence after which a member is unreachable. */
const STABLE_CHECK_INTERVAL: Millis = 1_000;

/** Where `readRaftGroupState` reads from. */
export interface RaftGroupSource {
  group: GroupLeader;
  store: Store;
  /** Returns host:port of a member, as the member itself reports it. */
  findAddress: (id: string) => string | undefined;
}
type Options = LoopOptions & RaftGroupSource & { term: LeaderTerm };

export class MembersLoop extends KeyedLoop<Options> {
  readonly name = 'members';
  #unwatchGroup: Cancel | undefined;

  override start(): void {
    super.start();
    this.#unwatchGroup = this.options.group.onMembership(() => this.enqueueAll());
  }
  override stop(): Promise<void> {
    this.#unwatchGroup?.();
    return super.stop();
  }

  protected enqueueAll(): void {
    this.enqueue(WORK_QUEUE_KEY);
  }
  protected readonly watches: StoreEventHandlers = { node: () => this.enqueue(WORK_QUEUE_KEY) };
  protected async reconcile(): Promise<void> {
    const { store, group, log, term } = this.options;
    await store.update(() => planManagerStatusChanges(readRaftGroupState(this.options)));
    term.assertCurrent(); // leadership may be lost during the write
    const state = readRaftGroupState(this.options);
    const step = planMembershipStep(state);
    if (!step)
      return this.enqueueAfter(
        WORK_QUEUE_KEY,
        areAllPeersCaughtUp(state) ? alignToTick(this.options.clock, STABLE_CHECK_INTERVAL) : CHECK_INTERVAL,
      );
    log.info({ loop: this.name, ...step }, 'changing the raft members or leader');
    if (step.kind === 'change') await group.changeMembers([step.change]);
    else await group.transferLeadership(step.to);
    this.enqueue(WORK_QUEUE_KEY);
  }
}

export function readRaftGroupState({ group, store, findAddress }: RaftGroupSource): RaftGroupState {
  const { id, membership, peers = new Map() } = group.status();
  return { self: id, membership, peers, view: store.view, findAddress };
}

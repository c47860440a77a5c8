/**
 * The driver of one raft member: it does the I/O for the pure state machine in core.ts.
 *
 * Owns: the core, its storage, the calls of the state machine, and the callers that wait for their proposals.
 * Watches: proposals, messages from other members, the ticks of ticker.ts.
 * Writes: the stored log; messages to other members.
 * Never: applies, answers or sends anything that is not durable, except a leader's entries, which followers may write
 * at the same time. Never continues after a failed write or apply, since its state may contradict what it has promised.
 * The process must restart and replay the log.
 *
 * One loop handles one Ready (the core's batch of work) after the other. The next write includes everything proposed
 * during the last one (group commit).
 */
import { assert } from '../lib/assert.js';
import type { Cancel, Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import { limits } from '../lib/limits.js';
import { ObservableValue } from './observable.js';
import { EntryApplier } from './applier.js';
import { Compactor } from './compactor.js';
import { RaftCore, type Ready, type StoredRaftState } from './core.js';
import { loadOrBootstrap } from './bootstrap.js';
import { decodeMembership, getAllMembers, isJoint, type MemberChange, type RaftMembership } from './membership.js';
import type { RaftLogEntry, PeerMessage } from './messages.js';
import type { CompactionStats, RaftNodeOptions, RaftStatus } from './node-options.js';
import { ProposalWaiters } from './proposal-waiters.js';
import { Ticker, TICK_MS } from './ticker.js';
import { ReadWaiters, IndexWaiters, type Waiter } from './waiters.js';

const ELECTION_TICKS = 8; // a follower waits 400 to 800 ms
/**
 * Callers wait this many election timeouts for a leader. That is enough for an election, even if a few attempts fail.
 */
const LEADER_WAIT_TIMEOUTS = 10;
const LEADER_WAIT_MS_MAX = 15_000;
/** How long a former leader waits for its entries to be committed by the next leader. */
const COMMIT_GRACE_MS = 2 * ELECTION_TICKS * TICK_MS;
export const CORE_CONFIG = {
  heartbeatTicks: 1,
  electionTicks: ELECTION_TICKS,
  restTicks: 9, // while idle, only two heartbeats a second
  appendBytesMax: limits.raft_append_bytes_max,
  applyBytesMax: limits.raft_apply_bytes_max,
  inflightAppendsMax: limits.raft_inflight_appends_max,
  inflightBytesMax: limits.raft_inflight_bytes_max,
  snapshotChunkBytes: limits.raft_snapshot_chunk_bytes,
  snapshotChunksMax: limits.raft_snapshot_chunks_max,
  forwardedMax: limits.raft_forwarded_max,
  forwardBytesMax: limits.raft_forward_bytes_max,
  uncommittedBytesMax: limits.raft_uncommitted_bytes_max,
  trailingEntries: limits.raft_trailing_entries,
  trailingBytes: limits.raft_trailing_bytes,
};

export class RaftNode<Result> {
  readonly #options: RaftNodeOptions<Result>;
  readonly #core: RaftCore;
  readonly #proposals = new ProposalWaiters<Result>();
  /** Callers that wait for a change of members. */
  readonly #memberChanges = new IndexWaiters<void>();
  readonly #reads = new ReadWaiters();
  readonly #ticker: Ticker;
  #transfer:
    | { readonly to: string; readonly deadline: Millis; resolve(): void; reject(error: Error): void }
    | undefined;
  readonly #leading = new ObservableValue(false);
  readonly #leader = new ObservableValue<string | undefined>(undefined);
  readonly #membership: ObservableValue<RaftMembership>;
  /** The id of the raft group, which changes if it is rebuilt after a disaster. Empty if none was ever given. */
  readonly group: string;
  readonly #applier: EntryApplier;
  readonly #compactor: Compactor;
  #wasLeader = false;
  #isSaving = false;
  #stopped = false;
  /** Set while `open` waits for the log to be applied up to the index `until`. */
  #opening: { readonly until: number; resolve(): void; reject(error: Error): void } | undefined;
  #loop = Promise.resolve();
  #snapshotEncoding = Promise.resolve();
  #wake: () => void = () => undefined;
  #cancelListen: Cancel = () => undefined;

  /**
   * Reads the storage, replays it into the state machine, and joins the group. When this resolves, a member that is
   * alone leads and has applied its whole log. A member of a larger group has applied the entries that it knew to be
   * committed. Throws RAFT_GROUP_EXISTS, RAFT_GROUP_MISSING, RAFT_FOREIGN, RAFT_STORAGE_CORRUPT, RAFT_STORAGE_IN_USE,
   * RAFT_STORAGE_FORMAT.
   */
  static async open<R>(options: RaftNodeOptions<R>): Promise<RaftNode<R>> {
    try {
      const stored = await loadOrBootstrap(options);
      const { index, data } = stored.snapshot;
      if (index > 0) await options.stateMachine.restore(index, data); // otherwise there is no state yet
      const node = new RaftNode(options, stored);
      await node.#start();
      return node;
    } catch (error) {
      await options.storage.close();
      throw error;
    }
  }

  private constructor(options: RaftNodeOptions<Result>, stored: StoredRaftState) {
    const { id, random, trustClocks = false } = options;
    /** The leader's lease for reads. It needs equally fast clocks, so it is 0 (off) otherwise. */
    const leaseTicks = trustClocks ? ELECTION_TICKS - 2 : 0;
    this.#options = options;
    const accepts = (data: Uint8Array, from: string): boolean => this.#canApply(data, from);
    this.#core = new RaftCore({ id, random, leaseTicks, accepts, ...CORE_CONFIG }, stored);
    this.#membership = new ObservableValue(this.#core.membership);
    this.group = stored.hardState.group ?? (typeof options.group === 'string' ? options.group : '');
    options.onGroup?.(this.group);
    this.#ticker = new Ticker({
      clock: options.clock,
      core: this.#core,
      onTick: () => this.#handleEvent(() => this.#core.tick()),
      onTime: (now) => this.#expire(now),
    });
    const { index, term } = stored.snapshot;
    this.#applier = new EntryApplier(options.clock, { index, term }, (entry) => this.#apply(entry));
    this.#compactor = new Compactor(options, this.#core, stored.snapshot);
  }

  /**
   * Resolves with the state machine's result, once the entry is durable on a majority and applied here. A member that
   * does not lead forwards the proposal, and waits if there is no leader. With `asLeader`, it rejects the proposal
   * instead, for loops that must stop writing when another member leads. Rejects with RAFT_ENTRY_TOO_LARGE,
   * RAFT_COMMAND_UNKNOWN, LIMIT_REACHED, RAFT_NOT_LEADER, RAFT_NO_QUORUM, RAFT_TRANSFERRING or RAFT_STOPPED, and with
   * RAFT_OUTCOME_UNKNOWN if the leader changes meanwhile.
   */
  propose(data: Uint8Array, { asLeader = false }: { readonly asLeader?: boolean } = {}): Promise<Result> {
    return this.#submit((waiter) => {
      const limit = limits.raft_entry_bytes_max;
      if (data.length > limit) throw swarmError('RAFT_ENTRY_TOO_LARGE', { bytes: data.length, limit });
      if (this.#core.role === 'leader' || asLeader) {
        const { index, term } = this.#core.propose(data);
        this.#proposals.addAppended(index, term, waiter);
      } else {
        this.#proposals.addForwarded(this.#core.forward(data), waiter, this.#deadline);
      }
    });
  }

  /**
   * Resolves once this member's state machine has everything that was committed at the time of the call. Reads from it
   * are then linearizable (Ongaro's raft thesis, 6.4), on any member. Rejects with RAFT_NO_QUORUM if no leader confirms
   * it in time, and with RAFT_STOPPED.
   */
  readBarrier(): Promise<void> {
    return this.#submit((waiter) => {
      if (this.#core.leadsAlone && this.#applied.index >= this.#core.commit) return waiter.resolve();
      this.#reads.add(this.#core.requestRead(), this.#deadline, waiter);
    });
  }

  /**
   * Calls `listener` at once and on each change, with true while this member leads. It becomes true only when
   * everything committed before the current term is applied here, so that a leader decides on the whole state. The
   * listener must not throw.
   */
  onLeadership(listener: (leader: boolean) => void): Cancel {
    return this.#leading.subscribe(listener);
  }

  /**
   * Calls `listener` at once and on each change, with the leader that this member knows. The listener must not throw.
   */
  onLeader(listener: (leader: string | undefined) => void): Cancel {
    return this.#leader.subscribe(listener);
  }

  /**
   * Adds, changes or removes members. Resolves once the new configuration is committed and applied here. A new member
   * must have been started with `join`. Make it a learner first, and a voter when it has caught up. Otherwise, the
   * group waits for it. Rejects with RAFT_NOT_LEADER, RAFT_MEMBERS_BUSY, RAFT_LAST_MEMBER, RAFT_STOPPED,
   * RAFT_OUTCOME_UNKNOWN.
   */
  changeMembers(changes: readonly MemberChange[]): Promise<void> {
    return this.#submit((waiter) => {
      this.#memberChanges.add(this.#core.changeMembers(changes).index, waiter);
      this.#syncMembers();
    });
  }

  /**
   * Hands the leadership to another voter. Resolves once this member knows it as the leader. Rejects with
   * RAFT_NOT_LEADER, RAFT_NO_SUCH_MEMBER, RAFT_STOPPED, and with RAFT_TRANSFER_FAILED if the voter does not take over
   * in time. Then this member may continue to lead.
   */
  transferLeadership(to: string): Promise<void> {
    return this.#submit((waiter) => {
      this.#core.transferLeadership(to);
      this.#transfer?.reject(swarmError('RAFT_TRANSFER_FAILED', { to: this.#transfer.to }));
      this.#transfer = { to, deadline: this.#deadline, ...waiter };
      this.#settleTransfer();
    });
  }

  /**
   * Calls `listener` at once and on each change, with the group's configuration, committed or not. The listener must
   * not throw.
   */
  onMembership(listener: (membership: RaftMembership) => void): Cancel {
    return this.#membership.subscribe(listener);
  }

  status(): RaftStatus {
    const { term, role, leader, commit, last, membership, peers } = this.#core;
    const optional = { ...(leader !== undefined && { leader }), ...(peers && { peers }) };
    return { id: this.#options.id, term, role, ...optional, commit, applied: this.#applied.index, last, membership };
  }
  get compaction(): CompactionStats {
    return this.#compactor.stats;
  }

  /**
   * Waits for the current write, and rejects all waiting calls with RAFT_STOPPED. Their entries may still be in the log
   * at the next start.
   */
  async close(): Promise<void> {
    this.#halt(swarmError('RAFT_STOPPED', {}));
    await this.#loop;
    await this.#snapshotEncoding;
    await this.#options.storage.close();
  }

  #start(): Promise<void> {
    const { transport, id } = this.#options;
    const [first, ...others] = this.#core.members;
    const isAlone = first === id && others.length === 0 && !isJoint(this.#core.membership);
    if (isAlone) this.#core.campaign(); // no other member can lead, so there is no reason to wait
    assert(isAlone || transport, 'a group of several has a transport');
    if (transport) {
      this.#cancelListen = transport.listen(
        (message) => this.#handleEvent(() => this.#receive(message)),
        (peer) => this.#handleEvent(() => this.#core.handlePeerLost(peer)),
      );
      transport.setMembers?.(getAllMembers(this.#core.membership));
      this.#ticker.start();
    }
    return new Promise((resolve, reject) => {
      this.#opening = { until: isAlone ? this.#core.last : this.#core.commit, resolve, reject };
      this.#loop = this.#run().catch((error: unknown) => this.#fail(error));
    });
  }

  #expire(now: Millis): void {
    const reason = (): Error => swarmError('RAFT_NO_QUORUM', { seconds: Math.round(this.#leaderWaitMs / 1000) });
    this.#reads.expire(now, reason);
    this.#proposals.expire(now, (number) => this.#core.withdraw(number), reason);
  }

  get #leaderWaitMs(): Millis {
    return Math.min(LEADER_WAIT_MS_MAX, LEADER_WAIT_TIMEOUTS * this.#core.silenceTimeout * TICK_MS);
  }
  /** Deadline of a call that starts now, and may have to wait for a leader. */
  get #deadline(): Millis {
    return this.#options.clock.monotonic() + this.#leaderWaitMs;
  }
  /** How much longer than usual members currently wait for each other, because their ticks are late. */
  get delay(): Millis {
    return (this.#core.silenceTimeout - ELECTION_TICKS) * TICK_MS;
  }

  /** Passes a caller's request to the core. `request` settles the promise, now or later, or throws. */
  #submit<T>(request: (waiter: Waiter<T>) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#stopped) throw swarmError('RAFT_STOPPED', {});
      this.#ticker.catchUp();
      request({ resolve, reject });
      this.#ticker.reschedule();
      this.#wake();
    });
  }

  /** Passes a tick or a network event to the core, and wakes the loop. */
  #handleEvent(event: () => void): void {
    if (this.#stopped) return;
    try {
      this.#ticker.catchUp();
      event();
      this.#ticker.reschedule();
      if (this.#isSaving) this.#applyStored();
      /** Messages that must not wait for the current write, since a slow disk would look like a dead leader. */
      const urgent = this.#core.takeUrgent();
      if (urgent.length > 0) this.#options.transport?.send(urgent);
      this.#syncRole();
      this.#syncMembers();
      this.#wake();
    } catch (error) {
      this.#fail(error);
    }
  }

  #receive(message: PeerMessage): void {
    if (message.kind === 'snapshot' && !this.#checkSnapshotSize(message.total, `a snapshot from ${message.from}`))
      return;
    this.#core.step(message);
  }

  /** Whether a forwarded command can be applied. During an upgrade, the other member may know more commands. */
  #canApply(data: Uint8Array, from: string): boolean {
    const { stateMachine, log } = this.#options;
    if (stateMachine.accepts?.(data) !== false) return true;
    log.error({ from, bytes: data.length }, 'refused a command that cannot be applied');
    return false;
  }

  /**
   * Whether a snapshot is small enough to receive, since it is held in memory until it is complete. If it is too large,
   * this member stays behind until there is a smaller one.
   */
  #checkSnapshotSize(bytes: number, what: string): boolean {
    const limit = limits.raft_snapshot_total_bytes_max;
    if (bytes <= limit) return true;
    this.#options.log.error({ err: swarmError('LIMIT_REACHED', { what: `${what} (bytes)`, limit }), bytes }, 'refused');
    return false;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      this.#syncRole();
      this.#syncMembers();
      if (this.#opening && this.#applied.index >= this.#opening.until) {
        this.#opening.resolve();
        this.#opening = undefined;
      }
      if (this.#compactor.isEncoded) await this.#compactor.store();
      else if (this.#core.hasReady) await this.#process(this.#core.ready());
      else await new Promise<void>((resolve) => (this.#wake = resolve));
    }
  }

  /**
   * Sends, stores and applies one Ready. Its `early` messages may be sent before the write. Its `placements` say what
   * the leader did with the proposals that this member has forwarded.
   */
  async #process(ready: Ready): Promise<void> {
    const { storage, transport, stateMachine } = this.#options;
    if (ready.early.length > 0) transport?.send(ready.early);
    if (ready.hardState) {
      const hardState = { ...ready.hardState, owner: this.#options.id, ...(this.group && { group: this.group }) };
      const saving = storage.save({ ...ready, hardState });
      this.#isSaving = true;
      this.#applyStored();
      await saving;
      this.#isSaving = false;
    }
    if (this.#stopped) return;
    const remaining = ready.messages.filter((message) => !ready.early.includes(message));
    if (remaining.length > 0) transport?.send(remaining);
    if (ready.snapshot) {
      const { index, term, data } = ready.snapshot;
      await stateMachine.restore(index, data);
      this.#applier.lastApplied = { index, term };
      this.#proposals.rejectUpTo(index);
      this.#compactor.recordRestored();
    }
    if (!(await this.#applyAll(ready.committed))) return;
    for (const outcome of ready.placements) this.#proposals.settle(outcome, this.#applied.index);
    const lastForwardOutcome = ready.placements.at(-1);
    if (lastForwardOutcome) this.#proposals.extendDeadlines(lastForwardOutcome.number, this.#deadline);
    if (ready.reads) this.#reads.confirm(ready.reads);
    this.#reads.handleApplied(this.#applied.index);
    this.#core.advance(ready);
    this.#core.appliedTo(this.#applied.index);
    this.#compactIfDue();
  }

  /** Returns false if the member has stopped meanwhile. */
  async #applyAll(entries: readonly RaftLogEntry[]): Promise<boolean> {
    while (!this.#stopped) {
      const pause = this.#applier.apply(entries);
      if (!pause) return true;
      this.#reads.handleApplied(this.#applied.index);
      await pause;
    }
    return false;
  }

  /**
   * Applies entries that are committed and stored, and answers their callers, without waiting for the current
   * write.
   */
  #applyStored(): void {
    const pause = this.#applier.apply(this.#core.getCommittedOnDisk(this.#applied.index));
    void pause?.then(() => this.#handleEvent(() => undefined)); // calls this again, if the write is still in progress
    this.#reads.handleApplied(this.#applied.index);
  }

  #apply(entry: RaftLogEntry): void {
    const { index, term, kind, data } = entry;
    this.#compactor.recordApplied(entry);
    const result = kind === 'command' ? { value: this.#options.stateMachine.apply(index, data) } : undefined;
    this.#proposals.handleApplied(index, { term, result });
    if (kind === 'members' && !isJoint(decodeMembership(data))) this.#memberChanges.resolveUpTo(index, undefined);
  }
  get #applied(): EntryApplier['lastApplied'] {
    return this.#applier.lastApplied;
  }

  #compactIfDue(): void {
    if (!this.#compactor.isDue(this.#applied.index)) return;
    this.#snapshotEncoding = this.#compactor.takeSnapshot(this.#applied).then(
      () => this.#wake(),
      (error: unknown) => this.#fail(error),
    );
  }

  #syncRole(): void {
    const { role, term, leader } = this.#core;
    if (this.#wasLeader && role !== 'leader') {
      this.#memberChanges.rejectAll(() => swarmError('RAFT_OUTCOME_UNKNOWN', {}));
      this.#proposals.handleLeadershipLost(this.#options.clock.monotonic() + COMMIT_GRACE_MS);
    }
    this.#wasLeader = role === 'leader';
    this.#leader.set(leader);
    this.#setLeading(role === 'leader' && this.#applied.term === term);
    this.#settleTransfer();
  }

  #settleTransfer(): void {
    const { leader, transferee, role } = this.#core;
    const transfer = this.#transfer;
    if (!transfer) return;
    const isOver = role === 'leader' ? transferee === undefined : leader !== undefined;
    const isLate = this.#options.clock.monotonic() >= transfer.deadline;
    if (leader !== transfer.to && !isOver && !isLate) return;
    this.#transfer = undefined;
    if (leader === transfer.to) transfer.resolve();
    else transfer.reject(swarmError('RAFT_TRANSFER_FAILED', { to: transfer.to }));
  }

  #syncMembers(): void {
    const { membership } = this.#core;
    if (!this.#membership.set(membership)) return;
    this.#options.transport?.setMembers?.(getAllMembers(membership));
    this.#options.log.info({ ...membership }, 'the members of the raft group');
  }

  #rejectAll(reason: () => Error): void {
    this.#proposals.rejectAll(reason);
    this.#memberChanges.rejectAll(reason);
  }

  #setLeading(leading: boolean): void {
    const { term, leader } = this.#core;
    if (this.#leading.set(leading)) this.#options.log.info({ term, leader }, leading ? 'leading' : 'no longer leading');
  }

  #fail(cause: unknown): void {
    if (this.#stopped) return;
    const error = cause instanceof Error ? cause : new Error(String(cause));
    this.#options.log.fatal({ err: error }, 'raft cannot continue');
    const wasOpened = !this.#opening;
    this.#halt(error);
    if (wasOpened) this.#options.onFatal(error); // otherwise `open` rejects with it
  }

  #halt(reason: Error): void {
    if (this.#stopped) return;
    this.#stopped = true;
    this.#ticker.stop();
    this.#cancelListen();
    this.#opening?.reject(reason);
    this.#rejectAll(() => reason);
    this.#reads.rejectAll(() => reason);
    this.#transfer?.reject(reason);
    this.#leader.set(undefined);
    this.#setLeading(false);
    this.#wake();
  }
}

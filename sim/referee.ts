/**
 * Observes all members of a world at once, which no member can. Throws a Violation at the first step that breaks one of
 * raft's promises (figure 3 of the paper), or that sends something that is not durable.
 *
 * Owns: all entries, leaders and stored data that ever occurred.
 * Never: changes anything.
 */
import { isDeepStrictEqual } from 'node:util';
import type { RaftCore } from '../raft/core.js';
import { decodeMembership, extractMembership, type RaftMembership } from '../raft/membership.js';
import type { RaftLogEntry, HardState, PeerMessage, RaftSnapshot } from '../raft/messages.js';
import type { StorageWrite } from '../raft/storage.js';
import { rule } from './context.js';
import type { SimDisk } from './disk.js';

interface Chosen {
  readonly entry: RaftLogEntry;
  /**
   * The member that applied the entry first, and its term at that time. The entry was committed in this term or before.
   */
  readonly by: string;
  readonly term: number;
}

const FIRST = 2; // index of a group's first entry; its snapshot has index 1

export class Referee {
  readonly #disks: ReadonlyMap<string, SimDisk>;
  /** Starts with index 2. */
  readonly #chosen: Chosen[] = [];
  readonly #leaders = new Map<number, string>();
  /** Every entry that was ever stored, with the term of the previous one. The key combines index and term. */
  readonly #stored = new Map<number, { readonly entry: RaftLogEntry; readonly prevTerm: number | undefined }>();
  /** Every configuration that was ever stored or in a leader's log. The index is that of its entry, or higher. */
  readonly #configurations: { readonly index: number; readonly membership: RaftMembership }[] = [];
  /** Each leader's latest configuration. */
  readonly #latest = new Map<string, RaftMembership>();
  readonly #snapshots = new Map<number, RaftSnapshot>();
  readonly #hardStates = new Map<string, HardState>();

  /** The configuration of the last entry that is known to be committed. */
  membership: RaftMembership;

  constructor(disks: ReadonlyMap<string, SimDisk>, membership: RaftMembership) {
    this.membership = membership;
    this.#disks = disks;
  }
  /** Index of the last entry that is known to be committed. */
  get committed(): number {
    return this.#chosen.length + FIRST - 1;
  }

  /**
   * Checks Election Safety (at most one leader per term) and Leader Completeness (it has everything that was committed
   * before). Returns true for a new leader.
   */
  leads(id: string, { term }: RaftCore, disk: SimDisk): boolean {
    const other = this.#leaders.get(term);
    rule(other === undefined || other === id, 'election safety', () => `${other} and ${id} lead term ${term}`);
    if (other !== undefined) return false;
    this.#leaders.set(term, id);
    for (let i = this.#chosen.length - 1; i >= 0 && i + FIRST > disk.snapshot.index; i--) {
      const chosen = this.#chosen[i];
      if (!chosen || chosen.term >= term) continue;
      const index = i + FIRST;
      const name = `entry ${index} of term ${chosen.entry.term}`;
      const found = disk.termAt(index);
      rule(
        found === chosen.entry.term,
        'leader completeness',
        () => `${id} leads term ${term} without ${name}, committed by ${chosen.by}: it has term ${found}`,
      );
    }
    return true;
  }

  /**
   * Checks Log Matching: entries with the same index and term are identical everywhere, and so are all entries before
   * them. Called when the write is durable, since no member knows of entries that were lost before that.
   */
  stored(id: string, disk: SimDisk, { hardState, snapshot, entries }: StorageWrite): void {
    const ready = hardState !== undefined || (!snapshot && entries.length === 0);
    rule(ready, 'ready', () => `${id} is to store entries but no hard state`);
    if (hardState) this.#onlyGrows(id, hardState);
    if (snapshot) this.#sameSnapshot(id, snapshot);
    const [first] = entries;
    if (!first) return;
    let prevTerm = disk.termAt(first.index - 1);
    for (const entry of entries) {
      const { index, term } = entry;
      const key = index * 2 ** 20 + term;
      const known = this.#stored.get(key);
      const same = !known || (sameEntry(known.entry, entry) && known.prevTerm === prevTerm);
      rule(
        same,
        'log matching',
        () => `entry ${index} of term ${term} on ${id} is not as on others, or follows another`,
      );
      if (!known) this.#stored.set(key, { entry, prevTerm });
      if (!known && entry.kind === 'members')
        this.#configurations.push({ index, membership: decodeMembership(entry.data) });
      prevTerm = term;
    }
  }
  #onlyGrows(id: string, hardState: HardState): void {
    const old = this.#hardStates.get(id) ?? hardState;
    this.#hardStates.set(id, hardState);
    const { term, vote, commit } = hardState;
    rule(term >= old.term, 'monotonic terms', () => `${id} stores term ${term} after ${old.term}`);
    rule(commit >= old.commit, 'monotonic commit', () => `${id} stores commit ${commit} after ${old.commit}`);
    const kept = term > old.term || !old.vote || vote === old.vote;
    rule(kept, 'one vote a term', () => `${id} voted for ${old.vote} in term ${term}, and now for "${vote}"`);
  }

  /**
   * Checks that a message remains true after any crash: the sender's term, its vote, and the entries that it
   * acknowledges (5.1 to 5.3).
   */
  says(id: string, message: PeerMessage, disk: SimDisk): void {
    const { hardState, last } = disk;
    const { kind, term } = message;
    const durable = (holds: boolean, what: string): void =>
      rule(holds, 'promises are durable', () => `${id} tells ${message.to} of ${what}, but has stored none such`);
    const asks = (kind === 'vote' || (kind === 'vote-reply' && message.granted)) && message.pre;
    durable(asks || term <= hardState.term, `term ${term}`);
    if (term !== hardState.term) return; // the member has a newer term
    if (kind === 'vote' && !message.pre) durable(hardState.vote === id, `its candidacy in term ${term}`);
    if (kind === 'vote-reply' && message.granted && !message.pre) {
      durable(hardState.vote === message.to, `its vote in term ${term}`);
    }
    if (kind === 'append-reply' && !message.conflict) durable(message.index <= last, `entries up to ${message.index}`);
  }

  /**
   * Checks State Machine Safety: no member ever applies another entry at this index. The entry must be durable on a
   * majority.
   */
  applies(id: string, entry: RaftLogEntry, core: RaftCore): void {
    const chosen = this.#chosen[entry.index - FIRST];
    if (chosen) {
      return rule(
        sameEntry(chosen.entry, entry),
        'state machine safety',
        () => `entry ${entry.index}: ${chosen.by} applied term ${chosen.entry.term}, ${id} term ${entry.term}`,
      );
    }
    rule(
      entry.index === this.committed + 1,
      'state machine safety',
      () => `${id} applies ${entry.index} after ${this.committed}`,
    );
    this.#durable(id, entry, core.membershipAt(entry.index));
    this.#chosen.push({ entry, by: id, term: core.term });
    if (entry.kind === 'members') this.membership = decodeMembership(entry.data);
  }
  /**
   * Notes a leader's configuration. It is in force as soon as it is in the leader's log, so the leader may announce
   * commits based on it before any member has stored it. That is safe, because every majority of it shares a member
   * with every majority of the previous configuration.
   */
  configures(id: string, { membership, last }: RaftCore): void {
    if (this.#latest.get(id) === membership) return;
    this.#latest.set(id, membership);
    this.#configurations.push({ index: last, membership });
  }
  /**
   * Checks that a majority has stored the entry: a majority of the configuration at that entry, or of a later one that
   * was in force at its commit.
   */
  #durable(id: string, { index, term }: RaftLogEntry, membership: RaftMembership): void {
    const has = (member: string): boolean => {
      const disk = this.#disks.get(member);
      return disk !== undefined && (disk.snapshot.index >= index || disk.termAt(index) === term);
    };
    const later = this.#configurations.filter((each) => each.index > index).map((each) => each.membership);
    rule(
      [membership, ...later].some((each) => isMajority(each, has)),
      'durable on a majority',
      () =>
        `${id} applies entry ${index} of term ${term}, which only ${[...this.#disks.keys()].filter(has).join(' ')} have`,
    );
  }

  /** Checks that snapshots with the same index are identical on all members. */
  snapshots(id: string, snapshot: RaftSnapshot): void {
    const { index, term } = snapshot;
    this.#sameSnapshot(id, snapshot);
    const chosen = this.#chosen[index - FIRST];
    rule(
      index < FIRST || chosen?.entry.term === term,
      'state machine safety',
      () => `${id} has a snapshot of entry ${index} of term ${term}, which was not committed`,
    );
  }

  #sameSnapshot(id: string, snapshot: RaftSnapshot): void {
    const known = this.#snapshots.get(snapshot.index);
    if (!known) this.#snapshots.set(snapshot.index, snapshot);
    else if (known.data !== snapshot.data) {
      const same =
        known.term === snapshot.term &&
        Buffer.concat(known.data).equals(Buffer.concat(snapshot.data)) &&
        isDeepStrictEqual(extractMembership(known), extractMembership(snapshot));
      rule(same, 'state machine safety', () => `the snapshot at ${snapshot.index} of ${id} differs from others`);
    }
  }
}

function sameEntry(a: RaftLogEntry, b: RaftLogEntry): boolean {
  return a === b || (a.term === b.term && a.kind === b.kind && Buffer.compare(a.data, b.data) === 0);
}

/**
 * Whether more than half of the voters have something; in joint consensus, more than half of both groups (thesis, 4.3).
 * It does not use raft's own count, which may be wrong.
 */
export function isMajority({ members, outgoing = [] }: RaftMembership, has: (id: string) => boolean): boolean {
  const most = (ids: readonly string[]): boolean => 2 * ids.filter(has).length > ids.length;
  return most(members) && (outgoing.length === 0 || most(outgoing));
}

/**
 * Detects that this manager is no longer a member of the raft group. A manager that was removed while it was down is
 * not informed, since the leader no longer sends messages to it. Its pre-votes are ignored, and it would wait for a
 * leader forever (raft thesis, 4.2.3).
 *
 * So when there is no leader, or its own raft log shows it as removed, this manager asks the current leader. It never
 * decides by its own log alone, which may be outdated. It writes nothing to the cluster's state.
 */
import { Backoff } from '../../../lib/backoff.js';
import { alignToTick } from '../../../lib/timer-alignment.js';
import { sleep, type Cancel, type Clock, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import { raceWithAbort } from '../../../lib/timeout.js';
import { getAllMembers } from '../../../raft/membership.js';
import type { RaftJoinClient } from './join-client.js';
import type { GroupLeader, GroupMember } from './group.js';

/**
 * After this long without a known leader, this manager asks the others whether it is still a member. A successful
 * election takes less.
 */
const LEADERLESS_THRESHOLD: Millis = 2_000;
const QUERY_BACKOFF = { first: 1_000, most: 10_000 };

interface GroupEvents extends Pick<GroupLeader, 'onMembership'> {
  onLeader(listener: (leader: string | undefined) => void): Cancel;
}

interface Options {
  group: Pick<GroupLeader, 'status' | 'group'> & GroupEvents;
  joinClient: Pick<RaftJoinClient, 'requestJoin'>;
  clock: Clock;
  random: Random;
  log: Log;
  signal: AbortSignal;
}

/** Resolves to true when this manager is out of the group, and to false when `signal` is aborted. */
export async function waitUntilExpelled(options: Options): Promise<boolean> {
  const { clock, random, signal, log } = options;
  const backoff = new Backoff({ ...QUERY_BACKOFF, random });
  try {
    for (;;) {
      if (await suspectsRemoval(options)) {
        const reason = await fetchExpulsionReason(options);
        if (reason !== undefined) {
          log.warn({ why: reason }, 'this node is no longer one of the managers');
          return true;
        }
        await sleep(clock, backoff.next(), signal);
      } else {
        backoff.reset();
        await waitUntilLeaderlessOrRemoved(options);
      }
    }
  } catch (error) {
    if (signal.aborted) return false;
    throw error;
  }
}

async function waitUntilLeaderlessOrRemoved({ group, signal }: Options): Promise<void> {
  const cancels: Cancel[] = [];
  const changed = new Promise<void>((resolve) => {
    cancels.push(
      group.onLeader((leader) => leader === undefined && resolve()),
      group.onMembership(() => isRemovedInLocalLog(group) && resolve()),
    );
  });
  try {
    await raceWithAbort(changed, signal);
  } finally {
    for (const cancel of cancels) cancel();
  }
}

/**
 * Checks several times. Returns true if there was no leader at any check, and at once if this manager's log shows that
 * it was removed.
 */
async function suspectsRemoval({ group, clock, signal }: Options): Promise<boolean> {
  const checks = 4;
  for (let check = 0; check < checks; check++) {
    await sleep(clock, alignToTick(clock, LEADERLESS_THRESHOLD / checks), signal);
    if (isRemovedInLocalLog(group)) return true;
    if (group.status().leader !== undefined) return false;
  }
  return true;
}

/**
 * Whether this manager's log shows that it is not a member. That may not be committed yet. An empty log shows nothing.
 */
export function isRemovedInLocalLog(group: Pick<GroupMember, 'status'>): boolean {
  const { id, membership } = group.status();
  return membership.members.length > 0 && !getAllMembers(membership).has(id);
}

/**
 * Asks the leader why this manager is out of the group. Undefined if it is a member, or if there is no answer. The
 * question is a join request with `empty: false` (this manager has a raft log), whose response has the id of the
 * leader's raft group in `group`. That id is compared with the id of this manager's own raft group, `group.group`.
 */
export async function fetchExpulsionReason({
  joinClient,
  group,
  log,
}: Pick<Options, 'joinClient' | 'log'> & { group: Pick<GroupLeader, 'group'> }): Promise<string | undefined> {
  try {
    const response = await joinClient.requestJoin({ empty: false });
    return response.group === group.group ? undefined : 'the group was rebuilt without it';
  } catch (error) {
    const expulsionCodes = ['MANAGER_EXPELLED', 'NODE_REMOVED', 'ROLE_REFUSED'] as const;
    if (expulsionCodes.some((code) => hasCode(error, code))) return getErrorMessage(error);
    log.debug({ reason: getErrorMessage(error) }, 'no leader, and no other manager could confirm this membership');
    return undefined;
  }
}

/**
 * Logs when the cluster has no leader, with the reason and the remedy, and when it has one again. Without this, only
 * commands would report the outage.
 */
import type { Cancel } from '../../../lib/clock.js';
import { hasCode, messageOf } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';

interface Options {
  /** See RaftNode.onLeader. */
  group: { onLeader(listener: (leader: string | undefined) => void): Cancel };
  /** Waits for a leader as long as a command does, and rejects with the error that a command would show (outage.ts). */
  barrier: () => Promise<void>;
  log: Log;
}

export function tellOutages({ group, barrier, log }: Options): Cancel {
  let leader: string | undefined;
  let isAsking = false;
  let isTold = false;
  const ask = async (): Promise<void> => {
    try {
      await barrier();
    } catch (error) {
      const isOutage = hasCode(error, 'QUORUM_LOST') || hasCode(error, 'RAFT_NO_QUORUM');
      // A manager that is stopped or no longer a member reports that itself.
      if (!isOutage || leader !== undefined) return;
      isTold = true;
      log.error({}, messageOf(error));
    }
  };
  return group.onLeader((now) => {
    leader = now;
    if (now !== undefined) {
      if (isTold) log.info({ leader: now }, 'the swarm has a leader again');
      isTold = false;
    } else if (!isAsking && !isTold) {
      isAsking = true;
      void ask().finally(() => (isAsking = false));
    }
  });
}

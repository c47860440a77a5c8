/**
 * Logs when the cluster has no leader, with the reason and the remedy, and when it has one again. Without this, only
 * commands would report the outage.
 */
import type { Cancel } from '../../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';

interface Options {
  /**
   * The raft group. `onLeader` reports each change of its leader: the leader's node id, or undefined while there is
   * none.
   */
  group: { onLeader(listener: (leader: string | undefined) => void): Cancel };
  /**
   * A raft read barrier. It waits for a leader as long as a CLI command does, and rejects with the error that the
   * command would show (outage.ts).
   */
  barrier: () => Promise<void>;
  log: Log;
}

export function logLeaderOutages({ group: raftGroup, barrier, log }: Options): Cancel {
  let leader: string | undefined;
  let isChecking = false;
  let isOutageLogged = false;
  const checkForOutage = async (): Promise<void> => {
    try {
      await barrier();
    } catch (error) {
      const isOutage = hasCode(error, 'QUORUM_LOST') || hasCode(error, 'RAFT_NO_QUORUM');
      // Other errors mean that this manager is stopped or no longer a member, which is logged elsewhere.
      if (!isOutage || leader !== undefined) return;
      isOutageLogged = true;
      log.error({}, getErrorMessage(error));
    }
  };
  return raftGroup.onLeader((newLeader) => {
    leader = newLeader;
    if (newLeader !== undefined) {
      if (isOutageLogged) log.info({ leader: newLeader }, 'the swarm has a leader again');
      isOutageLogged = false;
    } else if (!isChecking && !isOutageLogged) {
      isChecking = true;
      void checkForOutage().finally(() => (isChecking = false));
    }
  });
}

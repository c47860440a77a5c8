/**
 * Keeps the messages of a manager that is older than the last release from the agent. The session stays open and has
 * its heartbeats: that manager would otherwise mark this node down, and start its tasks a second time.
 */
import { isBuildTooOld, LAST_RELEASE } from '../lib/version.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';

type Receiver = (message: ManagerMessage) => void;

/** Returns the receiver for one session. `onVerdict` is called once, before `receive` gets any message. */
export function guardAgainstOldManager(receive: Receiver, onVerdict: (isTooOld: boolean) => void): Receiver {
  let isTooOld: boolean | undefined;
  const held: ManagerMessage[] = [];
  return (message) => {
    if (isTooOld === false) return receive(message);
    if (isTooOld) return;
    held.push(message);
    isTooOld = judgeManager(message);
    if (isTooOld === undefined) return;
    onVerdict(isTooOld);
    for (const each of held.splice(0)) if (!isTooOld) receive(each);
  };
}

/** Returns whether the sender is too old, or undefined if the message does not tell. */
function judgeManager({ welcome, assignments }: ManagerMessage): boolean | undefined {
  if (welcome?.feature_level) return welcome.feature_level < LAST_RELEASE.level;
  // 0.24.0 states no level. Its first set of assignments has its build, after the id of the raft group.
  const build = assignments?.network_position?.source.split(' ')[1];
  if (build !== undefined) return isBuildTooOld(build);
  return assignments?.kind === 'full' ? true : undefined;
}

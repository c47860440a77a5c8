/**
 * Keeps the messages of a manager that is older than the last release from the agent. The session stays open and has
 * its heartbeats: that manager would otherwise mark this node down, and start its tasks a second time.
 */
import { LAST_RELEASE } from '../lib/version.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';

type Receiver = (message: ManagerMessage) => void;

/** Returns the receiver for one session. `onVerdict` is called once, at the welcome, which is its first message. */
export function guardAgainstOldManager(receive: Receiver, onVerdict: (isTooOld: boolean) => void): Receiver {
  let isTooOld: boolean | undefined;
  return (message) => {
    if (isTooOld === undefined && message.welcome) {
      isTooOld = message.welcome.feature_level < LAST_RELEASE.level;
      onVerdict(isTooOld);
    }
    if (!isTooOld) receive(message);
  };
}

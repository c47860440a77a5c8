/**
 * Decides when a silent node (one whose heartbeats have stopped) is suspect, and when it has failed (it may be marked
 * down). Pure.
 */
import type { Millis } from '../../../lib/clock.js';
import type { StoreView } from '../../store/types.js';
import {
  computeConnectTimeout,
  computeGracePeriod,
  computeHeartbeatPeriod,
  MANAGER_LOSS_PERIODS,
} from '../sessions/timing.js';
import { isHostUp, type HostState } from './host-evidence.js';

/**
 * - `unexplained`: its heartbeats have stopped, or its session has ended without a shutdown notice.
 * - `reconnecting`: it has lost its manager, or this leader is new.
 * - `restarting`: it has announced that its daemon restarts.
 * - `stopped`: it has announced that it can run no tasks.
 */
export type SilenceCause = 'unexplained' | 'reconnecting' | 'restarting' | 'stopped';

export interface NodeSilence {
  cause: SilenceCause;
  /**
   * What TCP probes of the node's host have shown. `no_daemon`: it answers, but no daemon runs. `gone`: it should
   * answer, and does not. `no_answer`: it has never answered, perhaps because of a firewall.
   */
  host: HostState;
  /** How long the node has been silent, without the time in which the leader itself was stalled. */
  duration: Millis;
  /** Like `duration`, but counted more slowly while the managers are overloaded. */
  weightedDuration: Millis;
}

export interface SilenceTimeouts {
  /** How long heartbeats may be missing in normal operation. */
  grace: Millis;
  /** How long an agent may take to detect the loss of its manager. */
  detection: Millis;
  /** How long an agent may take to detect that loss and connect to another manager. */
  reconnect: Millis;
  /** How long an announced restart of the daemon may take. */
  restart: Millis;
  /** How long the daemon may stay silent while its host answers. */
  hungDaemon: Millis;
}

const DETECTION_MIN: Millis = 4_000;
/** An agent may try this many dead managers first. If more than three of seven are gone, there is no leader anyway. */
const FAILED_MANAGERS_MAX = 3;
/** Time that a daemon may take to restart on a small or busy host. Its containers keep running meanwhile. */
const RESTART_TIMEOUT: Millis = 15_000;
/**
 * A daemon may hang for ever, and then its tasks must run elsewhere. The timeout is the longer of these two: `periods`
 * counts heartbeat periods, and `min` is in milliseconds.
 */
const HUNG_DAEMON_TIMEOUT = { periods: 15, min: 15_000 };
/**
 * In a large cluster, a daemon that seems hung may only be queued behind others, or not have noticed the loss of its
 * manager yet. So the timeout grows by `perNode` milliseconds for each node, up to `max`.
 */
const LARGE_CLUSTER_HUNG_TIMEOUT = { periods: 6, perNode: 75, max: 150_000 };

/**
 * `delay` is how late the managers' timers currently fire. It lengthens the timeouts, so that busy managers do not
 * blame the nodes.
 */
export function computeTimeouts(view: StoreView, heartbeatPeriod: Millis, delay: Millis): SilenceTimeouts {
  const grace = computeGracePeriod(heartbeatPeriod, delay);
  const detection = Math.max(MANAGER_LOSS_PERIODS * heartbeatPeriod, DETECTION_MIN) + 2 * delay;
  /** The heartbeat period that the cluster's settings specify, without any increase for the number of nodes. */
  const configuredPeriod = computeHeartbeatPeriod(view, 0);
  const scaledTimeout = Math.min(view.nodes.size * LARGE_CLUSTER_HUNG_TIMEOUT.perNode, LARGE_CLUSTER_HUNG_TIMEOUT.max);
  return {
    grace,
    detection,
    reconnect: detection + FAILED_MANAGERS_MAX * computeConnectTimeout(view),
    restart: RESTART_TIMEOUT + grace,
    hungDaemon: Math.max(
      HUNG_DAEMON_TIMEOUT.periods * configuredPeriod,
      HUNG_DAEMON_TIMEOUT.min,
      scaledTimeout,
      LARGE_CLUSTER_HUNG_TIMEOUT.periods * heartbeatPeriod,
    ),
  };
}

/** Returns the duration after which the node gets no new tasks. */
export function getSuspicionTime({ cause, host }: NodeSilence, timeouts: SilenceTimeouts): Millis {
  if (cause === 'restarting' && (host === 'unknown' || isHostUp(host))) return timeouts.restart;
  return cause === 'reconnecting' ? timeouts.detection : timeouts.grace;
}

/** Whether the node itself is certainly at fault, so that slow managers cannot explain the silence. */
export const isConclusive = ({ cause, host }: NodeSilence): boolean =>
  cause === 'stopped' || host === 'gone' || host === 'no_daemon';

export function hasFailed(silence: NodeSilence, timeouts: SilenceTimeouts): boolean {
  const duration = isConclusive(silence) ? silence.duration : silence.weightedDuration;
  return duration >= Math.max(getFailureTime(silence, timeouts), silence.cause === 'restarting' ? timeouts.restart : 0);
}

/** Returns the duration of silence after which the node has failed. */
function getFailureTime({ cause, host }: NodeSilence, { grace, reconnect, hungDaemon }: SilenceTimeouts): Millis {
  if (cause === 'stopped' || host === 'gone') return grace;
  if (host === 'no_answer') return cause === 'reconnecting' ? reconnect : grace;
  return hungDaemon;
}

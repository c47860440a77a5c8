/**
 * Heartbeat periods and timeouts of agent sessions, and of the streams over which managers relay these sessions to the
 * leader. They grow with the size of the cluster and the load of the managers, which is measured as `delay`: how late
 * their timers fire.
 */
import { nanosToMillis, type Millis } from '../../../lib/clock.js';
import type { StoreView } from '../../store/types.js';

const PERIOD_DEFAULT: Millis = 1_000;
/** With this period per node, all managers together get about 200 heartbeats a second, from 100 to 2,000 nodes. */
const PERIOD_PER_NODE: Millis = 10;
const SCALED_PERIOD_MAX: Millis = 20_000;
/**
 * The period grows in steps, because a change is expensive: every agent must be sent the session's opening message
 * again, and then resends its resource usage samples.
 */
const STEPS_PER_DOUBLING = 4;
/**
 * A manager and its own agent hang or die together, which the leader notices by the manager's heartbeats. So those of
 * the agent only have to reveal a stuck connection within the host.
 */
const OWN_AGENT_PERIOD_MIN: Millis = 10_000;
/**
 * A node that is silent for this many periods (its grace period) gets no new tasks, or is marked down if its host does
 * not answer. Agents send two heartbeats per period, so five are missing by then.
 */
const GRACE_PERIODS = 2.5;

/**
 * The connect timeout grows by one second per this many nodes, since the agents of a lost manager all reconnect at
 * once.
 */
const NODES_PER_TIMEOUT_SECOND = 500;

/** The agents of a lost manager spread their reconnects over this much time per node of the cluster. */
const STAGGER_PER_NODE: Millis = 2.5;
/** In a smaller cluster, they all reconnect at once. */
const STAGGER_NODES_MIN = 50;

/**
 * For each `delay` ms that the managers are late, a timeout grows by its normal length, up to `max` times that length.
 */
const SLOWDOWN = { delay: 100, max: 20 };

/** The time between two heartbeats from a manager to the leader. */
export const RELAY_HEARTBEAT_INTERVAL: Millis = 500;
/** If the leader hears nothing from a manager for this long, that manager's agents must connect to another one. */
export const RELAY_GRACE: Millis = 2_500;
const LEADERLESS_TIMEOUT_MIN: Millis = 3_000;
/** After a manager is lost, the leader allows its agents this many heartbeat periods to notice that. */
export const MANAGER_LOSS_PERIODS = 3;

/** `nodes` is the size of the cluster, by default its current size. */
export function computeHeartbeatPeriod(view: StoreView, nodes = view.nodes.size): Millis {
  const configuredPeriod = nanosToMillis(view.cluster()?.spec.heartbeat_period ?? 0) || PERIOD_DEFAULT;
  const minPeriod = computeMinPeriod(view, nodes);
  return minPeriod > PERIOD_DEFAULT ? Math.max(configuredPeriod, minPeriod) : configuredPeriod;
}

/** Returns the heartbeat period of the agent that runs in the same process as its manager. */
export const computeOwnAgentPeriod = (view: StoreView): Millis =>
  Math.max(OWN_AGENT_PERIOD_MIN, computeHeartbeatPeriod(view));

/**
 * Returns the period that the size of the cluster demands. Rounds down, by less than a fifth: to 1, 1.25, 1.5, 1.75, 2,
 * 2.5, 3, 3.5, 4, 5, 6, 7, 8, 10, … seconds.
 */
export function computeMinPeriod(view: StoreView, nodes = view.nodes.size): Millis {
  const exact = Math.max(PERIOD_DEFAULT, Math.min(nodes * PERIOD_PER_NODE, SCALED_PERIOD_MAX));
  const step = (PERIOD_DEFAULT * 2 ** Math.floor(Math.log2(exact / PERIOD_DEFAULT))) / STEPS_PER_DOUBLING;
  return exact - (exact % step);
}

/** How long an agent waits for a connection to a manager, before it tries the next one. */
export const computeConnectTimeout = (view: StoreView): Millis =>
  1_000 * (1 + Math.floor(view.nodes.size / NODES_PER_TIMEOUT_SECOND));

/**
 * The time over which the agents of a lost manager spread their new connections. All at once, their handshakes would
 * hold up the election and the first writes. The window leaves a node most of its grace period.
 */
export const computeReconnectWindow = (view: StoreView): Millis =>
  view.nodes.size < STAGGER_NODES_MIN ? 0 : Math.min(view.nodes.size * STAGGER_PER_NODE, computeHeartbeatPeriod(view));

/**
 * Returns the factor by which a timeout grows while the managers are late by `delay`. As in Lifeguard (Dadgar, Phillips
 * and Currey, 2018), an observer that is slow itself distrusts what it observes.
 */
export const computeSlowdown = (delay: Millis): number => Math.min(SLOWDOWN.max, 1 + delay / SLOWDOWN.delay);

/** How long a node may be silent. The managers' own `delay` is added, since nodes have to wait for the managers. */
export const computeGracePeriod = (period: Millis, delay: Millis): Millis => GRACE_PERIODS * period + 2 * delay;

/**
 * A manager that has had no leader for this long, or whose cluster store has not advanced, sends its agents to the
 * other managers. The timeout grows with the heartbeat period: in a large cluster, the cause is usually a busy leader,
 * which the agents' new connections would slow down further.
 */
export const computeLeaderlessTimeout = (period: Millis): Millis =>
  Math.max(LEADERLESS_TIMEOUT_MIN, MANAGER_LOSS_PERIODS * period);

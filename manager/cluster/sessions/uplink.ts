/**
 * Maintains this manager's link (its stream to the leader), and decides whether the manager may serve agents. The
 * manager may do so while a leader answers its heartbeats, and its copy of the cluster store keeps up with the
 * leader's. When that ends, it keeps serving for some seconds, so that the agents' sessions survive an election. It
 * keeps serving for much longer if the managers are just overloaded, since no other manager would serve the agents
 * better.
 */
import { Backoff } from '../../../lib/backoff.js';
import { alignToTick } from '../../../lib/timer-alignment.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { POST_ELECTION_DELAY } from '../../loops/leadership.js';
import type { AppliedIndexNotifier } from './index-waiters.js';
import { buildToLeaderMessage, type RelayLinkDialer, type RelayLink } from './link.js';
import { computeSlowdown, RELAY_HEARTBEAT_INTERVAL, computeLeaderlessTimeout } from './timing.js';

/** Without a leader, the other managers are probed once in this many heartbeats (see `#checkQuorum`). */
const HEARTBEATS_PER_PROBE = 4;
/**
 * The first retry is quick: a new leader accepts links only once it has applied its log, which follows the election
 * within milliseconds.
 */
const REDIAL_BACKOFF = { first: 20, most: 2_000 };

/** How this manager reaches a leader. */
export interface LeaderRoute {
  /** Identifies the leader. */
  name: string;
  isSelf: boolean;
  dial: RelayLinkDialer;
}

export interface UplinkOptions {
  clock: Clock;
  random: Random;
  log: Log;
  applied: AppliedIndexNotifier;
  /** Returns undefined while there is no leader. */
  leader: () => LeaderRoute | undefined;
  /** Returns how late the managers' timers currently are, beyond the usual delay. This measures their overload. */
  delay: () => Millis;
  /** Returns the heartbeat period that agents are given. */
  getHeartbeatPeriod: () => Millis;
  /**
   * Returns the longest time that a new agent waits for a link. That is longer than an election. It is limited because
   * a manager that is cut off from the others must not keep an agent waiting for longer than a dead manager would.
   */
  getAgentWaitTimeout: () => Millis;
  /** Returns whether the hosts of a majority of the managers, this one included, have their cluster ports open. */
  probeQuorum: () => Promise<boolean>;
  /** Returns how many of this manager's agents have missed heartbeats. */
  countLateSessions: () => number;
  /** Called when a link is established. The leader then knows nothing of this manager's sessions. */
  onLinked: () => void;
  /** Called only while the link is established. */
  onMessage: (message: FromLeader) => void;
  /** Called when this manager must no longer serve agents. */
  onLost: () => void;
}

interface CurrentLink {
  leader: string;
  link: RelayLink<ToLeader>;
  isEstablished: boolean;
  /**
   * What the leader has sent before the link was established. It asks a new link its open questions at once, and only
   * once, so they wait here until an answer can be sent.
   */
  earlyMessages: FromLeader[];
  /** Cancels the wait for the store index that the leader named in its last heartbeat. */
  cancelIndexWait: Cancel | undefined;
}

export class Uplink {
  readonly #options: UplinkOptions;
  readonly #backoff: Backoff;
  readonly #waitingAgents = new Set<() => void>();
  #current: CurrentLink | undefined;
  #lastDialled: string | undefined;
  /** Time is counted in heartbeats, so a manager that was stalled itself does not blame the leader. */
  #unansweredHeartbeats = 0;
  /** Whether the leader has refused the link, because it does not count this node as a manager. */
  #isRefused = false;
  /** Whether the last probe reached no majority of the managers. Only set while there is no leader. */
  #isCutOff = false;
  #isStarted = false;
  #cancelHeartbeat: Cancel = () => undefined;
  #cancelRedial: Cancel = () => undefined;

  constructor(options: UplinkOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...REDIAL_BACKOFF, random: options.random });
  }

  start(): void {
    this.#isStarted = true;
    this.#scheduleHeartbeat();
    this.handleLeaderChange();
  }
  stop(): void {
    this.#isStarted = false;
    this.#cancelHeartbeat();
    this.#close('the manager stops');
    this.#releaseWaitingAgents();
  }

  get isEstablished(): boolean {
    return this.#current?.isEstablished ?? false;
  }
  /** The message is dropped unless the link is established. */
  send(message: Partial<ToLeader>): void {
    if (this.#current?.isEstablished) this.#current.link.send(buildToLeaderMessage(message));
  }
  /** Sends a heartbeat, which also tells the leader how many of this manager's agents have missed heartbeats. */
  sendHeartbeat(): void {
    this.#current?.link.send(buildToLeaderMessage({ beat: { late_sessions: this.#options.countLateSessions() } }));
  }

  /** The link is kept while no leader is known: this manager may only have missed raft's heartbeats. */
  handleLeaderChange(): void {
    const leader = this.#isStarted ? this.#options.leader() : undefined;
    if (!leader || leader.name === this.#current?.leader) return;
    this.#isRefused = false;
    this.#unansweredHeartbeats = 0; // a new leader restarts all timeouts
    this.#backoff.reset();
    const hasLeaderChanged = this.#lastDialled !== undefined && this.#lastDialled !== leader.name;
    if (!hasLeaderChanged || leader.isSelf) return this.#dial();
    this.#close('the cluster has another leader');
    this.#cancelRedial = this.#options.clock.after(POST_ELECTION_DELAY, () => this.#dial());
  }

  /**
   * Resolves when the link is established, when it will not be soon, or when `signal` is aborted. Holding an agent
   * until the end of an election costs less than retries, each over a new connection.
   */
  async waitUntilSettled(signal: AbortSignal): Promise<void> {
    if (this.isEstablished || this.#isRefused || signal.aborted) return;
    await new Promise<void>((resolve) => {
      const release = (): void => {
        this.#waitingAgents.delete(release);
        cancel();
        signal.removeEventListener('abort', release);
        resolve();
      };
      const wait = (): Cancel =>
        this.#options.clock.after(this.#options.getAgentWaitTimeout(), () => {
          if (this.#slowdown > 1) cancel = wait();
          else release();
        });
      let cancel = wait();
      this.#waitingAgents.add(release);
      signal.addEventListener('abort', release);
    });
  }

  #dial(): void {
    this.#close('the manager has another link');
    const leader = this.#options.leader();
    if (!leader) return;
    this.#lastDialled = leader.name;
    const link = leader.dial({
      onMessage: (message) => {
        if (message.beat) this.#handleHeartbeatResponse(current, message.beat.index);
        else if (current.isEstablished) this.#options.onMessage(message);
        else current.earlyMessages.push(message);
      },
      onEnd: (error) => this.#handleLinkEnd(error),
    });
    const current: CurrentLink = {
      leader: leader.name,
      link,
      isEstablished: false,
      earlyMessages: [],
      cancelIndexWait: undefined,
    };
    this.#current = current;
    this.sendHeartbeat();
  }
  #close(reason: string): void {
    this.#cancelRedial();
    this.#current?.cancelIndexWait?.();
    this.#current?.link.close(swarmError('CANCELLED', { why: reason }));
    this.#current = undefined;
  }
  #handleLinkEnd(error: Error): void {
    const { clock, log, onLost } = this.#options;
    log[this.isEstablished ? 'info' : 'debug']({ why: getErrorMessage(error) }, 'the link to the leader has ended');
    this.#close('the link has ended');
    this.#cancelRedial = clock.after(this.#backoff.next(), () => this.#dial());
    this.#isRefused = hasCode(error, 'ROLE_REFUSED');
    if (!this.#isRefused) return;
    onLost();
    this.#releaseWaitingAgents();
  }

  /**
   * The leader's response to a heartbeat names its store index. The response counts once this manager's store has
   * reached the leader's index, or has advanced toward it. A manager whose store is stuck would have no new assignments
   * for its agents. A manager that is only slow keeps its agents, since their new connections would slow down the other
   * managers too.
   */
  #handleHeartbeatResponse(current: CurrentLink, index: number): void {
    if (current.cancelIndexWait) return;
    const waiting = { isOver: false };
    const { applied } = this.#options;
    const cancel = applied.onApplied(Math.min(index, applied.index + 1), () => {
      waiting.isOver = true;
      current.cancelIndexWait = undefined;
      this.#unansweredHeartbeats = 0;
      if (!current.isEstablished) this.#markEstablished(current);
    });
    if (!waiting.isOver) current.cancelIndexWait = cancel;
  }
  #markEstablished(current: CurrentLink): void {
    this.#options.log.info({ leader: current.leader }, 'linked to the leader');
    current.isEstablished = true;
    this.#isRefused = false;
    this.#backoff.reset();
    this.#options.onLinked();
    for (const message of current.earlyMessages.splice(0)) this.#options.onMessage(message);
    this.#releaseWaitingAgents();
  }
  /** Sends heartbeats to the leader. If they stay unanswered for too long, dials again and stops serving agents. */
  #scheduleHeartbeat(): void {
    const { clock, delay, onLost } = this.#options;
    this.#cancelHeartbeat = clock.after(alignToTick(clock, RELAY_HEARTBEAT_INTERVAL), () => {
      this.#scheduleHeartbeat();
      this.#checkQuorum();
      if (
        ++this.#unansweredHeartbeats * RELAY_HEARTBEAT_INTERVAL <=
        this.#leaderlessTimeout * this.#slowdown + 2 * delay()
      )
        return this.sendHeartbeat();
      this.#unansweredHeartbeats = 0;
      this.#dial();
      onLost();
      this.#releaseWaitingAgents();
    });
  }
  /**
   * While there is no leader, probes the other managers, to tell a slow election from a partition that cuts this
   * manager off. That matters only while this manager is overloaded (`delay() > 0`), since it would then extend its
   * timeouts.
   */
  #checkQuorum(): void {
    const { leader, delay, probeQuorum } = this.#options;
    if (leader()) this.#isCutOff = false;
    else if (delay() > 0 && this.#unansweredHeartbeats % HEARTBEATS_PER_PROBE === 1)
      void probeQuorum().then((isReachable) => (this.#isCutOff = !isReachable));
  }
  /**
   * The factor by which timeouts grow while the managers are overloaded. The leader learns this manager's delay through
   * raft, and extends the timeouts of this manager's agents by the same factor. If this manager is cut off, the leader
   * cannot learn the delay, so the factor is 1.
   */
  get #slowdown(): number {
    return this.#isCutOff ? 1 : computeSlowdown(this.#options.delay());
  }
  get #leaderlessTimeout(): Millis {
    return computeLeaderlessTimeout(this.#options.getHeartbeatPeriod());
  }
  #releaseWaitingAgents(): void {
    for (const release of [...this.#waitingAgents]) release();
  }
}

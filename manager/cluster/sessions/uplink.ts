/**
 * Maintains this manager's link (its stream to the leader), and decides whether the manager may serve agents. It may
 * while a leader answers its heartbeats, and its store follows the leader's. It also may for some seconds after that,
 * so that sessions survive an election, and for much longer if the managers are just overloaded, since no other manager
 * would serve the agents better.
 */
import { Backoff } from '../../../lib/backoff.js';
import { onBeat } from '../../../lib/beats.js';
import type { Cancel, Clock, Millis } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { FromLeader } from '../../../proto/gen/swarm/v1/FromLeader.js';
import type { ToLeader } from '../../../proto/gen/swarm/v1/ToLeader.js';
import { WRITES_FIRST } from '../../loops/leadership.js';
import type { IndexWaiters } from './index-waiters.js';
import { toLeader, type Dial, type Link } from './link.js';
import { computeSlowdown, RELAY_BEAT, relayPatience } from './timing.js';

const BEATS_PER_PROBE = 4;
/** A new leader accepts links only once it has applied its log, which follows the election within milliseconds. */
const REDIAL = { first: 20, most: 2_000 };

/** How this manager reaches a leader. */
export interface LeaderRoute {
  /** Identifies the leader. */
  name: string;
  isHere: boolean;
  dial: Dial;
}

export interface UplinkOptions {
  clock: Clock;
  random: Random;
  log: Log;
  applied: IndexWaiters;
  /** Returns undefined while there is no leader. */
  leader: () => LeaderRoute | undefined;
  /** Returns how late the managers' timers currently are, beyond the usual delay. */
  delay: () => Millis;
  /** Returns the heartbeat period that agents are given. */
  period: () => Millis;
  /**
   * Returns the longest time that a new agent waits for a link. An election takes less, and a manager that is cut off
   * from the others must not hold an agent for longer than a dead manager would.
   */
  arrivalWait: () => Millis;
  /** Returns whether the hosts of a majority of the managers, this one included, have their cluster ports open. */
  probeQuorum: () => Promise<boolean>;
  lateSessions: () => number;
  /** Called when a link is established. The leader then knows nothing of this manager's sessions. */
  onLinked: () => void;
  onMessage: (message: FromLeader) => void;
  /** Called when this manager must no longer serve agents. */
  onLost: () => void;
}

interface Current {
  leader: string;
  link: Link<ToLeader>;
  works: boolean;
  /** Cancels the wait for the store index that the leader named in its last heartbeat. */
  stopWaiting: Cancel | undefined;
}

export class Uplink {
  readonly #options: UplinkOptions;
  readonly #backoff: Backoff;
  readonly #arrivals = new Set<() => void>();
  #current: Current | undefined;
  #lastDialled: string | undefined;
  /** Time is counted in heartbeats, so a manager that was stalled itself does not blame the leader. */
  #unanswered = 0;
  /** The leader is of a version that serves all agents itself, or does not count this manager as a manager. */
  #isRefused = false;
  /** Whether the last probe reached no majority of the managers. Only set while there is no leader. */
  #isCutOff = false;
  #isStarted = false;
  #stopBeating: Cancel = () => undefined;
  #stopRedial: Cancel = () => undefined;

  constructor(options: UplinkOptions) {
    this.#options = options;
    this.#backoff = new Backoff({ ...REDIAL, random: options.random });
  }

  start(): void {
    this.#isStarted = true;
    this.#keepBeating();
    this.leaderChanged();
  }
  stop(): void {
    this.#isStarted = false;
    this.#stopBeating();
    this.#close('the manager stops');
    this.#answerArrivals();
  }

  get works(): boolean {
    return this.#current?.works ?? false;
  }
  /** The message is dropped unless the link is established. */
  send(message: Partial<ToLeader>): void {
    if (this.#current?.works) this.#current.link.send(toLeader(message));
  }
  /** Sends a heartbeat, which also tells the leader how many sessions are late. */
  beat(): void {
    this.#current?.link.send(toLeader({ beat: { late_sessions: this.#options.lateSessions() } }));
  }

  /** The link is kept while no leader is known: this manager may only have missed raft's heartbeats. */
  leaderChanged(): void {
    const leader = this.#isStarted ? this.#options.leader() : undefined;
    if (!leader || leader.name === this.#current?.leader) return;
    this.#isRefused = false;
    this.#unanswered = 0; // a new leader restarts all timeouts
    this.#backoff.reset();
    const isElected = this.#lastDialled !== undefined && this.#lastDialled !== leader.name;
    if (!isElected || leader.isHere) return this.#dial();
    this.#close('the cluster has another leader');
    this.#stopRedial = this.#options.clock.after(WRITES_FIRST, () => this.#dial());
  }

  /**
   * Resolves when the link is established, when it will not be soon, or when `signal` is aborted. Holding an agent
   * until the end of an election costs less than retries, each over a new connection.
   */
  async settled(signal: AbortSignal): Promise<void> {
    if (this.works || this.#isRefused || signal.aborted) return;
    await new Promise<void>((resolve) => {
      const end = (): void => {
        this.#arrivals.delete(end);
        cancel();
        signal.removeEventListener('abort', end);
        resolve();
      };
      const wait = (): Cancel =>
        this.#options.clock.after(this.#options.arrivalWait(), () => {
          if (this.#slowdown > 1) cancel = wait();
          else end();
        });
      let cancel = wait();
      this.#arrivals.add(end);
      signal.addEventListener('abort', end);
    });
  }

  #dial(): void {
    this.#close('the manager has another link');
    const leader = this.#options.leader();
    if (!leader) return;
    this.#lastDialled = leader.name;
    const link = leader.dial({
      onMessage: (message) => {
        if (message.beat) this.#answered(current, message.beat.index);
        else this.#options.onMessage(message);
      },
      onEnd: (error) => this.#ended(error),
    });
    const current: Current = { leader: leader.name, link, works: false, stopWaiting: undefined };
    this.#current = current;
    this.beat();
  }
  #close(why: string): void {
    this.#stopRedial();
    this.#current?.stopWaiting?.();
    this.#current?.link.close(swarmError('CANCELLED', { why }));
    this.#current = undefined;
  }
  #ended(error: Error): void {
    const { clock, log, onLost } = this.#options;
    log[this.works ? 'info' : 'debug']({ why: messageOf(error) }, 'the link to the leader has ended');
    this.#close('the link has ended');
    this.#stopRedial = clock.after(this.#backoff.next(), () => this.#dial());
    this.#isRefused = hasCode(error, 'UNIMPLEMENTED') || hasCode(error, 'ROLE_REFUSED');
    if (!this.#isRefused) return;
    onLost();
    this.#answerArrivals();
  }

  /**
   * A response counts once this manager's store has reached the leader's index, or has advanced toward it. Otherwise
   * its agents would get nothing new. A manager that is only slow keeps its agents, since their new connections would
   * slow down the other managers too.
   */
  #answered(current: Current, index: number): void {
    if (current.stopWaiting) return;
    const waiting = { isOver: false };
    const { applied } = this.#options;
    const cancel = applied.when(Math.min(index, applied.index + 1), () => {
      waiting.isOver = true;
      current.stopWaiting = undefined;
      this.#unanswered = 0;
      if (!current.works) this.#linked(current);
    });
    if (!waiting.isOver) current.stopWaiting = cancel;
  }
  #linked(current: Current): void {
    this.#options.log.info({ leader: current.leader }, 'linked to the leader');
    current.works = true;
    this.#isRefused = false;
    this.#backoff.reset();
    this.#options.onLinked();
    this.#answerArrivals();
  }
  #keepBeating(): void {
    const { clock, delay, onLost } = this.#options;
    this.#stopBeating = clock.after(onBeat(clock, RELAY_BEAT), () => {
      this.#keepBeating();
      this.#checkQuorum();
      if (++this.#unanswered * RELAY_BEAT <= this.#patience * this.#slowdown + 2 * delay()) return this.beat();
      this.#unanswered = 0;
      this.#dial();
      onLost();
      this.#answerArrivals();
    });
  }
  /**
   * Distinguishes a slow election from a partition that cuts this manager off. That matters only while this manager is
   * late.
   */
  #checkQuorum(): void {
    const { leader, delay, probeQuorum } = this.#options;
    if (leader()) this.#isCutOff = false;
    else if (delay() > 0 && this.#unanswered % BEATS_PER_PROBE === 1)
      void probeQuorum().then((isReachable) => (this.#isCutOff = !isReachable));
  }
  /**
   * The factor by which timeouts grow. Unless this manager is cut off, a leader learns this manager's delay through
   * raft, and extends the timeouts of its nodes equally.
   */
  get #slowdown(): number {
    return this.#isCutOff ? 1 : computeSlowdown(this.#options.delay());
  }
  get #patience(): Millis {
    return relayPatience(this.#options.period());
  }
  #answerArrivals(): void {
    for (const end of [...this.#arrivals]) end();
  }
}

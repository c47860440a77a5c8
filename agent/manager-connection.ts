/**
 * One connection from this node's agent to a manager, from the first packet to the end of its session. A session begins
 * when the manager accepts this node with a "welcome" message. If the manager takes too long, the connection is
 * reported as slow, and the agent may try another manager meanwhile. A slow connection is closed only if the manager's
 * host does not answer, or if the manager has sent nothing for the further duration PEER_SILENCE_MAX. The wait for the
 * welcome is long, so the host is probed throughout it.
 */
import { alignToTick } from '../lib/timer-alignment.js';
import { nanosToMillis, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { swarmError } from '../lib/errors.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import type { Welcome } from '../proto/gen/swarm/v1/Welcome.js';
import { PEER_SILENCE_MAX } from '../proto/rpc/tcp-connection.js';
import { HeartbeatPacer } from './heartbeats.js';
import { setResponseTimeout } from './pause.js';
import type { ConnectionAttempt, ConnectionOutcome } from './manager-picker.js';
import type { ManagerLink, SessionStream } from './transport.js';

/**
 * `dialing`: until the manager's kernel accepts the connection. `handshaking`: during the TLS handshake. `connected`:
 * until the manager's welcome message.
 */
export type ConnectionPhase = 'dialing' | 'handshaking' | 'connected' | 'welcomed' | 'ended';

export interface ManagerConnectionEvents {
  onConnected(): void;
  /** The phase is `welcomed` before the first call. */
  onMessage(message: ManagerMessage): void;
  onSlow(outcome: ConnectionOutcome): void;
  /** Called when a manager that was slow sends a message again. */
  onRecovered(): void;
  /**
   * Called exactly once when the connection ends, even if the caller ended it with `end`. No other callback follows.
   */
  onEnd(outcome: ConnectionOutcome): void;
}

/** Time between two checks of a slow manager's host. */
const HOST_CHECK_INTERVAL: Millis = 2_000;

export class ManagerConnection {
  readonly addr: string;
  /** The network connection, which carries the session's stream of messages. */
  readonly link: ManagerLink;
  /** Decides when to send a heartbeat, and detects that the manager has stopped answering them. */
  readonly heartbeats = new HeartbeatPacer();
  readonly #attempt: ConnectionAttempt;
  readonly #clock: Clock;
  readonly #events: ManagerConnectionEvents;
  readonly #stream: SessionStream;
  readonly #openedAt: Millis;
  #phase: ConnectionPhase = 'dialing';
  #connectedAfter: Millis | undefined;
  #welcomedAt: Millis | undefined;
  /**
   * Set while the manager's response is overdue. `isReported` means that the manager's host has since passed a
   * reachability check, and `onSlow` has been called.
   */
  #overdue: { since: Millis; detail: string; isReported: boolean } | undefined;
  /** Cancels the timeout of the current phase, or the timer of the next heartbeat. */
  #cancelTimer: Cancel;
  #cancelHostCheck: Cancel | undefined;
  #cancelProbe: Cancel | undefined;

  constructor(link: ManagerLink, attempt: ConnectionAttempt, clock: Clock, events: ManagerConnectionEvents) {
    this.addr = attempt.addr;
    this.link = link;
    this.#attempt = attempt;
    this.#clock = clock;
    this.#events = events;
    this.#openedAt = clock.monotonic();
    const { connectTimeout } = attempt;
    this.#cancelTimer = setResponseTimeout(clock, connectTimeout, () =>
      this.end(this.#toError(describeTimeout('connection', connectTimeout))),
    );
    this.#stream = link.openSession({
      onAccepted: () => void (this.#phase === 'dialing' && this.#enter('handshaking', attempt.handshakeTimeout)),
      onConnected: () => this.#handleConnected(),
      onMessage: (message) => this.#receive(message),
      onEnd: (reason) => this.end(reason),
    });
  }

  get phase(): ConnectionPhase {
    return this.#phase;
  }
  get isSlow(): boolean {
    return this.#overdue?.isReported ?? false;
  }
  /** Whether the manager is not keeping up, so that non-urgent messages should be held back. */
  get isBehind(): boolean {
    return this.heartbeats.isOverdue || this.#stream.isBehind();
  }

  send(message: AgentMessageInput): void {
    if (this.#phase !== 'ended') this.#stream.send(message);
  }
  end(reason: Error): void {
    if (this.#phase === 'ended') return;
    this.#phase = 'ended';
    this.#cancelTimer();
    this.#cancelHostCheck?.();
    this.#cancelProbe?.();
    this.link.close();
    this.#events.onEnd(this.#toOutcome(reason));
  }

  #enter(phase: 'handshaking' | 'connected', timeout: Millis): void {
    this.#phase = phase;
    this.#clearOverdue();
    this.#cancelTimer();
    const detail = describeTimeout(phase === 'connected' ? 'welcome' : 'connection', timeout);
    this.#cancelTimer = setResponseTimeout(this.#clock, timeout, () => this.#markOverdue(detail));
  }
  #handleConnected(): void {
    this.#connectedAfter = this.#clock.monotonic() - this.#openedAt;
    if (this.#phase !== 'welcomed') {
      this.#enter('connected', this.#attempt.welcomeTimeout);
      this.#scheduleProbe();
    }
    this.#events.onConnected();
  }
  #scheduleProbe(): void {
    this.#cancelProbe = this.#clock.after(this.#attempt.probeInterval, () => void this.#probeHost());
  }
  /**
   * A dead host only shows in packets that it does not acknowledge, so each probe sends a heartbeat for the next one to
   * check. The handshake is not probed: a live host with a full queue of connections acknowledges nothing either.
   */
  async #probeHost(): Promise<void> {
    const isResponsive = await this.link.isHostResponsive();
    if (this.#phase !== 'connected') return;
    if (!isResponsive) return this.end(this.#toError('its host does not answer'));
    this.send({ heartbeat: {} });
    this.#scheduleProbe();
  }
  #receive(message: ManagerMessage): void {
    // Ignore heartbeats before the welcome message: they say nothing about whether the leader will admit this node.
    if (this.#phase === 'ended' || (this.#phase !== 'welcomed' && message.heartbeat)) return;
    const wasSlow = this.isSlow;
    this.#clearOverdue();
    this.heartbeats.recordResponse();
    if (message.heartbeat) this.heartbeats.delay = message.heartbeat.delay;
    if (message.welcome) this.#startHeartbeats(message.welcome);
    this.#events.onMessage(message);
    if (wasSlow) this.#events.onRecovered();
  }
  #startHeartbeats({ heartbeat_period }: Welcome): void {
    const { heartbeats } = this;
    const onHeartbeatTimer = (): void => {
      this.#cancelTimer = this.#clock.after(alignToTick(this.#clock, heartbeats.interval), onHeartbeatTimer);
      if (heartbeats.tick()) this.send({ heartbeat: {} });
      if (heartbeats.isSilent && !this.#overdue) this.#markOverdue('it does not answer heartbeats');
    };
    this.#phase = 'welcomed';
    this.#welcomedAt ??= this.#clock.monotonic();
    heartbeats.interval = nanosToMillis(heartbeat_period) / 2;
    this.#cancelProbe?.();
    this.#cancelTimer();
    this.#cancelTimer = this.#clock.after(heartbeats.interval, onHeartbeatTimer);
  }

  #markOverdue(detail: string): void {
    this.#overdue = { since: this.#clock.monotonic(), detail, isReported: false };
    void this.#checkHost();
  }
  #clearOverdue(): void {
    this.#overdue = undefined;
    this.#cancelHostCheck?.();
  }
  async #checkHost(): Promise<void> {
    const overdue = this.#overdue;
    const isResponsive = await this.link.isHostResponsive();
    if (!overdue || overdue !== this.#overdue || this.#phase === 'ended') return;
    const reason = this.#toError(overdue.detail);
    if (!isResponsive || this.#clock.monotonic() - overdue.since > PEER_SILENCE_MAX) return this.end(reason);
    this.#cancelHostCheck = this.#clock.after(HOST_CHECK_INTERVAL, () => void this.#checkHost());
    if (overdue.isReported) return;
    overdue.isReported = true;
    this.#events.onSlow(this.#toOutcome(reason));
  }

  #toError(detail: string): Error {
    return swarmError('UNREACHABLE', { addr: this.addr, detail });
  }
  /** The duration is 0 if no session began. */
  #toOutcome(reason: Error): ConnectionOutcome {
    const duration = this.#welcomedAt === undefined ? 0 : this.#clock.monotonic() - this.#welcomedAt;
    return { addr: this.addr, reason, connectedAfter: this.#connectedAfter, duration };
  }
}

const describeTimeout = (awaited: string, timeout: Millis): string =>
  `no ${awaited} within ${Math.round(timeout / 100) / 10} s`;

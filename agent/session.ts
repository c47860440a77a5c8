/**
 * Keeps the agent connected to a manager. The agent sends a `hello`, and the connection becomes a session when the
 * manager answers with a `welcome`. The session then carries heartbeats, status reports, and changes of the node's
 * description.
 *
 * There is at most one session at a time, and at most one further connection attempt to each manager. A session ends if
 * a message is missing from its numbered sequence. If a manager is slow to answer, the agent tries another one. The
 * slow connection stays open until another manager has accepted the agent.
 *
 * While no manager answers, the agent keeps trying (manager-picker.ts), and the tasks keep running. While the engine is
 * unreachable there is no session: this node cannot run anything then, and the managers must see it as down.
 */
import { BackgroundWorker, type NextRun } from '../lib/background-worker.js';
import type { Backoff } from '../lib/backoff.js';
import { sleep, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, getErrorMessage, SwarmError, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { FarewellInput } from '../proto/gen/swarm/v1/Farewell.js';
import type { Welcome } from '../proto/gen/swarm/v1/Welcome.js';
import { createDaemonTooOldError } from '../proto/rpc/feature-level.js';
import type { NodeDescription } from '../proto/types.js';
import { ManagerConnection, type ConnectionPhase } from './manager-connection.js';
import { waitForManagerToReturn } from './reconnect-probe.js';
import type { StatusReporter } from './reporter.js';
import { ManagerPicker, type ConnectionAttempt, type ConnectionOutcome } from './manager-picker.js';
import { SessionReceiver, type SessionHandlers } from './session-receiver.js';
import type { AgentTransport } from './transport.js';
import { guardAgainstOldManager } from './version-guard.js';

export interface SessionClientOptions {
  transport: AgentTransport;
  managers: () => readonly string[];
  clock: Clock;
  backoff: Backoff;
  random: Random;
  log: Log;
  reporter: StatusReporter;
  handlers: SessionHandlers;
}

const ENGINE_DOWN_REASON = 'its container engine does not answer';
const NO_LEADER_REASON = 'the managers have no leader: a majority of them must run, and reach each other';
const isNoLeaderError = (reason: Error): boolean =>
  reason instanceof SwarmError && reason.code === 'RAFT_NOT_LEADER' && reason.leader === undefined;
/** Time for the last message of a session to leave this host. */
const SHUTDOWN_NOTICE_DELAY: Millis = 100;

export class SessionClient {
  readonly #options: SessionClientOptions;
  readonly #picker: ManagerPicker;
  readonly #receiver: SessionReceiver;
  readonly #connectLoop: BackgroundWorker;
  #description: NodeDescription | undefined;
  /** The connection that a manager has welcomed. */
  #session: ManagerConnection | undefined;
  /** The connections that are waiting for a welcome. At most one of them is not slow. */
  readonly #attempts = new Set<ManagerConnection>();
  /** The connections on which the node has sent a `farewell`, the last message of a session, which says why it ends. */
  readonly #sentFarewell = new WeakSet<ManagerConnection>();
  #nextAttemptAt = -Infinity;
  #probeController: AbortController | undefined;
  /**
   * Why the last attempt failed. `isLeaderless` means that a manager in this round of attempts knew no leader. That
   * tells the user more than a later connection error.
   */
  #lastFailure = { message: '', isUnreachable: false, isLeaderless: false };
  /** Only the first failure of a series is logged as a warning. */
  #isFailureLogged = false;
  #disconnectReason = '';
  #isCutOff = false;
  #versionError: SwarmError | undefined;
  readonly #firstVerdict = Promise.withResolvers<void>();
  /** Resolves when `versionError` first tells of a manager. */
  readonly versionChecked = this.#firstVerdict.promise;

  constructor(options: SessionClientOptions) {
    this.#options = options;
    this.#picker = new ManagerPicker(options.backoff, options.random);
    this.#receiver = new SessionReceiver(options.handlers, options.reporter);
    this.#connectLoop = new BackgroundWorker({ clock: options.clock, run: () => this.#connectIfDue() });
  }

  /**
   * Sets the node's description, which is sent with each hello, and at once if a session is open. Undefined while the
   * engine is unreachable. If the node's certificate now is signed by a different root CA, the session is renewed.
   * Otherwise the session would keep using the old certificate. When the old root is removed, the managers would end
   * all such sessions, and a thousand nodes would reconnect at once.
   */
  setDescription(description: NodeDescription | undefined): void {
    const issuer = this.#description?.tls_info?.issuer;
    const why = 'this node has a certificate of another root';
    this.#description = description;
    for (const connection of this.#connections) {
      if (!description) this.#endOnEngineDown(connection);
      else if (description.tls_info?.issuer === issuer) connection.send({ description });
      else connection.end(swarmError('SESSION_RENEWED', { why }, { leader: connection.addr }));
    }
    this.#connectLoop.wake();
  }

  /**
   * Reports that this node's daemon restarts, and that its containers keep running. `returns` tells the managers that
   * the node will be back soon. Call it before `run` is aborted.
   */
  announceRestart(): Promise<void> {
    return this.#announce({ why: 'its daemon was stopped', returns: true });
  }
  /** Reports that the engine is about to stop, and that its containers keep running. */
  announceEngineRestart(): Promise<void> {
    return this.#announce({ why: ENGINE_DOWN_REASON, returns: true });
  }
  /** Reports why this node is about to go down. Call it before `run` is aborted. */
  announceShutdown(): Promise<void> {
    return this.#announce({ why: 'its host was shut down' });
  }
  /**
   * Reports that this node leaves the cluster, so that an administrator can remove it there without waiting for its
   * heartbeats to expire. Call it before `run` is aborted.
   */
  announceLeave(): Promise<void> {
    return this.#announce({ why: 'it has left the swarm', leaves: true });
  }
  async #announce(notice: FarewellInput): Promise<void> {
    const connections = this.#connections;
    for (const connection of connections) {
      this.#sentFarewell.add(connection);
      connection.send({ farewell: notice });
    }
    if (connections.length > 0) await sleep(this.#options.clock, SHUTDOWN_NOTICE_DELAY);
  }
  /** Reports why this node goes down, and ends the session after a short delay, so that the message is not lost. */
  #endOnEngineDown(connection: ManagerConnection): void {
    if (!this.#sentFarewell.has(connection))
      connection.send({ farewell: { why: ENGINE_DOWN_REASON, keeps_containers: true } });
    this.#options.clock.after(SHUTDOWN_NOTICE_DELAY, () =>
      connection.end(swarmError('CANCELLED', { why: ENGINE_DOWN_REASON })),
    );
  }

  /**
   * Why this node has no session. "" if it has a session, or has not tried all managers yet. With a manager on this
   * host, only an unreachable engine is reported. That manager reports a missing leader itself. Also, it starts to
   * answer shortly after the agent's first attempt, so the failure of that attempt would be a false alarm.
   */
  getDisconnectReason(hasLocalManager: boolean): string {
    if (!this.#description) return ENGINE_DOWN_REASON;
    return hasLocalManager ? '' : this.#disconnectReason;
  }

  /** Set while the session is with a manager that is too old, whose messages the agent ignores. */
  get versionError(): SwarmError | undefined {
    return this.#session && this.#versionError;
  }

  /** Whether this node has no session because it cannot reach the managers. */
  get isCutOff(): boolean {
    return this.#isCutOff && Boolean(this.#description);
  }

  /** Whether this node's outgoing messages are piling up, or a heartbeat response is overdue. */
  get isBehind(): boolean {
    return this.#session?.isBehind ?? false;
  }
  /** Whether the managers have reported that they process messages with a delay. */
  get areManagersLate(): boolean {
    return (this.#session?.heartbeats.delay ?? 0) > 0;
  }

  /** Sends a message over the current session. Returns false if there is none. */
  send(message: AgentMessageInput): boolean {
    this.#session?.send(message);
    return this.#session !== undefined;
  }

  /** Keeps a session with some manager until `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#connectLoop.runUntil(signal);
    this.#stopProbing();
    this.#closeAttempts();
    this.#close(this.#session);
  }

  get #connections(): ManagerConnection[] {
    return this.#session ? [this.#session, ...this.#attempts] : [...this.#attempts];
  }
  #connectIfDue(): NextRun {
    const { clock, managers } = this.#options;
    while (this.#description && this.#connections.every(({ isSlow }) => isSlow)) {
      const wait = this.#nextAttemptAt - clock.monotonic();
      if (wait > 0) return wait;
      const pending = [...this.#attempts].map(({ addr }) => addr);
      const step = this.#picker.next(managers(), pending);
      if ('pause' in step) this.#endRound(step);
      else this.#connect(step, this.#description);
    }
    return 'idle';
  }
  /**
   * Pauses after a round of attempts, in which each manager was tried once. `isDead` means that none could be reached.
   */
  #endRound({ pause, isDead }: { pause: Millis; isDead: boolean }): void {
    const { message, isUnreachable, isLeaderless } = this.#lastFailure;
    this.#disconnectReason = isLeaderless ? NO_LEADER_REASON : message;
    this.#isCutOff = !isLeaderless && isUnreachable;
    this.#lastFailure.isLeaderless = false;
    this.#nextAttemptAt = this.#options.clock.monotonic() + pause;
    if (isDead) this.#startProbing();
  }

  /**
   * Connects to a manager, and sends the hello. `network_position` says which network updates this node already has.
   */
  #connect(attempt: ConnectionAttempt, description: NodeDescription): void {
    const { transport, clock } = this.#options;
    const connection: ManagerConnection = new ManagerConnection(transport.open(attempt.addr), attempt, clock, {
      onConnected: () => {
        this.#stopProbing();
        // Cancel the other attempts: a second hello would make the leader replace the session that this connection
        // gets.
        this.#closeAttempts(['dialing', 'handshaking']);
      },
      onMessage: (message) => {
        if (message.welcome) this.#handleWelcome(connection, message.welcome);
        receive(message);
      },
      onSlow: (outcome) => this.#handleFailure(outcome, 'the manager is slow: trying another'),
      onRecovered: () => {
        this.#resetFailures();
        this.#closeAttempts(['dialing', 'handshaking']);
      },
      onEnd: (outcome) => void (this.#forget(connection) && this.#handleFailure(outcome, 'session ended')),
    });
    const receive = guardAgainstOldManager(this.#receiver.listen(connection), (isTooOld) => {
      this.#versionError = isTooOld ? createDaemonTooOldError(`the manager at ${attempt.addr}`) : undefined;
      if (this.#versionError) this.#options.log.warn({ manager: attempt.addr }, this.#versionError.message);
      this.#firstVerdict.resolve();
    });
    this.#attempts.add(connection);
    connection.send({
      hello: { description, network_position: this.#receiver.networkPosition },
    });
  }
  /**
   * The managers set the agent's connect timeout (`connect_patience`), and the time over which agents spread their
   * reconnections (`return_within`).
   */
  #handleWelcome(connection: ManagerConnection, { connect_patience, return_within }: Welcome): void {
    this.#picker.requestedConnectTimeout = connect_patience;
    this.#picker.returnWithin = return_within;
    this.#resetFailures();
    if (!this.#attempts.delete(connection)) return;
    this.#closeAttempts();
    this.#close(this.#session);
    this.#session = connection;
    this.#options.log.info({ manager: connection.addr }, 'session begun');
  }
  /**
   * Records why a connection has failed, and schedules the next attempt. `duration` is 0 if the connection never became
   * a session. NODE_COPIED means that this machine is a clone of a node that is already connected.
   */
  #handleFailure(outcome: ConnectionOutcome, logMessage: string): void {
    const { clock, log, handlers } = this.#options;
    const { addr, reason, duration } = outcome;
    const isUnreachable = hasCode(reason, 'UNREACHABLE');
    const isLeaderless = isNoLeaderError(reason) || (this.#lastFailure.isLeaderless && duration === 0 && isUnreachable);
    this.#lastFailure = { message: getErrorMessage(reason), isUnreachable, isLeaderless };
    log[this.#isFailureLogged ? 'debug' : 'warn']({ manager: addr, err: this.#lastFailure.message }, logMessage);
    this.#isFailureLogged = true;
    if (hasCode(reason, 'NODE_COPIED')) handlers.onCopied(reason);
    if (hasCode(reason, 'NODE_REMOVED')) handlers.onRemoved();
    this.#nextAttemptAt = Math.max(this.#nextAttemptAt, clock.monotonic() + this.#picker.recordOutcome(outcome));
    this.#connectLoop.wake();
  }
  #resetFailures(): void {
    this.#isFailureLogged = false;
    this.#disconnectReason = '';
    this.#isCutOff = false;
    this.#nextAttemptAt = -Infinity;
    this.#stopProbing();
  }

  /** Stops tracking a connection. Returns false if it was no longer tracked. */
  #forget(connection: ManagerConnection): boolean {
    if (connection !== this.#session) return this.#attempts.delete(connection);
    this.#session = undefined;
    this.#options.reporter.disconnect();
    this.#options.handlers.onSessionEnded();
    return true;
  }
  /** Ends a connection that is no longer needed, without counting that as a failure. */
  #close(connection: ManagerConnection | undefined): void {
    if (connection && this.#forget(connection)) connection.end(swarmError('CANCELLED', { why: 'it is not needed' }));
  }
  /** Closes the attempts that are in one of `phases`, or all attempts by default. */
  #closeAttempts(phases?: readonly ConnectionPhase[]): void {
    for (const attempt of [...this.#attempts]) if (phases?.includes(attempt.phase) ?? true) this.#close(attempt);
  }

  /** Probes unreachable managers until one is connected. If one of them comes back, a new round begins at once. */
  #startProbing(): void {
    if (this.#probeController) return;
    const { clock, managers, transport } = this.#options;
    const probe = new AbortController();
    this.#probeController = probe;
    const canConnect: AgentTransport['canConnect'] = (addr, signal) => transport.canConnect(addr, signal);
    void waitForManagerToReturn(managers(), { clock, canConnect, signal: probe.signal }).then(() => {
      if (probe.signal.aborted) return;
      this.#probeController = undefined;
      this.#closeAttempts(['dialing']);
      this.#picker.reset();
      this.#nextAttemptAt = -Infinity;
      this.#connectLoop.wake();
    });
  }
  #stopProbing(): void {
    this.#probeController?.abort();
    this.#probeController = undefined;
  }
}

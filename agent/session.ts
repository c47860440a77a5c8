/**
 * The agent's sessions with managers.
 *
 * Owns: at most one session at a time, with one of the known managers. Watches: the messages of that manager. Writes:
 * hello, heartbeats, the reporter's status reports, changed facts. Never: continues after a gap in the sequence. On any
 * doubt the session ends, and the next one begins with a full set, whose networks continue from where they were. While no manager answers, it keeps trying
 * (route.ts), and the tasks keep running. While the engine is unreachable there is no session: this node cannot run
 * anything then, and the managers must see it as down.
 */
import { must } from '../lib/assert.js';
import type { Backoff } from '../lib/backoff.js';
import { onBeat } from '../lib/beats.js';
import { nanosToMillis, sleep, type Cancel, type Clock, type Millis } from '../lib/clock.js';
import { hasCode, messageOf, SwarmError, swarmError } from '../lib/errors.js';
import type { Log } from '../lib/log.js';
import type { Random } from '../lib/random.js';
import type { AgentMessageInput } from '../proto/gen/swarm/v1/AgentMessage.js';
import type { Assignments } from '../proto/gen/swarm/v1/Assignments.js';
import type { LogRequest } from '../proto/gen/swarm/v1/LogRequest.js';
import type { LogRules } from '../proto/gen/swarm/v1/LogRules.js';
import type { ManagerList } from '../proto/gen/swarm/v1/ManagerList.js';
import type { NetworkPosition } from '../proto/gen/swarm/v1/NetworkPosition.js';
import type { NetworkCheck } from '../proto/gen/swarm/v1/NetworkCheck.js';
import type { ManagerMessage } from '../proto/gen/swarm/v1/ManagerMessage.js';
import type { TunnelRequest } from '../proto/gen/swarm/v1/TunnelRequest.js';
import type { Welcome } from '../proto/gen/swarm/v1/Welcome.js';
import { joinedNetworkChanges } from '../proto/network-changes.js';
import { Unpacker } from '../proto/packed-records.js';
import type { FarewellInput } from '../proto/gen/swarm/v1/Farewell.js';
import type { NodeDescription } from '../proto/types.js';
import { Answers } from './answers.js';
import { isBusy, untilBack, type Knock } from './reconnect-probe.js';
import { afterListening, pause } from './pause.js';
import type { Reporter } from './reporter.js';
import { Route, type Ended } from './route.js';
import type { Link, SessionStream, Transport } from './transport.js';

export type Reply = (message: AgentMessageInput) => void;

export interface SessionHandlers {
  /** `reply` sends to the manager of these assignments, or nowhere once its session has ended. */
  onAssignments(assignments: Assignments, reply: Reply): void;
  /** `addr`: the manager that has sent the list. */
  onManagers(managers: ManagerList, addr: string): void;
  /** A manager asks which of its networks are in force here. `sequence` is that of its last assignments. */
  onNetworkCheck(check: NetworkCheck, sequence: number, reply: Reply): void;
  onLogRules(rules: LogRules): void;
  onLogRequest(request: LogRequest, link: Link): void;
  onLogCancel(subscriptionId: string): void;
  /** Called when a manager needs a connection to this node. */
  onTunnelRequest(request: TunnelRequest): void;
  /**
   * Called when a manager reports that this machine is a copy of a node that is connected. Repeated with each attempt.
   */
  onCopied(reason: Error): void;
  /** Called when a session has begun, and again when it continues under a leader that knows nothing of it yet. */
  onBegun(welcome: Welcome): void;
  /** Called with the answer to `withdrawal_request`. */
  onWithdrawn(): void;
  /** Called when a session has ended, and with it the manager's requests for logs. */
  onEnded(): void;
}

export interface SessionsOptions {
  transport: Transport;
  managers: () => readonly string[];
  clock: Clock;
  backoff: Backoff;
  random: Random;
  log: Log;
  reporter: Reporter;
  handlers: SessionHandlers;
}

/**
 * Timeout from the connection to the welcome. A manager without a leader says so soon. Otherwise the leader first
 * stores this node's state. Raft gives that up after 4 s without a majority, or after 15 s if managers are slow.
 */
const WELCOME_TIMEOUT: Millis = 20_000;

const ENGINE_AWAY = 'its container engine does not answer';
const NO_LEADER = 'the managers have no leader: a majority of them must run, and reach each other';
const knowsNoLeader = (reason: Error): boolean =>
  reason instanceof SwarmError && reason.code === 'RAFT_NOT_LEADER' && reason.leader === undefined;
/** Time for the last message of a session to leave this host. */
const FAREWELL: Millis = 100;

export class Sessions {
  readonly #options: SessionsOptions;
  #description: NodeDescription | undefined;
  #current: { stream: SessionStream; end: (reason: Error) => void; renew: () => void } | undefined;
  /** The stream on which the node has said why it goes. */
  #announcedOn: SessionStream | undefined;
  #described: () => void = () => undefined;
  /** Of the network records that this node has. Null: unknown. */
  #position: NetworkPosition | null = null;
  readonly #route: Route;
  readonly #answers: Answers;
  /** Whether it has been logged that sessions fail. This is logged once, not for each attempt. */
  #told = false;
  #absence = '';
  #isCutOff = false;
  #probe: AbortController | undefined;
  /** Called when a manager that was silent answers. */
  #isBack: () => void = () => undefined;
  readonly #knock: Knock = (addr, signal) => this.#options.transport.knock(addr, signal);

  constructor(options: SessionsOptions) {
    this.#options = options;
    this.#route = new Route(options.backoff, options.random);
    this.#answers = new Answers(options.clock);
  }

  /**
   * Sets the node's facts, which are sent with each hello, and at once if a session is open. Undefined while the engine
   * is unreachable. If the node's certificate has another root, the session is renewed. Otherwise managers would end
   * all connections of the old root when it is removed, and a thousand nodes would reconnect at once.
   */
  describe(description: NodeDescription | undefined): void {
    const issuer = this.#description?.tls_info?.issuer;
    this.#description = description;
    if (!description) this.#takeLeave();
    else if (description.tls_info?.issuer !== issuer) this.#current?.renew();
    else this.#current?.stream.send({ description });
    this.#described();
  }

  /**
   * Reports that this node's daemon restarts, and that its containers keep running. Call it before `run` is aborted.
   */
  announceRestart(): Promise<void> {
    return this.#announce({ why: 'its daemon was stopped', returns: true });
  }
  /** Reports that the engine is about to stop, and that its containers keep running. */
  announceEngineRestart(): Promise<void> {
    return this.#announce({ why: ENGINE_AWAY, returns: true });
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
  async #announce(farewell: FarewellInput): Promise<void> {
    if (!this.#current) return;
    this.#announcedOn = this.#current.stream;
    this.#current.stream.send({ farewell });
    await sleep(this.#options.clock, FAREWELL);
  }

  /** Reports why this node goes down, and then ends the session. Ended at once, the session would lose the message. */
  #takeLeave(): void {
    const ending = this.#current;
    if (ending?.stream !== this.#announcedOn) ending?.stream.send({ farewell: { why: ENGINE_AWAY } });
    this.#options.clock.after(FAREWELL, () => ending?.end(swarmError('CANCELLED', { why: ENGINE_AWAY })));
  }

  /**
   * Why this node has no session; "" if it has one, or has not tried all managers yet. `hasOwn`: a manager runs on this
   * host. Then only a missing engine counts: that manager itself reports a missing leader, and it starts to answer a
   * moment after the agent's first attempt.
   */
  absence(hasOwn: boolean): string {
    if (!this.#description) return ENGINE_AWAY;
    return hasOwn ? '' : this.#absence;
  }

  /** Whether the reason for its absence is that it cannot reach the managers. */
  get isCutOff(): boolean {
    return this.#isCutOff && Boolean(this.#description);
  }

  /** Whether the session cannot keep up with what it has to send. */
  get isBehind(): boolean {
    return this.#current?.stream.isBehind?.() ?? false;
  }

  /** Sends a message over the present session. Returns false if there is none. */
  send(message: AgentMessageInput): boolean {
    this.#current?.stream.send(message);
    return this.#current !== undefined;
  }

  /** Runs one session after the other until `signal` is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { log, managers, handlers } = this.#options;
    let last = '';
    let wasUnreachable = false;
    /** Whether a manager knew no leader in this round. That says more than the address of one that is off. */
    let isLeaderless = false;
    while (!signal.aborted) {
      if (!this.#description) {
        await this.#untilDescribed(signal);
        continue;
      }
      const step = this.#route.next(managers());
      if ('pause' in step) {
        this.#absence = isLeaderless ? NO_LEADER : last;
        this.#isCutOff = !isLeaderless && wasUnreachable;
        isLeaderless = false;
        if (step.isDead) this.#lookOut(signal);
        await this.#pause(step.pause, signal);
        continue;
      }
      const ended = await this.#session(step.addr, step.connectTimeout, signal);
      if (signal.aborted) break;
      last = messageOf(ended.reason);
      wasUnreachable = hasCode(ended.reason, 'UNREACHABLE');
      isLeaderless = knowsNoLeader(ended.reason) || (isLeaderless && ended.lasted === 0 && wasUnreachable);
      log[this.#told ? 'debug' : 'warn']({ manager: step.addr, err: last }, 'session ended');
      this.#told = true;
      if (hasCode(ended.reason, 'NODE_COPIED')) handlers.onCopied(ended.reason);
      const wait = this.#route.ended(ended);
      if (wait > 0) await pause(this.#options.clock, wait, signal);
    }
    this.#probe?.abort();
  }

  /** Watches silent managers until one is connected. If one of them answers, this ends the present pause or attempt. */
  #lookOut(signal: AbortSignal): void {
    if (this.#probe) return;
    const { clock, managers } = this.#options;
    const probe = new AbortController();
    this.#probe = probe;
    void untilBack(managers(), { clock, knock: this.#knock, signal: AbortSignal.any([probe.signal, signal]) }).then(
      () => {
        if (this.#probe !== probe) return;
        this.#probe = undefined;
        if (!probe.signal.aborted) this.#isBack();
      },
    );
  }
  #found(): void {
    this.#probe?.abort();
    this.#probe = undefined;
  }
  async #pause(ms: Millis, signal: AbortSignal): Promise<void> {
    const cut = new AbortController();
    this.#isBack = () => {
      this.#route.restart();
      cut.abort();
    };
    await pause(this.#options.clock, ms, AbortSignal.any([signal, cut.signal]));
    this.#isBack = () => this.#route.restart();
  }

  /** Resolves at the next description, or when aborted. */
  async #untilDescribed(signal: AbortSignal): Promise<void> {
    let onAbort = (): void => undefined;
    await new Promise<void>((resolve) => {
      this.#described = resolve;
      onAbort = resolve;
      signal.addEventListener('abort', onAbort);
    });
    signal.removeEventListener('abort', onAbort);
  }

  /** Runs one session. Resolves when it has ended. */
  async #session(addr: string, connectTimeout: Millis, signal: AbortSignal): Promise<Ended> {
    const { transport, clock, reporter, handlers, log } = this.#options;
    const link = transport.open(addr);
    this.#answers.reset();
    const openedAt = clock.monotonic();
    let connectedAfter: Millis | undefined;
    let welcomedAt: Millis | undefined;
    const connecting = new AbortController();
    let timer: Cancel = () => undefined;
    let onAbort = (): void => undefined;
    const reason = await new Promise<Error>((end) => {
      onAbort = () => end(signal.reason as Error);
      signal.addEventListener('abort', onAbort);
      const giveUpAfter = (timeout: Millis, what: string): void => {
        timer();
        const detail = `no ${what} within ${Math.round(timeout / 100) / 10} s`;
        timer = afterListening(clock, timeout, () => end(swarmError('UNREACHABLE', { addr, detail })));
      };
      const onConnected = (): void => {
        connectedAfter = clock.monotonic() - openedAt;
        connecting.abort();
        this.#found();
        if (welcomedAt === undefined) giveUpAfter(Math.max(WELCOME_TIMEOUT, this.#route.crowdTime), 'welcome');
      };
      const beat = (period: Millis, isAnswered: boolean): void => {
        const detail = 'it does not answer heartbeats';
        if (isAnswered && !this.#answers.beat()) return end(swarmError('UNREACHABLE', { addr, detail }));
        stream.send({ heartbeat: {} });
        timer = clock.after(onBeat(clock, period), () => beat(period, isAnswered));
      };
      const onWelcome = ({ heartbeat_period, answers_heartbeats, connect_patience, return_within }: Welcome): void => {
        timer();
        if (welcomedAt === undefined) log.info({ manager: addr }, 'session begun');
        welcomedAt ??= clock.monotonic();
        this.#route.patience = connect_patience;
        this.#route.returnWithin = return_within;
        // twice as often as required, so that one lost or late heartbeat does no harm
        const period = nanosToMillis(heartbeat_period) / 2;
        timer = clock.after(period, () => beat(period, answers_heartbeats));
        reporter.connected((status_report) => stream.send({ status_report }));
      };
      this.#isBack = () => {
        this.#route.restart();
        end(swarmError('UNREACHABLE', { addr, detail: 'a manager answers again' }));
      };
      giveUpAfter(connectTimeout, 'connection');
      void isBusy(addr, { clock, knock: this.#knock, after: connectTimeout / 2, signal: connecting.signal }).then(
        (busy) => {
          if (busy) giveUpAfter(this.#route.busy(connectTimeout), 'connection');
        },
      );
      const reply: Reply = (message) => {
        if (this.#current?.stream === stream) stream.send(message);
      };
      const onMessage = this.#receiver({ addr, link, end, onWelcome, reply });
      const stream = link.session({ onConnected, onMessage, onEnd: end });
      const why = 'this node has a certificate of another root';
      const renewed = swarmError('SESSION_RENEWED', { why }, { leader: addr });
      this.#current = { stream, end, renew: () => end(renewed) };
      const description = this.#description ?? null;
      stream.send({ hello: { description, network_position: this.#position, unpacks_records: true } });
    });
    signal.removeEventListener('abort', onAbort);
    timer();
    connecting.abort();
    this.#current = undefined;
    reporter.disconnected();
    handlers.onEnded();
    link.close();
    return { reason, connectedAfter, lasted: welcomedAt === undefined ? 0 : clock.monotonic() - welcomedAt };
  }

  /** Returns the handler for one manager's messages. */
  #receiver(session: {
    addr: string;
    link: Link;
    end: (reason: Error) => void;
    onWelcome: (welcome: Welcome) => void;
    reply: Reply;
  }): (message: ManagerMessage) => void {
    const { reporter, handlers } = this.#options;
    const unpacker = new Unpacker();
    let sequence = 0;
    let parts: Assignments[] = []; // of a full set that is not complete yet
    return (message) => {
      this.#answers.heard();
      if (message.welcome) {
        this.#told = false;
        this.#absence = '';
        this.#isCutOff = false;
        session.onWelcome(message.welcome);
        handlers.onBegun(message.welcome);
      } else if (message.assignments) {
        const { assignments } = message;
        const isExpected = assignments.kind !== 'increment' || (sequence > 0 && parts.length === 0);
        const fits = assignments.sequence === sequence + 1 && isExpected;
        if (!fits) return session.end(swarmError('OUT_OF_SEQUENCE', { got: assignments.sequence, last: sequence }));
        sequence = assignments.sequence;
        try {
          if (assignments.networks) unpacker.unpack(assignments.packed_records, assignments.networks);
        } catch (error) {
          const detail = `its network records cannot be read: ${messageOf(error)}`;
          return session.end(swarmError('UNREACHABLE', { addr: session.addr, detail }));
        }
        parts.push(assignments);
        if (assignments.kind === 'part') return;
        const whole = joined(parts);
        this.#position = positionAfter(whole, this.#position);
        handlers.onAssignments(whole, session.reply);
        parts = [];
      } else if (message.status_ack) reporter.acknowledged(message.status_ack.sequence);
      else if (message.withdrawal_ack) handlers.onWithdrawn();
      else if (message.log_rules) handlers.onLogRules(message.log_rules);
      else if (message.log_request) handlers.onLogRequest(message.log_request, session.link);
      else if (message.log_cancel) handlers.onLogCancel(message.log_cancel.subscription_id);
      else if (message.tunnel_request) handlers.onTunnelRequest(message.tunnel_request);
      else if (message.managers) handlers.onManagers(message.managers, session.addr);
      else if (message.network_check) handlers.onNetworkCheck(message.network_check, sequence, session.reply);
    };
  }
}

/** Joins the parts of a full set. */
function joined(parts: readonly Assignments[]): Assignments {
  const last = must(parts.at(-1), 'a message');
  if (parts.length === 1) return last;
  const networks = parts.flatMap((part) => part.networks ?? []);
  return {
    ...last,
    update_tasks: parts.flatMap((part) => part.update_tasks),
    update_secrets: parts.flatMap((part) => part.update_secrets),
    update_configs: parts.flatMap((part) => part.update_configs),
    project_versions: parts.find((part) => part.project_versions)?.project_versions ?? null,
    networks: networks.length > 0 ? joinedNetworkChanges(networks) : null,
    network_position: parts.findLast((part) => part.networks)?.network_position ?? null,
  };
}

/** See Assignments.network_position. */
function positionAfter(
  { networks, network_position: told }: Assignments,
  before: NetworkPosition | null,
): NetworkPosition | null {
  if (!networks) return before;
  return told?.source === '' ? before && { ...before, index: told.index } : told;
}

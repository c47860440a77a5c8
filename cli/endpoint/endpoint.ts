/**
 * The daemon that a command talks to: on this host, through ssh, or over TLS. With several addresses, the endpoint
 * picks one manager, and fails over to another. Failover only affects new connections: no request is retried here.
 */
import type { Duplex } from 'node:stream';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { messageOf, SwarmError, swarmError, type ErrorCode } from '../../lib/errors.js';
import type { Dialer, Verdict } from '../../proto/rpc/local-connection.js';
import type { Env } from '../author.js';
import { PATIENCE, type Patience } from '../connect.js';
import type { Address } from './address.js';
import { localRoute } from './local-route.js';
import { theOnly, type Api, type Choice, type Chooser, type Machine, type Route } from './route.js';
import type { Target } from './target.js';

export interface Surroundings {
  env: Env;
  err: (text: string) => void;
  patience?: Partial<Patience>;
  /** True if no user is there to answer a prompt of ssh. */
  isUnattended?: boolean;
}

/** Errors of a daemon that no longer has a manager. The manager may have begun the request before it went away. */
const NO_MANAGER: readonly ErrorCode[] = [
  'NOT_A_MANAGER',
  'NO_MANAGER',
  'MANAGER_DOWN',
  'MANAGER_EXPELLED',
  'NODE_REMOVED',
  'SWARM_LOCKED',
];
/** Errors of a manager that may be partitioned from the other managers, or is stopping. */
const CUT_OFF: readonly ErrorCode[] = ['QUORUM_LOST', 'RAFT_NO_QUORUM', 'RAFT_OUTCOME_UNKNOWN', 'RAFT_STOPPED'];

export class Endpoint {
  readonly #target: Target;
  readonly #io: Surroundings;
  readonly #silenceMs: Millis;
  #loading: Promise<Chooser> | undefined;
  #chooser: Chooser | undefined;
  #opening = 0;
  #isClosed = false;

  constructor(target: Target, io: Surroundings) {
    this.#target = target;
    this.#io = io;
    this.#silenceMs = io.patience?.silenceMs ?? PATIENCE.silenceMs;
  }

  /** The address in use, for messages. */
  get addr(): string {
    return this.#chooser?.last?.route.addr ?? this.#texts.join();
  }
  /** The host of the daemon that responded last. Undefined if that daemon is reached over TLS. */
  get machineInUse(): Machine | undefined {
    return this.#chooser?.last?.route.machine;
  }
  /** Whether the endpoint is the daemon on this host. */
  get isLocal(): boolean {
    return !this.hasOthers && this.#target.addresses[0]?.kind === 'local';
  }
  /** Whether another manager can take over. */
  get hasOthers(): boolean {
    return this.#target.addresses.length > 1;
  }
  /** Whether a connection is being opened. During that time, ssh may be prompting the user. */
  get isOpening(): boolean {
    return this.#opening > 0;
  }

  /** Throws UNREACHABLE, or the error about the credentials. */
  async open(api: Api): Promise<Duplex> {
    return (await this.#open(api)).connection;
  }

  /** Whether a daemon accepts connections. */
  async answers(): Promise<boolean> {
    try {
      (await this.open('control')).destroy();
      return true;
    } catch (error) {
      if (error instanceof SwarmError) return false;
      throw error;
    }
  }

  /** Creates the dialer for a gRPC client. Each client needs its own. */
  dialer(): Dialer {
    let dialed: Choice | undefined;
    return {
      addr: () => this.addr,
      dial: async (wasDismissed) => {
        if (dialed && wasDismissed) this.#chooser?.doubt(dialed);
        else if (dialed) this.#chooser?.moveOn(dialed);
        const { choice, connection } = await this.#open('control');
        dialed = choice;
        return connection;
      },
      // A local socket needs no idle timeout: it closes when the daemon exits, so a silent daemon is only busy.
      ...(!this.isLocal && { silenceMs: this.#silenceMs }),
      judge: (code): Verdict => {
        if (!this.hasOthers) return 'stay';
        if (NO_MANAGER.includes(code)) return dialed?.lacksManager ? 'leave' : 'broken';
        return CUT_OFF.includes(code) ? 'leave' : 'stay';
      },
    };
  }

  /** Returns the error for a connection on which no daemon has responded. */
  explain(cause: unknown): SwarmError {
    const route = this.#chooser?.last?.route;
    return route?.explain(cause) ?? swarmError('UNREACHABLE', { addr: this.addr, detail: messageOf(cause) }, { cause });
  }

  /**
   * Returns the daemon's host, for a command that acts on that host. There must be exactly one address, so that it is
   * the host that the user means. Throws HOST_NOT_ONE or HOST_NEEDS_SSH.
   */
  async machine(command: string): Promise<Machine> {
    const { source, addresses } = this.#target;
    if (this.hasOthers) throw swarmError('HOST_NOT_ONE', { command, source, hosts: this.#texts.join(', ') });
    if (addresses[0]?.kind === 'tls') throw swarmError('HOST_NEEDS_SSH', { command, source, addr: this.addr });
    const { route } = await (await this.#loaded()).choice();
    return must(route.machine, 'the host of a socket');
  }

  close(): void {
    this.#isClosed = true;
    this.#chooser?.close();
  }

  get #texts(): string[] {
    return this.#target.addresses.map(({ text }) => text);
  }

  async #open(api: Api, mayMoveOn = this.hasOthers): Promise<{ choice: Choice; connection: Duplex }> {
    this.#opening++;
    try {
      const chooser = await this.#loaded();
      const choice = await chooser.choice();
      try {
        return { choice, connection: await choice.route.open(api) };
      } catch (error) {
        chooser.moveOn(choice);
        if (mayMoveOn) return await this.#open(api, false);
        throw choice.route.explain(error);
      }
    } finally {
      this.#opening--;
    }
  }

  async #loaded(): Promise<Chooser> {
    const chooser = (this.#chooser = await (this.#loading ??= this.#load()));
    if (this.#isClosed) throw swarmError('CANCELLED', { why: 'the command has ended' });
    return chooser;
  }

  /** Imports are lazy, so that a command for the local daemon does not load the code for remote hosts. */
  async #load(): Promise<Chooser> {
    const routes = await Promise.all(this.#target.addresses.map((address) => this.#routeTo(address)));
    if (!this.hasOthers) return theOnly(must(routes[0], 'an address'));
    const { Managers } = await import('./managers.js');
    return new Managers(routes, this.#silenceMs, (text) => this.#io.err(text));
  }

  async #routeTo(address: Address): Promise<Route> {
    switch (address.kind) {
      case 'local':
        return localRoute(address.text, address.path);
      case 'ssh': {
        const [{ sshRoute }, { SshHost }] = await Promise.all([import('./ssh-route.js'), import('../remote/ssh.js')]);
        return sshRoute(new SshHost(address, this.#io.env, { mayAsk: this.#io.isUnattended !== true }));
      }
      case 'tls': {
        const { TlsRoute } = await import('./tls-route.js');
        return new TlsRoute(address, this.#target.credentials(), this.#silenceMs);
      }
    }
  }
}

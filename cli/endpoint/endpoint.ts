/**
 * Opens the CLI's connections to a daemon: on this host, through ssh, or over TLS. For each configured address there is
 * a `DaemonRoute`, an object that connects to that daemon's gRPC API ('control') or Docker API. With several addresses,
 * a selector picks one manager's route, and fails over to another. Failover only affects new connections: no request is
 * retried here.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { getDockerSocketPath } from '../../engine/address.js';
import { must } from '../../lib/assert.js';
import type { Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError, SwarmError, type ErrorCode } from '../../lib/errors.js';
import type { ConnectionAction, DaemonDialer } from '../../proto/rpc/local-connection.js';
import type { EnvVariables } from '../author.js';
import { createUnreachableError, DEFAULT_TIMEOUTS, type CallTimeouts } from '../connect.js';
import type { DaemonAddress } from './address.js';
import type { DaemonApi, DaemonRoute, Machine, RouteSelection, RouteSelector } from './route.js';
import { createSingleRouteSelector } from './route.js';
import type { ConnectionTarget } from './target.js';

export interface EndpointEnvironment {
  env: EnvVariables;
  err: (text: string) => void;
  timeouts?: Partial<CallTimeouts>;
  /** True if no user is there to answer a prompt of ssh. */
  isUnattended?: boolean;
}

/** Errors of a daemon that no longer has a manager. The manager may have begun the request before it went away. */
const NO_MANAGER_CODES: readonly ErrorCode[] = [
  'NOT_A_MANAGER',
  'NO_MANAGER',
  'MANAGER_DOWN',
  'MANAGER_EXPELLED',
  'NODE_REMOVED',
  'SWARM_LOCKED',
];
/** Errors of a manager that may be partitioned from the other managers, or is stopping. */
const NO_QUORUM_CODES: readonly ErrorCode[] = ['QUORUM_LOST', 'RAFT_NO_QUORUM', 'RAFT_OUTCOME_UNKNOWN', 'RAFT_STOPPED'];

export class Endpoint {
  readonly #target: ConnectionTarget;
  readonly #io: EndpointEnvironment;
  readonly #idleTimeoutMs: Millis;
  #loading: Promise<RouteSelector> | undefined;
  #selector: RouteSelector | undefined;
  #openingCount = 0;
  #isClosed = false;

  constructor(target: ConnectionTarget, io: EndpointEnvironment) {
    this.#target = target;
    this.#io = io;
    this.#idleTimeoutMs = io.timeouts?.unreachableMs ?? DEFAULT_TIMEOUTS.unreachableMs;
  }

  /** The address in use, for messages. */
  get addr(): string {
    return this.#selector?.last?.route.addr ?? this.#addressTexts.join();
  }
  /** The host of the daemon that responded last. Undefined if that daemon is reached over TLS. */
  get machineInUse(): Machine | undefined {
    return this.#selector?.last?.route.machine;
  }
  /** Whether the endpoint is the daemon on this host. */
  get isLocal(): boolean {
    return !this.canFailOver && this.#target.addresses[0]?.kind === 'local';
  }
  /** Whether another manager can take over. */
  get canFailOver(): boolean {
    return this.#target.addresses.length > 1;
  }
  /** Whether a connection is being opened. During that time, ssh may be prompting the user. */
  get isOpening(): boolean {
    return this.#openingCount > 0;
  }

  /** Throws UNREACHABLE, or the error about the credentials. */
  async open(api: DaemonApi): Promise<Duplex> {
    return (await this.#open(api)).connection;
  }

  /** Whether a daemon accepts connections. */
  async isReachable(): Promise<boolean> {
    try {
      (await this.open('control')).destroy();
      return true;
    } catch (error) {
      if (error instanceof SwarmError) return false;
      throw error;
    }
  }

  /**
   * Creates the dialer for a gRPC client. Each client needs its own. `wasClosedGracefully` means that the daemon ended
   * the previous connection cleanly.
   * After an error, the client asks `judge` what to do with its connection:
   * - 'stay': keep it.
   * - 'leave': dial again for later calls.
   * - 'broken': dial again, and also fail the call as if the connection had broken. If none of the addresses has a
   *   manager (`lacksManager`), the answer is 'leave' instead, so that the user sees the daemon's own error.
   */
  createDialer(): DaemonDialer {
    let lastSelection: RouteSelection | undefined;
    return {
      addr: () => this.addr,
      dial: async (wasClosedGracefully) => {
        if (lastSelection && wasClosedGracefully) this.#selector?.markClosed(lastSelection);
        else if (lastSelection) this.#selector?.markFailed(lastSelection);
        const { choice, connection } = await this.#open('control');
        lastSelection = choice;
        return connection;
      },
      // A local socket needs no idle timeout: it closes when the daemon exits, so a silent daemon is only busy.
      ...(!this.isLocal && { silenceMs: this.#idleTimeoutMs }),
      judge: (code): ConnectionAction => {
        if (!this.canFailOver) return 'stay';
        if (NO_MANAGER_CODES.includes(code)) return lastSelection?.lacksManager ? 'leave' : 'broken';
        return NO_QUORUM_CODES.includes(code) ? 'leave' : 'stay';
      },
    };
  }

  /** Returns the error for a connection on which no daemon has responded. */
  explain(cause: unknown): SwarmError {
    const route = this.#selector?.last?.route;
    return (
      route?.explain(cause) ?? swarmError('UNREACHABLE', { addr: this.addr, detail: getErrorMessage(cause) }, { cause })
    );
  }

  /**
   * Returns the daemon's host, for a command that acts on that host. There must be exactly one address, so that it is
   * the host that the user means. Throws HOST_NOT_ONE or HOST_NEEDS_SSH.
   */
  async getMachine(command: string): Promise<Machine> {
    const { source, addresses } = this.#target;
    if (this.canFailOver) throw swarmError('HOST_NOT_ONE', { command, source, hosts: this.#addressTexts.join(', ') });
    if (addresses[0]?.kind === 'tls') throw swarmError('HOST_NEEDS_SSH', { command, source, addr: this.addr });
    const { route } = await (await this.#getSelector()).select();
    return must(route.machine, 'the host of a socket');
  }

  close(): void {
    this.#isClosed = true;
    this.#selector?.close();
  }

  get #addressTexts(): string[] {
    return this.#target.addresses.map(({ text }) => text);
  }

  /** Opens a connection to the selected daemon. If that fails and `mayFailOver` is set, selects again, once. */
  async #open(api: DaemonApi, mayFailOver = this.canFailOver): Promise<{ choice: RouteSelection; connection: Duplex }> {
    this.#openingCount++;
    try {
      const selector = await this.#getSelector();
      const choice = await selector.select();
      try {
        return { choice, connection: await choice.route.open(api) };
      } catch (error) {
        selector.markFailed(choice);
        if (mayFailOver) return await this.#open(api, false);
        throw choice.route.explain(error);
      }
    } finally {
      this.#openingCount--;
    }
  }

  async #getSelector(): Promise<RouteSelector> {
    const selector = (this.#selector = await (this.#loading ??= this.#createSelector()));
    if (this.#isClosed) throw swarmError('CANCELLED', { why: 'the command has ended' });
    return selector;
  }

  /** Imports are lazy, so that a command for the local daemon does not load the code for remote hosts. */
  async #createSelector(): Promise<RouteSelector> {
    const routes = await Promise.all(this.#target.addresses.map((address) => this.#createRoute(address)));
    if (!this.canFailOver) return createSingleRouteSelector(must(routes[0], 'an address'));
    const { ManagerSelector } = await import('./manager-selector.js');
    return new ManagerSelector(routes, this.#idleTimeoutMs, (text) => this.#io.err(text));
  }

  async #createRoute(address: DaemonAddress): Promise<DaemonRoute> {
    switch (address.kind) {
      case 'local':
        return createLocalRoute(address.text, address.path);
      case 'ssh': {
        const [{ createSshRoute }, { SshHost }] = await Promise.all([
          import('./ssh-route.js'),
          import('../remote/ssh.js'),
        ]);
        const options = { mayAsk: this.#io.isUnattended !== true, failFast: this.canFailOver };
        return createSshRoute(new SshHost(address, this.#io.env, options));
      }
      case 'tls': {
        const { TlsRoute } = await import('./tls-route.js');
        return new TlsRoute(address, this.#target.getCredentials(), this.#idleTimeoutMs);
      }
    }
  }
}

/**
 * Creates the route (a way to open connections to one daemon) for the daemon on this host. `path` is the Unix socket of
 * its gRPC API, the control API. The socket of its Docker API is derived from that path.
 */
const createLocalRoute = (addr: string, path: string): DaemonRoute => ({
  addr,
  machine: { socket: addr },
  open: async (api) => {
    const socket = connect({ path: api === 'control' ? path : getDockerSocketPath(path) });
    await once(socket, 'connect');
    return socket;
  },
  explain: (cause) => createUnreachableError(addr, cause),
  close: () => undefined,
});

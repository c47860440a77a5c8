/**
 * The interfaces through which the CLI connects to a daemon (swarmd). A "route" here is a way to reach the daemon at
 * one address, not an HTTP route. If the user has given several addresses, a selector chooses among their routes.
 */
import type { Duplex } from 'node:stream';
import type { SwarmError } from '../../lib/errors.js';
import type { SshHost } from '../remote/ssh.js';

/** The two APIs that a daemon serves: 'control' is its gRPC API, and 'docker' is the Docker API. */
export type DaemonApi = 'control' | 'docker';

/** A host on which the command can run programs. */
export interface Machine {
  /** The address of the control socket, as programs on that host name it: "unix:///…". */
  socket: string;
  /** Not set for the host of this process. */
  ssh?: SshHost;
}

/** A way to connect to the daemon at one address: a local socket, ssh or TLS. */
export interface DaemonRoute {
  readonly addr: string;
  /** Not set if the route reaches only the daemon and not its host, as with TLS. */
  readonly machine?: Machine;
  open(api: DaemonApi): Promise<Duplex>;
  /**
   * Turns a connection failure into an UNREACHABLE error with advice for the user. `cause` is the error of `open`, or
   * of a connection on which no daemon has responded.
   */
  explain(cause: unknown): SwarmError;
  /** Releases the route's own resources. Callers close the connections that they opened. */
  close(): void;
}

export interface RouteSelection {
  route: DaemonRoute;
  /**
   * True if none of the addresses leads to a manager. The daemon at the selected address then tells the user why it
   * cannot act as one.
   */
  lacksManager?: boolean;
}

/** Decides which route new connections take. */
export interface RouteSelector {
  /** The most recent selection. Undefined before the first. */
  readonly last: RouteSelection | undefined;
  /** Throws UNREACHABLE. */
  select(): Promise<RouteSelection>;
  /** Reports that a connection on this route has failed, so that the route is tried last. */
  markFailed(from: RouteSelection): void;
  /**
   * Reports that the daemon has closed a connection cleanly. The daemon may be healthy or about to stop, so the routes
   * are probed again.
   */
  markClosed(choice: RouteSelection): void;
  close(): void;
}

export function createSingleRouteSelector(route: DaemonRoute): RouteSelector {
  const last = { route };
  return {
    last,
    select: () => Promise.resolve(last),
    markFailed: () => undefined,
    markClosed: () => undefined,
    close: () => route.close(),
  };
}

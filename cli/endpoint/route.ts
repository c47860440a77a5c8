import type { Duplex } from 'node:stream';
import type { SwarmError } from '../../lib/errors.js';
import type { SshHost } from '../remote/ssh.js';

/** The two APIs that a daemon serves: gRPC (`Control` and `LocalNode`), and the Docker API. */
export type Api = 'control' | 'docker';

/** A host on which the command can run programs. */
export interface Machine {
  /** The address of the control socket, as programs on that host name it: "unix:///…". */
  socket: string;
  /** Not set for the host of this process. */
  ssh?: SshHost;
}

/** A way to connect to the daemon at one address: a local socket, ssh or TLS. */
export interface Route {
  readonly addr: string;
  /** Not set if the route reaches only the daemon and not its host, as with TLS. */
  readonly machine?: Machine;
  open(api: Api): Promise<Duplex>;
  /** Returns UNREACHABLE with advice, for an error of `open` or a connection on which no daemon has responded. */
  explain(cause: unknown): SwarmError;
  /** Releases the route's own resources. Callers close the connections that they opened. */
  close(): void;
}

export interface Choice {
  route: Route;
  /** True if no address has a manager. The daemon at the selected address then reports why it has none. */
  lacksManager?: boolean;
}

/** Decides which route new connections take. */
export interface Chooser {
  readonly last: Choice | undefined;
  /** Throws UNREACHABLE. */
  choice(): Promise<Choice>;
  /** Reports that a connection on this route has failed, so that the route is tried last. */
  moveOn(from: Choice): void;
  /**
   * Reports that the daemon has closed a connection cleanly. The daemon may be healthy or about to stop, so the routes
   * are probed again.
   */
  doubt(choice: Choice): void;
  close(): void;
}

export function theOnly(route: Route): Chooser {
  const last = { route };
  return {
    last,
    choice: () => Promise.resolve(last),
    moveOn: () => undefined,
    doubt: () => undefined,
    close: () => route.close(),
  };
}

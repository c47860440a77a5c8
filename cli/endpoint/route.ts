import type { Duplex } from 'node:stream';
import type { SwarmError } from '../../lib/errors.js';
import type { SshHost } from '../remote/ssh.js';

/** What a daemon serves: gRPC with `Control` and `LocalNode`, and the Docker API. */
export type Api = 'control' | 'docker';

/** A host on which the command can run programs. */
export interface Machine {
  /** The address of the control socket, as programs on that host name it: "unix:///…". */
  socket: string;
  /** Not set for the host of this process. */
  ssh?: SshHost;
}

/** The way to the daemon at one address. */
export interface Route {
  readonly addr: string;
  /** Not set if the route leads only to the daemon. */
  readonly machine?: Machine;
  open(api: Api): Promise<Duplex>;
  /** Returns UNREACHABLE with advice, for an error of `open` or a connection on which no daemon has answered. */
  explain(cause: unknown): SwarmError;
  /** Ends what the route has started by itself. Callers close their connections. */
  close(): void;
}

export interface Choice {
  route: Route;
  /** No address has a manager. The daemon at this one tells why it has none. */
  lacksManager?: boolean;
}

/** Decides which route new connections take. */
export interface Chooser {
  readonly last: Choice | undefined;
  /** Throws UNREACHABLE. */
  choice(): Promise<Choice>;
  /** Tells it that a connection of this choice has failed. */
  moveOn(from: Choice): void;
  /** Tells it that the daemon has closed a connection in order. It may be well, or about to stop. */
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

import { once } from 'node:events';
import { connect } from 'node:net';
import { getDockerSocketPath } from '../../engine/address.js';
import { createUnreachableError } from '../connect.js';
import type { DaemonRoute } from './route.js';

/** Creates the route to the sockets of the daemon on this host. `path` is the daemon's control socket. */
export const createLocalRoute = (addr: string, path: string): DaemonRoute => ({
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

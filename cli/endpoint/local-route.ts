import { once } from 'node:events';
import { connect } from 'node:net';
import { dockerSocketOf } from '../../engine/address.js';
import { notRunning } from '../connect.js';
import type { Route } from './route.js';

/** Creates the route to the sockets of the daemon on this host. `path` is the daemon's control socket. */
export const localRoute = (addr: string, path: string): Route => ({
  addr,
  machine: { socket: addr },
  open: async (api) => {
    const socket = connect({ path: api === 'control' ? path : dockerSocketOf(path) });
    await once(socket, 'connect');
    return socket;
  },
  explain: (cause) => notRunning(addr, cause),
  close: () => undefined,
});

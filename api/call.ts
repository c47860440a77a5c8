import type { Duplex } from 'node:stream';
import type { ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { swarmError } from '../lib/errors.js';
import { asAuthor } from '../proto/rpc/author.js';
import type { Caller } from '../proto/rpc/caller.js';
import type { Call } from '../model/cluster-api.js';

/**
 * Returns the call of a client of this API. Its signal is created when it is first needed: most calls never need it,
 * and it would take a fifth of the time of a short answer.
 */
export function callOf(client: ServerResponse | Duplex, caller: Caller = { kind: 'local' }): Call {
  let signal: AbortSignal | undefined;
  return {
    caller,
    get signal() {
      return (signal ??= untilGone(client));
    },
    get author() {
      const name = certificateName('req' in client ? client.req.socket : client);
      return asAuthor(name === undefined ? 'Docker API' : `${name} (Docker API)`);
    },
  };
}

/** Returns the name that "swarm api cert" gave to a client on the network. Undefined for a local socket. */
export function certificateName(socket: Duplex): string | undefined {
  const certificate = 'getPeerCertificate' in socket ? (socket as TLSSocket).getPeerCertificate() : undefined;
  return certificate?.subject?.CN?.toString();
}

function untilGone(client: ServerResponse | Duplex): AbortSignal {
  const gone = new AbortController();
  const abort = (): void => gone.abort(swarmError('CANCELLED', { why: 'the client has gone' }));
  if (client.destroyed) abort();
  else client.on('close', abort);
  return gone.signal;
}

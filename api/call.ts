import type { Duplex } from 'node:stream';
import type { ServerResponse } from 'node:http';
import { swarmError } from '../lib/errors.js';
import type { Caller } from '../proto/rpc/caller.js';
import type { Call } from '../model/cluster-api.js';

/**
 * Returns the call of a client of this API. Its signal is created when it is first needed: most calls never need it,
 * and it would take a fifth of the time of a short answer.
 */
export function callOf(client: ServerResponse | Duplex, caller: Caller): Call {
  let signal: AbortSignal | undefined;
  return {
    caller,
    get signal() {
      return (signal ??= untilGone(client));
    },
    author: caller.kind === 'user' ? `${caller.holder.name} (Docker API)` : 'Docker API',
  };
}

function untilGone(client: ServerResponse | Duplex): AbortSignal {
  const gone = new AbortController();
  const abort = (): void => gone.abort(swarmError('CANCELLED', { why: 'the client has gone' }));
  if (client.destroyed) abort();
  else client.on('close', abort);
  return gone.signal;
}

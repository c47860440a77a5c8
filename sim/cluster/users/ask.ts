import { SwarmError } from '../../../lib/errors.js';
import type { Call } from '../../../model/cluster-api.js';
import type { Surroundings } from '../surroundings.js';

/** Sends a user's request. A refusal is only traced, and any other error ends the simulation. */
export function ask({ trace, onFatal }: Surroundings, what: string, request: (call: Call) => Promise<unknown>): void {
  trace(`user: ${what}`);
  request({ caller: { kind: 'local' }, signal: new AbortController().signal }).catch((error: unknown) => {
    if (error instanceof SwarmError) trace(`refused: ${what}: ${error.code}`);
    else onFatal('user', error);
  });
}

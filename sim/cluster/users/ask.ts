import type { Millis } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import type { Surroundings } from '../surroundings.js';

/** `unknown`: the request may have taken effect. */
export type Answer = 'done' | 'refused' | 'unknown';
type Request = (call: ClusterCall) => Promise<unknown>;

/** A manager that was killed never answers. */
const PATIENCE: Millis = 20_000;
const UNCLEAR = ['UNAVAILABLE', 'DEADLINE_EXCEEDED', 'CANCELLED', 'UNKNOWN'];

/** Whether the request may have taken effect all the same. */
export const isUnclear = ({ grpcStatus }: SwarmError): boolean => UNCLEAR.includes(grpcStatus);

/** Sends a user's request. A refusal is only traced, and any other error ends the simulation. */
export function ask(around: Surroundings, what: string, request: Request): void {
  void send(around, what, request, new AbortController().signal);
}

/** The same for a user who waits for the answer, but not for ever. */
export function askAndWait(around: Surroundings, what: string, request: Request): Promise<Answer> {
  const late = new AbortController();
  return new Promise((resolve) => {
    const cancel = around.clock.after(PATIENCE, () => {
      late.abort(swarmError('CANCELLED', { why: 'the user waits no longer' }));
      resolve('unknown');
    });
    void send(around, what, request, late.signal).then(resolve).finally(cancel);
  });
}

async function send(around: Surroundings, what: string, request: Request, signal: AbortSignal): Promise<Answer> {
  around.trace(`user: ${what}`);
  try {
    await request({ caller: { kind: 'local' }, signal });
    return 'done';
  } catch (error) {
    if (!(error instanceof SwarmError)) {
      around.onFatal('user', error);
      return 'unknown';
    }
    around.trace(`refused: ${what}: ${error.code}`);
    return isUnclear(error) ? 'unknown' : 'refused';
  }
}

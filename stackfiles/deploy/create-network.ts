import { sleep } from '../../lib/clock.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import type { NetworkSpec } from '../../proto/types.js';
import type { Context, Report } from './context.js';

/** How long to wait until a removed network is gone, and how often to check. */
const GONE_MS = 300_000;
const RETRY_MS = 500;

/** Returns the id of the new network. */
export async function createNetwork(
  context: Context<'createNetwork'>,
  spec: NetworkSpec,
  report: Report,
): Promise<string> {
  return (await afterRemovedNetworks(context, report, () => context.cluster.createNetwork({ spec }, context.call))).id;
}

/**
 * Calls `create`, and retries while a conflicting network is still being removed. A removed network exists until its
 * tasks have stopped, and `docker stack rm` does not wait for that.
 */
export async function afterRemovedNetworks<Answer>(
  { call, clock }: Pick<Context, 'call' | 'clock'>,
  report: Report,
  create: () => Promise<Answer>,
): Promise<Answer> {
  for (let tries = 0; ; tries++) {
    try {
      return await create();
    } catch (error) {
      if (tries === GONE_MS / RETRY_MS || !hasCode(error, 'NETWORK_GOING')) throw error;
      if (tries === 0) report({ type: 'waiting-for-network', why: messageOf(error) });
    }
    await sleep(clock, RETRY_MS, call.signal);
  }
}

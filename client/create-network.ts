import { sleep } from '../lib/clock.js';
import { hasCode, getErrorMessage } from '../lib/errors.js';
import type { NetworkSpec } from '../proto/types.js';
import type { DeployContext, DeployReporter } from './context.js';

/** How long to wait until a removed network is gone, and how often to check. */
const REMOVAL_TIMEOUT_MS = 300_000;
const RETRY_MS = 500;

/** Returns the id of the new network. */
export async function createNetwork(
  context: DeployContext<'createNetwork'>,
  spec: NetworkSpec,
  report: DeployReporter,
): Promise<string> {
  return (await retryUntilNetworkRemoved(context, report, () => context.cluster.createNetwork({ spec }, context.call)))
    .id;
}

/**
 * Calls `create`, and retries while a conflicting network is still being removed (the error NETWORK_GOING). A removed
 * network exists until its tasks have stopped, and `docker stack rm` does not wait for that.
 */
export async function retryUntilNetworkRemoved<Result>(
  { call, clock }: Pick<DeployContext, 'call' | 'clock'>,
  report: DeployReporter,
  create: () => Promise<Result>,
): Promise<Result> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await create();
    } catch (error) {
      if (attempt === REMOVAL_TIMEOUT_MS / RETRY_MS || !hasCode(error, 'NETWORK_GOING')) throw error;
      if (attempt === 0) report({ type: 'waiting-for-network', why: getErrorMessage(error) });
    }
    await sleep(clock, RETRY_MS, call.signal);
  }
}

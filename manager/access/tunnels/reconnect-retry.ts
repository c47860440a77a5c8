/**
 * Retries calls to nodes whose manager has failed, until those nodes have connected to another manager. A call goes
 * through a tunnel, a connection that the node opens on request, so it fails with NODE_AWAY while the node has no
 * manager.
 */
import { sleep, type Clock, type Millis } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import type { StoreView } from '../../store/types.js';
import type { CallNode } from './node-calls.js';

interface Options {
  view: StoreView;
  clock: Clock;
  /** How long a node may take to find another manager. */
  reconnectTimeout: () => Millis;
}

const RETRY_DELAY: Millis = 1_000;

/**
 * Retries calls that could not open a tunnel. Nodes notice a lost manager by their heartbeats, and with a long
 * heartbeat period, that takes longer than the timeout for opening a tunnel. An upload can be read only once, so its
 * call is not retried.
 */
export function withReconnectRetry(callNode: CallNode, { view, clock, reconnectTimeout }: Options): CallNode {
  return async (nodeId, name, request, options) => {
    const deadline = clock.monotonic() + reconnectTimeout();
    for (;;) {
      try {
        return await callNode(nodeId, name, request, options);
      } catch (error) {
        const mayReconnect = view.nodes.get(nodeId)?.status.state === 'ready' && clock.monotonic() < deadline;
        if (!hasCode(error, 'NODE_AWAY') || !mayReconnect || options.upload) throw error;
      }
      await sleep(clock, RETRY_DELAY, options.signal);
    }
  };
}

import type { ProxyNodeCalls } from '../../model/route/calls.js';
import type { NodeCallHandlers } from '../server/calls.js';
import type { Proxy } from './proxy.js';

/**
 * Handles the remote call by which a manager asks this node how many requests its reverse proxy has recently served for
 * some services, and how many have failed. A node without a proxy returns no counts.
 */
export const createProxyCallHandlers = (getProxy: () => Proxy | undefined): NodeCallHandlers<keyof ProxyNodeCalls> => ({
  'route-answers': async ({ serviceIds }) => ({ counts: (await getProxy()?.getRecentTotals(serviceIds)) ?? [] }),
});

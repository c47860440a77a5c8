import type { ProxyNodeCalls } from '../../model/route/calls.js';
import type { NodeCallHandlers } from '../server/calls.js';
import type { Proxy } from './proxy.js';

/** Handles the managers' call for the recent request counts of services. A node without a proxy returns none. */
export const createProxyCallHandlers = (getProxy: () => Proxy | undefined): NodeCallHandlers<keyof ProxyNodeCalls> => ({
  'route-answers': async ({ serviceIds }) => ({ counts: (await getProxy()?.getRecentTotals(serviceIds)) ?? [] }),
});

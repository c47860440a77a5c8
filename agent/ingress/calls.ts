import type { RouteCalls } from '../../model/route/calls.js';
import type { CallHandlers } from '../server/calls.js';
import type { Proxy } from './proxy.js';

/** Handles the managers' call for the recent request counts of services. A node without a proxy returns none. */
export const proxyCalls = (proxy: () => Proxy | undefined): CallHandlers<keyof RouteCalls> => ({
  'route-answers': async ({ serviceIds }) => ({ counts: (await proxy()?.latest(serviceIds)) ?? [] }),
});

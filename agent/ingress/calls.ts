import type { RouteCalls } from '../../model/route/calls.js';
import type { CallHandlers } from '../server/calls.js';
import type { Proxy } from './proxy.js';

export const proxyCalls = (proxy: () => Proxy | undefined): CallHandlers<keyof RouteCalls> => ({
  'route-answers': async ({ serviceIds }) => ({ counts: (await proxy()?.latest(serviceIds)) ?? [] }),
});

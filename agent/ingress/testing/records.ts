import { parseRoute } from '../../../model/route/syntax.js';
import type { NetworkChanges, NetworkChangesInput } from '../../../proto/gen/swarm/v1/NetworkChanges.js';
import type { RoutedServiceInput } from '../../../proto/gen/swarm/v1/RoutedService.js';
import type { RouteTargetInput } from '../../../proto/gen/swarm/v1/RouteTarget.js';
import { getCodec } from '../../../proto/messages.js';
import { ProxyRecords } from '../records.js';

export const changesOf = (input: NetworkChangesInput): NetworkChanges =>
  getCodec<NetworkChangesInput, NetworkChanges>('NetworkChanges').canonical(input);

export function recordsOf(input: NetworkChangesInput): ProxyRecords {
  const records = new ProxyRecords({ now: () => 0 });
  records.apply(changesOf(input), 'full');
  return records;
}

/** `routes`: as users write them. */
export const service = (key: string, ...routes: string[]): RoutedServiceInput => ({
  key,
  routes: routes.map(parseRoute),
});

/** The task "t7" has the address 10.0.0.7. */
export const target = (serviceId: string, number: number, more: RouteTargetInput = {}): RouteTargetInput => ({
  key: `t${number}`,
  service_id: serviceId,
  address: `10.0.0.${number}`,
  ...more,
});

import { makeNetwork } from '../../../proto/objects.js';
import type { Network } from '../../../proto/types.js';

/** Returns the network of the routing mesh, without addresses. It has the name that Docker gives it. */
export function buildIngressNetwork(id: string, ipv6_enabled: boolean): Network {
  const spec = { name: 'ingress', driver_config: { name: 'overlay' }, ingress: true, ipv6_enabled };
  return makeNetwork({ id, spec });
}

import type { ServiceSpec } from '../../proto/types.js';
import { createWarning, type Warning } from './warning.js';

/** Warns that the update order start-first needs a second node, since two tasks cannot share a host port. */
export function listHostPortWarnings({ name, update_config, endpoint_spec }: ServiceSpec): Warning[] {
  const ports = (endpoint_spec?.ports ?? []).filter((port) => port.publish_mode === 'host' && port.published_port > 0);
  if (update_config?.order !== 'start_first' || ports.length === 0) return [];
  const list = ports.map((port) => `${port.published_port}/${port.protocol}`).join(', ');
  return [
    createWarning(
      'host_port_stops_first',
      `${name}: with start-first, an old task still stops first if no other node has ${list} free`,
    ),
  ];
}

/** Lists the Docker API requests on containers that swarmd records in its audit log. */

/**
 * The last path segment of a port-forward request. Engines do not offer port forwarding, so swarmd on the node connects
 * to the container's port itself (agent/server/port.ts).
 */
export const PORT_FORWARD_ACTION = 'port';

/** The container requests that are audited, by method and path suffix, with their names in events and logs. */
export const AUDITED_CALLS: Readonly<Record<string, string>> = {
  'POST exec': 'exec',
  'POST attach': 'attach',
  'GET attach/ws': 'attach',
  'GET archive': 'copy-from',
  'GET export': 'copy-from',
  'PUT archive': 'copy-to',
  'POST kill': 'kill',
  [`POST ${PORT_FORWARD_ACTION}`]: 'port-forward',
};

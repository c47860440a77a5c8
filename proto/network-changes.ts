/**
 * NetworkChanges are the updates and removals of network records that a manager sends to a node. Each kind of record
 * has one list of updates and one of removals. An endpoint is a task in a network, and a peer is another node. For the
 * HTTP reverse proxy, `targets` are the tasks that get new requests, and `lost` are tasks whose node is down.
 */
import type { NetworkChanges } from './gen/swarm/v1/NetworkChanges.js';

export const createEmptyNetworkChanges = (): NetworkChanges => ({
  update_networks: [],
  remove_networks: [],
  update_endpoints: [],
  remove_endpoints: [],
  update_services: [],
  remove_services: [],
  update_ports: [],
  remove_ports: [],
  update_peers: [],
  remove_peers: [],
  update_proxies: [],
  remove_proxies: [],
  update_routes: [],
  remove_routes: [],
  update_targets: [],
  remove_targets: [],
  update_certificates: [],
  remove_certificates: [],
  update_lost: [],
  remove_lost: [],
  update_stopping: [],
  remove_stopping: [],
});

/** Merges the messages into which a manager has split a full set of records. Each record occurs in only one of them. */
export function mergeNetworkChanges(parts: readonly NetworkChanges[]): NetworkChanges {
  return {
    update_networks: parts.flatMap((part) => part.update_networks),
    remove_networks: parts.flatMap((part) => part.remove_networks),
    update_endpoints: parts.flatMap((part) => part.update_endpoints),
    remove_endpoints: parts.flatMap((part) => part.remove_endpoints),
    update_services: parts.flatMap((part) => part.update_services),
    remove_services: parts.flatMap((part) => part.remove_services),
    update_ports: parts.flatMap((part) => part.update_ports),
    remove_ports: parts.flatMap((part) => part.remove_ports),
    update_peers: parts.flatMap((part) => part.update_peers),
    remove_peers: parts.flatMap((part) => part.remove_peers),
    update_proxies: parts.flatMap((part) => part.update_proxies),
    remove_proxies: parts.flatMap((part) => part.remove_proxies),
    update_routes: parts.flatMap((part) => part.update_routes),
    remove_routes: parts.flatMap((part) => part.remove_routes),
    update_targets: parts.flatMap((part) => part.update_targets),
    remove_targets: parts.flatMap((part) => part.remove_targets),
    update_certificates: parts.flatMap((part) => part.update_certificates),
    remove_certificates: parts.flatMap((part) => part.remove_certificates),
    update_lost: parts.flatMap((part) => part.update_lost),
    remove_lost: parts.flatMap((part) => part.remove_lost),
    update_stopping: parts.flatMap((part) => part.update_stopping),
    remove_stopping: parts.flatMap((part) => part.remove_stopping),
  };
}

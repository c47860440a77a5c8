/**
 * Versioned defaults: one cluster setting enables all improved defaults that could break a working setup. A new swarm
 * gets the latest version. An upgraded swarm keeps its version until `swarm update --defaults`.
 */
import { swarmError } from '../lib/errors.js';
import type { Cluster } from '../proto/types.js';

/** The values of the setting, oldest first. Each version includes the defaults of the earlier versions. */
export const DEFAULTS_VERSIONS = ['0.16', '0.17', '0.18', '0.19', '0.21', '0.22', '0.23', '0.24'] as const;
type DefaultsVersion = (typeof DEFAULTS_VERSIONS)[number];
export const LATEST_DEFAULTS: DefaultsVersion = '0.24';

/**
 * The version that introduces each default:
 * - `routed_start_first`: a stateless service with an HTTP route updates start-first.
 * - `one_server_per_volume`: a deploy may not start a second database server on another stack's volume.
 * - `unset_variables_refused`: a deploy is refused if an unset variable would replace a running service's value with an
 *   empty one.
 * - `migration_tries_once`: a migration job gets one try.
 * - `routes_await_release`: a deploy moves HTTP routes between services only once its new version runs.
 * - `copies_count_as_servers`: a second Redis, or a copy of another stack's service, counts as a second server.
 * - `older_data_refused`: mounting older data than a service last wrote needs `--accept-older-data`.
 * - `called_start_first`: a stateless service with a health check updates start-first if other services call it.
 * - `slots_are_members`: replicas that each have their own volume are stopped one at a time.
 * - `shell_conflicts_refused`: a deploy is refused if the shell and the cluster have different values for a variable.
 * - `networks_need_bridge_filter`: a node without `br_netfilter` gets no task in an overlay network.
 * - `more_servers_stop_first`: Keycloak, and the databases that 0.23 has learned, update stop-first.
 * - `shared_databases_wait`: a database on shared storage waits for its lost host, as one on a local volume does.
 * - `node_removal_asks`: removing a node with the only copy of a host folder needs consent.
 * - `links_are_dependencies`: `links` in a stack file implies `depends_on`, as in Compose.
 * - `lost_data_outlasts_removal`: a stack that is removed and brought back still waits for data on a removed node.
 * - `routes_wait_for_dependencies`: a route holds its requests during a planned stop of a service that it needs.
 * - `transfers_survive_deploys`: a replaced task keeps its open requests while they make progress.
 * - `stable_hostnames`: a task that keeps its data keeps its host name.
 * - `members_meet`: a service's names, with its `hostname` and Compose's, lead to its starting tasks while none serves.
 * - `older_databases_refused`: calling a database again that a service has left needs `--accept-older-data`.
 * - `lost_data_needs_consent`: data on a removed node is awaited until a user gives it up, even if nothing mounts it.
 * - `empty_data_refused`: leaving written data behind for an empty directory needs `--accept-empty-data`.
 * - `silent_writers_ask`: replacing a volume's data needs consent if a task on a node that does not answer may write to it.
 * - `shared_writers_wait`: any single task with data on shared storage waits for its lost host, as a database does.
 * - `own_keycloak_stops_first`: Keycloak also updates stop-first in an image with another name.
 * - `routes_compress`: proxies compress responses with text, unless the route says otherwise.
 * - `closes_cancel_requests`: proxies end a request when its client closes the connection, or only half of it.
 * - `http1_websockets`: a WebSocket reaches the task by HTTP/1.1, also if its route has `protocol=h2c`.
 * - `batches_start_ahead`: without a written `parallelism`, an update starts its second batch during the trial.
 * - `compose_env_files`: a new stack reads the short form of `env_file` as Compose does. Existing stacks never change.
 * - `app_upgrades_guarded`: a backup set precedes an app upgrade, no older image follows it unasked, and it may start slowly.
 */
const INTRODUCED_IN = {
  routed_start_first: '0.17',
  one_server_per_volume: '0.18',
  unset_variables_refused: '0.18',
  migration_tries_once: '0.18',
  routes_await_release: '0.18',
  copies_count_as_servers: '0.19',
  older_data_refused: '0.19',
  called_start_first: '0.21',
  slots_are_members: '0.21',
  shell_conflicts_refused: '0.22',
  networks_need_bridge_filter: '0.22',
  more_servers_stop_first: '0.23',
  shared_databases_wait: '0.23',
  node_removal_asks: '0.23',
  links_are_dependencies: '0.23',
  lost_data_outlasts_removal: '0.23',
  routes_wait_for_dependencies: '0.23',
  transfers_survive_deploys: '0.23',
  stable_hostnames: '0.23',
  members_meet: '0.23',
  older_databases_refused: '0.24',
  lost_data_needs_consent: '0.24',
  empty_data_refused: '0.24',
  silent_writers_ask: '0.24',
  shared_writers_wait: '0.24',
  own_keycloak_stops_first: '0.24',
  routes_compress: '0.24',
  closes_cancel_requests: '0.24',
  http1_websockets: '0.24',
  batches_start_ahead: '0.24',
  compose_env_files: '0.24',
  app_upgrades_guarded: '0.24',
} satisfies Record<string, DefaultsVersion>;

export const getDefaultsVersion = ({ spec }: Pick<Cluster, 'spec'>): string => spec.defaults || DEFAULTS_VERSIONS[0];

/**
 * Whether the default is enabled. The swarm may be newer than this program, so an unknown version counts as enabled.
 */
export function hasDefault(cluster: Pick<Cluster, 'spec'>, name: keyof typeof INTRODUCED_IN): boolean {
  const earlier: readonly string[] = DEFAULTS_VERSIONS.slice(0, DEFAULTS_VERSIONS.indexOf(INTRODUCED_IN[name]));
  return !earlier.includes(getDefaultsVersion(cluster));
}

/** Reads a value as users write it. Throws INVALID_FIELD. */
export function parseDefaults(field: string, value: string): DefaultsVersion {
  const normalized = value
    .trim()
    .toLowerCase()
    .replace(/^v?(\d+\.\d+)(\.\d+)?$/, '$1');
  const version = normalized === 'latest' ? LATEST_DEFAULTS : DEFAULTS_VERSIONS.find((known) => known === normalized);
  if (!version)
    throw swarmError('INVALID_FIELD', { field, value, expected: `one of latest, ${DEFAULTS_VERSIONS.join(', ')}` });
  return version;
}

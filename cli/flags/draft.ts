/**
 * The draft is the service specification that the flags of `service create` and `service update` modify. The `ensure…`
 * functions return a part of the draft, and first create that part if it is missing.
 */
import type { ContainerSpec, DnsConfig, HealthConfig, Placement, Resources, Route } from '../../proto/types.js';
import type { Driver, NetworkAttachmentConfig, PortConfig } from '../../proto/types.js';
import type { ResourceRequirements, RestartPolicy, ServiceSpec, UpdateConfig } from '../../proto/types.js';
import * as make from '../../proto/blank.js';
import { DEFAULT_RESTART_DELAY_NANOS, defaultRollout } from '../../model/service/defaults.js';

/** The parts of the user's environment that flags may read. */
export interface Surroundings {
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  /** Throws FILE_UNREADABLE. */
  readFile: (path: string) => string;
}

/**
 * The changes from --network, --network-add and --network-rm, with the names that the user gave.
 * commands/service/resolve-networks.ts resolves them to ids.
 */
export interface NetworkChange {
  add: NetworkAttachmentConfig[];
  /** Names or ids. */
  remove: string[];
}

export interface Draft extends Surroundings {
  /** The routes that are still served instead of the routes in `spec`, until the release with `spec` is running. */
  formerRoutes?: readonly Route[];
  spec: ServiceSpec;
  /** The values of --cap-add and --cap-drop, which capabilities.ts applies together. */
  capabilities?: { add: readonly string[]; drop: readonly string[] };
  networks?: NetworkChange;
  /** The service's published ports, including the port numbers that the managers assigned. */
  published: readonly PortConfig[];
  /** Warnings for the user, to print once all flags are applied. */
  warnings: string[];
}

export function startDraft(
  spec: ServiceSpec,
  { env, cwd, readFile }: Surroundings,
  published: readonly PortConfig[] = [],
): Draft {
  return { spec, env, cwd, readFile, published, warnings: [] };
}

export const container = (draft: Draft): ContainerSpec => draft.spec.task_template.container_spec;

export function placement(draft: Draft): Placement {
  return (draft.spec.task_template.placement ??= make.makePlacement());
}

export function requirements(draft: Draft): ResourceRequirements {
  return (draft.spec.task_template.resources ??= make.makeRequirements());
}

export function resources(draft: Draft, which: 'limits' | 'reservations'): Resources {
  return (requirements(draft)[which] ??= make.makeResources());
}

export function restart(draft: Draft): RestartPolicy {
  return (draft.spec.task_template.restart_policy ??= make.makeRestartPolicy({ delay: DEFAULT_RESTART_DELAY_NANOS }));
}

/** A new configuration starts with Docker's defaults, because a parallelism of zero would mean all tasks at once. */
export function rollout(draft: Draft, which: 'update' | 'rollback'): UpdateConfig {
  return (draft.spec[`${which}_config`] ??= defaultRollout());
}

/** Also re-enables a health check that was disabled, since the caller is about to configure the check. */
export function health(draft: Draft): HealthConfig {
  const config = (container(draft).healthcheck ??= make.makeHealthConfig());
  if (config.test[0] === 'NONE') config.test = [];
  return config;
}

export function logDriver(draft: Draft): Driver {
  return (draft.spec.task_template.log_driver ??= make.makeDriver());
}

export function dns(draft: Draft): DnsConfig {
  return (container(draft).dns_config ??= make.makeDnsConfig());
}

export function networks(draft: Draft): NetworkChange {
  return (draft.networks ??= { add: [], remove: [] });
}

export function endpoint(draft: Draft) {
  return (draft.spec.endpoint_spec ??= make.makeEndpointSpec());
}

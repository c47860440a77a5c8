/**
 * The specification that the flags of `service create` and `service update` change, and functions that return its
 * parts.
 */
import type { ContainerSpec, DnsConfig, HealthConfig, Placement, Resources, Route } from '../../proto/types.js';
import type { Driver, NetworkAttachmentConfig, PortConfig } from '../../proto/types.js';
import type { ResourceRequirements, RestartPolicy, ServiceSpec, UpdateConfig } from '../../proto/types.js';
import * as make from '../../proto/blank.js';
import { DEFAULT_RESTART_DELAY_NANOS, defaultRollout } from '../../model/service/defaults.js';

/** What flags may read of the caller's environment. */
export interface Surroundings {
  env: Readonly<Record<string, string | undefined>>;
  cwd: string;
  /** Throws FILE_UNREADABLE. */
  readFile: (path: string) => string;
}

/**
 * The changes of --network and similar flags, with the names that the user gave. commands/service/resolve-networks.ts
 * looks up the ids.
 */
export interface NetworkChange {
  add: NetworkAttachmentConfig[];
  /** Names or ids. */
  remove: string[];
}

export interface Draft extends Surroundings {
  /** The routes that are served in place of those in `spec`, until its release runs. */
  formerRoutes?: readonly Route[];
  spec: ServiceSpec;
  /** The values of --cap-add and --cap-drop, which capabilities.ts applies together. */
  capabilities?: { add: readonly string[]; drop: readonly string[] };
  networks?: NetworkChange;
  /** The published ports of the service, with the numbers that the managers chose. */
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

/** Settings that no flag names get Docker's defaults. Zero would mean all tasks at once. */
export function rollout(draft: Draft, which: 'update' | 'rollback'): UpdateConfig {
  return (draft.spec[`${which}_config`] ??= defaultRollout());
}

/** Any setting of a health check that was turned off turns it on again. */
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

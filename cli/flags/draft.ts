/**
 * The draft is the service specification that the flags of `service create` and `service update` modify. The `ensure…`
 * functions return a part of the draft, and first create that part if it is missing.
 */
import type { ContainerSpec, DnsConfig, HealthConfig, Placement, Resources, Route } from '../../proto/types.js';
import type { Driver, NetworkAttachmentConfig, PortConfig } from '../../proto/types.js';
import type { ResourceRequirements, RestartPolicy, ServiceSpec, UpdateConfig } from '../../proto/types.js';
import * as make from '../../proto/blank.js';
import { DEFAULT_RESTART_DELAY_NANOS, createDefaultUpdateConfig } from '../../model/service/defaults.js';
import type { Warning } from '../../model/warnings/warning.js';

/** The parts of the user's environment that flags may read. */
export interface FlagEnvironment {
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

export interface ServiceDraft extends FlagEnvironment {
  /**
   * While a deploy moves the reverse proxy's routes between services: the routes that are still served instead of those
   * in `spec`, until the new version is running.
   */
  formerRoutes?: readonly Route[];
  spec: ServiceSpec;
  /** The values of --cap-add and --cap-drop, which capabilities.ts applies together. */
  capabilities?: { add: readonly string[]; drop: readonly string[] };
  networks?: NetworkChange;
  /** The service's published ports, including the port numbers that the managers assigned. */
  published: readonly PortConfig[];
  /** Warnings for the user, to print once all flags are applied. */
  warnings: Warning[];
}

export function createServiceDraft(
  spec: ServiceSpec,
  { env, cwd, readFile }: FlagEnvironment,
  published: readonly PortConfig[] = [],
): ServiceDraft {
  return { spec, env, cwd, readFile, published, warnings: [] };
}

export const getContainerSpec = (draft: ServiceDraft): ContainerSpec => draft.spec.task_template.container_spec;

export function ensurePlacement(draft: ServiceDraft): Placement {
  return (draft.spec.task_template.placement ??= make.makePlacement());
}

export function ensureRequirements(draft: ServiceDraft): ResourceRequirements {
  return (draft.spec.task_template.resources ??= make.makeRequirements());
}

export function ensureResources(draft: ServiceDraft, kind: 'limits' | 'reservations'): Resources {
  return (ensureRequirements(draft)[kind] ??= make.makeResources());
}

export function ensureRestartPolicy(draft: ServiceDraft): RestartPolicy {
  return (draft.spec.task_template.restart_policy ??= make.makeRestartPolicy({ delay: DEFAULT_RESTART_DELAY_NANOS }));
}

/** A new configuration starts with Docker's defaults, because a parallelism of zero would mean all tasks at once. */
export function ensureRolloutConfig(draft: ServiceDraft, kind: 'update' | 'rollback'): UpdateConfig {
  return (draft.spec[`${kind}_config`] ??= createDefaultUpdateConfig());
}

/** Also re-enables a health check that was disabled, since the caller is about to configure the check. */
export function ensureHealthCheck(draft: ServiceDraft): HealthConfig {
  const config = (getContainerSpec(draft).healthcheck ??= make.makeHealthConfig());
  if (config.test[0] === 'NONE') config.test = [];
  return config;
}

export function ensureLogDriver(draft: ServiceDraft): Driver {
  return (draft.spec.task_template.log_driver ??= make.makeDriver());
}

export function ensureDnsConfig(draft: ServiceDraft): DnsConfig {
  return (getContainerSpec(draft).dns_config ??= make.makeDnsConfig());
}

export function ensureNetworkChange(draft: ServiceDraft): NetworkChange {
  return (draft.networks ??= { add: [], remove: [] });
}

export function ensureEndpointSpec(draft: ServiceDraft) {
  return (draft.spec.endpoint_spec ??= make.makeEndpointSpec());
}

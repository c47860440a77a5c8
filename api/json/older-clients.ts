/**
 * Keeps the stored values of service options that are newer than a client's API version. When an old client updates a
 * service, it sends the specification back without these options, because it does not know them. Docker would then
 * clear the options. swarm-ts keeps them.
 */
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import type { ResourceRequirementsInput } from '../../proto/gen/swarm/v1/ResourceRequirements.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { ResourceRequirements, ServiceSpec } from '../../proto/types.js';

/** The minor version of the Docker API (37 for 1.37) that introduced each option. */
const CONTAINER_SINCE = {
  init: 37,
  sysctls: 40,
  capability_add: 41,
  capability_drop: 41,
  ulimits: 41,
  oom_score_adj: 46,
} as const satisfies Partial<Record<keyof ContainerSpecInput, number>>;
const MAX_REPLICAS_SINCE = 40;
const PIDS_SINCE = 41;
const SWAP_SINCE = 52;

/**
 * Returns the requested specification, plus the stored values of the options that are newer than the client's
 * `apiVersion`.
 */
export function withNewerFields(
  requested: ServiceSpecInput,
  stored: ServiceSpec,
  apiVersion: number,
): ServiceSpecInput {
  const { container_spec: container, placement, resources, ...template } = requested.task_template ?? {};
  const {
    container_spec: storedContainer,
    placement: storedPlacement,
    resources: storedResources,
  } = stored.task_template;
  const names = Object.keys(CONTAINER_SINCE) as (keyof typeof CONTAINER_SINCE)[];
  const unknownToClient = names.filter((name) => apiVersion < CONTAINER_SINCE[name] && container?.[name] === undefined);
  const max_replicas = apiVersion < MAX_REPLICAS_SINCE ? (storedPlacement?.max_replicas ?? 0) : 0;
  return {
    ...requested,
    task_template: {
      ...template,
      container_spec: {
        ...container,
        ...Object.fromEntries(unknownToClient.map((name) => [name, storedContainer[name]])),
      },
      placement: max_replicas > 0 ? { max_replicas, ...placement } : (placement ?? null),
      resources: withNewerLimits(resources ?? null, storedResources, apiVersion),
    },
  };
}

function withNewerLimits(
  requested: ResourceRequirementsInput | null,
  stored: ResourceRequirements | null,
  apiVersion: number,
): ResourceRequirementsInput | null {
  if (!stored || apiVersion >= SWAP_SINCE) return requested;
  const { limits, swap_bytes, memory_swappiness } = stored;
  const pids = apiVersion < PIDS_SINCE ? (limits?.pids ?? 0) : 0;
  const preservedLimits = {
    ...(pids > 0 && { limits: { pids, ...requested?.limits } }),
    // Swap can only be set together with a memory limit.
    ...(swap_bytes !== undefined && requested?.limits?.memory_bytes && { swap_bytes }),
    ...(memory_swappiness !== undefined && { memory_swappiness }),
  };
  return Object.keys(preservedLimits).length > 0 ? { ...requested, ...preservedLimits } : requested;
}

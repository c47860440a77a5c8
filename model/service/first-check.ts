/** How long a new task waits for its first health check. Pure. */
import type { Nanos } from '../../lib/clock.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { TaskSpec, UpdateConfig } from '../../proto/types.js';
import { hasCustomMonitor, getHealthCheckTiming } from './monitor.js';
import { hasTraefikLabels } from './traefik.js';

/** The timing of the image's own HEALTHCHECK. An interval of 0 means that it has none. */
export type ImageCheck = Pick<ImageVolumes, 'check_interval' | 'check_start_period'>;

/**
 * Whether a node may run a new task's health check itself, earlier than the engine would (a "quick check"). Not if the
 * user has set a monitor period in `config`, the update or rollback config.
 */
export function allowsQuickChecks({ container_spec: { labels } }: TaskSpec, config: UpdateConfig | null): boolean {
  // A service with Traefik labels must wait for the engine's check, because Traefik sends no requests to a container
  // whose health is still `starting`.
  return !hasCustomMonitor(config) && !hasTraefikLabels(labels);
}

/**
 * Returns the health check's interval, if the engine waits that long before its first check. Returns undefined if there
 * is no check, or if it has a start period, in which checks come sooner. As in the engine, the image supplies the
 * settings that the service leaves unset.
 */
export function findFirstCheckDelay(task: TaskSpec, image: ImageCheck | undefined): Nanos | undefined {
  const { test = [], interval = 0, start_period = 0 } = task.container_spec.healthcheck ?? {};
  if (test[0] === 'NONE' || start_period || image?.check_start_period) return undefined;
  if (image?.check_interval) return interval || image.check_interval;
  return test.length > 0 ? getHealthCheckTiming(task)?.interval : undefined;
}

/** Names the health checks for which the updates of a plan would wait long. */
import type { Nanos } from '../../lib/clock.js';
import { SwarmError } from '../../lib/errors.js';
import { formatFamiliarImage } from '../../lib/human.js';
import { formatDuration } from '../../lib/units.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { allowsQuickChecks, findFirstCheckDelay, type ImageCheck } from '../../model/service/first-check.js';
import type { ChangeForecast } from '../../model/service/forecast.js';
import { isJob } from '../../model/service/mode.js';
import type { ServiceSpec, Task } from '../../proto/types.js';

/** A shorter interval costs no more than the other waits of an update. */
const SLOW_ABOVE: Nanos = 10e9;

type ImageAccess = ClusterAccess<'findImageVolumes'>;

/** `specs`: those that the plan changes. Returns one line for each such service. */
export async function describeSlowChecks(
  access: ImageAccess,
  specs: readonly ServiceSpec[],
  forecast: ChangeForecast,
): Promise<string[]> {
  const updates = specs.flatMap((spec) => {
    const old = forecast.restarted.find((task) => task.service_name === spec.name && task.status.state === 'running');
    return old && waitsForEngine(spec, forecast) ? [{ spec, images: listImages(spec, old) }] : [];
  });
  const checks = await findImageChecks(access, [...new Set(updates.flatMap(({ images }) => images))]);
  return updates.flatMap(({ spec, images }) => {
    const delay = findFirstCheckDelay(spec.task_template, images.flatMap((image) => checks.get(image) ?? [])[0]);
    if (delay === undefined || delay <= SLOW_ABOVE) return [];
    const time = formatDuration(delay);
    return `the update of ${spec.name} waits ${time} for a new task's first health check. To avoid that, ${describeRemedy(spec, time)}`;
  });
}

/**
 * Once a file has a `healthcheck`, updates watch new tasks for several of its intervals. For a check that only the image
 * has, a start period alone would therefore cost more time than it saves.
 */
function describeRemedy({ task_template }: ServiceSpec, interval: string): string {
  if (!task_template.container_spec.healthcheck?.test.length) return 'give it a healthcheck with "interval: 5s"';
  return `add "start_period: ${interval}" and "start_interval: 1s" to its healthcheck, or replace the check by x-ready`;
}

/** If no old task serves meanwhile, the new ones serve after a quick check (manager/services/orchestrator). */
function waitsForEngine(spec: ServiceSpec, { downtimes }: ChangeForecast): boolean {
  if (isJob(spec)) return false;
  const stopsAllFirst = downtimes.some(({ service }) => service === spec.name);
  return !stopsAllFirst || !allowsQuickChecks(spec.task_template, spec.update_config);
}

/** Usually no node has the new image yet. The present tag of the same repository then stands in for it. */
function listImages({ task_template }: ServiceSpec, old: Task): string[] {
  const [wanted, present] = [task_template.container_spec.image, old.spec.container_spec.image];
  return stripVersion(wanted) === stripVersion(present) ? [wanted, present] : [wanted];
}

const stripVersion = (image: string): string => formatFamiliarImage(image).replace(/@.*|:[^/]*$/, '');

async function findImageChecks({ cluster, call }: ImageAccess, images: string[]): Promise<Map<string, ImageCheck>> {
  try {
    const found = images.length > 0 ? (await cluster.findImageVolumes({ images }, call)).images : [];
    return new Map(found.map((one) => [one.image, one]));
  } catch (error) {
    if (error instanceof SwarmError) return new Map(); // such as from an older manager
    throw error;
  }
}

/**
 * Finds the health checks with a long interval that would slow down the service updates of a deploy, and suggests
 * remedies.
 */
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
const SLOW_INTERVAL_THRESHOLD: Nanos = 10e9;

type ImageAccess = ClusterAccess<'findImageVolumes'>;

/** `specs` are the specs that the deploy changes. Returns one line for each service with a slow health check. */
export async function describeSlowChecks(
  access: ImageAccess,
  specs: readonly ServiceSpec[],
  forecast: ChangeForecast,
): Promise<string[]> {
  const updates = specs.flatMap((spec) => {
    const oldTask = forecast.restarted.find(
      (task) => task.service_name === spec.name && task.status.state === 'running',
    );
    return oldTask && waitsForEngineCheck(spec, forecast) ? [{ spec, images: listCandidateImages(spec, oldTask) }] : [];
  });
  const checks = await findImageChecks(access, [...new Set(updates.flatMap(({ images }) => images))]);
  return updates.flatMap(({ spec, images }) => {
    const delay = findFirstCheckDelay(spec.task_template, images.flatMap((image) => checks.get(image) ?? [])[0]);
    if (delay === undefined || delay <= SLOW_INTERVAL_THRESHOLD) return [];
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

/**
 * Whether new tasks wait for the engine's first check. If no old task serves meanwhile, they serve after an earlier
 * check by the agent (a "quick check").
 */
function waitsForEngineCheck(spec: ServiceSpec, { downtimes }: ChangeForecast): boolean {
  if (isJob(spec)) return false;
  const stopsAllFirst = downtimes.some(({ service }) => service === spec.name);
  return !stopsAllFirst || !allowsQuickChecks(spec.task_template, spec.update_config);
}

/** Usually no node has the new image yet. The running tag of the same repository is then inspected instead. */
function listCandidateImages({ task_template }: ServiceSpec, oldTask: Task): string[] {
  const [newImage, oldImage] = [task_template.container_spec.image, oldTask.spec.container_spec.image];
  return stripVersion(newImage) === stripVersion(oldImage) ? [newImage, oldImage] : [newImage];
}

const stripVersion = (image: string): string => formatFamiliarImage(image).replace(/@.*|:[^/]*$/, '');

async function findImageChecks({ cluster, call }: ImageAccess, images: string[]): Promise<Map<string, ImageCheck>> {
  try {
    const found = images.length > 0 ? (await cluster.findImageVolumes({ images }, call)).images : [];
    return new Map(found.map((entry) => [entry.image, entry]));
  } catch (error) {
    if (error instanceof SwarmError) return new Map(); // such as from an older manager
    throw error;
  }
}

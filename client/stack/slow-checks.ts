/**
 * Finds the health checks with a long interval that would slow down the service updates of a deploy, and suggests
 * remedies.
 */
import type { Nanos } from '../../lib/clock.js';
import { formatFamiliarImage } from '../../lib/human.js';
import { formatDuration } from '../../lib/units.js';
import type { ClusterAccess } from '../../model/cluster-access.js';
import { fetchImageSummaries, type ImageSummaries } from '../../model/image/config.js';
import { isSameTaskTemplate } from '../../model/revision/version.js';
import { allowsQuickChecks, findFirstCheckDelay } from '../../model/service/first-check.js';
import type { ChangeForecast } from '../../model/service/forecast.js';
import { isJob } from '../../model/service/mode.js';
import type { ProposedChanges } from '../../model/warnings/proposal.js';
import type { ServiceSpec, Task } from '../../proto/types.js';

/** Shorter intervals are not reported: they delay an update no more than its other waits do. */
const SLOW_INTERVAL_THRESHOLD: Nanos = 10e9;

/** Returns the old and new images of the services whose tasks change. */
export function fetchImageChecks(
  access: ClusterAccess<'findImageVolumes'>,
  services: ProposedChanges['services'],
): Promise<ImageSummaries> {
  const updated = services.flatMap(({ spec, before }) =>
    before && !isSameTaskTemplate(spec.task_template, before.task_template) ? [spec, before] : [],
  );
  return fetchImageSummaries(access, {
    images: updated.map(({ task_template }) => task_template.container_spec.image),
  });
}

/**
 * Returns one line for each service with a slow health check. `specs` are the specs that the deploy changes, and
 * `forecast` is the managers' prediction of the tasks that it restarts and the downtimes that it causes.
 */
export function describeSlowChecks(
  checks: ImageSummaries,
  specs: readonly ServiceSpec[],
  forecast: ChangeForecast,
): string[] {
  const updates = specs.flatMap((spec) => {
    const oldTask = forecast.restarted.find(
      (task) => task.service_name === spec.name && task.status.state === 'running',
    );
    return oldTask && waitsForEngineCheck(spec, forecast) ? [{ spec, images: listCandidateImages(spec, oldTask) }] : [];
  });
  return updates.flatMap(({ spec, images }) => {
    const delay = findFirstCheckDelay(spec.task_template, images.flatMap((image) => checks.get(image) ?? [])[0]);
    if (delay === undefined || delay <= SLOW_INTERVAL_THRESHOLD) return [];
    const time = formatDuration(delay);
    return `the update of ${spec.name} waits ${time} for a new task's first health check. To avoid that, ${describeRemedy(spec, time)}`;
  });
}

/**
 * Returns the advice for one service. If only the image defines the check, the advice is a short interval, not a start
 * period. A start period would need a `healthcheck` in the stack file. Updates then monitor new tasks for several of
 * that check's intervals, which would cost more time than the start period saves. `x-ready` is the stack file's key for
 * a readiness check.
 */
function describeRemedy({ task_template }: ServiceSpec, interval: string): string {
  if (!task_template.container_spec.healthcheck?.test.length) return 'give it a healthcheck with "interval: 5s"';
  return `add "start_period: ${interval}" and "start_interval: 1s" to its healthcheck, or replace the check by x-ready`;
}

/**
 * Whether new tasks serve only after the engine's first health check. The exception is an update that stops all old
 * tasks first: the agent may then run the check itself, ahead of its interval (a "quick check").
 */
function waitsForEngineCheck(spec: ServiceSpec, { downtimes }: ChangeForecast): boolean {
  if (isJob(spec)) return false;
  const stopsAllFirst = downtimes.some(({ service }) => service === spec.name);
  return !stopsAllFirst || !allowsQuickChecks(spec.task_template, spec.update_config);
}

/**
 * Returns the images in which to look for a health check. Usually no node has the new image yet, so the running image
 * follows as a fallback, if it is from the same repository.
 */
function listCandidateImages({ task_template }: ServiceSpec, oldTask: Task): string[] {
  const [newImage, oldImage] = [task_template.container_spec.image, oldTask.spec.container_spec.image];
  return stripVersion(newImage) === stripVersion(oldImage) ? [newImage, oldImage] : [newImage];
}

const stripVersion = (image: string): string => formatFamiliarImage(image).replace(/@.*|:[^/]*$/, '');

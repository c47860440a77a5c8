/** Recognizes the patch releases of known databases, which keep the format of their data. Pure. */
import type { ServiceSpec } from '../../proto/types.js';
import { recognizeContainerServer } from '../directories/servers.js';
import { parseTagVersion } from '../image/tag-version.js';
import { getServiceImage, readConvertsData } from './definition.js';

/**
 * Whether `spec` has a database's image of the same series as `formerImage`. So has a tag such as "16" that has moved.
 * Another variant, such as "-alpine", may sort its indexes differently.
 */
export function isPatchRelease(spec: ServiceSpec, formerImage: string): boolean {
  const server = recognizeContainerServer(spec.task_template.container_spec);
  const [former, next] = [parseTagVersion(formerImage), parseTagVersion(getServiceImage(spec))];
  if (!server || server.isGuess || !former || !next || readConvertsData(spec) === true) return false;
  if (former.repository !== next.repository || former.variant !== next.variant) return false;
  const length = (next.numbers[0] ?? 0) >= (server.kind.singleNumberSeriesSince ?? Infinity) ? 1 : 2;
  return former.numbers.slice(0, length).join() === next.numbers.slice(0, length).join();
}

/** The failures of an image pull that have a known remedy. */
import { isDiskFull } from '../../lib/disk.js';
import type { SwarmError } from '../../lib/errors.js';
import { isLoginRequired } from '../../lib/registry-refusal.js';
import type { Task } from '../../proto/types.js';
import { getTaskReason } from '../reasons.js';
import { DOCKER_HUB_CONFIG_KEY, parseImageRegistry } from './reference.js';
import { hasLoginSecret } from './registry-login.js';

export type PullFailure = 'login_refused' | 'no_room_for_image';

/**
 * `login`: the registry credentials that were used. Without credentials, a refusal more often means a misspelled image
 * name.
 */
export function classifyPullFailure(error: SwarmError, login: string): PullFailure | undefined {
  if (error.code !== 'IMAGE_NOT_FOUND') return undefined;
  if (isDiskFull(error)) return 'no_room_for_image';
  return hasLoginSecret(login) && isLoginRequired(error.message) ? 'login_refused' : undefined;
}

export function formatLoginSteps(image: string, service: string): string {
  const loginCommand =
    parseImageRegistry(image) === DOCKER_HUB_CONFIG_KEY ? 'docker login' : `docker login ${parseImageRegistry(image)}`;
  return `"${loginCommand}", and then "swarm service update --with-registry-auth ${service}"`;
}

/** Returns undefined unless the task was rejected for a `PullFailure`. */
export function adviseOnPullFailure({ status, spec, service_name }: Task): string | undefined {
  const reason = getTaskReason(status);
  if (reason === 'login_refused')
    return `The stored login may have expired: use ${formatLoginSteps(spec.container_spec.image, service_name)}`;
  if (reason !== 'no_room_for_image') return undefined;
  return 'That node needs a larger disk or more room: use "swarm image prune --all"';
}

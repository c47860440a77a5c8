/** The failures of an image pull that have a known remedy. */
import { isDiskFull } from '../../lib/disk.js';
import type { SwarmError } from '../../lib/errors.js';
import { wantsLogin } from '../../lib/registry-refusal.js';
import type { Task } from '../../proto/types.js';
import { taskReason } from '../reasons.js';
import { HUB, registryOf } from './reference.js';
import { hasSecret } from './registry-login.js';

export type PullFailure = 'login_refused' | 'no_room_for_image';

/**
 * `login`: the registry credentials that were used. Without credentials, a refusal more often means a misspelled image
 * name.
 */
export function pullFailureIn(error: SwarmError, login: string): PullFailure | undefined {
  if (error.code !== 'IMAGE_NOT_FOUND') return undefined;
  if (isDiskFull(error)) return 'no_room_for_image';
  return hasSecret(login) && wantsLogin(error.message) ? 'login_refused' : undefined;
}

export function loginSteps(image: string, service: string): string {
  const logIn = registryOf(image) === HUB ? 'docker login' : `docker login ${registryOf(image)}`;
  return `"${logIn}", and then "swarm service update --with-registry-auth ${service}"`;
}

/** Returns undefined unless the task was rejected for a `PullFailure`. */
export function pullRemedy({ status, spec, service_name }: Task): string | undefined {
  const reason = taskReason(status);
  if (reason === 'login_refused')
    return `The stored login may have expired: use ${loginSteps(spec.container_spec.image, service_name)}`;
  if (reason !== 'no_room_for_image') return undefined;
  return 'That node needs a larger disk or more room: use "swarm image prune --all"';
}

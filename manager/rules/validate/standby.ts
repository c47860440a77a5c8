/** Validates services whose volume has `x-standby`, which keeps a synchronous replica of a database on another node. */
import { findStandbyObstacle } from '../../../model/volume/policy-requirements.js';
import { shouldHaveStandby } from '../../../model/volume/standby.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getEffectiveRole } from '../objects/role.js';
import { specError } from './errors.js';

/** With fewer managers, losing one host may also lose the quorum, so that no failover could be recorded. */
const MANAGERS_MIN = 3;

export const requestsStandby = ({ volumes }: ServiceSpec): boolean => volumes.some(({ standby }) => standby);

/** Throws if the service cannot have a standby for a volume that asks for one. */
export function checkStandby(spec: ServiceSpec): void {
  for (const policy of spec.volumes) {
    const reason = findStandbyObstacle(spec, policy);
    if (reason !== undefined) throw specError(`volume ${policy.source} cannot have x-standby: ${reason}`);
  }
}

/**
 * Called before the cluster's setting `exec`, which allows commands in containers, is turned off. Throws if a volume
 * has a standby, because the managers configure its primary by running commands in the container. Without those
 * commands, a primary would wait forever for a lost standby.
 */
export function checkExecForStandby(view: StoreView): void {
  const volume = [...view.volumes.values()].find(
    (each) => shouldHaveStandby(each) || (each.in_use && each.standby?.service),
  );
  if (volume) throw specError(`exec must stay on for the standby of volume ${volume.name}. Remove its x-standby first`);
}

/**
 * Checks that the cluster can run a standby, but only when a user adds `x-standby`. Later deploys, automatic rollbacks
 * and restores must also work in a swarm that has lost managers.
 */
export function checkClusterForStandby(view: StoreView, spec: ServiceSpec, before?: ServiceSpec): void {
  if (!requestsStandby(spec) || (before && requestsStandby(before))) return;
  if (view.cluster()?.spec.exec_off)
    throw specError('x-standby runs commands in the database\'s container. Allow that with "swarm update --exec=on"');
  const managers = [...view.nodes.values()].filter((node) => getEffectiveRole(node) === 'manager').length;
  if (managers < MANAGERS_MIN)
    throw specError(
      `x-standby needs ${MANAGERS_MIN} managers to fail over after the loss of any host, but the swarm has ${managers}. ` +
        'Add more with "swarm node promote NODE"',
    );
}

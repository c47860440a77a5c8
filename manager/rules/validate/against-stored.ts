/**
 * The checks of a service's specification that need the cluster store, such as whether its secrets and networks exist,
 * and whether its ports are free.
 */
import { swarmError } from '../../../lib/errors.js';
import { wantsRehearsals } from '../../../model/app-upgrade/rehearsal.js';
import { resolveStackBackup } from '../../../model/stack/backup.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import { findRouteConflict } from '../../store/routes.js';
import type { StoreView } from '../../store/types.js';
import { checkNetworksExist, withNetworkIds } from './attachments.js';
import { checkDependencyCycle } from './dependencies.js';
import { checkPod } from './pods.js';
import { checkPorts } from './ports.js';
import { checkReferencesExist } from './references.js';
import { withRouteSecretIds } from './routes.js';
import { checkVariables } from './variables.js';
import { checkBackupTargets } from './volumes.js';
import { formatSetting } from '../../../model/service/label-settings.js';

/**
 * Resolves the networks and route secrets that the specification refers to by name to the ids of the stored objects.
 */
export const withStoredIds = (view: StoreView, spec: ServiceSpec): ServiceSpec =>
  withRouteSecretIds(view, withNetworkIds(view, spec));

/**
 * Throws unless the service's specification is compatible with the stored objects. Variables are values that the
 * cluster stores for a stack. A pod is a group of services whose tasks share a network namespace.
 */
export function checkAgainstStored(view: StoreView, service: Pick<Service, 'id' | 'spec'>): void {
  const { spec } = service;
  checkReferencesExist(view, service);
  checkVariables(view, spec);
  checkNetworksExist(view, spec);
  checkBackupTargets(view, spec);
  checkRehearsals(view, spec);
  checkPorts(view, service);
  checkPod(view, service);
  const conflict = findRouteConflict(service, view.services.get(service.id), view.services);
  if (conflict) throw conflict;
  checkDependencyCycle(spec, (name) => view.services.byName(name)?.spec);
}

function checkRehearsals(view: StoreView, spec: Service['spec']): void {
  if (!wantsRehearsals(spec) || resolveStackBackup(spec, view.cluster())) return;
  const why = `${spec.name} has ${formatSetting('x-rehearse', 'true')}, which needs a stack whose backups are on`;
  throw swarmError('REHEARSAL_IMPOSSIBLE', { why });
}

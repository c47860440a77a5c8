/**
 * Decides whether a service stays confined when an administrator or the leader changes it. A service is "confined" if a
 * user with the limited role `deploy` has deployed it: nodes then enforce that role's restrictions on its tasks. After
 * an administrator's change, the service still runs that user's program with that user's mounts. So the restrictions
 * stay, and only what the change adds is exempt from them.
 */
import type { Confinement, Service, ServiceRevision, ServiceSpec } from '../../proto/types.js';
import { isSameVersion } from '../revision/version.js';
import { getRouteKey } from '../route/hosts.js';
import { listServiceViolations } from './confinement.js';
import { listVolumeSources } from './volume-owners.js';

/**
 * Returns the confinement after the change, or null if the service is not confined. A rollback to a confined version
 * keeps the service confined. Any other change that takes more from the host than is shared ends the confinement.
 * Otherwise the volumes and routes that the change adds are recorded as allowed. `rollbackRevisions`: the service's
 * stored versions if the change is a rollback, and otherwise empty.
 */
export function computeNextConfinement(
  stored: Service | undefined,
  next: ServiceSpec,
  rollbackRevisions: readonly ServiceRevision[],
): Confinement | null {
  if (!stored) return null;
  const { spec, confinement } = stored;
  const restoredConfinement = rollbackRevisions.findLast((revision) => isSameVersion(revision.spec, next))?.confinement;
  if (restoredConfinement) {
    const shares = [...new Set([...(confinement?.shares ?? []), ...restoredConfinement.shares])];
    return allowAddedRoutes({ ...(confinement ?? restoredConfinement), shares }, spec, next);
  }
  if (!confinement) return null;
  const listViolations = (version: ServiceSpec): string[] =>
    listServiceViolations(version, confinement.shares).map(({ share, text }) => share ?? text);
  if (listAdded(listViolations(spec), listViolations(next)).length > 0) return null;
  const addedSources = listAdded(listVolumeSources(spec), listVolumeSources(next));
  const withAddedSources = (sources: readonly string[]): string[] => [...new Set([...sources, ...addedSources])];
  const inherited_volumes = withAddedSources(confinement.inherited_volumes);
  return allowAddedRoutes(
    { ...confinement, volumes: withAddedSources(confinement.volumes), inherited_volumes },
    spec,
    next,
  );
}

/**
 * Allows the routes that the change adds, even if a removed stack has reserved them. Such reservations do not apply to
 * an administrator, or to the leader when it rolls back a failed update.
 */
export function allowAddedRoutes(
  confinement: Confinement,
  before: ServiceSpec | undefined,
  next: ServiceSpec,
): Confinement {
  const addedRoutes = listAdded(before?.routes.map(getRouteKey) ?? [], next.routes.map(getRouteKey));
  return { ...confinement, routes: [...new Set([...confinement.routes, ...addedRoutes])] };
}

const listAdded = (before: readonly string[], after: readonly string[]): string[] =>
  after.filter((item) => !before.includes(item));

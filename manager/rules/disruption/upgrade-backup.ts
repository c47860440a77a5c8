import type { AffectedSite } from '../../../proto/gen/swarm/v1/AffectedSite.js';
import type { ServiceDowntime } from '../../../proto/gen/swarm/v1/ServiceDowntime.js';

/**
 * Returns what the backup before an upgrade adds to the downtime of the update itself. Each new image has such a backup,
 * so the advice on other methods is left to the deploy that sets the backups up.
 */
export function selectFurtherDowntimes(
  ofBackup: readonly ServiceDowntime[],
  ofChange: readonly ServiceDowntime[],
): ServiceDowntime[] {
  const ofUpdate = ofChange.filter(({ action, is_deferred }) => action !== 'backup' && !is_deferred);
  const isNamed = ({ service, route, hold }: AffectedSite): boolean =>
    ofUpdate.some(({ sites }) =>
      sites.some((site) => site.service === service && site.route === route && site.hold <= hold),
    );
  return ofBackup
    .filter(({ service, sites }) =>
      sites.length > 0 ? !sites.every(isNamed) : !ofUpdate.some((downtime) => downtime.service === service),
    )
    .map((downtime) => ({ ...downtime, remedy: '', is_guessed_store: false }));
}

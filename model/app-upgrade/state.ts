/** Reads how far the app upgrade of a service or a deploy has come. */
import type { AppUpgrade, AppUpgradeGate, Service, ServiceRevision, StackRevision } from '../../proto/types.js';
import { keepsStableVersion } from '../service/canary.js';
import { getServiceImage, includesImage, isSameImage } from './definition.js';

type UpgradedService = Pick<Service, 'spec' | 'app_upgrade'>;

export const createUpgradeGate = (rehearses: boolean): AppUpgradeGate => ({
  phase: 'backing_up',
  backup_id: '',
  rehearses,
  rehearsal_id: '',
  rehearsal_result: '',
  expected_downtime: 0,
  replaced_variables: [],
});

const isGateClosed = (gate: AppUpgradeGate | null | undefined): boolean => Boolean(gate) && gate?.phase !== 'passed';

/** Whether the service has the specification of an upgrade that may not start yet. */
export const isServiceHeldAtGate = ({ app_upgrade }: UpgradedService): boolean => isGateClosed(app_upgrade?.gate);

/** Whether the deploy has changed nothing, because it waits for its gate or has ended there. */
export const isRevisionHeldAtGate = ({ upgrade_gate }: StackRevision): boolean => isGateClosed(upgrade_gate);

/** Returns the last revision that has got past its gate, or had none. */
export const findLastAdmittedRevision = (history: readonly StackRevision[]): StackRevision | undefined =>
  history.findLast((revision) => !isRevisionHeldAtGate(revision));

/** Whether any version of the service has run well after the upgrade began, be it an older one after a rollback. */
export const hasRunWellSince = (history: readonly ServiceRevision[], { former_revision }: AppUpgrade): boolean =>
  history.some(({ number, outcome }) => number > former_revision && outcome === 'well');

/** Whether a rollback of the service would start another image on data that its upgrade may have converted. */
export function wouldRollBackUpgrade(
  service: UpgradedService & Pick<Service, 'previous_spec' | 'update_status'>,
): boolean {
  const { spec, previous_spec: previous } = service;
  const upgrade = findCurrentAppUpgrade(service);
  if (!previous || !upgrade?.has_started || keepsStableVersion(service)) return false;
  return !includesImage([getServiceImage(spec), ...upgrade.concurrent_images], getServiceImage(previous));
}

/** Returns the upgrade that has brought the service's present image. */
export const findCurrentAppUpgrade = ({ spec, app_upgrade: upgrade }: UpgradedService): AppUpgrade | undefined =>
  upgrade && isSameImage(upgrade.image, getServiceImage(spec)) ? upgrade : undefined;

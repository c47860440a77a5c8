/** Reads how far the app upgrade of a service or a deploy has come. */
import type { AppUpgrade, AppUpgradeGate, Service, ServiceRevision, StackRevision } from '../../proto/types.js';
import { keepsStableVersion } from '../service/canary.js';
import { getServiceImage, isSameImage } from './definition.js';
import { hasStore, NO_RECORDS } from './stores.js';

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

/** Whether `x-auto-update` has brought the upgrade. */
export const isAutoUpdated = (history: readonly ServiceRevision[], { former_revision, image }: AppUpgrade): boolean =>
  history.find(({ number, spec }) => number > former_revision && isSameImage(getServiceImage(spec), image))?.cause ===
  'auto_updated';

/** Whether a rollback of the service would start another image on a store that its specification names. */
export function wouldRollBackUpgrade(
  service: UpgradedService & Pick<Service, 'previous_spec' | 'update_status'>,
): boolean {
  const { spec, previous_spec: previous } = service;
  const upgrade = findCurrentAppUpgrade(service);
  if (!previous || !upgrade?.has_started || keepsStableVersion(service)) return false;
  return !isSameImage(getServiceImage(spec), getServiceImage(previous)) && hasStore(NO_RECORDS, spec);
}

/** Returns the upgrade that has brought the service's present image. */
export const findCurrentAppUpgrade = ({ spec, app_upgrade: upgrade }: UpgradedService): AppUpgrade | undefined =>
  upgrade && isSameImage(upgrade.image, getServiceImage(spec)) ? upgrade : undefined;

/** Decides whether the leader may roll back by itself, where no user can accept a loss of data. Pure. */
import { swarmError } from '../../../lib/errors.js';
import { isSameLocation } from '../../../model/directories/write-records.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { explainEmptyDataRefusals } from './empty-data.js';
import type { ProposedServices } from './former-name.js';
import { listOwnWrites } from './node-writes.js';
import { explainRefusals, keepsNewestData, listSpecMounts } from './older-data.js';

export const mayRollBackTo = (view: StoreView, stored: Service, spec: ServiceSpec): boolean =>
  keepsNewestData(view, stored, spec) && explainDataLeftByRollback(view, { specs: [spec], remove_services: [] }) === '';

/** The exception for automatic rollbacks covers only the failed release, so other writes need a user's consent. */
const explainDataLeftByRollback = (view: StoreView, proposed: ProposedServices): string =>
  explainEmptyDataRefusals(
    view,
    proposed,
    proposed.specs.some((spec) => skipsServedRelease(view, spec)) ? 'user' : 'rollback',
  );

/** Whether a release between `target` and the failed one was ready, and has written where `target` does not. */
function skipsServedRelease(view: StoreView, target: ServiceSpec): boolean {
  const stored = view.services.byName(target.name);
  if (!stored) return false;
  const records = listOwnWrites(view, stored.spec, '').filter(({ epoch }) => epoch > 0 && epoch < stored.data_epoch);
  const lastEpoch = Math.max(...records.map(({ epoch }) => epoch));
  return records.some((record) => {
    const isMountedBy = (spec: ServiceSpec): boolean =>
      listSpecMounts(spec).some((mount) => isSameLocation(mount, record));
    const hasData = record.epoch === lastEpoch && !record.isExpendable;
    return hasData && isMountedBy(stored.spec) && !isMountedBy(target);
  });
}

/** Throws ROLLBACK_NEEDS_CONSENT. */
export function checkStackRollback(
  moment: StoreMoment,
  proposed: ProposedServices,
  target: { stack: string; revision: number },
): void {
  const refusals = [
    { flag: '--accept-older-data', text: explainRefusals(moment, proposed, 'rollback') },
    { flag: '--accept-empty-data', text: explainDataLeftByRollback(moment.view, proposed) },
  ].filter(({ text }) => text !== '');
  if (refusals.length === 0) return;
  throw swarmError('ROLLBACK_NEEDS_CONSENT', {
    ...target,
    changes: refusals.map(({ text }) => text).join('. '),
    flags: refusals.map(({ flag }) => flag).join(' '),
  });
}

/** Decides whether the leader may roll back by itself, where no user can accept a loss of data. Pure. */
import { swarmError } from '../../../lib/errors.js';
import type { Service, ServiceSpec } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { explainEmptyDataRefusals } from './empty-data.js';
import type { ProposedServices } from './former-name.js';
import { explainRefusals, keepsNewestData } from './older-data.js';

export const mayRollBackTo = (view: StoreView, stored: Service, spec: ServiceSpec): boolean =>
  keepsNewestData(view, stored, spec) &&
  explainEmptyDataRefusals(view, { specs: [spec], remove_services: [] }, 'rollback') === '';

/** Throws ROLLBACK_NEEDS_CONSENT. */
export function checkStackRollback(
  moment: StoreMoment,
  proposed: ProposedServices,
  target: { stack: string; revision: number },
): void {
  const refusals = [
    { flag: '--accept-older-data', text: explainRefusals(moment, proposed, 'rollback') },
    { flag: '--accept-empty-data', text: explainEmptyDataRefusals(moment.view, proposed, 'rollback') },
  ].filter(({ text }) => text !== '');
  if (refusals.length === 0) return;
  throw swarmError('ROLLBACK_NEEDS_CONSENT', {
    ...target,
    changes: refusals.map(({ text }) => text).join('. '),
    flags: refusals.map(({ flag }) => flag).join(' '),
  });
}

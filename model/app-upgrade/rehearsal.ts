/** A rehearsal tries a change on an isolated copy of its stack, which is restored from a new backup set. */
import { nanosToMillis, type Nanos } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import type { AppUpgradeGate, ServiceSpec } from '../../proto/types.js';
import { REHEARSE_LABEL } from '../labels.js';

/** Whether each app upgrade of the service is rehearsed (`x-rehearse`). */
export const wantsRehearsals = ({ labels }: ServiceSpec): boolean =>
  labels[REHEARSE_LABEL]?.trim().toLowerCase() === 'true';

/** Whether the gate's backup is, or will be, the one that the rehearsal restores. */
export const awaitsRehearsal = ({ rehearses, rehearsal_result }: AppUpgradeGate): boolean =>
  rehearses && rehearsal_result === '';

export const describeExpectedDowntime = (downtime: Nanos): string =>
  downtime > 0 ? `Expect about ${formatWait(nanosToMillis(downtime))} of downtime` : 'Expect no downtime';

/** Returns what a closed gate waits for, such as "the backup before its upgrade". */
export function describeGateWait(gate: AppUpgradeGate): string {
  if (gate.phase === 'rehearsing') return 'its rehearsal on a copy of the stack';
  return `the backup before its ${awaitsRehearsal(gate) ? 'rehearsal' : 'upgrade'}`;
}

/** The settings of `x-on-loss: restore`: how long it waits for the host, and how old the restored data may be. */
import { nanosToMillis, type Millis } from '../../lib/clock.js';
import { limits } from '../../lib/limits.js';
import { formatMillis } from '../../lib/units.js';
import type { VolumePolicy } from '../../proto/types.js';

export type AutoRestoreSettings = Pick<VolumePolicy, 'restore_after' | 'restore_max_age'>;

export const DEFAULT_AUTO_RESTORE: AutoRestoreSettings = { restore_after: 0, restore_max_age: 0 };

export const RESTORE_WAIT_TOO_SHORT = `"after" must be at least ${formatMillis(limits.restore_after_loss_min_ms)}, so that a host can reboot`;

export const getRestoreWait = ({ restore_after }: AutoRestoreSettings): Millis =>
  nanosToMillis(restore_after) || limits.restore_after_loss_ms;

export const getMaxRestoreAge = ({ restore_max_age }: AutoRestoreSettings): Millis =>
  nanosToMillis(restore_max_age) || Infinity;

export function findAutoRestoreProblem(policy: VolumePolicy): string | undefined {
  const { on_loss, restore_after, restore_max_age } = policy;
  if (restore_after === 0 && restore_max_age === 0) return undefined;
  if (on_loss !== 'restore') return '"after" and "max_age" need on-loss "restore"';
  if (restore_max_age < 0) return '"max_age" is negative';
  return getRestoreWait(policy) < limits.restore_after_loss_min_ms ? RESTORE_WAIT_TOO_SHORT : undefined;
}

/** Returns the most cautious settings of several services: the longest wait, and the lowest age. */
export function mergeAutoRestoreSettings(policies: readonly AutoRestoreSettings[]): AutoRestoreSettings {
  const [slowest = DEFAULT_AUTO_RESTORE] = policies.toSorted((a, b) => getRestoreWait(b) - getRestoreWait(a));
  const maxAges = policies.map(({ restore_max_age }) => restore_max_age).filter((age) => age > 0);
  return { restore_after: slowest.restore_after, restore_max_age: maxAges.length > 0 ? Math.min(...maxAges) : 0 };
}

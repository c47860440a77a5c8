/**
 * Checks the plan of a stack's restore against the two rules for data directories, before any service stops: no second
 * server may start on a directory, and no service may get older data without the user's consent.
 */
import { swarmError } from '../../../lib/errors.js';
import { inSlices } from '../../../lib/slices.js';
import { describeOlderData } from '../../../model/directories/older-data.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { AskOptions } from '../../data/host-paths/ask.js';
import { withFreshPaths } from '../../data/host-paths/preview.js';
import { findSwitchToOlderData, needsConsent, withoutServices } from '../../rules/directories/older-data.js';
import { findSharingProblems } from '../../rules/directories/problems.js';
import type { Store } from '../../store/types.js';
import { servicesOf } from '../deploys/stack.js';
import type { RestorePlan } from './restore-plan.js';

/** Returns warnings. Throws VOLUME_HAS_SERVER, and OLDER_DATA unless it is a dry run. */
export async function checkDirectories(
  options: AskOptions & { store: Pick<Store, 'view'> },
  { dry_run, accept_older_data }: RestoreStackRequest,
  { stack, services, volumes }: Pick<RestorePlan, 'services' | 'volumes'> & { stack: string },
  signal: AbortSignal,
): Promise<string[]> {
  const specs = services.map(({ spec }) => spec);
  const view = await withFreshPaths(options, options.store.view, specs, signal);
  const remove_services = servicesOf(view, stack).map(({ spec }) => spec.name);
  const sharing = await inSlices(findSharingProblems(view, { specs, remove_services }), options.clock, signal);
  const conflict = sharing.find(({ kind }) => kind === 'second_server');
  if (conflict) throw swarmError('VOLUME_HAS_SERVER', { conflict: conflict.text });

  const now = options.clock.now();
  const after = withoutServices(
    view,
    remove_services.filter((name) => !specs.some((spec) => spec.name === name)),
  );
  const older = specs.flatMap((spec) => findSwitchToOlderData(after, view.services.byName(spec.name), spec));
  // Restoring a set implies consent to the set's older data, but not to older data in a directory that is not in the
  // set.
  const unasked = older.filter(
    (found) => needsConsent(view, found) && !volumes.some(({ record }) => record.name === found.directory.volume),
  );
  if (unasked.length > 0 && !dry_run && !accept_older_data)
    throw swarmError('OLDER_DATA', { changes: unasked.map((found) => describeOlderData(found, now)).join('. ') });
  return [...sharing.map(({ text }) => text), ...older.map((found) => describeOlderData(found, now))];
}

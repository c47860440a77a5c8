/** The part of a set's backup in rules/volumes/upgrade-pause.ts. */
import { formatRfc3339, nanosToMillis, parseTime } from '../../../lib/clock.js';
import { SwarmError, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { runWithTimeout } from '../../../lib/timeout.js';
import { selectRegistryLogin } from '../../../model/image/registry-login.js';
import type { Volume } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { listTasksOnTrueCopy } from '../../rules/volumes/find.js';
import { findUpcomingContainer } from '../../rules/volumes/upgrade-pause.js';
import type { SingleVolumeRun } from '../volumes/run.js';

/**
 * Has the nodes pull the new images of the services that the set is about to stop, so that no pull prolongs the stop.
 * Returns the volumes whose upgraded services can all start their new versions.
 */
export async function prepareUpgradePause(
  { view, clock, operation }: Pick<SingleVolumeRun, 'view' | 'clock' | 'operation'>,
  volumes: readonly Volume[],
  { callNode, signal }: { callNode: CallNode; signal: AbortSignal },
): Promise<Volume[]> {
  const createTimeoutError = (): Error => swarmError('CANCELLED', { why: 'the pull takes too long' });
  const prepared: Volume[] = [];
  for (const volume of volumes) {
    const services = new Set(listTasksOnTrueCopy(view, volume).flatMap((t) => view.services.get(t.service_id) ?? []));
    const containers = [...services].flatMap((service) => findUpcomingContainer(view, service, operation.id) ?? []);
    try {
      for (const container of containers) {
        const { image, never_pull: neverPull } = container;
        const request = { image, login: selectRegistryLogin(image, container), neverPull };
        await runWithTimeout(clock, { ms: limits.image_copy_ms, createTimeoutError, signal }, (limited) =>
          callNode(volume.node_id, 'image-prepare', request, { signal: limited }),
        );
      }
      if (containers.length > 0) prepared.push(volume);
    } catch (error) {
      // The old version then serves on, and the update reports why the new one cannot start.
      signal.throwIfAborted();
      if (!(error instanceof SwarmError)) throw error;
    }
  }
  return prepared;
}

/** Call it during the hold, with whose time limit the pause ends at the latest. */
export async function beginUpgradePause(
  run: Pick<SingleVolumeRun, 'operation' | 'update'>,
  volumes: readonly Volume[],
): Promise<void> {
  if (volumes.length === 0) return;
  const { stack, id: set_id } = run.operation;
  await run.update((volume) => {
    const { id, hold } = volume;
    if (!hold || !volumes.some((each) => each.id === id)) return volume;
    const until = formatRfc3339(parseTime(hold.since) + nanosToMillis(hold.max));
    return { ...volume, upgrade_pause: { stack, set_id, until } };
  });
}

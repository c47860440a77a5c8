/** Waits for the services of a restore test or a rehearsal, for as long as their data can return. */
import type { Millis } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { Volume } from '../../../proto/types.js';
import { listStackServices } from '../deploys/stack.js';
import { listMountedVolumeNames } from './restore-plan.js';
import type { StackOperationRun } from './stack-run.js';

/**
 * Throws OPERATION_FAILED once a node with data of the copy is removed. The copy would otherwise run until its
 * timeout, or pass with other data than the set's. A node that is only down may return in time.
 */
export async function waitForCopy(run: StackOperationRun, isMet: () => boolean, timeoutMs?: Millis): Promise<void> {
  await run.waitUntil(() => isMet() || findLostVolume(run) !== undefined, timeoutMs);
  const lost = isMet() ? undefined : findLostVolume(run);
  if (lost) throw swarmError('OPERATION_FAILED', { why: `the node of the volume ${lost.name} was removed` });
}

function findLostVolume({ view, stack }: StackOperationRun): Volume | undefined {
  return listStackServices(view, stack)
    .flatMap(({ spec }) => listMountedVolumeNames(spec))
    .flatMap((name) => [...view.volumes.byName(name)])
    .find(
      ({ has_data, services, node_id }) =>
        has_data && services.length > 0 && node_id !== '' && !view.nodes.get(node_id),
    );
}

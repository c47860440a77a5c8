/**
 * Finds and deletes the volumes for `stack rm --volumes`. A local volume of one name may exist on several nodes, and
 * each of these is a "copy".
 */
import type { EngineVolume } from '../../../engine/archives/volume-folder.js';
import { sleep } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import {
  planStackVolumeRemoval,
  type RemovedCopy,
  type StackVolumeRemovalPlan,
  type VolumeLocation,
} from '../../../model/stack/own-volumes.js';
import { formatRecordName } from '../../../model/volume/host-folder.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import { hasAnyGoodBackup } from '../../../model/volume/secondary-backups.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { fetchClusterObjects } from '../../../client/stack/make-plan.js';
import type { App } from '../../app.js';
import { createClusterContext } from '../../cluster-client.js';
import { NodeEngineClient } from '../../containers/engine.js';
import { mapNodesConcurrently, findReadyNodes } from '../../containers/node-engines.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { runForEach, fetchNodeNames } from '../shared.js';
import { listVolumes } from '../volume/records.js';

const RETRY_DELAY_MS = 500;

/**
 * Returns which volumes to delete and which to keep. `specs` are the stack's current and past service specifications.
 * On a node that is down, only the volumes that the managers have recorded are found. A dry run of `purgeStack` returns
 * the `held_volumes`, which must stay because another removed stack needs them for its rollback.
 */
export async function findStackVolumes(
  app: App,
  stack: string,
  specs: readonly ServiceSpec[],
): Promise<StackVolumeRemovalPlan> {
  const engine = new NodeEngineClient(app);
  const [nodes, records, { services }, { held_volumes }] = await Promise.all([
    findReadyNodes(app),
    listVolumes(app),
    fetchClusterObjects(createClusterContext(app)),
    app.cluster.purgeStack({ stack, dry_run: true }, { isIdempotent: true }),
  ]);
  const engineVolumes = await mapNodesConcurrently(nodes, async (node) => {
    const { Volumes: volumes } = await engine.get<{ Volumes: EngineVolume[] | null }>(node, '/volumes');
    return (volumes ?? []).map(({ Name, Labels }) => ({
      nodeId: node.nodeId,
      name: Name,
      stack: Labels?.[STACK_LABEL],
    }));
  });
  return planStackVolumeRemoval(stack, {
    specs,
    records,
    held: new Map(Object.entries(held_volumes)),
    live: services.map(({ spec }) => spec),
    found: engineVolumes.flat(),
  });
}

/**
 * Deletes the copies, or gives them up if their nodes have left the cluster. `checkCommand` is suggested to the user if
 * a call's outcome is unknown.
 */
export async function removeVolumeCopies(app: App, copies: readonly RemovedCopy[]): Promise<ExitCode> {
  const { cluster, io } = app;
  const nodeNamesById = await fetchNodeNames(app, copies.length > 0);
  const options = { checkCommand: 'swarm volume ls', timeoutMs: limits.volume_removal_ms };
  // Retry while a volume is busy: containers, such as that of a standby database, may still be stopping.
  const deadline = io.clock.monotonic() + limits.stop_wait_ms;
  const lostCode = await giveUpLostData(
    app,
    copies.filter(({ nodeId }) => !nodeNamesById.has(nodeId)),
  );
  const code = await runForEach(
    app,
    copies.filter(({ nodeId }) => nodeNamesById.has(nodeId)),
    async ({ nodeId: node, name, label }) => {
      const nodeName = nodeNamesById.get(node) ?? node;
      io.out(`Removing volume ${label ? `${label} on ${nodeName}` : `${nodeName}:${name}`}\n`);
      for (; ; await sleep(io.clock, RETRY_DELAY_MS)) {
        try {
          return void (await cluster.removeVolumeCopy({ copy: { node, name }, force: true }, options));
        } catch (error) {
          if (hasCode(error, 'VOLUME_NO_COPY')) return;
          const isBusy = hasCode(error, 'IN_USE') || hasCode(error, 'ENGINE_REFUSED') || hasCode(error, 'VOLUME_BUSY');
          if (!isBusy || io.clock.monotonic() > deadline) throw error;
        }
      }
    },
  );
  return code === exitCodes.done ? lostCode : code;
}

/** The next deploy would wait for such data. It still does if the volume has backups, which it can restore. */
async function giveUpLostData(app: App, lost: readonly VolumeLocation[]): Promise<ExitCode> {
  const volumes = (lost.length > 0 ? await listVolumes(app) : [])
    .filter((volume) => lost.some(({ nodeId, name }) => nodeId === volume.node_id && name === volume.name))
    .filter((record) => !record.has_driver && !hasAnyGoodBackup(record));
  return runForEach(app, volumes, async (volume) => {
    app.io.out(`Giving up the data of volume ${formatRecordName(volume)}, whose node was removed\n`);
    await app.cluster.useVolume({ ref: formatExactVolumeRef(volume), force: true });
  });
}

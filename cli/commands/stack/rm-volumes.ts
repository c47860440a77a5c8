/** Finds and deletes the volumes for `stack rm --volumes`. */
import type { EngineVolume } from '../../../engine/archives/volume-folder.js';
import { sleep } from '../../../lib/clock.js';
import { hasCode } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { ownVolumes, type OwnVolumes, type VolumeAt } from '../../../model/stack/own-volumes.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { readObjects } from '../../../stackfiles/deploy/make-plan.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { NodeEngine } from '../../containers/engine.js';
import { askEach, findNodes } from '../../containers/node-engines.js';
import type { ExitCode } from '../../exit-codes.js';
import { forEach, nodeNames } from '../shared.js';
import { listVolumes } from '../volume/records.js';

const RETRY_MS = 500;

/**
 * `specs` are the stack's current and past service specifications. On a node that is down, only the volumes that the
 * managers have recorded are found.
 */
export async function findStackVolumes(app: App, stack: string, specs: readonly ServiceSpec[]): Promise<OwnVolumes> {
  const engine = new NodeEngine(app);
  const [nodes, records, { services }, { held_volumes }] = await Promise.all([
    findNodes(app),
    listVolumes(app),
    readObjects(contextOf(app)),
    app.cluster.purgeStack({ stack, dry_run: true }, { readsOnly: true }),
  ]);
  const found = await askEach(nodes, async (node) => {
    const { Volumes: volumes } = await engine.get<{ Volumes: EngineVolume[] | null }>(node, '/volumes');
    return (volumes ?? []).map(({ Name, Labels }) => ({
      nodeId: node.nodeId,
      name: Name,
      stack: Labels?.[STACK_LABEL],
    }));
  });
  return ownVolumes(stack, {
    specs,
    records,
    held: new Map(Object.entries(held_volumes)),
    live: services.map(({ spec }) => spec),
    found: found.flat(),
  });
}

export async function removeCopies(app: App, copies: readonly VolumeAt[]): Promise<ExitCode> {
  const { cluster, io } = app;
  const names = await nodeNames(app, copies.length > 0);
  const options = { shownBy: 'swarm volume ls', timeoutMs: limits.volume_removal_ms };
  // Retry while a volume is busy: containers, such as that of a standby database, may still be stopping.
  const deadline = io.clock.monotonic() + limits.stop_wait_ms;
  return forEach(
    app,
    copies.filter(({ nodeId }) => names.has(nodeId)),
    async ({ nodeId: node, name }) => {
      io.out(`Removing volume ${names.get(node) ?? node}:${name}\n`);
      for (; ; await sleep(io.clock, RETRY_MS)) {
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
}

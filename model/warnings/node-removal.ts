/**
 * Warns about the data that the swarm forgets when a node is removed. The texts are valid both before and after the
 * removal. Pure.
 *
 * Several nodes may have a copy of a local volume. Tasks use the true copy, and a service is "bound" to it if its tasks
 * must run there. A "split" copy has diverged from it. A volume's on-loss policy says what its tasks do when its node
 * is lost: with `empty`, they go on without their data.
 */
import { shellQuote } from '../../lib/shell-quote.js';
import type { Node, Service, Volume, VolumeCopy } from '../../proto/types.js';
import { getNodeName } from '../node/name.js';
import { resolveOnLossPolicy } from '../volume/binding.js';
import { hasBoundServices } from '../volume/copies.js';
import { createDoubtView, listRecoveryOptions } from '../volume/doubts.js';
import { listBoundVolumesOnNode, hasLocalData, type VolumeWarningContext } from './volume-context.js';

export function listNodeRemovalWarnings(
  node: Node,
  { cluster, volumes, nodes }: VolumeWarningContext,
  services: readonly Service[],
): string[] {
  const name = getNodeName(node);
  const remaining = nodes.filter(({ id }) => id !== node.id);
  /** The cluster as it is without the node, from which the recovery options are derived. */
  const adviceContext = createDoubtView(volumes, remaining, services, cluster);
  const volumesOnNode = volumes.filter((volume) => volume.node_id === node.id && hasLocalData(volume));
  const volumesThatBlockTasks = volumesOnNode.filter(
    (volume) => volume.in_use && hasBoundServices(volume) && resolveOnLossPolicy(volume, cluster) !== 'empty',
  );
  const forgottenVolumes = [
    ...volumesOnNode
      .filter((volume) => !volumesThatBlockTasks.includes(volume))
      .map((volume) => `${volume.name} (${describeDataLoss(volume)})`),
    ...volumes.flatMap((volume) =>
      volume.copies
        .filter(({ node_id, state }) => node_id === node.id && state === 'split')
        .map((copy) => `${copy.name || volume.name} (${describeSplitCopy(copy)})`),
    ),
  ];
  if (volumesThatBlockTasks.length + forgottenVolumes.length === 0) return [];
  return [
    ...volumesThatBlockTasks.map((volume) => {
      const consequence =
        volume.services.length > 0 ? 'its tasks wait' : 'its service waits when it has one replica again';
      return `the volume ${volume.name} has its data on ${name}. Without that node, ${consequence}. To end the wait, ${listRecoveryOptions(volume, adviceContext).join(', or ')}`;
    }),
    ...(forgottenVolumes.length > 0
      ? [`without ${name}, the swarm forgets these volumes there: ${forgottenVolumes.join(', ')}`]
      : []),
    `removing ${name} deletes no data. If its host joins again, the swarm finds the data, and ` +
      `"swarm volume use VOLUME ${shellQuote(name)}" continues with it`,
  ];
}

/** A copy with the cause 'failed_over' is that of a PostgreSQL primary whose standby has taken over. */
const describeSplitCopy = ({ cause }: VolumeCopy): string =>
  cause === 'failed_over'
    ? 'a former primary, whose synchronous commits are all in the true copy'
    : 'a split copy, which may have data that the true one lacks';
const describeDataLoss = ({ in_use }: Volume): string =>
  in_use ? 'tasks go on without this data' : 'no service uses it now';

/** Returns advice on how to save the data of a node whose removal was refused, if that is still possible. */
export function listRescueAdvice(node: Node, { volumes }: VolumeWarningContext): string[] {
  if (node.status.state !== 'ready' || listBoundVolumesOnNode(node, volumes).length === 0) return [];
  const name = shellQuote(getNodeName(node));
  return [
    `to move the data of its tasks away first, use "swarm node update --availability drain --move-volumes ${name}"`,
  ];
}

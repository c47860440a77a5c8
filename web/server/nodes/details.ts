/**
 * Builds the details that the web UI shows for one node: its properties, the progress of its drain, and its volumes.
 * `shortcomings` are the requirements that the host does not meet. `allowed` are the privileges that tasks may use
 * there. `MirrorState` is the server's cache of the cluster state.
 */
import { compareNaturally } from '../../../lib/human.js';
import { listRemainingTasks, listUndrainedServices } from '../../../model/convergence/drain.js';
import { summarizeCopy, type CopyView } from '../../../model/volume/copy-status.js';
import { listKnownCopies } from '../../../model/volume/refs.js';
import type { Node, Volume } from '../../../proto/types.js';
import type { DrainProgress, NodeDetails, NodeVolumeCopy } from '../../protocol/nodes.js';
import type { MirrorState } from '../mirror.js';

export function buildNodeDetails(node: Node, state: MirrorState): NodeDetails {
  const { description, status } = node;
  const { shortcomings = [], network_problem: network = '', encryption_problem: encryption = '' } = description ?? {};
  return {
    hostname: description?.hostname ?? '',
    platform: description ? `${description.platform.os}/${description.platform.architecture}` : '',
    joinedAt: node.created_at,
    downSince: status.down_since,
    message: status.message,
    managerAddress: node.manager_status?.addr ?? '',
    engineVersion: description?.engine.engine_version ?? '',
    engineLabels: description?.engine.labels ?? {},
    certificateEnd: node.certificate?.not_after ?? '',
    allowed: description?.allowed ?? [],
    shortcomings: [
      ...shortcomings,
      network && `tasks in overlay networks cannot start here: ${network}`,
      encryption && `tasks in encrypted networks cannot start here: ${encryption}`,
    ].filter((text) => text !== ''),
    drain: node.spec.availability === 'drain' ? computeDrainProgress(node, state) : null,
  };
}

/** Returns the drain's deadline, and in `left` the tasks that have not left the node yet, each with the reason. */
function computeDrainProgress(node: Node, state: MirrorState): DrainProgress {
  const services = new Set(
    listRemainingTasks(node.id, [...state.tasks.byNode(node.id)]).map(({ service_id }) => service_id),
  );
  const tasks = [...services].flatMap((id) => [...state.tasks.byService(id)]);
  return {
    deadline: node.spec.drain_deadline,
    left: listUndrainedServices(node, tasks, (id) => state.getNodeName(id))
      .flatMap(({ remaining }) => remaining)
      .map(({ task, reason = '' }) => ({ taskId: task.id, reason })),
  };
}

/** Returns the volumes that have a copy on the node. If it has several of one volume, the one in use counts. */
export function listNodeVolumes(
  nodeId: string,
  volumes: readonly Volume[],
  nodes: CopyView['nodes'],
): NodeVolumeCopy[] {
  const view = { nodes, volumes: new Map(volumes.map((volume) => [volume.id, volume])) };
  return volumes
    .flatMap((volume): NodeVolumeCopy[] => {
      const copy = listKnownCopies(volume).find((candidate) => candidate.nodeId === nodeId);
      return copy ? [{ id: volume.id, copy: summarizeCopy(copy, view), services: volume.services }] : [];
    })
    .sort((a, b) => compareNaturally(a.id, b.id));
}

/**
 * The services of a volume with `x-on-loss: empty` move together. A task may take the volume to another node, and the
 * other tasks are then replaced there. So it may do that only if they can all run on that node. Pure.
 */
import { formatShortList } from '../../../lib/short-list.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { hasReplacedCopyOnNode } from '../../../model/volume/copies.js';
import type { Task, Volume } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { mayHaveContainer } from '../tasks/task.js';
import { formatNodeName } from '../volumes/find.js';
import { describeVolumeLocation } from '../volumes/waits.js';
import { collectMoveGroup } from './move-plan.js';
import { fitsOnNode } from './node-fit.js';

/** Returns why the task must not take the volume to the node. Tasks on a lost node keep nobody from moving. */
export function explainStayingPeers(view: StoreView, task: Task, volume: Volume, nodeId: string): string | undefined {
  const { volumes, slots } = collectMoveGroup(view, volume);
  const peers = slots
    .flatMap(({ task: { service_id, slot } }) =>
      service_id === task.service_id ? [] : [...view.tasks.bySlot(service_id, slot)],
    )
    .filter((peer) => isDesiredToRun(peer) && !peer.job_iteration && mayHaveContainer(peer, view))
    .filter(({ node_id }) => node_id === volume.node_id);
  if (peers.length === 0) return undefined;
  const mayFollow = (other: Volume): boolean =>
    other.node_id === nodeId ||
    (resolveOnLossPolicy(other, view.cluster()) === 'empty' && !hasReplacedCopyOnNode(other, nodeId));
  const staying = volumes.find((other) => other.id !== volume.id && !mayFollow(other));
  if (!staying && fitTogether(view, [...peers, task], nodeId)) return undefined;
  const names = formatShortList([...new Set(peers.map(({ service_name }) => service_name))].sort());
  const obstacle = staying
    ? `volume ${staying.name} cannot follow`
    : `${formatNodeName(view, nodeId)} cannot run them all`;
  return `${describeVolumeLocation(view, volume)}. The task can leave that only together with ${names}, and ${obstacle}`;
}

/** Each task must fit beside the others. Otherwise they would take the volume from each other in turn. */
function fitTogether(view: StoreView, tasks: readonly Task[], nodeId: string): boolean {
  const draft = createStoreDraft(view);
  return tasks.every((task) => {
    // The members of a pod follow its owner.
    const fits = task.owner_task !== null || fitsOnNode(draft, task, nodeId);
    draft.tasks.put({ ...task, node_id: nodeId, status: { ...task.status, state: 'assigned' } });
    return fits;
  });
}

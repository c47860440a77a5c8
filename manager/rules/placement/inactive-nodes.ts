/** Finds out whether a task only waits for a paused or drained node. Pure. */
import type { Task } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { fitsOnNode } from './node-fit.js';
import { VolumePlacement } from './volume-placement.js';

/** Whether `successor` could replace `old` on one of the paused or drained nodes, if that were active. */
export function fitsOnInactiveNode(view: StoreView, successor: Task, old: Task, excludedNodeId = ''): boolean {
  const inactive = [...view.nodes.values()].filter(
    ({ id, spec }) => spec.availability !== 'active' && id !== excludedNodeId,
  );
  if (inactive.length === 0) return false;
  const draft = createStoreDraft(view);
  for (const node of inactive) draft.nodes.put({ ...node, spec: { ...node.spec, availability: 'active' } });
  const volumes = new VolumePlacement(draft, successor);
  return inactive.some(({ id }) => volumes.listRejections(id).length === 0 && fitsOnNode(draft, successor, id, old));
}

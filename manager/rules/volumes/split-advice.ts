/** Advises on a split copy that keeps a task or a move off its node. Pure. */
import { shellQuote } from '../../../lib/shell-quote.js';
import { findCopyOnNode } from '../../../model/volume/copies.js';
import { wasUsedSinceSplit } from '../../../model/volume/fallbacks.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { formatNodeName, formatStoredVolumeRef } from './find.js';

/** If the copy in use may have writes of its own, keeping it comes first, as in the advice on the split itself. */
export function adviseOnSplitCopy(view: StoreView, volume: Volume, nodeId: string): string {
  const formatUse = (id: string): string =>
    `"swarm volume use ${[formatStoredVolumeRef(view, volume), formatNodeName(view, id)].map(shellQuote).join(' ')}"`;
  const copy = findCopyOnNode(volume, nodeId);
  return copy && wasUsedSinceSplit(volume, copy, view)
    ? `The copy in use may have writes of its own. Compare them. Then keep the one in use with ${formatUse(volume.node_id)}, or go on with the other by ${formatUse(nodeId)}`
    : `To go on with that copy, use ${formatUse(nodeId)}`;
}

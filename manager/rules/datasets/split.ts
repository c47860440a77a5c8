/** Applies the rule about separate copies to a change of services. Pure. */
import { toSplitRisk } from '../../../model/dataset/split-text.js';
import { findSplitDirectories, type ProposedReplicas } from '../../../model/dataset/split.js';
import type { Risk } from '../../../model/warnings/risk.js';
import type { StoreView } from '../../store/types.js';

/** Its questions refuse the change, and a preview has its warnings. */
export const listSplitRisks = (view: StoreView, proposed: ProposedReplicas): Risk[] =>
  findSplitDirectories(view, proposed).map(toSplitRisk);

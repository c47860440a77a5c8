/** Applies the rule about separate copies to a change of services. Pure. */
import type { ProposedServices } from '../../../model/dataset/comparison.js';
import { toSplitRisk } from '../../../model/dataset/split-text.js';
import { findSplitDirectories } from '../../../model/dataset/split.js';
import type { Risk } from '../../../model/warnings/risk.js';
import type { StoreView } from '../../store/types.js';

/** Its questions refuse the change, and a preview has its warnings. */
export const listSplitRisks = (view: StoreView, proposed: ProposedServices): Risk[] =>
  findSplitDirectories(view, proposed).map(toSplitRisk);

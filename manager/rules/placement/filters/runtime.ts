import { hasRuntimeFault } from '../../../../model/node/faults.js';
import { nodes, type Demand, type Filter } from './filter.js';

const startsContainers: Demand = {
  key: '',
  isOfNode: true,
  fits: ({ node }) => !hasRuntimeFault(node),
  refusals: () => ['it cannot start containers ("swarm status" says why)'],
  explain: (count) => `cannot start containers on ${nodes(count)}`,
};

/** Requires a node whose container runtime works. */
export const runtime: Filter = () => startsContainers;

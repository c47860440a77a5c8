import { listRequiredOptIns } from '../../../../model/service/opt-ins.js';
import { formatNodeCount, type PlacementFilter } from './filter.js';

/** Requires a node whose administrator allows the task's privileged options (opt-ins, see `swarmd --allow`). */
export const requireOptIns: PlacementFilter = (task) => {
  const required = listRequiredOptIns(task.spec.container_spec);
  if (required.length === 0) return undefined;
  return {
    key: required.join(' '),
    dependsOnNodeOnly: true,
    fits: ({ node }) => required.every((optIn) => node.description?.allowed.includes(optIn)),
    listRejections: ({ node }) =>
      required
        .filter((optIn) => !node.description?.allowed.includes(optIn))
        .map((optIn) => `${optIn} is not allowed there (swarmd --allow ${optIn})`),
    explain: (count) => `${required.join(', ')} not allowed on ${formatNodeCount(count)}`,
  };
};

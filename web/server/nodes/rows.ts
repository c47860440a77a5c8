import * as v from 'valibot';
import { SAMPLE_EVERY } from '../../../model/usage/use.js';
import type { NodeCalls } from '../../protocol/nodes.js';
import type { Pace } from '../repeat.js';
import { live, name, nothing, type Rows } from '../row.js';
import { nodeDetails, volumesOn } from './details.js';
import { useOfTasks } from './task-use.js';
import { useOfNodes } from './use.js';

const byId = v.object({ id: name });
/** A fixed interval, so that changes of the cluster state do not cause more frequent measurements. */
const MEASURING: Pace = { least: SAMPLE_EVERY, most: SAMPLE_EVERY };

export const nodeRows: Rows<NodeCalls> = {
  'nodes.use': live('view', nothing, (_, context) => useOfNodes(context), MEASURING),
  'node.tasks.use': live('view', byId, ({ id }, context) => useOfTasks(id, context), MEASURING),
  'node.details': live('view', byId, ({ id }, { mirror: { state } }) => nodeDetails(state.nodeNamed(id), state)),
  'node.volumes': live(
    'view',
    byId,
    async ({ id }, { cluster, call }) => volumesOn(id, (await cluster.listVolumes({}, call)).volumes),
    { least: 2_000, most: 5_000 },
  ),
};

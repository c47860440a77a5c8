import * as v from 'valibot';
import type { NodeCalls } from '../../protocol/nodes.js';
import { live, name, nothing, type Rows } from '../row.js';
import { nodeDetails, volumesOn } from './details.js';
import { useOfNodes } from './use.js';

const byId = v.object({ id: name });

export const nodeRows: Rows<NodeCalls> = {
  // The history gets a new point once a minute.
  'nodes.use': live('view', nothing, (_, context) => useOfNodes(context), { least: 10_000, most: 10_000 }),
  'node.details': live('view', byId, ({ id }, { mirror: { state } }) => nodeDetails(state.nodeNamed(id), state)),
  'node.volumes': live(
    'view',
    byId,
    async ({ id }, { cluster, call }) => volumesOn(id, (await cluster.listVolumes({}, call)).volumes),
    { least: 2_000, most: 5_000 },
  ),
};

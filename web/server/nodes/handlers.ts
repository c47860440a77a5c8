/**
 * Handles the web UI's calls about nodes. The calls that end in `.use` return resource usage. A live query sends its
 * result again when it changes, and 'view' is the lowest user role that may call it. `mirror` is the server's cache of
 * the cluster state.
 */
import * as v from 'valibot';
import { SAMPLE_INTERVAL } from '../../../model/usage/use.js';
import type { NodeViewCalls } from '../../protocol/nodes.js';
import type { RefreshInterval } from '../repeat.js';
import { defineLiveQuery, nameSchema, emptySchema, type CallHandlerMap } from '../call-handler.js';
import { buildNodeDetails, listNodeVolumes } from './details.js';
import { measureNodeTasks } from './task-usage.js';
import { fetchNodeUsage } from './node-usage.js';

const idRequestSchema = v.object({ id: nameSchema });
/** A fixed interval, so that changes of the cluster state do not cause more frequent measurements. */
const USAGE_INTERVAL: RefreshInterval = { minMs: SAMPLE_INTERVAL, maxMs: SAMPLE_INTERVAL };

export const nodeHandlers: CallHandlerMap<NodeViewCalls> = {
  'nodes.use': defineLiveQuery('view', emptySchema, (_, context) => fetchNodeUsage(context), USAGE_INTERVAL),
  'node.tasks.use': defineLiveQuery(
    'view',
    idRequestSchema,
    ({ id }, context) => measureNodeTasks(id, context),
    USAGE_INTERVAL,
  ),
  'node.details': defineLiveQuery('view', idRequestSchema, ({ id }, { mirror: { state } }) =>
    buildNodeDetails(state.requireNode(id), state),
  ),
  'node.volumes': defineLiveQuery(
    'view',
    idRequestSchema,
    async ({ id }, { cluster, call, mirror }) =>
      listNodeVolumes(id, (await cluster.listVolumes({}, call)).volumes, mirror.state.nodes),
    { minMs: 2_000, maxMs: 5_000 },
  ),
};

/**
 * Docker API handlers for `/nodes`. `exchange` is the request with its context. Its `cluster()` returns the managers'
 * full API, and `reads()` the read-only part, which some workers serve too.
 */
import { swarmError } from '../../lib/errors.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import type { NodeInput } from '../../proto/gen/swarm/v1/Node.js';
import { makeNode } from '../../proto/objects.js';
import { readBody, type RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { toNodeJson } from '../../model/json/node.js';
import { parseFilters, parseFlag, parseObjectVersion } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';
import { fetchCluster } from './swarm.js';

export const listNodes: RouteHandler = async (exchange) => {
  const { reads, query, call } = exchange;
  const { nodes } = await reads().listNodes({ filters: parseFilters(query) }, call);
  const cluster = await fetchCluster(exchange);
  return sendList(exchange, nodes, (node) => toNodeJson(node, cluster));
};

export const inspectNode: RouteHandler = async (exchange) => {
  const { reads, params, call } = exchange;
  const node = await reads().getNode({ ref: params.id ?? '' }, call);
  return createOkResponse(toNodeJson(node, await fetchCluster(exchange)));
};

export const updateNode: RouteHandler = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const { id: ref = '' } = params;
  const version = parseObjectVersion(query);
  const { spec: stored } = await cluster().getNode({ ref }, call);
  const requested = fromApiJson<NodeInput['spec'] & object>('NodeSpec', await readBody(exchange));
  // Both fields are required. They would default to `worker` and `active`, so a client that only sets a label would
  // demote a manager.
  if (!requested.role) throw missingFieldError('Role', 'worker or manager');
  if (!requested.availability) throw missingFieldError('Availability', 'active, pause or drain');
  // Docker's clients do not know our field `drain_deadline` (when tasks that cannot move must stop), so the stored
  // value is kept while the node stays drained.
  const staysDrained = requested.availability === 'drain' && stored.availability === 'drain';
  const drain_deadline = requested.drain_deadline ?? (staysDrained ? stored.drain_deadline : '');
  // Nor do they know `former_manager` (the node was a manager until the cluster was rebuilt without it).
  const former_manager = requested.former_manager ?? stored.former_manager;
  const { spec } = makeNode({ spec: { ...requested, drain_deadline, former_manager } });
  await cluster().updateNode({ ref, version, spec, force: false }, call);
  return createOkResponse();
};

const missingFieldError = (field: string, expected: string): Error =>
  swarmError('REQUEST_UNFIT', { field, value: '', expected });

export const removeNode: RouteHandler = async ({ cluster, params, query, call }) => {
  await cluster().removeNode({ ref: params.id ?? '', force: parseFlag(query, 'force') }, call);
  return createOkResponse();
};

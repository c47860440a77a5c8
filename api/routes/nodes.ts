import { swarmError } from '../../lib/errors.js';
import { fromApiJson } from '../../proto/api-json-read.js';
import type { NodeInput } from '../../proto/gen/swarm/v1/Node.js';
import { makeNode } from '../../proto/objects.js';
import { readBody, type Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { nodeJson } from '../../model/json/node.js';
import { filters, flag, versionOf } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';
import { clusterOf } from './swarm.js';

export const listNodes: Route = async (exchange) => {
  const { reads, query, call } = exchange;
  const { nodes } = await reads().listNodes({ filters: filters(query) }, call);
  const settings = await clusterOf(exchange);
  return sendList(exchange, nodes, (node) => nodeJson(node, settings));
};

export const inspectNode: Route = async (exchange) => {
  const { reads, params, call } = exchange;
  const node = await reads().getNode({ ref: params.id ?? '' }, call);
  return ok(nodeJson(node, await clusterOf(exchange)));
};

export const updateNode: Route = async (exchange) => {
  const { cluster, params, query, call } = exchange;
  const { id: ref = '' } = params;
  const version = versionOf(query);
  const { spec: stored } = await cluster().getNode({ ref }, call);
  const asked = fromApiJson<NodeInput['spec'] & object>('NodeSpec', await readBody(exchange));
  // Both fields are required. They would default to `worker` and `active`, so a client that only sets a label would
  // demote a manager.
  if (!asked.role) throw missing('Role', 'worker or manager');
  if (!asked.availability) throw missing('Availability', 'active, pause or drain');
  // Docker's clients do not know `drain_deadline`, so the stored value is kept while the node stays drained.
  const isSameDrain = asked.availability === 'drain' && stored.availability === 'drain';
  const drain_deadline = asked.drain_deadline ?? (isSameDrain ? stored.drain_deadline : '');
  // Docker's clients do not know `former_manager` either.
  const former_manager = asked.former_manager ?? stored.former_manager;
  const { spec } = makeNode({ spec: { ...asked, drain_deadline, former_manager } });
  await cluster().updateNode({ ref, version, spec, force: false }, call);
  return ok();
};

const missing = (field: string, expected: string): Error => swarmError('REQUEST_UNFIT', { field, value: '', expected });

export const removeNode: Route = async ({ cluster, params, query, call }) => {
  await cluster().removeNode({ ref: params.id ?? '', force: flag(query, 'force') }, call);
  return ok();
};

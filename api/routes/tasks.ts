/**
 * Docker API handlers for `/tasks`. Docker's format of a task embeds the task's networks, so each handler also fetches
 * the networks. An `exchange` is one HTTP request with its response: `reads()` returns the cluster API to read from,
 * and `call` identifies the caller.
 */
import { collectItems } from '../../lib/listing.js';
import type { Network } from '../../proto/types.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { createTaskConverter } from '../../model/json/task.js';
import { parseFilters } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

export const listTasks: RouteHandler = async (exchange) => {
  const { reads, query, call } = exchange;
  const { tasks } = await reads().listTasks({ filters: parseFilters(query) }, call);
  return sendList(exchange, tasks, createTaskConverter(await listAllNetworks(exchange)));
};

export const inspectTask: RouteHandler = async (exchange) => {
  const { reads, params, call } = exchange;
  const task = await reads().getTask({ ref: params.id ?? '' }, call);
  return createOkResponse(createTaskConverter(await listAllNetworks(exchange))(task));
};

async function listAllNetworks({ reads, call }: ApiExchange): Promise<Network[]> {
  const { networks } = await reads().listNetworks({ filters: {} }, call);
  return collectItems(networks);
}

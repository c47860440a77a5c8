/**
 * Docker API handlers for `/tasks`. Docker's format of a task embeds the task's networks, so each handler also fetches
 * the networks. An `exchange` is one HTTP request with its response: `reads()` returns the cluster API to read from,
 * and `call` identifies the caller.
 */
import { collectItems } from '../../lib/listing.js';
import type { Task } from '../../proto/types.js';
import type { ApiExchange, RouteHandler } from '../exchange.js';
import { createOkResponse } from '../../engine/http/response.js';
import { createTaskConverter } from '../../model/json/task.js';
import { findFallbackTasks, listReachableHosts } from '../../model/task/stranded.js';
import { parseFilters } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

export const listTasks: RouteHandler = async (exchange) => {
  const { reads, query, call } = exchange;
  const { tasks } = await reads().listTasks({ filters: parseFilters(query) }, call);
  return sendList(exchange, tasks, await fetchTaskConverter(exchange));
};

export const inspectTask: RouteHandler = async (exchange) => {
  const { reads, params, call } = exchange;
  const task = await reads().getTask({ ref: params.id ?? '' }, call);
  return createOkResponse((await fetchTaskConverter(exchange))(task));
};

async function fetchTaskConverter(exchange: ApiExchange): Promise<(task: Task) => object> {
  const { networks } = await exchange.reads().listNetworks({ filters: {} }, exchange.call);
  return createTaskConverter(await collectItems(networks), await fetchFallbackTasks(exchange));
}

async function fetchFallbackTasks({ reads, call }: ApiExchange): Promise<Set<string>> {
  const { nodes } = await reads().listNodes({ filters: {} }, call);
  const reachableHosts = listReachableHosts(await collectItems(nodes));
  if (reachableHosts.length === 0) return new Set();
  const { tasks } = await reads().listTasks({ filters: { 'desired-state': { values: ['running'] } } }, call);
  return findFallbackTasks(await collectItems(tasks), reachableHosts);
}

import { collect } from '../../lib/listing.js';
import type { Network } from '../../proto/types.js';
import type { Exchange, Route } from '../exchange.js';
import { ok } from '../../engine/http/answer.js';
import { taskConverter } from '../../model/json/task.js';
import { filters } from '../../engine/http/query.js';
import { sendList } from '../send-list.js';

export const listTasks: Route = async (exchange) => {
  const { reads, query, call } = exchange;
  const { tasks } = await reads().listTasks({ filters: filters(query) }, call);
  return sendList(exchange, tasks, taskConverter(await networksOf(exchange)));
};

export const inspectTask: Route = async (exchange) => {
  const { reads, params, call } = exchange;
  const task = await reads().getTask({ ref: params.id ?? '' }, call);
  return ok(taskConverter(await networksOf(exchange))(task));
};

async function networksOf({ reads, call }: Exchange): Promise<Network[]> {
  const { networks } = await reads().listNetworks({ filters: {} }, call);
  return collect(networks);
}

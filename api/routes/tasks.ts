import type { Task } from '../../proto/types.js';
import { ok, type Exchange, type Route } from '../exchange.js';
import { taskJson } from '../json/task.js';
import { filters } from '../query.js';

export const listTasks: Route = async (exchange) => {
  const { reads, query, call } = exchange;
  const { tasks } = await reads().listTasks({ filters: filters(query) }, call);
  return ok(await shown(exchange, tasks));
};

export const inspectTask: Route = async (exchange) => {
  const { reads, params, call } = exchange;
  const task = await reads().getTask({ ref: params.id ?? '' }, call);
  return ok((await shown(exchange, [task]))[0]);
};

async function shown({ reads, call }: Exchange, tasks: readonly Task[]): Promise<object[]> {
  const { networks } = await reads().listNetworks({ filters: {} }, call);
  return tasks.map((task) => taskJson(task, networks));
}

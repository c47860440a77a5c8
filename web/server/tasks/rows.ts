import * as v from 'valibot';
import { collect } from '../../../lib/listing.js';
import type { TaskCalls } from '../../protocol/tasks.js';
import { live, name, query, type Rows } from '../row.js';
import { taskDetails } from './details.js';
import { explanation } from './explanation.js';

const byId = v.object({ id: name });

export const taskRows: Rows<TaskCalls> = {
  'task.details': live('view', byId, ({ id }, { mirror }) => taskDetails(id, mirror.state)),
  'task.networks': query('view', v.object({ ids: v.array(name) }), async ({ ids }, { cluster, call }) => {
    const { networks } = await cluster.listNetworks({ filters: {} }, call);
    return (await collect(networks))
      .filter(({ id }) => ids.includes(id))
      .map(({ id, spec }) => ({ id, name: spec.name }));
  }),
  // For each answer, a manager goes through all tasks of all nodes.
  'task.why': live('view', byId, ({ id }, context) => explanation(id, context), { least: 2_000, most: 10_000 }),
};

import * as v from 'valibot';
import type { TaskCalls } from '../../protocol/tasks.js';
import { live, name, type Rows } from '../row.js';
import { taskDetails } from './details.js';
import { explanation } from './explanation.js';

const byId = v.object({ id: name });

export const taskRows: Rows<TaskCalls> = {
  'task.details': live('view', byId, ({ id }, { mirror }) => taskDetails(id, mirror.state)),
  // For each answer, a manager goes through all tasks of all nodes.
  'task.why': live('view', byId, ({ id }, context) => explanation(id, context), { least: 2_000, most: 10_000 }),
};

/** Renders `swarm task why`, which explains a task's placement, with the scheduler's verdict on each node. */
import { swarmError } from '../../lib/errors.js';
import type { NodeVerdict } from '../../proto/gen/swarm/v1/NodeVerdict.js';
import type { Task } from '../../proto/types.js';
import { toApiJson } from '../../proto/api-json.js';
import { formatTaskName } from '../../model/task/name.js';
import { describeNodeVerdict } from '../../model/task/verdicts.js';
import { capitalize, toKebabCase, compareNaturally, shortenId } from '../../lib/human.js';
import { renderTable } from './table.js';
import { joinLines } from './escape.js';

interface PlacementExplanation {
  task: Task;
  summary: string;
  nodes: readonly NodeVerdict[];
}

/** `names` maps node ids to names. A node that was rejected for several reasons has a line for each. */
export function renderPlacementExplanation(
  explanation: PlacementExplanation,
  names: ReadonlyMap<string, string>,
  format: string,
): string {
  if (format === 'json') return `${JSON.stringify(toApiJson(explanation))}\n`;
  if (format !== '') throw swarmError('INVALID_FIELD', { field: '--format', value: format, expected: 'json' });
  const { task, summary, nodes } = explanation;
  const service = task.service_name || task.service_id;
  const name = formatTaskName({ ...task, service_name: service });
  const head = [
    task.id === '' ? `Task:    none yet of service ${service}` : `Task:    ${name} (${task.id})`,
    `State:   ${capitalize(toKebabCase(task.status.state))}${task.status.err === '' ? '' : `: ${task.status.err}`}`,
    ...(task.node_id === '' ? [] : [`Node:    ${names.get(task.node_id) ?? task.node_id}`]),
    ...(summary === '' ? [] : [`Reason:  ${summary}`]),
  ];
  const rows = [...nodes]
    .sort((a, b) => compareNaturally(a.hostname, b.hostname))
    .flatMap((node) => toNodeRows(node, task, names));
  return `${joinLines(head)}\n${renderTable(['NODE', 'ID', 'VERDICT'], rows)}`;
}

function toNodeRows(node: NodeVerdict, task: Task, names: ReadonlyMap<string, string>): string[][] {
  const name = names.get(node.node_id) ?? (node.hostname || node.node_id);
  return describeNodeVerdict(node, task).map((verdict, i) =>
    i === 0 ? [name, shortenId(node.node_id), verdict] : ['', '', verdict],
  );
}

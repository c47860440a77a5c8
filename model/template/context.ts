/** The values that Go templates in a service's specification may use, such as `{{.Node.Hostname}}`. */
import { tryCall } from '../../lib/errors.js';
import { formatContainerName } from '../task/name.js';
import { expandTemplate, type TemplateContext } from './template.js';
import type { Node, Task } from '../../proto/types.js';
import { getSourceServiceId } from '../task/run.js';

/** The task's node, as the engine there describes it. */
export interface TemplateNode {
  id: string;
  hostname: string;
  architecture: string;
  os: string;
}

/**
 * Returns the values that the templates of a task may use. A task of a global service has slot 0, and gets the node's
 * id as its slot. A one-off task of `swarm run` gets the id of the service that it was started from, which its field
 * `run` names.
 */
export function buildTemplateContext(
  task: Pick<Task, 'id' | 'node_id' | 'slot' | `service_${'id' | 'name' | 'labels'}`> & Partial<Pick<Task, 'run'>>,
  { id, hostname, architecture, os }: TemplateNode,
): TemplateContext {
  return {
    Service: { ID: getSourceServiceId(task), Name: task.service_name, Labels: task.service_labels },
    Node: { ID: id, Hostname: hostname, Platform: { Architecture: architecture, OS: os } },
    Task: { ID: task.id, Name: formatContainerName(task), Slot: task.slot === 0 ? id : String(task.slot) },
  };
}

/**
 * Expands the templates in a text of the task's specification, as the node would. Returns undefined if the node is
 * unknown or the expansion fails; the node then rejects the task with the reason.
 */
export function expandForNode(node: Node | undefined, task: Task, text: string): string | undefined {
  if (!text.includes('{{')) return text;
  if (!node?.description) return undefined;
  const { hostname, platform } = node.description;
  return tryCall(() => expandTemplate(text, buildTemplateContext(task, { id: node.id, hostname, ...platform })));
}

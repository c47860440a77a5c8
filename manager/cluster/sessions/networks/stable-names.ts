/**
 * Stable DNS names (`lasting_names` in an endpoint): names that a task has in its networks, and that its replacement
 * inherits. Members of a clustered database find each other by them. The names resolve to the task from its start,
 * healthy or not, since many such members become healthy only after they have found each other. Pure.
 */
import { SwarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import { readStackLabel, stripStackPrefix } from '../../../../model/labels.js';
import { SLOT_PLACEHOLDER } from '../../../../model/network/short-names.js';
import { isPrivateHost } from '../../../../model/route/hosts.js';
import { isValidAlias } from '../../../../model/service/names-and-paths.js';
import { findContainerHostname } from '../../../../model/task/hostname.js';
import { expandForNode } from '../../../../model/template/context.js';
import { expandTemplate } from '../../../../model/template/template.js';
import type { Node, Service, Task } from '../../../../proto/types.js';

/**
 * Returns the task's own hostname, and a name such as "1.tasks.db" (slot 1 of the service db) for the service's name
 * and each of its aliases in the network. A global service has no slots (slot 0), so its names begin with the node's
 * hostname: "h1.tasks.agent". The form "db-1" is avoided, because hosts outside the cluster have such names.
 */
export function listStableDnsNames(
  task: Task,
  networkId: string,
  node: Node | undefined,
  sharedNames: readonly string[] = [],
): string[] {
  const aliases = task.spec.networks.find(({ target }) => target === networkId)?.aliases ?? [];
  const slotOrHostname = task.slot === 0 ? (node?.description?.hostname ?? '') : task.slot;
  const slotNames = [task.service_name, ...aliases].map((name) => `${slotOrHostname}.tasks.${name}`);
  const names = new Set([...listTaskHostname(task, node), ...sharedNames, ...slotNames].filter(isValidAlias));
  return [...names].slice(0, limits.network_aliases_max);
}

/** Returns the hostname if it is specific to the task: by default, or by a template. */
function listTaskHostname(task: Task, node: Node | undefined): string[] {
  const { hostname } = task.spec.container_spec;
  if (task.default_hostname !== '') return [task.default_hostname];
  const expanded = /\{\{.*\.Task\./.test(hostname) ? expandForNode(node, task, hostname) : undefined;
  return expanded === undefined ? [] : [expanded];
}

/** "mail.example.com" must lead to the public address, and "{{.Node.Hostname}}" to the node. */
const isSharedHostname = (template: string, hostname: string): boolean =>
  !/\{\{.*\.(Task|Node)\./.test(template) && isPrivateHost(hostname.toLowerCase());

/** Returns the hostname if all tasks of the service have it, and it can mean nothing else. */
export function listSharedHostname(task: Task, node: Node | undefined): string[] {
  const { hostname } = task.spec.container_spec;
  const expanded = expandForNode(node, task, hostname);
  return expanded && isSharedHostname(hostname, expanded) ? [expanded] : [];
}

/** Tasks with these names share no pattern in packed records, so a large service would cost every node far more. */
const COMPOSE_NAMES_SLOT_MAX = 16;

/**
 * Returns the names that Compose gives a container besides those of its service: "shop-db-1", and the host name that
 * the engine has chosen, which programs advertise to their peers. The next task does not inherit the latter.
 */
export function listComposeNames(task: Task): string[] {
  const stack = readStackLabel(task.service_labels);
  if (stack === '' || task.slot === 0 || task.slot > COMPOSE_NAMES_SLOT_MAX) return [];
  const hostname = findContainerHostname(task);
  return [`${stack}-${stripStackPrefix(stack, task.service_name)}-${task.slot}`, ...(hostname ? [hostname] : [])];
}

/**
 * Returns the hostname of the service's tasks, with a placeholder for any slot in it, such as "es0#". Returns "" if the
 * hostname is not a DNS name of those tasks.
 */
export function expandSlotHostname({ id, spec }: Service): string {
  const template = spec.task_template.container_spec.hostname;
  try {
    const hostname = expandTemplate(template, {
      Service: { ID: id, Name: spec.name, Labels: spec.labels },
      Node: { ID: '', Hostname: '', Platform: { Architecture: '', OS: '' } },
      Task: { ID: '', Name: '', Slot: SLOT_PLACEHOLDER },
    });
    const isDnsName = hostname.includes(SLOT_PLACEHOLDER) || isSharedHostname(template, hostname);
    return isDnsName && isValidAlias(hostname.replaceAll(SLOT_PLACEHOLDER, '1')) ? hostname : '';
  } catch (error) {
    if (error instanceof SwarmError) return '';
    throw error;
  }
}

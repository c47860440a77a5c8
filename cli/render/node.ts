/** Renders nodes for `swarm node ls` and `swarm node inspect --pretty`. */
import { describeReboot } from '../../model/node/reboot.js';
import { getNodeReason } from '../../model/reasons.js';
import type { ProxyStatus } from '../../proto/gen/swarm/v1/ProxyStatus.js';
import type { GenericResource, Node, NodeStatus } from '../../proto/types.js';
import { formatDockerBytes, capitalize } from '../../lib/human.js';
import { formatDuration } from '../../lib/units.js';
import type { ListColumn } from './list.js';
import { joinLines } from './escape.js';

/** The node with the id `localNodeId` is marked with a star. Columns with `extra` are not in the default table. */
export function buildNodeColumns(localNodeId: string): readonly ListColumn<Node>[] {
  return [
    { key: 'ID', header: 'ID', value: ({ id }) => id, cell: ({ id }) => `${id} ${id === localNodeId ? '*' : ' '}` },
    { key: 'Self', header: '', value: (node) => node.id === localNodeId, extra: true },
    { key: 'Hostname', header: 'HOSTNAME', value: (node) => node.description?.hostname ?? '' },
    {
      key: 'Status',
      header: 'STATUS',
      value: (node) => capitalize(node.status.state),
      cell: ({ status }) => capitalize(status.state) + formatStatusSuffix(status),
    },
    { key: 'Availability', header: 'AVAILABILITY', value: (node) => capitalize(node.spec.availability) },
    { key: 'ManagerStatus', header: 'MANAGER STATUS', value: formatManagerStatus },
    { key: 'EngineVersion', header: 'ENGINE VERSION', value: (node) => node.description?.engine.engine_version ?? '' },
    {
      key: 'SwarmVersion',
      header: 'SWARM VERSION',
      value: (node) => node.description?.swarm_version ?? '',
      extra: true,
    },
  ];
}

/**
 * A ready node has a status message if it is overloaded, unreachable, or runs on a host that was cloned from another
 * node's (the reason 'copied', which gets no suffix). `node inspect` shows the whole message.
 */
function formatStatusSuffix(status: NodeStatus): string {
  const reason = getNodeReason(status);
  if (status.state !== 'ready' || status.message === '' || reason === 'copied') return '';
  return reason === 'unreachable' ? ' (unreachable)' : ' (busy)';
}

function formatManagerStatus({ manager_status: status }: Node): string {
  if (!status) return '';
  return status.leader ? 'Leader' : capitalize(status.reachability);
}

/**
 * Returns the output of `node inspect --pretty`. `allowed` is what the node's administrator permits tasks beyond a
 * plain container, `shortcomings` is what its host lacks, and the feature level says which options its version
 * supports.
 */
export function renderNodePretty(node: Node): string {
  const { description, manager_status: manager } = node;
  const lines = [
    `ID:			${node.id}`,
    ...(node.spec.name ? [`Name:			${node.spec.name}`] : []),
    ...formatLabels('Labels:', node.spec.labels),
    `Hostname:              	${description?.hostname ?? ''}`,
    `Joined at:             	${node.created_at}`,
    'Status:',
    ` State:			${capitalize(node.status.state)}`,
    ...(node.status.message ? [` Message:              	${capitalize(node.status.message)}`] : []),
    ` Availability:         	${capitalize(node.spec.availability)}`,
    ...(node.spec.drain_deadline ? [` Drain deadline:		${node.spec.drain_deadline}`] : []),
    ...(node.spec.down_after ? [` Down after:		${formatDuration(node.spec.down_after)}`] : []),
    ...(node.reboot ? [` Reboot:		It ${describeReboot(node.reboot, node.status.state === 'ready')}`] : []),
    ...(node.status.addr ? [` Address:		${node.status.addr}`] : []),
  ];
  if (manager) {
    lines.push(
      'Manager Status:',
      ` Address:		${manager.addr}`,
      ` Raft Status:		${capitalize(manager.reachability)}`,
    );
    lines.push(` Leader:		${manager.leader ? 'Yes' : 'No'}`);
  }
  if (description) {
    const { platform, resources, engine } = description;
    lines.push('Platform:', ` Operating System:	${platform.os}`, ` Architecture:		${platform.architecture}`);
    lines.push(
      'Resources:',
      ` CPUs:			${Math.floor(resources.nano_cpus / 1e9)}`,
      ` Memory:		${formatDockerBytes(resources.memory_bytes)}`,
    );
    lines.push(...formatGenericResources(resources.generic_resources));
    if (description.allowed.length > 0) lines.push(`Allowed:		${description.allowed.join(', ')}`);
    if (description.shortcomings.length > 0) {
      lines.push('Shortcomings:', ...description.shortcomings.map((shortcoming) => ` - ${shortcoming}`));
    }
    if (description.proxy) lines.push(...formatProxy(description.proxy));
    lines.push(...formatPlugins(engine.plugins), `Engine Version:		${engine.engine_version}`);
    if (description.swarm_version)
      lines.push(`Swarm Version:		${description.swarm_version}`, `Feature Level:		${description.feature_level}`);
    lines.push(...formatLabels('Engine Labels:', engine.labels));
  }
  return joinLines(lines);
}

/** Formats the state of the node's HTTP reverse proxy. */
function formatProxy({ state, image, version, problem, obstacle }: ProxyStatus): string[] {
  return [
    'Proxy:',
    ` State:			${capitalize(state)}`,
    ` Image:			${image}`,
    ...(version ? [` Version:		HAProxy ${version}`] : []),
    ...(problem ? [` Problem:		${problem}`] : []),
    ...(obstacle ? [` Obstacle:		${obstacle.cause}. ${obstacle.advice}`] : []),
  ];
}

function formatLabels(title: string, labels: Readonly<Record<string, string>>): string[] {
  const entries = Object.entries(labels).sort(([a], [b]) => (a < b ? -1 : 1));
  if (entries.length === 0) return [];
  return [title, ...entries.map(([key, value]) => ` - ${key}${value ? `=${value}` : ''}`)];
}

function formatGenericResources(resources: readonly GenericResource[]): string[] {
  const byKind = new Map<string, string[]>();
  for (const { discrete_resource_spec: discrete, named_resource_spec: named } of resources) {
    const kind = discrete?.kind ?? named?.kind ?? '';
    byKind.set(kind, [...(byKind.get(kind) ?? []), String(discrete?.value ?? named?.value ?? '')]);
  }
  return [...byKind].map(([kind, values]) => ` ${kind}:\t\t\t${values.join(', ')}`);
}

function formatPlugins(plugins: readonly { type: string; name: string }[]): string[] {
  const byType = new Map<string, string[]>();
  for (const { type, name } of plugins) byType.set(type, [...(byType.get(type) ?? []), name]);
  if (byType.size === 0) return [];
  return ['Plugins:', ...[...byType].map(([type, names]) => ` ${type}:		${names.join(', ')}`)];
}

/** The Nodes view: lists all nodes with their state and load, and shows how to add one. */
import './nodes.css';
import { SearchX } from 'lucide-preact';
import type { NodeUsageSummary } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { getQueryParam, urls } from '../router.js';
import { nodes, getNodeRef, listNodeTasks } from '../link/cluster.js';
import { compareNodesByName } from '../map/arrange.js';
import { Card, View } from '../ui/layout.js';
import { getNodeStatus } from '../ui/object-status.js';
import { EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { CopyableCommand } from '../ui/text.js';
import { formatSize, formatCount, formatCpus } from '../ui/format.js';
import { Gauge } from './gauge.js';
import { computeNodeLoads } from './load.js';
import { useNodeUsage } from './use-node-usage.js';
import { ROLE_LABELS, listNodeSearchTexts } from './node-text.js';

export function NodesView() {
  const allNodes = nodes.list().sort(compareNodesByName);
  const shown = allNodes.filter((node) =>
    matchesFilter(getQueryParam('q'), ...listNodeSearchTexts(node), node.version),
  );
  const upNodes = allNodes.filter(({ isUp }) => isUp);
  const sumCapacity = (resource: 'cpus' | 'memory'): number =>
    upNodes.reduce((total, node) => total + node[resource], 0);
  return (
    <View
      title="Nodes"
      subtitle={`${upNodes.length} of ${formatCount(allNodes.length, 'node')} up, with ${formatCpus(sumCapacity('cpus'))} and ${formatSize(sumCapacity('memory'))} of memory`}
      actions={<FilterInput label="Filter nodes" />}
    >
      <Card isFlush>
        {shown.length > 0 ? (
          <NodeTable nodes={shown} />
        ) : (
          <EmptyState icon={SearchX} title="No node matches this filter">
            The filter searches names, addresses, roles, states, labels and versions.
          </EmptyState>
        )}
      </Card>
      <Card title="Add a node">
        <div class="node-joining">
          <p class="soft">
            This installs swarm-ts over SSH on a host with Docker Engine, and joins it. For another manager, add{' '}
            <code class="inline">--role manager</code>.
          </p>
          <CopyableCommand text="swarm node add ssh://root@HOST" />
          <p class="soft">Without SSH, install swarm-ts on the host yourself. This prints the command to run there.</p>
          <CopyableCommand text="swarm join-token worker" />
        </div>
      </Card>
    </View>
  );
}

export function NodeTable({ nodes: rows }: { nodes: readonly NodeSummary[] }) {
  const usageByNode = useNodeUsage();
  const createGaugeColumn = (
    header: string,
    resourceName: NodeResource,
    className: string,
  ): DataTableColumn<NodeSummary> => ({
    header,
    class: `node-load ${className}`,
    cell: (node) => <NodeGauge node={node} usage={usageByNode.get(node.id)} measure={resourceName} />,
  });
  const columns: DataTableColumn<NodeSummary>[] = [
    { header: 'Node', cell: (node) => <NameCell node={node} /> },
    { header: 'State', cell: (node) => <StateCell node={node} /> },
    {
      header: 'Role',
      class: 'wide-only node-word',
      cell: ({ role }) => <span class={role === 'worker' ? 'soft' : undefined}>{ROLE_LABELS[role]}</span>,
    },
    { header: 'Tasks', class: 'number', cell: ({ id }) => <TaskCount id={id} /> },
    createGaugeColumn('CPU', 'cpu', 'wide-only'),
    createGaugeColumn('Memory', 'memory', 'wide-only'),
    createGaugeColumn('Disk', 'disk', ''),
    {
      header: 'Version',
      class: 'wide-only node-roomy-only node-word soft',
      cell: ({ version }) => version || 'not known',
    },
  ];
  return <DataTable label="Nodes" columns={columns} rows={rows} getKey={({ id }) => id} />;
}

// Each cell below is a component that reads its own signals, so a task change re-renders one row and not the whole
// table.

const NameCell = ({ node }: { node: NodeSummary }) => (
  <span class="node-name">
    <a class="name" href={urls.node(getNodeRef(node))}>
      {node.name}
    </a>
    <span class="soft small">{node.address}</span>
  </span>
);

const StateCell = ({ node }: { node: NodeSummary }) => <StatusBadge {...getNodeStatus(node)} />;

const TaskCount = ({ id }: { id: string }) => <>{listNodeTasks(id).length}</>;

type NodeResource = keyof ReturnType<typeof computeNodeLoads>;

const NodeGauge = ({
  node,
  usage,
  measure: resourceName,
}: {
  node: NodeSummary;
  usage: NodeUsageSummary | undefined;
  measure: NodeResource;
}) => <Gauge load={computeNodeLoads(node, usage)[resourceName]} />;

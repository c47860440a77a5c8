/** The Nodes view: lists all nodes with their state and load, and shows how to add one. */
import './nodes.css';
import { SearchX } from 'lucide-preact';
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary } from '../../protocol/picture.js';
import { param, to } from '../address.js';
import { nodes, refOfNode, tasksOnNode } from '../link/cluster.js';
import { byNodeName } from '../map/arrange.js';
import { Card, View } from '../ui/layout.js';
import { standingOfNode } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Command } from '../ui/text.js';
import { bytesText, countText, cpusText } from '../ui/words.js';
import { Gauge } from './gauge.js';
import { loadsOf } from './load.js';
import { useNodesUse } from './use.js';
import { ROLES, textsOfNode } from './words.js';

export function NodesView() {
  const all = nodes.all().sort(byNodeName);
  const shown = all.filter((node) => matches(param('q'), ...textsOfNode(node), node.version));
  const up = all.filter(({ isUp }) => isUp);
  const sum = (what: 'cpus' | 'memory'): number => up.reduce((total, node) => total + node[what], 0);
  return (
    <View
      title="Nodes"
      about={`${up.length} of ${countText(all.length, 'node')} up, with ${cpusText(sum('cpus'))} and ${bytesText(sum('memory'))} of memory`}
      actions={<Filter label="Filter nodes" />}
    >
      <Card isFlush>
        {shown.length > 0 ? (
          <NodeTable nodes={shown} />
        ) : (
          <Empty icon={SearchX} title="No node matches this filter">
            The filter searches names, addresses, roles, states, labels and versions.
          </Empty>
        )}
      </Card>
      <Card title="Add a node">
        <div class="node-joining">
          <p class="soft">
            This installs swarm-ts over SSH on a host with Docker Engine, and joins it. For another manager, add{' '}
            <code class="inline">--role manager</code>.
          </p>
          <Command text="swarm node add ssh://root@HOST" />
          <p class="soft">Without SSH, install swarm-ts on the host yourself. This prints the command to run there.</p>
          <Command text="swarm join-token worker" />
        </div>
      </Card>
    </View>
  );
}

export function NodeTable({ nodes: rows }: { nodes: readonly NodeSummary[] }) {
  const uses = useNodesUse();
  const gauge = (header: string, measure: Measure, kind: string): Column<NodeSummary> => ({
    header,
    class: `node-load ${kind}`,
    cell: (node) => <NodeGauge node={node} use={uses.get(node.id)} measure={measure} />,
  });
  const columns: Column<NodeSummary>[] = [
    { header: 'Node', cell: (node) => <Name node={node} /> },
    { header: 'State', cell: (node) => <State node={node} /> },
    {
      header: 'Role',
      class: 'wide-only node-word',
      cell: ({ role }) => <span class={role === 'worker' ? 'soft' : undefined}>{ROLES[role]}</span>,
    },
    { header: 'Tasks', class: 'number', cell: ({ id }) => <TaskCount id={id} /> },
    gauge('CPU', 'cpu', 'wide-only'),
    gauge('Memory', 'memory', 'wide-only'),
    gauge('Disk', 'disk', ''),
    {
      header: 'Version',
      class: 'wide-only node-roomy-only node-word soft',
      cell: ({ version }) => version || 'not known',
    },
  ];
  return <Table label="Nodes" columns={columns} rows={rows} keyOf={({ id }) => id} />;
}

// Each cell below is a component that reads its own signals, so a task change re-renders one row and not the whole
// table.

const Name = ({ node }: { node: NodeSummary }) => (
  <span class="node-name">
    <a class="name" href={to.node(refOfNode(node))}>
      {node.name}
    </a>
    <span class="soft small">{node.address}</span>
  </span>
);

const State = ({ node }: { node: NodeSummary }) => <Status {...standingOfNode(node)} />;

const TaskCount = ({ id }: { id: string }) => <>{tasksOnNode(id).length}</>;

type Measure = keyof ReturnType<typeof loadsOf>;

const NodeGauge = ({ node, use, measure }: { node: NodeSummary; use: NodeUse | undefined; measure: Measure }) => (
  <Gauge load={loadsOf(node, use)[measure]} />
);

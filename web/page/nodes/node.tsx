import './nodes.css';
import { ArrowRightFromLine, Pause, Play, SearchX } from 'lucide-preact';
import type { NodeSummary } from '../../protocol/picture.js';
import { ActionButton } from '../actions/act.js';
import { UsageCard } from '../charts/usage.js';
import { useAnswer } from '../link/calls.js';
import { nodes, nodesNamed, refOfNode, troublesOfNode } from '../link/cluster.js';
import { TaskDetails } from '../map/task-details.js';
import { RecentCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { standingOfNode } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { Notice, Status } from '../ui/status.js';
import { Troubles } from '../ui/troubles.js';
import { About, Shortcomings, Volumes } from './about.js';
import { Availability } from './availability.js';
import { LargeGauge } from './gauge.js';
import { loadsOf } from './load.js';
import { useNodesUse } from './use.js';
import { NodeTasks } from './node-tasks.js';
import { NodeTable } from './nodes.js';
import { ROLES } from './words.js';

const TRAIL = [['Nodes', '/nodes']] as const;

/** The view of one node. `name` may also be a node id. If several nodes have the name, they are listed instead. */
export function NodeView({ name }: { name: string }) {
  const namesakes = nodesNamed(name);
  const node = nodes.get(name) ?? (namesakes.length === 1 ? namesakes[0] : undefined);
  if (node) return <OneNode key={node.id} node={node} />;
  return (
    <View title={name} trail={TRAIL}>
      {namesakes.length > 1 ? (
        <>
          <Notice tone="idle">
            {namesakes.length} nodes have this name. A host that leaves and joins again becomes a new node.
          </Notice>
          <Card isFlush>
            <NodeTable nodes={namesakes} />
          </Card>
        </>
      ) : (
        <Empty icon={SearchX} title="There is no such node">
          <p>It may have been removed.</p>
          <LinkButton href="/nodes">All nodes</LinkButton>
        </Empty>
      )}
    </View>
  );
}

function OneNode({ node }: { node: NodeSummary }) {
  const details = useAnswer('node.details', { id: node.id });
  const { cpu, memory, disk } = loadsOf(node, useNodesUse().get(node.id));
  return (
    <View
      title={node.name}
      trail={TRAIL}
      status={<Status {...standingOfNode(node)} />}
      about={
        <>
          <span>{ROLES[node.role]}</span>
          <span>{node.address}</span>
          <span>{details.data?.platform}</span>
        </>
      }
      actions={<Actions node={node} />}
    >
      <Troubles troubles={troublesOfNode(node)} />
      <Availability node={node} drain={details.data?.drain} />
      <div class="node-gauges">
        <LargeGauge load={cpu} />
        <LargeGauge load={memory} />
        <LargeGauge load={disk} />
      </div>
      <div class="node-parts">
        <div class="column">
          <NodeTasks node={node} />
          <RecentCard title="Recent events" subject={node.name} />
        </div>
        <div class="column">
          <About node={node} details={details} />
          <Volumes nodeId={node.id} />
          <Shortcomings texts={details.data?.shortcomings ?? []} />
        </div>
      </div>
      <UsageCard kind="node" name={refOfNode(node)} />
      <TaskDetails />
    </View>
  );
}

const ACTIONS = [
  { availability: 'active', icon: Play, word: 'Activate' },
  { availability: 'pause', icon: Pause, word: 'Pause' },
  { availability: 'drain', icon: ArrowRightFromLine, word: 'Drain' },
] as const;

const Actions = ({ node }: { node: NodeSummary }) => (
  <>
    {ACTIONS.filter(({ availability }) => availability !== node.availability).map(({ availability, icon, word }) => (
      <ActionButton key={word} icon={icon} action={{ kind: 'set-availability', node: refOfNode(node), availability }}>
        {word}
      </ActionButton>
    ))}
  </>
);

import './nodes.css';
import { ArrowRightFromLine, Pause, Play, SearchX } from 'lucide-preact';
import type { NodeSummary } from '../../protocol/picture.js';
import { ActionButton } from '../actions/action-button.js';
import { UsageCard } from '../charts/usage.js';
import { useServerCall } from '../link/calls.js';
import { nodes, listNodesByName, getNodeRef, listNodeProblemGroups } from '../link/cluster.js';
import { TaskDetailsHost } from '../map/task-details.js';
import { RecentEventsCard } from '../story/recent.js';
import { LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { getNodeStatus } from '../ui/object-status.js';
import { EmptyState } from '../ui/states.js';
import { Notice, StatusBadge } from '../ui/status.js';
import { ProblemCards } from '../ui/problem-cards.js';
import { NodeAboutCard, HostIssuesCard, NodeVolumesCard } from './about.js';
import { AvailabilityNotice } from './availability.js';
import { LargeGauge } from './gauge.js';
import { computeNodeLoads } from './load.js';
import { useNodeUsage } from './use-node-usage.js';
import { NodeTasks } from './node-tasks.js';
import { NodeTable } from './nodes.js';
import { ROLE_LABELS } from './node-text.js';

const BREADCRUMBS = [['Nodes', '/nodes']] as const;

/** The view of one node. `name` may also be a node id. If several nodes have the name, they are listed instead. */
export function NodeView({ name }: { name: string }) {
  const sameName = listNodesByName(name);
  const node = nodes.get(name) ?? (sameName.length === 1 ? sameName[0] : undefined);
  if (node) return <NodeContent key={node.id} node={node} />;
  return (
    <View title={name} breadcrumbs={BREADCRUMBS}>
      {sameName.length > 1 ? (
        <>
          <Notice tone="idle">
            {sameName.length} nodes have this name. A host that leaves and joins again becomes a new node.
          </Notice>
          <Card isFlush>
            <NodeTable nodes={sameName} />
          </Card>
        </>
      ) : (
        <EmptyState icon={SearchX} title="There is no such node">
          <p>It may have been removed.</p>
          <LinkButton href="/nodes">All nodes</LinkButton>
        </EmptyState>
      )}
    </View>
  );
}

/**
 * Shows the node's status, gauges, tasks and details. `shortcomings` are the host requirements that the node does not
 * meet. `TaskDetailsHost` shows the dialog of the task that the URL names, if any.
 */
function NodeContent({ node }: { node: NodeSummary }) {
  const details = useServerCall('node.details', { id: node.id });
  const { cpu, memory, disk } = computeNodeLoads(node, useNodeUsage().get(node.id));
  return (
    <View
      title={node.name}
      breadcrumbs={BREADCRUMBS}
      status={<StatusBadge {...getNodeStatus(node)} />}
      subtitle={
        <>
          <span>{ROLE_LABELS[node.role]}</span>
          <span>{node.address}</span>
          <span>{details.data?.platform}</span>
        </>
      }
      actions={<Actions node={node} />}
    >
      <ProblemCards groups={listNodeProblemGroups(node)} />
      <AvailabilityNotice node={node} drain={details.data?.drain} />
      <div class="node-gauges">
        <LargeGauge load={cpu} />
        <LargeGauge load={memory} />
        <LargeGauge load={disk} />
      </div>
      <div class="node-parts">
        <div class="column">
          <NodeTasks node={node} />
          <RecentEventsCard title="Recent events" subject={node.name} />
        </div>
        <div class="column">
          <NodeAboutCard node={node} details={details} />
          <NodeVolumesCard nodeId={node.id} />
          <HostIssuesCard texts={details.data?.shortcomings ?? []} />
        </div>
      </div>
      <UsageCard kind="node" name={getNodeRef(node)} />
      <TaskDetailsHost />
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
      <ActionButton key={word} icon={icon} action={{ kind: 'set-availability', node: getNodeRef(node), availability }}>
        {word}
      </ActionButton>
    ))}
  </>
);

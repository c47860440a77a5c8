/**
 * The card of one node on the cluster map, with its tasks and its CPU and memory gauges. A status has a `tone`, which
 * selects its colour, and a `word` as its label.
 */
import './card.css';
import { Crown } from 'lucide-preact';
import { useRef } from 'preact/hooks';
import type { NodeUsageSummary } from '../../protocol/nodes.js';
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';
import { urls } from '../router.js';
import { getNodeRef } from '../link/cluster.js';
import { Gauge } from '../nodes/gauge.js';
import { computeNodeLoads } from '../nodes/load.js';
import { ROLE_LABELS } from '../nodes/node-text.js';
import { getNodeStatus } from '../ui/object-status.js';
import { StatusBadge, Tag } from '../ui/status.js';
import type { NodeWithTasks, MapScale } from './arrange.js';
import { TaskChips } from './chips.js';
import { CellGrid } from './cell-grid.js';

const CELL_GRID_COLUMNS = 13;

interface NodeCardProps {
  node: NodeSummary;
  usage: NodeUsageSummary | undefined;
  /**
   * How tasks are drawn. `chips`: with their names. `cells`: as small squares. `dense`: as squares, on a smaller card.
   */
  scale: MapScale;
}

/**
 * The map builds new task arrays after each change. Reusing the previous array when its tasks are the same means that
 * only changed cards re-render.
 */
export function NodeCard({ tasks, ...props }: NodeCardProps & NodeWithTasks) {
  const stableTasks = useRef(tasks);
  if (tasks.length !== stableTasks.current.length || tasks.some((task, i) => task !== stableTasks.current[i]))
    stableTasks.current = tasks;
  return <NodeCardContent {...props} tasks={stableTasks.current} />;
}

function NodeCardContent({ node, tasks, usage, scale }: NodeCardProps & { tasks: readonly TaskSummary[] }) {
  const { tone, word } = getNodeStatus(node);
  const { cpu, memory } = computeNodeLoads(node, usage);
  const isDense = scale === 'dense';
  return (
    <li class="map-card" data-tone={tone}>
      <div class="map-card-head">
        <a class="name clip" href={urls.node(getNodeRef(node))} title={node.name}>
          {node.name}
        </a>
        {node.role !== 'worker' && (
          <Tag>
            {node.role === 'leader' && !isDense && <Crown />}
            {ROLE_LABELS[node.role]}
          </Tag>
        )}
        {(!isDense || tone !== 'good') && <StatusBadge tone={tone} word={word} />}
      </div>
      <div class="map-card-tasks">
        {scale === 'chips' ? <TaskChips tasks={tasks} /> : <CellGrid tasks={tasks} columns={CELL_GRID_COLUMNS} />}
      </div>
      <div class="map-card-loads">
        <span aria-hidden>CPU</span>
        <Gauge load={cpu} isShort={isDense} />
        <span aria-hidden>{isDense ? 'Mem' : 'Memory'}</span>
        <Gauge load={memory} isShort={isDense} />
      </div>
    </li>
  );
}

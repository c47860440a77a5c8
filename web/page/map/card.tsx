/** The card of one node on the cluster map, with its tasks and its CPU and memory gauges. */
import './card.css';
import { Crown } from 'lucide-preact';
import { useRef } from 'preact/hooks';
import type { NodeUse } from '../../protocol/nodes.js';
import type { NodeSummary, TaskSummary } from '../../protocol/picture.js';
import { to } from '../address.js';
import { refOfNode } from '../link/cluster.js';
import { Gauge } from '../nodes/gauge.js';
import { loadsOf } from '../nodes/load.js';
import { ROLES } from '../nodes/words.js';
import { standingOfNode } from '../ui/standing.js';
import { Status, Tag } from '../ui/status.js';
import type { Place, Scale } from './arrange.js';
import { Chips } from './chips.js';
import { Field } from './field.js';

const COLUMNS = 13;

interface Props {
  node: NodeSummary;
  use: NodeUse | undefined;
  scale: Scale;
}

/**
 * The map builds new task arrays after each change. Reusing the previous array when its tasks are the same means that
 * only changed cards re-render.
 */
export function NodeCard({ tasks, ...props }: Props & Place) {
  const last = useRef(tasks);
  if (tasks.length !== last.current.length || tasks.some((task, i) => task !== last.current[i])) last.current = tasks;
  return <Drawn {...props} tasks={last.current} />;
}

function Drawn({ node, tasks, use, scale }: Props & { tasks: readonly TaskSummary[] }) {
  const { tone, word } = standingOfNode(node);
  const { cpu, memory } = loadsOf(node, use);
  const isDense = scale === 'dense';
  return (
    <li class="map-card" data-tone={tone}>
      <div class="map-card-head">
        <a class="name clip" href={to.node(refOfNode(node))} title={node.name}>
          {node.name}
        </a>
        {node.role !== 'worker' && (
          <Tag>
            {node.role === 'leader' && !isDense && <Crown />}
            {ROLES[node.role]}
          </Tag>
        )}
        {(!isDense || tone !== 'good') && <Status tone={tone} word={word} />}
      </div>
      <div class="map-card-tasks">
        {scale === 'chips' ? <Chips tasks={tasks} /> : <Field tasks={tasks} columns={COLUMNS} />}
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

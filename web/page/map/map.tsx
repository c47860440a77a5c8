/**
 * The Map view: all nodes, each as a card with its tasks. Each task is a small cell, whose look shows its `phase` (its
 * state, simplified for display). A task's `why` says why it is waiting or has failed. A card's `scale` is its level of
 * detail, and the "highlight" controls emphasize the tasks of one service or stack.
 */
import { Rocket, SearchX } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { TaskDisplayPhase } from '../../protocol/picture.js';
import { nodes, services, tasks } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { listNodeSearchTexts } from '../nodes/node-text.js';
import { useNodeUsage } from '../nodes/use-node-usage.js';
import { buildUrlWithParams, getQueryParam, setQueryParams, urls } from '../router.js';
import { Button, LinkButton, SegmentedControl } from '../ui/button.js';
import { TaskCell } from '../ui/cells.js';
import { formatCount } from '../ui/format.js';
import { Card, View } from '../ui/layout.js';
import { TASK_PHASE_STATUSES } from '../ui/object-status.js';
import { EmptyState } from '../ui/states.js';
import { Meter, ToneIcon } from '../ui/status.js';
import { FilterInput, matchesFilter } from '../ui/table.js';
import {
  arrangeMap,
  chooseScale,
  groupCards,
  listGroupings,
  type MapFilter,
  type MapLayout,
  type MapScale,
} from './arrange.js';
import { NodeCard } from './card.js';
import { CellTooltip } from './cell-grid.js';
import { hasHighlightButtons, HighlightButtons, HighlightSearch } from './highlight-controls.js';
import { setHoverTarget } from './highlight.js';
import './map.css';
import { orderedServices, sortTasks } from './service-order.js';
import { TaskDetailsHost, VERSION_LABELS } from './task-details.js';
import { TaskTable } from './task-table.js';
import { UNPLACED_TASKS_ID, UnplacedTasks } from './unplaced-tasks.js';

const CARDS_PER_FRAME = 18;
const DISPLAY_MODES = [
  ['', 'Cards'],
  ['table', 'Table'],
] as const;

export function MapView() {
  const isTable = getQueryParam('as') === 'table';
  useEffect(() => setHoverTarget, []);
  return (
    <View
      title="Map"
      subtitle={<Counts />}
      actions={
        <>
          <FilterInput label="Filter nodes and tasks" />
          {!hasHighlightButtons() && <HighlightSearch />}
          {!isTable && <GroupingSelect />}
          <SegmentedControl
            label="Show as"
            value={isTable ? 'table' : ''}
            options={DISPLAY_MODES}
            onChange={(as) => setQueryParams({ as })}
          />
        </>
      }
    >
      {orderedServices.value.length > 0 && hasHighlightButtons() && <HighlightButtons />}
      <Content isTable={isTable} />
      <CellTooltip />
      <TaskDetailsHost />
    </View>
  );
}

function Counts() {
  const downCount = nodes.list().filter(({ isUp }) => !isUp).length;
  return (
    <>
      <a href="/nodes">{formatCount(nodes.size, 'node')}</a>
      {/* In a large cluster, the nodes that are down may be off screen. */}
      {downCount > 0 && (
        <a class="link" href={buildUrlWithParams({ q: 'down' })}>
          {downCount} down
        </a>
      )}
      <a href="/services">{formatCount(services.size, 'service')}</a>
      <span>{formatCount(tasks.size, 'task')}</span>
    </>
  );
}

const GroupingSelect = () => (
  <select
    class="map-control"
    aria-label="Group the nodes"
    value={getQueryParam('group')}
    onChange={({ currentTarget }) => setQueryParams({ group: currentTarget.value })}
  >
    <option value="">No groups</option>
    {listGroupings(nodes.list()).map(([grouping, text]) => (
      <option key={grouping} value={grouping}>
        By {text}
      </option>
    ))}
  </select>
);

function createMapFilter(query: string): MapFilter {
  const texts = new Map(nodes.list().map((node) => [node, listNodeSearchTexts(node).join('\n')]));
  return {
    node: (node) => matchesFilter(query, texts.get(node) ?? ''),
    task: ({ serviceId, slot, phase }, node) =>
      matchesFilter(
        query,
        `${services.get(serviceId)?.name}.${slot}`,
        TASK_PHASE_STATUSES[phase].word,
        node?.name ?? '',
      ),
  };
}

function Content({ isTable }: { isTable: boolean }) {
  const query = getQueryParam('q').trim();
  const { cards, unplacedTasks } = arrangeMap(nodes.list(), tasks.list(), query ? createMapFilter(query) : undefined);
  if (cards.length + unplacedTasks.length === 0)
    return (
      <EmptyState icon={SearchX} title="Nothing matches this filter">
        <p>The filter searches the names, roles, states and labels of nodes, and the names and states of tasks.</p>
        <Button onClick={() => setQueryParams({ q: '' })}>Show everything</Button>
      </EmptyState>
    );
  if (isTable) return <TaskTable tasks={[unplacedTasks, ...cards.map((card) => card.tasks)].flatMap(sortTasks)} />;
  return (
    <>
      <Cards cards={cards} />
      {unplacedTasks.length > 0 && <UnplacedTasks tasks={unplacedTasks} />}
      {orderedServices.value.length === 0 && <FirstSteps />}
      <div class="map-foot">
        <MapLegend />
        {unplacedTasks.some(({ why }) => why !== '') && (
          <button type="button" class="map-jump" onClick={() => document.getElementById(UNPLACED_TASKS_ID)?.focus()}>
            <ToneIcon tone="warn" />
            {unplacedTasks.length} without a node
          </button>
        )}
      </div>
    </>
  );
}

function Cards({ cards }: Pick<MapLayout, 'cards'>) {
  const usageByNode = useNodeUsage();
  const lastDetailLevel = useRef<MapScale | undefined>(undefined);
  const detailLevel = (lastDetailLevel.current = chooseScale(cards, lastDetailLevel.current));
  const maxShown = useGrowingLimit(cards.length);
  const groups = groupCards(cards, getQueryParam('group'));
  const shown = new Set(groups.flatMap(([, members]) => members).slice(0, maxShown));
  return (
    <>
      {groups.map(([title, members]) => (
        <div key={title} class="map-group">
          {title && (
            <h2>
              <span class="name">{title}</span> <span class="soft small">{formatCount(members.length, 'node')}</span>
            </h2>
          )}
          <ul
            class="map-cards"
            data-scale={detailLevel}
            aria-busy={maxShown < cards.length}
            aria-label={title || 'Nodes'}
          >
            {members
              .filter((card) => shown.has(card))
              .map(({ node, tasks }) => (
                <NodeCard
                  key={node.id}
                  node={node}
                  tasks={tasks}
                  usage={usageByNode.get(node.id)}
                  scale={detailLevel}
                />
              ))}
          </ul>
        </div>
      ))}
    </>
  );
}

/**
 * Returns a limit that grows with each frame until it reaches `count`, so that no single frame has to create all cards.
 */
function useGrowingLimit(count: number): number {
  const [maxShown, setMaxShown] = useState(CARDS_PER_FRAME);
  useEffect(() => {
    if (maxShown < count) setMaxShown(maxShown + CARDS_PER_FRAME);
  }, [maxShown, count]);
  return maxShown;
}

const FirstSteps = () => (
  <Card>
    <EmptyState icon={Rocket} title="Nothing runs yet">
      <p>The tasks of each service appear here, on the node that runs them.</p>
      {hasRole('deploy') && (
        <LinkButton variant="primary" href={urls.deploy()}>
          Deploy a stack
        </LinkButton>
      )}
    </EmptyState>
  </Card>
);

const MapLegend = () => (
  <ul class="map-legend" aria-label="Legend">
    {(Object.keys(TASK_PHASE_STATUSES) as TaskDisplayPhase[]).map((phase) => (
      <li key={phase}>
        <TaskCell phase={phase} />
        {TASK_PHASE_STATUSES[phase].word}
      </li>
    ))}
    {(['old', 'canary'] as const).map((version) => (
      <li key={version}>
        <TaskCell phase="running" version={version} />
        {VERSION_LABELS[version]}
      </li>
    ))}
    <li class="push">
      <Meter label="A bar" share={0.6} />
      Used
      <Meter label="A mark on the bar" share={0} mark={0.5} />
      Reserved
    </li>
  </ul>
);

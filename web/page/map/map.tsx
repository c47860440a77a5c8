/** The Map view: all nodes, each with its tasks. */
import './map.css';
import { Rocket, SearchX } from 'lucide-preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { addressWith, param, setParams, to } from '../address.js';
import { nodes, services, tasks } from '../link/cluster.js';
import { hasRole } from '../link/connection.js';
import { useNodesUse } from '../nodes/use.js';
import { textsOfNode } from '../nodes/words.js';
import { Button, Choice, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { PHASES } from '../ui/standing.js';
import { Empty } from '../ui/states.js';
import { ToneIcon } from '../ui/status.js';
import { Filter, matches } from '../ui/table.js';
import { countText } from '../ui/words.js';
import { arrange, grouped, groupingsOf, scaleOf, type Arrangement, type Scale, type Sieve } from './arrange.js';
import { NodeCard } from './card.js';
import { FieldTip } from './field.js';
import { Legend } from './legend.js';
import { pointAt } from './light.js';
import { hasLightButtons, LightButtons, LightField } from './lights.js';
import { inOrder, roster } from './roster.js';
import { TaskDetails } from './task-details.js';
import { TaskTable } from './task-table.js';
import { Tray, TRAY_ID } from './tray.js';

const CARDS_PER_FRAME = 18;
const FORMS = [
  ['', 'Cards'],
  ['table', 'Table'],
] as const;

export function MapView() {
  const isTable = param('as') === 'table';
  useEffect(() => pointAt, []);
  return (
    <View
      title="Map"
      about={<Counts />}
      actions={
        <>
          <Filter label="Filter nodes and tasks" />
          {!hasLightButtons() && <LightField />}
          {!isTable && <Grouping />}
          <Choice label="Show as" value={isTable ? 'table' : ''} options={FORMS} onChange={(as) => setParams({ as })} />
        </>
      }
    >
      {roster.value.length > 0 && hasLightButtons() && <LightButtons />}
      <Content isTable={isTable} />
      <FieldTip />
      <TaskDetails />
    </View>
  );
}

function Counts() {
  const down = nodes.all().filter(({ isUp }) => !isUp).length;
  return (
    <>
      <a href="/nodes">{countText(nodes.size, 'node')}</a>
      {/* In a large cluster, the nodes that are down may be off screen. */}
      {down > 0 && (
        <a class="link" href={addressWith({ q: 'down' })}>
          {down} down
        </a>
      )}
      <a href="/services">{countText(services.size, 'service')}</a>
      <span>{countText(tasks.size, 'task')}</span>
    </>
  );
}

const Grouping = () => (
  <select
    class="map-control"
    aria-label="Group the nodes"
    value={param('group')}
    onChange={({ currentTarget }) => setParams({ group: currentTarget.value })}
  >
    <option value="">No groups</option>
    {groupingsOf(nodes.all()).map(([grouping, text]) => (
      <option key={grouping} value={grouping}>
        By {text}
      </option>
    ))}
  </select>
);

function sieveOf(query: string): Sieve {
  const texts = new Map(nodes.all().map((node) => [node, textsOfNode(node).join('\n')]));
  return {
    node: (node) => matches(query, texts.get(node) ?? ''),
    task: ({ serviceId, slot, phase }, node) =>
      matches(query, `${services.get(serviceId)?.name}.${slot}`, PHASES[phase].word, node?.name ?? ''),
  };
}

function Content({ isTable }: { isTable: boolean }) {
  const query = param('q').trim();
  const { places, placeless } = arrange(nodes.all(), tasks.all(), query ? sieveOf(query) : undefined);
  if (places.length + placeless.length === 0)
    return (
      <Empty icon={SearchX} title="Nothing matches this filter">
        <p>The filter searches the names, roles, states and labels of nodes, and the names and states of tasks.</p>
        <Button onClick={() => setParams({ q: '' })}>Show everything</Button>
      </Empty>
    );
  if (isTable) return <TaskTable tasks={[placeless, ...places.map((place) => place.tasks)].flatMap(inOrder)} />;
  return (
    <>
      <Cards places={places} />
      {placeless.length > 0 && <Tray tasks={placeless} />}
      {roster.value.length === 0 && <FirstSteps />}
      <div class="map-foot">
        <Legend />
        {placeless.some(({ why }) => why !== '') && (
          <button type="button" class="map-jump" onClick={() => document.getElementById(TRAY_ID)?.focus()}>
            <ToneIcon tone="warn" />
            {placeless.length} without a node
          </button>
        )}
      </div>
    </>
  );
}

function Cards({ places }: Pick<Arrangement, 'places'>) {
  const uses = useNodesUse();
  const last = useRef<Scale | undefined>(undefined);
  const scale = (last.current = scaleOf(places, last.current));
  const most = useGrowing(places.length);
  const groups = grouped(places, param('group'));
  const shown = new Set(groups.flatMap(([, members]) => members).slice(0, most));
  return (
    <>
      {groups.map(([title, members]) => (
        <div key={title} class="map-group">
          {title && (
            <h2>
              <span class="name">{title}</span> <span class="soft small">{countText(members.length, 'node')}</span>
            </h2>
          )}
          <ul class="map-cards" data-scale={scale} aria-busy={most < places.length} aria-label={title || 'Nodes'}>
            {members
              .filter((place) => shown.has(place))
              .map(({ node, tasks }) => (
                <NodeCard key={node.id} node={node} tasks={tasks} use={uses.get(node.id)} scale={scale} />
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
function useGrowing(count: number): number {
  const [most, setMost] = useState(CARDS_PER_FRAME);
  useEffect(() => {
    if (most < count) setMost(most + CARDS_PER_FRAME);
  }, [most, count]);
  return most;
}

const FirstSteps = () => (
  <Card>
    <Empty icon={Rocket} title="Nothing runs yet">
      <p>The tasks of each service appear here, on the node that runs them.</p>
      {hasRole('deploy') && (
        <LinkButton look="primary" href={to.deploy()}>
          Deploy a stack
        </LinkButton>
      )}
    </Empty>
  </Card>
);

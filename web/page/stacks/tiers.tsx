/**
 * Shows the services of a stack in tiers, in the order of `depends_on`: a service depends only on services of earlier
 * tiers. Hovering over a service highlights its dependencies.
 */
import { useSignal, type Signal } from '@preact/signals';
import { CornerLeftUp, FileCog, Globe, HardDrive, KeyRound, Network, type LucideIcon } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import type { StackMemberSummary } from '../../protocol/stacks.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { findServiceByName, listServiceTasks } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { TaskCells } from '../ui/cells.js';
import { Card } from '../ui/layout.js';
import { getServiceStatus } from '../ui/object-status.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { stripStackPrefix } from './stack-status.js';

/** How many services of a tier are shown at first. More are shown on request. */
const SERVICES_PER_PAGE = 24;
/** The most tiers, and the most services in each, that fit side by side. */
const SIDE_BY_SIDE_MAX = 4;
const CONDITION_SUFFIXES = { started: '', healthy: ' (healthy)', completed: ' (completed)' };

interface TierContext {
  stack: string;
  /** Network names by id. */
  networks: ReadonlyMap<string, string>;
  hovered: Signal<StackMemberSummary | undefined>;
}

export function ServiceTiersCard({ stack }: { stack: string }) {
  const response = useServerCall('stack.tiers', { stack });
  const { data: networkList } = useServerCall('networks', {});
  const networks = useMemo(() => new Map(networkList?.map(({ id, name }) => [id, name])), [networkList]);
  const hovered = useSignal<StackMemberSummary | undefined>(undefined);
  return (
    <Card title="Services">
      <WithResponse response={response} lines={5}>
        {(tiers) =>
          tiers.length === 0 ? (
            <EmptyState title="This stack has no services at present" />
          ) : (
            <ol class="stacks-tiers" data-across={fitsSideBySide(tiers) || undefined}>
              {tiers.map((stackServices, index) => (
                <li key={index}>
                  {tiers.length > 1 && <h3>{index === 0 ? 'First' : 'Then'}</h3>}
                  <Tier members={stackServices} stack={stack} networks={networks} hovered={hovered} />
                </li>
              ))}
            </ol>
          )
        }
      </WithResponse>
    </Card>
  );
}

/** In a wide window, a few small tiers are shown side by side. */
const fitsSideBySide = (tiers: readonly StackMemberSummary[][]): boolean =>
  tiers.length > 1 && tiers.length <= SIDE_BY_SIDE_MAX && tiers.every(({ length }) => length <= SIDE_BY_SIDE_MAX);

function Tier({ members: stackServices, ...tierContext }: TierContext & { members: readonly StackMemberSummary[] }) {
  const [maxShown, setMaxShown] = useState(SERVICES_PER_PAGE);
  return (
    <ul class="stacks-tier">
      {stackServices.slice(0, maxShown).map((stackService) => (
        <ServiceTile key={stackService.name} member={stackService} {...tierContext} />
      ))}
      {stackServices.length > maxShown && (
        <li class="stacks-more">
          <Button variant="quiet" onClick={() => setMaxShown(maxShown + SERVICES_PER_PAGE)}>
            Show more of the remaining {stackServices.length - maxShown}
          </Button>
        </li>
      )}
    </ul>
  );
}

/**
 * Shows one service. A volume links to its view only if the managers have a record of it (`isTracked`).
 * `engineNetworks`, such as "host", are local to an engine and never have a view to link to.
 */
function ServiceTile({ member: stackService, stack, networks, hovered }: TierContext & { member: StackMemberSummary }) {
  const service = findServiceByName(stackService.name);
  if (!service) return null;
  const status = getServiceStatus(service);
  const shortenName = (name: string): string => stripStackPrefix(stack, name);
  const [handleEnter, handleLeave] = [() => (hovered.value = stackService), () => (hovered.value = undefined)];
  const toNetworkItems = (id: string): TileItem[] => {
    const name = networks.get(id);
    return name === undefined ? [] : [{ text: shortenName(name), href: urls.network(name) }];
  };
  return (
    <li
      class="stacks-tile"
      data-tone={status.tone}
      data-needed={hovered.value?.waitsFor.some((dependency) => dependency.service === stackService.name) || undefined}
      onPointerEnter={handleEnter}
      onPointerLeave={handleLeave}
      onFocusIn={handleEnter}
      onFocusOut={handleLeave}
    >
      <div class="stacks-tile-head">
        <a class="name clip" href={urls.service(stackService.name)} title={stackService.name}>
          {shortenName(stackService.name)}
        </a>
        <StatusBadge {...status} />
      </div>
      <div class="stacks-tile-head">
        <span class="code soft small clip" title={service.image}>
          {service.image}
        </span>
        <TaskCells tasks={listServiceTasks(service.id)} maxCells={8} />
      </div>
      <dl class="stacks-parts">
        <TileItemList
          icon={CornerLeftUp}
          title="Waits for"
          items={stackService.waitsFor.map((dependency) => ({
            text: shortenName(dependency.service) + CONDITION_SUFFIXES[dependency.condition],
            href: urls.service(dependency.service),
          }))}
        />
        <TileItemList icon={Globe} title="Ports" items={service.ports.map((text) => ({ text }))} />
        <TileItemList
          icon={Network}
          title="Networks"
          items={[
            ...stackService.networks.flatMap(toNetworkItems),
            ...stackService.engineNetworks.map((text) => ({ text })),
          ]}
        />
        <TileItemList
          icon={HardDrive}
          title="Volumes"
          items={stackService.volumes.map(({ name, isTracked }) => ({
            text: shortenName(name),
            ...(isTracked && { href: urls.volume(name) }),
          }))}
        />
        <TileItemList
          icon={KeyRound}
          title="Secrets"
          items={stackService.secrets.map((name) => ({ text: shortenName(name) }))}
        />
        <TileItemList
          icon={FileCog}
          title="Configs"
          items={stackService.configs.map((name) => ({ text: shortenName(name) }))}
        />
      </dl>
    </li>
  );
}

interface TileItem {
  text: string;
  href?: string;
}

const TILE_ITEMS_MAX = 6;

const TileItemList = ({ icon: Icon, title, items }: { icon: LucideIcon; title: string; items: readonly TileItem[] }) =>
  items.length === 0 ? null : (
    <div>
      <dt>
        <Icon />
        {title}
      </dt>
      <dd>
        {items.slice(0, TILE_ITEMS_MAX).map(({ text, href }) =>
          href === undefined ? (
            <bdi key={text}>{text}</bdi>
          ) : (
            <a key={text} href={href}>
              {text}
            </a>
          ),
        )}
        {items.length > TILE_ITEMS_MAX && <span class="soft">and {items.length - TILE_ITEMS_MAX} more</span>}
      </dd>
    </div>
  );

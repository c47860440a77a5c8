/**
 * Shows the services of a stack in tiers, in the order of `depends_on`: a service depends only on services of earlier
 * tiers. Hovering over a service highlights its dependencies.
 */
import { useSignal, type Signal } from '@preact/signals';
import { CornerLeftUp, FileCog, Globe, HardDrive, KeyRound, Network, type LucideIcon } from 'lucide-preact';
import { useMemo, useState } from 'preact/hooks';
import type { Member } from '../../protocol/stacks.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { serviceNamed, tasksOfService } from '../link/cluster.js';
import { Button } from '../ui/button.js';
import { Cells } from '../ui/cells.js';
import { Card } from '../ui/layout.js';
import { standingOfService } from '../ui/standing.js';
import { Answered, Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { keyIn } from './standing.js';

/** How many services of a tier are shown at first. More are shown on request. */
const MEMBERS_MAX = 24;
const ACROSS_MAX = 4;
const UNTIL = { started: '', healthy: ' (healthy)', completed: ' (completed)' };

interface Shared {
  stack: string;
  /** Network names by id. */
  networks: ReadonlyMap<string, string>;
  pointed: Signal<Member | undefined>;
}

export function Tiers({ stack }: { stack: string }) {
  const answer = useAnswer('stack.tiers', { stack });
  const { data: listed } = useAnswer('networks', {});
  const networks = useMemo(() => new Map(listed?.map(({ id, name }) => [id, name])), [listed]);
  const pointed = useSignal<Member | undefined>(undefined);
  return (
    <Card title="Services">
      <Answered answer={answer} lines={5}>
        {(tiers) =>
          tiers.length === 0 ? (
            <Empty title="This stack has no services at present" />
          ) : (
            <ol class="stacks-tiers" data-across={fitAcross(tiers) || undefined}>
              {tiers.map((members, index) => (
                <li key={index}>
                  {tiers.length > 1 && <h3>{index === 0 ? 'First' : 'Then'}</h3>}
                  <Tier members={members} stack={stack} networks={networks} pointed={pointed} />
                </li>
              ))}
            </ol>
          )
        }
      </Answered>
    </Card>
  );
}

/** In a wide window, a few small tiers are shown side by side. */
const fitAcross = (tiers: readonly Member[][]): boolean =>
  tiers.length > 1 && tiers.length <= ACROSS_MAX && tiers.every(({ length }) => length <= ACROSS_MAX);

function Tier({ members, ...shared }: Shared & { members: readonly Member[] }) {
  const [most, setMost] = useState(MEMBERS_MAX);
  return (
    <ul class="stacks-tier">
      {members.slice(0, most).map((member) => (
        <Tile key={member.name} member={member} {...shared} />
      ))}
      {members.length > most && (
        <li class="stacks-more">
          <Button look="quiet" onClick={() => setMost(most + MEMBERS_MAX)}>
            Show more of the remaining {members.length - most}
          </Button>
        </li>
      )}
    </ul>
  );
}

function Tile({ member, stack, networks, pointed }: Shared & { member: Member }) {
  const service = serviceNamed(member.name);
  if (!service) return null;
  const standing = standingOfService(service);
  const key = (name: string): string => keyIn(stack, name);
  const [point, leave] = [() => (pointed.value = member), () => (pointed.value = undefined)];
  const networkOf = (id: string): Part[] => {
    const name = networks.get(id);
    return name === undefined ? [] : [{ text: key(name), href: to.network(name) }];
  };
  return (
    <li
      class="stacks-tile"
      data-tone={standing.tone}
      data-needed={pointed.value?.waitsFor.some((one) => one.service === member.name) || undefined}
      onPointerEnter={point}
      onPointerLeave={leave}
      onFocusIn={point}
      onFocusOut={leave}
    >
      <div class="stacks-tile-head">
        <a class="name clip" href={to.service(member.name)} title={member.name}>
          {key(member.name)}
        </a>
        <Status {...standing} />
      </div>
      <div class="stacks-tile-head">
        <span class="code soft small clip" title={service.image}>
          {service.image}
        </span>
        <Cells tasks={tasksOfService(service.id)} most={8} />
      </div>
      <dl class="stacks-parts">
        <Parts
          icon={CornerLeftUp}
          title="Waits for"
          parts={member.waitsFor.map((one) => ({
            text: key(one.service) + UNTIL[one.condition],
            href: to.service(one.service),
          }))}
        />
        <Parts icon={Globe} title="Ports" parts={service.ports.map((text) => ({ text }))} />
        <Parts
          icon={Network}
          title="Networks"
          parts={[...member.networks.flatMap(networkOf), ...member.engineNetworks.map((text) => ({ text }))]}
        />
        <Parts
          icon={HardDrive}
          title="Volumes"
          parts={member.volumes.map(({ name, isTracked }) => ({
            text: key(name),
            ...(isTracked && { href: to.volume(name) }),
          }))}
        />
        <Parts icon={KeyRound} title="Secrets" parts={member.secrets.map((name) => ({ text: key(name) }))} />
        <Parts icon={FileCog} title="Configs" parts={member.configs.map((name) => ({ text: key(name) }))} />
      </dl>
    </li>
  );
}

interface Part {
  text: string;
  href?: string;
}

const PARTS_MAX = 6;

const Parts = ({ icon: Icon, title, parts }: { icon: LucideIcon; title: string; parts: readonly Part[] }) =>
  parts.length === 0 ? null : (
    <div>
      <dt>
        <Icon />
        {title}
      </dt>
      <dd>
        {parts.slice(0, PARTS_MAX).map(({ text, href }) =>
          href === undefined ? (
            <bdi key={text}>{text}</bdi>
          ) : (
            <a key={text} href={href}>
              {text}
            </a>
          ),
        )}
        {parts.length > PARTS_MAX && <span class="soft">and {parts.length - PARTS_MAX} more</span>}
      </dd>
    </div>
  );

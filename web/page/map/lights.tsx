/** Where the user chooses a service or a stack. A few are buttons, and many are a list. */
import { groupBy } from '../../../lib/group-by.js';
import { services } from '../link/cluster.js';
import { standingOfService } from '../ui/standing.js';
import { ToneIcon } from '../ui/status.js';
import { choose, chosen, isDimmed, pointAt, type Target } from './light.js';
import { colourOf, roster } from './roster.js';

const BUTTONS_MAX = 16;

export const hasLightButtons = (): boolean => roster.value.length <= BUTTONS_MAX;

const stacks = () => [...groupBy(roster.value, ({ stack }) => stack)];

export function LightButtons() {
  return (
    <div class="map-lights" role="group" aria-label="Light up the tasks of">
      {stacks().map(([stack, members]) => (
        <div key={stack} class="map-stack">
          {stack && (
            <button class="map-light" {...lighting({ stack })} aria-label={`Stack ${stack}`}>
              <span class="name clip">{stack}</span>
            </button>
          )}
          {members.map(({ id }) => (
            <ServiceButton key={id} id={id} />
          ))}
        </div>
      ))}
    </div>
  );
}

function ServiceButton({ id }: { id: string }) {
  const service = services.get(id);
  if (!service) return null;
  const { name, stack, up, wanted } = service;
  const { tone, word } = standingOfService(service);
  return (
    <button
      class="map-light map-service"
      style={{ '--service': colourOf(id) }}
      data-dimmed={isDimmed(id) || undefined}
      title={`${name}: ${word}`}
      {...lighting({ service: name })}
    >
      <span class="name clip">{stack && name.startsWith(`${stack}_`) ? name.slice(stack.length + 1) : name}</span>
      <span class="soft">
        {up}/{wanted}
      </span>
      {tone !== 'good' && <ToneIcon tone={tone} />}
      <span class="unseen">{word}</span>
    </button>
  );
}

function lighting({ service = '', stack = '' }: Partial<Target>) {
  const isChosen = chosen().service === service && chosen().stack === stack;
  return {
    type: 'button',
    'aria-pressed': isChosen,
    onClick: () => choose(isChosen ? {} : { service, stack }),
    onPointerEnter: () => pointAt({ service, stack }),
    onPointerLeave: () => pointAt(),
  } as const;
}

export function LightList() {
  const { service, stack } = chosen();
  const valueOf = (target: Partial<Target>): string => JSON.stringify(target);
  return (
    <select
      class="map-select"
      aria-label="Light up the tasks of"
      value={valueOf(service ? { service } : stack ? { stack } : {})}
      onChange={({ currentTarget }) => choose(JSON.parse(currentTarget.value) as Partial<Target>)}
    >
      <option value={valueOf({})}>All services</option>
      {stacks().map(([name, members]) => (
        <optgroup key={name} label={name || 'Without a stack'}>
          {name && <option value={valueOf({ stack: name })}>{name}: all services</option>}
          {members.map((member) => (
            <option key={member.id} value={valueOf({ service: member.name })}>
              {member.name}
            </option>
          ))}
        </optgroup>
      ))}
    </select>
  );
}

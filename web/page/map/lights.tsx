/**
 * The controls that select a service or stack to highlight on the cluster map: buttons if there are few services, and
 * otherwise a search field with suggestions.
 */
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
    <div class="map-lights" role="group" aria-label="Highlight the tasks of">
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

const LIST_ID = 'map-lights';
const STACK = 'stack ';

/** Unlike a `select`, a search field finds one of 500 services by any part of its name. */
export function LightField() {
  const { service, stack } = chosen();
  return (
    <>
      <input
        class="map-control"
        type="search"
        list={LIST_ID}
        aria-label="Highlight a service or stack"
        placeholder="Highlight a service"
        autocomplete="off"
        spellcheck={false}
        value={stack ? STACK + stack : service}
        onInput={({ currentTarget: { value } }) =>
          choose(value.startsWith(STACK) && value !== STACK ? { stack: value.slice(STACK.length) } : { service: value })
        }
      />
      <Suggestions />
    </>
  );
}

const Suggestions = () => (
  <datalist id={LIST_ID}>
    {stacks()
      .flatMap(([stack, members]) => [...(stack ? [STACK + stack] : []), ...members.map(({ name }) => name)])
      .map((text) => (
        <option key={text} value={text} />
      ))}
  </datalist>
);

/**
 * The controls that select a service or stack to highlight on the cluster map: buttons if there are few services, and
 * otherwise a search field with suggestions.
 */
import { services } from '../link/cluster.js';
import { getServiceStatus } from '../ui/object-status.js';
import { ToneIcon } from '../ui/status.js';
import { selectTarget, getSelectedTarget, isDimmed, setHoverTarget, type HighlightTarget } from './highlight.js';
import { getServiceColour, orderedServices } from './service-order.js';

const BUTTONS_MAX = 16;

export const hasHighlightButtons = (): boolean => orderedServices.value.length <= BUTTONS_MAX;

const groupByStack = () => [...Map.groupBy(orderedServices.value, ({ stack }) => stack)];

export function HighlightButtons() {
  return (
    <div class="map-lights" role="group" aria-label="Highlight the tasks of">
      {groupByStack().map(([stack, members]) => (
        <div key={stack} class="map-stack">
          {stack && (
            <button class="map-light" {...buildHighlightProps({ stack })} aria-label={`Stack ${stack}`}>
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

/**
 * Shows the service's name, and its serving (`up`) and desired (`wanted`) tasks. `tone` is the colour of its status,
 * and `word` the label.
 */
function ServiceButton({ id }: { id: string }) {
  const service = services.get(id);
  if (!service) return null;
  const { name, stack, up, wanted } = service;
  const { tone, word } = getServiceStatus(service);
  return (
    <button
      class="map-light map-service"
      style={{ '--service': getServiceColour(id) }}
      data-dimmed={isDimmed(id) || undefined}
      title={`${name}: ${word}`}
      {...buildHighlightProps({ service: name })}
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

function buildHighlightProps({ service = '', stack = '' }: Partial<HighlightTarget>) {
  const isSelected = getSelectedTarget().service === service && getSelectedTarget().stack === stack;
  return {
    type: 'button',
    'aria-pressed': isSelected,
    onClick: () => selectTarget(isSelected ? {} : { service, stack }),
    onPointerEnter: () => setHoverTarget({ service, stack }),
    onPointerLeave: () => setHoverTarget(),
  } as const;
}

const LIST_ID = 'map-lights';
const STACK_PREFIX = 'stack ';

/**
 * The control for many services. Unlike a `select`, a search field finds one of 500 services by any part of its name.
 */
export function HighlightSearch() {
  const { service, stack } = getSelectedTarget();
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
        value={stack ? STACK_PREFIX + stack : service}
        onInput={({ currentTarget: { value } }) =>
          selectTarget(
            value.startsWith(STACK_PREFIX) && value !== STACK_PREFIX
              ? { stack: value.slice(STACK_PREFIX.length) }
              : { service: value },
          )
        }
      />
      <Suggestions />
    </>
  );
}

const Suggestions = () => (
  <datalist id={LIST_ID}>
    {groupByStack()
      .flatMap(([stack, members]) => [...(stack ? [STACK_PREFIX + stack] : []), ...members.map(({ name }) => name)])
      .map((text) => (
        <option key={text} value={text} />
      ))}
  </datalist>
);

/**
 * Hides sensitive values in the earlier versions of services, but still shows which values differ. The service's
 * current value becomes `(hidden)`, as in all other responses. Other values of the same field become `(hidden 1)`,
 * `(hidden 2)` and so on, in order of appearance. The number is not derived from the value, so it cannot confirm a
 * guess.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { hiddenSpec, type Hide } from './hiding.js';
import { HIDDEN } from './open-keys.js';

/**
 * Returns a function to apply to every specification in one response. `findCurrentSpec` looks up a service's current
 * specification by name.
 */
export function historyHider(present: (name: string) => ServiceSpec | undefined): (spec: ServiceSpec) => ServiceSpec {
  const services = new Map<string, Numbering>();
  return (spec) => {
    const key = identityOf(spec);
    const numbering = services.get(key) ?? new Numbering(spec, present(spec.name));
    services.set(key, numbering);
    return numbering.hide(spec);
  };
}

/**
 * Includes the stack: a user who may deploy one stack must not be able to test guesses against the values that a
 * service of the same name had in another stack.
 */
const identityOf = ({ name, labels }: ServiceSpec): string => JSON.stringify([name, labels[STACK_LABEL]]);

/** Numbers the distinct values of each field of one service. Both maps are keyed by the field's path. */
class Numbering {
  readonly #present = new Map<string, string>();
  readonly #others = new Map<string, string[]>();

  constructor(some: ServiceSpec, present: ServiceSpec | undefined) {
    if (!present || identityOf(present) !== identityOf(some)) return;
    byPlace(present, (place, value) => {
      this.#present.set(place, value);
      return HIDDEN;
    });
  }

  hide(spec: ServiceSpec): ServiceSpec {
    return byPlace(spec, (place, value) => {
      if (this.#present.get(place) === value) return HIDDEN;
      const others = this.#others.get(place) ?? [];
      this.#others.set(place, others);
      return `(hidden ${others.indexOf(value) + 1 || others.push(value)})`;
    });
  }
}

/** Prefixes each path with a count, because an environment variable may occur twice. */
function byPlace(spec: ServiceSpec, hide: Hide): ServiceSpec {
  const counts = new Map<string, number>();
  return hiddenSpec(spec, (place, value) => {
    const count = counts.get(place) ?? 0;
    counts.set(place, count + 1);
    return hide(`${count} ${place}`, value);
  });
}

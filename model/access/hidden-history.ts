/**
 * Hides the values in the earlier versions of services, and still shows which of them differ. The value that a service
 * has now is `(hidden)`, as in all other answers. Any other is `(hidden 1)`, `(hidden 2)` and so on, in the order in
 * which they appear in their place. A number is not computed from its value, so it confirms no guess.
 */
import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { hiddenSpec, type Hide } from './hiding.js';
import { HIDDEN } from './open-keys.js';

/** Returns a function for all versions in one answer. `present`: the specification of the service with this name. */
export function historyHider(present: (name: string) => ServiceSpec | undefined): (spec: ServiceSpec) => ServiceSpec {
  const services = new Map<string, Numbering>();
  return (spec) => {
    const key = identityOf(spec);
    const numbering = services.get(key) ?? new Numbering(spec, present(spec.name));
    services.set(key, numbering);
    return numbering.hide(spec);
  };
}

/** Whoever may deploy one stack must not try values there against those that the service had in another. */
const identityOf = ({ name, labels }: ServiceSpec): string => JSON.stringify([name, labels[STACK_LABEL]]);

/** The values of one service. */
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

/** A variable may occur twice, and then has two places. */
function byPlace(spec: ServiceSpec, hide: Hide): ServiceSpec {
  const counts = new Map<string, number>();
  return hiddenSpec(spec, (place, value) => {
    const count = counts.get(place) ?? 0;
    counts.set(place, count + 1);
    return hide(`${count} ${place}`, value);
  });
}

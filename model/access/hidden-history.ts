/**
 * Hides sensitive values in the earlier versions of services, but still shows which values differ. The service's
 * current value becomes `(hidden)`, as in all other responses. Other values of the same field become `(hidden 1)`,
 * `(hidden 2)` and so on, in order of appearance. The number is not derived from the value, so it cannot confirm a
 * guess.
 */
import { HIDDEN } from '../../lib/hidden.js';
import type { ServiceSpec } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { hideSpecValues, type ValueHider } from './hiding.js';

/**
 * Returns a function to apply to every specification in one response. `findCurrentSpec` looks up a service's current
 * specification by name.
 */
export function createHistoryHider(
  findCurrentSpec: (name: string) => ServiceSpec | undefined,
): (spec: ServiceSpec) => ServiceSpec {
  const numberings = new Map<string, ValueNumbering>();
  return (spec) => {
    const key = toServiceKey(spec);
    const numbering = numberings.getOrInsertComputed(key, () => new ValueNumbering(spec, findCurrentSpec(spec.name)));
    return numbering.hide(spec);
  };
}

/**
 * Includes the stack: a user who may deploy one stack must not be able to test guesses against the values that a
 * service of the same name had in another stack.
 */
const toServiceKey = ({ name, labels }: ServiceSpec): string => JSON.stringify([name, labels[STACK_LABEL]]);

/** Numbers the distinct values of each field of one service. Both maps are keyed by the field's path. */
class ValueNumbering {
  readonly #currentValues = new Map<string, string>();
  readonly #otherValues = new Map<string, string[]>();

  constructor(spec: ServiceSpec, current: ServiceSpec | undefined) {
    if (!current || toServiceKey(current) !== toServiceKey(spec)) return;
    hideWithUniquePaths(current, (path, value) => {
      this.#currentValues.set(path, value);
      return HIDDEN;
    });
  }

  hide(spec: ServiceSpec): ServiceSpec {
    return hideWithUniquePaths(spec, (path, value) => {
      if (this.#currentValues.get(path) === value) return HIDDEN;
      const others = this.#otherValues.getOrInsert(path, []);
      return `(hidden ${others.indexOf(value) + 1 || others.push(value)})`;
    });
  }
}

/**
 * Like `hideSpecValues`, but prefixes each field path with the number of its earlier occurrences, because an
 * environment variable may occur twice.
 */
function hideWithUniquePaths(spec: ServiceSpec, hide: ValueHider): ServiceSpec {
  const counts = new Map<string, number>();
  return hideSpecValues(spec, (path, value) => {
    const count = counts.get(path) ?? 0;
    counts.set(path, count + 1);
    return hide(`${count} ${path}`, value);
  });
}

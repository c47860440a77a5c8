/**
 * Detects which versioned features a protobuf message uses. Each feature has a level, and only versions of swarmd with
 * at least that feature level understand it.
 */
import { isDeepStrictEqual } from 'node:util';
import { codec, fieldsOf } from '../../proto/messages.js';
import { FEATURES, type Feature } from './table.js';

/** A field that indicates a feature, or whose message contains such a field. */
interface Step {
  field: string;
  type: string;
  isMap: boolean;
  /** The field's value when it is not set. */
  blank: unknown;
  indicators: { feature: Feature; value: string | undefined }[];
}

export class Features {
  readonly #table: readonly Feature[];
  /**
   * A cache by message type. Every write to the store is searched, so fields that lead to no feature are never visited.
   */
  readonly #steps = new Map<string, readonly Step[]>();

  constructor(table: readonly Feature[]) {
    this.#table = table;
  }

  existAbove(level: number): boolean {
    return this.#table.some((feature) => feature.level > level);
  }

  /**
   * Returns the features above `level` that `message` uses, highest level first. `type`: the message's name in the
   * .proto files.
   */
  above(level: number, type: string, message: object): Feature[] {
    if (!this.existAbove(level)) return [];
    const used = new Set(this.#usedIn(type, message));
    return [...used].filter((feature) => feature.level > level).sort((a, b) => b.level - a.level);
  }

  *#usedIn(type: string, message: object): Iterable<Feature> {
    for (const step of this.#stepsOf(type)) {
      const values = valuesOf(message, step);
      for (const { feature, value } of step.indicators)
        if (value === undefined ? values.length > 0 : values.includes(value)) yield feature;
      for (const value of values) if (typeof value === 'object' && value) yield* this.#usedIn(step.type, value);
    }
  }

  #stepsOf(type: string): readonly Step[] {
    const known = this.#steps.get(type);
    if (known) return known;
    const steps = Object.entries(fieldsOf(type))
      .map(([field, definition]): Step => ({
        field,
        type: typeOf(type, definition.type),
        isMap: definition.keyType !== undefined,
        blank: Reflect.get(codec(type).canonical({}), field),
        indicators: this.#indicatorsAt(`${type}.${field}`),
      }))
      .filter((step) => step.indicators.length > 0 || this.#stepsOf(step.type).length > 0);
    this.#steps.set(type, steps);
    return steps;
  }

  #indicatorsAt(path: string): Step['indicators'] {
    return this.#table.flatMap((feature) =>
      feature.indicators.flatMap((indicator) => {
        const [at, value] = indicator.split('=');
        return at === path ? [{ feature, value }] : [];
      }),
    );
  }
}

/** The features that this version knows. */
export const knownFeatures = new Features(FEATURES);

/** Returns the values of a field. An unset field, which would not be sent on the wire, has none. */
function valuesOf(message: object, { field, isMap, blank }: Step): unknown[] {
  const value: unknown = Reflect.get(message, field);
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value;
  if (isMap) return Object.values(value);
  return isDeepStrictEqual(value, blank) ? [] : [value];
}

/**
 * Returns the full name of a type that a field of `message` uses. A type that is nested in the message takes
 * precedence.
 */
export const typeOf = (message: string, type: string): string =>
  Object.keys(fieldsOf(`${message}.${type}`)).length > 0 ? `${message}.${type}` : type;

/** Finds the features of a table in messages. */
import { isDeepStrictEqual } from 'node:util';
import { codec, fieldsOf } from '../../proto/messages.js';
import { FEATURES, type Feature } from './table.js';

/** A field that identifies a feature, or leads to one that does. */
interface Step {
  field: string;
  type: string;
  isMap: boolean;
  /** What the field reads as if it is not set. */
  blank: unknown;
  indicators: { feature: Feature; value: string | undefined }[];
}

export class Features {
  readonly #table: readonly Feature[];
  /** By message. Every write of the store is searched, so fields that lead to no feature are never visited. */
  readonly #steps = new Map<string, readonly Step[]>();

  constructor(table: readonly Feature[]) {
    this.#table = table;
  }

  existAbove(level: number): boolean {
    return this.#table.some((feature) => feature.level > level);
  }

  /** Returns the features above `level` in `message`, highest level first. `type`: its name in the .proto files. */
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

/** Those of this version. */
export const knownFeatures = new Features(FEATURES);

/** Returns the values of a field. None if it is not set, which means that it would not be sent. */
function valuesOf(message: object, { field, isMap, blank }: Step): unknown[] {
  const value: unknown = Reflect.get(message, field);
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value;
  if (isMap) return Object.values(value);
  return isDeepStrictEqual(value, blank) ? [] : [value];
}

/** Returns the full name of a type that a field of `message` uses. A type within the message takes precedence. */
export const typeOf = (message: string, type: string): string =>
  Object.keys(fieldsOf(`${message}.${type}`)).length > 0 ? `${message}.${type}` : type;

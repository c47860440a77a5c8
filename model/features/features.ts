/** Detects which features of table.ts a protobuf message uses, so that it can be kept from the last release. */
import { isDeepStrictEqual } from 'node:util';
import { getCodec, getMessageFields } from '../../proto/messages.js';
import { FEATURES, type Feature } from './table.js';

/** A field that indicates a feature, or whose message contains such a field. */
interface RelevantField {
  field: string;
  type: string;
  isMap: boolean;
  /** The field's value when it is not set. */
  unsetValue: unknown;
  /** The features that the field indicates: by having this `value`, or if `value` is undefined, by being set at all. */
  indicators: { feature: Feature; value: string | undefined }[];
}

export class FeatureDetector {
  readonly #table: readonly Feature[];
  /**
   * A cache by message type. Every write to the store is searched, so fields that lead to no feature are never visited.
   */
  readonly #relevantFields = new Map<string, readonly RelevantField[]>();

  constructor(table: readonly Feature[]) {
    this.#table = table;
  }

  hasFeaturesAbove(level: number): boolean {
    return this.#table.some((feature) => feature.level > level);
  }

  /**
   * Returns the features above `level` that `message` uses, highest level first. `type`: the message's name in the
   * .proto files.
   */
  findUsedAbove(level: number, type: string, message: object): Feature[] {
    if (!this.hasFeaturesAbove(level)) return [];
    const used = new Set(this.#findUsed(type, message));
    return [...used].filter((feature) => feature.level > level).sort((a, b) => b.level - a.level);
  }

  *#findUsed(type: string, message: object): Iterable<Feature> {
    for (const relevantField of this.#getRelevantFields(type)) {
      const values = listFieldValues(message, relevantField);
      for (const { feature, value } of relevantField.indicators)
        if (value === undefined ? values.length > 0 : values.includes(value)) yield feature;
      for (const value of values)
        if (typeof value === 'object' && value) yield* this.#findUsed(relevantField.type, value);
    }
  }

  #getRelevantFields(type: string): readonly RelevantField[] {
    const cached = this.#relevantFields.get(type);
    if (cached) return cached;
    const fields = Object.entries(getMessageFields(type))
      .map(([field, definition]): RelevantField => ({
        field,
        type: resolveTypeName(type, definition.type),
        isMap: definition.keyType !== undefined,
        unsetValue: Reflect.get(getCodec(type).canonical({}), field),
        indicators: this.#listIndicators(`${type}.${field}`),
      }))
      .filter(
        (relevantField) =>
          relevantField.indicators.length > 0 || this.#getRelevantFields(relevantField.type).length > 0,
      );
    this.#relevantFields.set(type, fields);
    return fields;
  }

  /** `path` is "Message.field". A feature lists its indicators as "Message.field" or "Message.field=value". */
  #listIndicators(path: string): RelevantField['indicators'] {
    return this.#table.flatMap((feature) =>
      feature.indicators.flatMap((indicator) => {
        const [indicatorPath, value] = indicator.split('=');
        return indicatorPath === path ? [{ feature, value }] : [];
      }),
    );
  }
}

/** The features that this version knows. */
export const knownFeatures = new FeatureDetector(FEATURES);

/** Returns the values of a field. An unset field, which would not be sent on the wire, has none. */
function listFieldValues(message: object, { field, isMap, unsetValue }: RelevantField): unknown[] {
  const value: unknown = Reflect.get(message, field);
  if (value === undefined || value === null) return [];
  if (Array.isArray(value)) return value;
  if (isMap) return Object.values(value);
  return isDeepStrictEqual(value, unsetValue) ? [] : [value];
}

/**
 * Returns the full name of a type that a field of `message` uses. A type that is nested in the message takes
 * precedence.
 */
export const resolveTypeName = (message: string, type: string): string =>
  Object.keys(getMessageFields(`${message}.${type}`)).length > 0 ? `${message}.${type}` : type;

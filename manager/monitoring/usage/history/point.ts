/**
 * A point is the resource usage of one node or service in one step of time, in 36 bytes. Pure.
 *
 * It is a row of 16-bit numbers, little-endian: the minutes that were measured, the mean of each measure (such as CPU
 * or memory), each measure's peak, and the limits. Except for the minutes, the numbers are encoded by `encodeValue`;
 * the code 0 means that the value is missing.
 */
import { RESOURCE_MEASURES, type ResourceMeasure } from '../../../../model/usage/history.js';

const LIMITED_MEASURES: readonly ResourceMeasure[] = ['cpu', 'memory', 'disk'];

/** The layout of a point's columns. */
export const MINUTES_COLUMN = 0;
export const MEANS_OFFSET = 1;
export const PEAKS_OFFSET = MEANS_OFFSET + RESOURCE_MEASURES.length;
export const LIMITS_OFFSET = PEAKS_OFFSET + RESOURCE_MEASURES.length;
export const POINT_WIDTH = LIMITS_OFFSET + LIMITED_MEASURES.length;

export function getMeasureColumns(measure: ResourceMeasure): { mean: number; peak: number; limit: number | undefined } {
  const [index, limited] = [RESOURCE_MEASURES.indexOf(measure), LIMITED_MEASURES.indexOf(measure)];
  return {
    mean: MEANS_OFFSET + index,
    peak: PEAKS_OFFSET + index,
    limit: limited < 0 ? undefined : LIMITS_OFFSET + limited,
  };
}

export type MeasureValues = Partial<Record<ResourceMeasure, number | undefined>>;

export function buildMinutePoint(mean: MeasureValues, peak: MeasureValues, limit: MeasureValues): Uint16Array {
  const encode = (values: MeasureValues, measures: readonly ResourceMeasure[]) =>
    measures.map((each) => encodeValue(values[each] ?? NaN));
  return Uint16Array.of(
    1,
    ...encode(mean, RESOURCE_MEASURES),
    ...encode(peak, RESOURCE_MEASURES),
    ...encode(limit, LIMITED_MEASURES),
  );
}

const MISSING_CODE = 0;
const ZERO_CODE = 1;
/**
 * A value is encoded as a float with 6 bits of exponent and 10 of fraction: from 2^-16 to 2^48, exact to 1 part in
 * 2,048. The code is the bits of a 32-bit float without the lowest 13, and with its exponent shifted so that it begins
 * at 2^-16.
 */
const DROPPED_BITS = 13;
const LOWEST_EXPONENT_OFFSET = (127 - 16) << 10;
const scratchFloat = new Float32Array(1);
const scratchBits = new Uint32Array(scratchFloat.buffer);

/** NaN is encoded as a missing value. */
export function encodeValue(value: number): number {
  if (Number.isNaN(value)) return MISSING_CODE;
  scratchFloat[0] = Math.max(value, 0);
  const rounded = ((scratchBits[0] ?? 0) + 2 ** (DROPPED_BITS - 1)) >>> DROPPED_BITS;
  return Math.min(Math.max(rounded - LOWEST_EXPONENT_OFFSET, ZERO_CODE), 0xffff);
}

export function decodeValue(code: number): number {
  if (code <= ZERO_CODE) return code === ZERO_CODE ? 0 : NaN;
  scratchBits[0] = (code + LOWEST_EXPONENT_OFFSET) << DROPPED_BITS;
  return scratchFloat[0] ?? NaN;
}

/**
 * Aggregates consecutive points into fewer buckets: means weighted by their minutes, peaks and limits by their maximum.
 */
export class PointAggregator {
  /** Laid out like points. The columns of means hold weighted sums. */
  readonly #values: Float64Array;
  /** The number of measured minutes that each value covers. 0 means that the value is missing. */
  readonly #minutes: Uint32Array;

  constructor(count: number) {
    this.#values = new Float64Array(count * POINT_WIDTH);
    this.#minutes = new Uint32Array(count * POINT_WIDTH);
  }

  /** Adds the point at index `step` of `points` to the bucket. */
  add(bucket: number, points: Uint16Array, step: number): void {
    const [values, weights] = [this.#values, this.#minutes];
    const minutes = points[step * POINT_WIDTH + MINUTES_COLUMN] ?? 0;
    if (minutes === 0) return;
    for (
      let column = 0, from = step * POINT_WIDTH, to = bucket * POINT_WIDTH;
      column < POINT_WIDTH;
      column++, from++, to++
    ) {
      const code = points[from] ?? MISSING_CODE;
      if (code === MISSING_CODE) continue;
      weights[to] = (weights[to] ?? 0) + minutes;
      const before = values[to] ?? 0;
      values[to] = column < PEAKS_OFFSET ? before + decodeValue(code) * minutes : Math.max(before, decodeValue(code));
    }
  }

  getMinutes(bucket: number, column: number): number {
    return this.#minutes[bucket * POINT_WIDTH + column] ?? 0;
  }

  /** Returns NaN for a missing value. */
  getValue(bucket: number, column: number): number {
    const minutes = this.getMinutes(bucket, column);
    return minutes === 0
      ? NaN
      : (this.#values[bucket * POINT_WIDTH + column] ?? NaN) / (column < PEAKS_OFFSET ? minutes : 1);
  }

  /** Returns the value of each bucket. */
  listValues(column: number): number[] {
    return Array.from({ length: this.#values.length / POINT_WIDTH }, (_, bucket) => this.getValue(bucket, column));
  }

  toPoints(): Uint16Array {
    return new Uint16Array(this.#values.length).map((_, at) => {
      const [bucket, column] = [Math.floor(at / POINT_WIDTH), at % POINT_WIDTH];
      return column === MINUTES_COLUMN ? this.getMinutes(bucket, column) : encodeValue(this.getValue(bucket, column));
    });
  }
}

/**
 * Adds up the points of several services, step by step. A service that ran for a part of a step counts with that part
 * of its mean. The sum has a limit only if each service that ran has one. The column `maxColumn` gets the maximum
 * instead of the sum.
 */
export function sumPoints(series: readonly Uint16Array[], steps: number, maxColumn?: number): Uint16Array {
  const sum = new Uint16Array(steps * POINT_WIDTH);
  for (let at = 0; at < sum.length; at += POINT_WIDTH) {
    const getMinutes = (points: Uint16Array): number => points[at + MINUTES_COLUMN] ?? 0;
    const parts = series.filter((points) => getMinutes(points) > 0);
    const minutes = Math.max(0, ...parts.map(getMinutes));
    sum[at + MINUTES_COLUMN] = minutes;
    for (let column = MEANS_OFFSET; column < POINT_WIDTH; column++) {
      let [total, knownCount] = [0, 0];
      for (const points of parts) {
        const code = points[at + column] ?? MISSING_CODE;
        if (code === MISSING_CODE) continue;
        if (column === maxColumn) total = Math.max(total, decodeValue(code));
        else total += decodeValue(code) * (column < PEAKS_OFFSET ? getMinutes(points) / minutes : 1);
        knownCount++;
      }
      if (knownCount > 0 && (column < LIMITS_OFFSET || knownCount === parts.length))
        sum[at + column] = encodeValue(total);
    }
  }
  return sum;
}

/**
 * A point is the resource usage of one node or service in one step of time, in 36 bytes. Pure.
 *
 * It is a row of 16-bit numbers, little-endian: the minutes that were measured, each measure's mean, each measure's
 * peak, and the limits. A zero is a missing value.
 */
import { RESOURCE_MEASURES, type ResourceMeasure } from '../../../../model/usage/history.js';

const LIMITED: readonly ResourceMeasure[] = ['cpu', 'memory', 'disk'];

/** The layout of a point's columns. */
export const MINUTES = 0;
export const MEANS = 1;
export const PEAKS = MEANS + RESOURCE_MEASURES.length;
export const LIMITS = PEAKS + RESOURCE_MEASURES.length;
export const WIDTH = LIMITS + LIMITED.length;

export function columnsOf(measure: ResourceMeasure): { mean: number; peak: number; limit: number | undefined } {
  const [index, limited] = [RESOURCE_MEASURES.indexOf(measure), LIMITED.indexOf(measure)];
  return { mean: MEANS + index, peak: PEAKS + index, limit: limited < 0 ? undefined : LIMITS + limited };
}

export type Values = Partial<Record<ResourceMeasure, number | undefined>>;

export function pointOfMinute(mean: Values, peak: Values, limit: Values): Uint16Array {
  const codes = (values: Values, measures: readonly ResourceMeasure[]) =>
    measures.map((each) => pack(values[each] ?? NaN));
  return Uint16Array.of(
    1,
    ...codes(mean, RESOURCE_MEASURES),
    ...codes(peak, RESOURCE_MEASURES),
    ...codes(limit, LIMITED),
  );
}

const HOLE = 0;
const ZERO = 1;
/**
 * A value is encoded as a float with 6 bits of exponent and 10 of fraction: from 2^-16 to 2^48, exact to 1 part in
 * 2,048.
 */
const DROPPED_BITS = 13;
const LOWEST = (127 - 16) << 10;
const float = new Float32Array(1);
const bits = new Uint32Array(float.buffer);

/** NaN is encoded as a missing value. */
export function pack(value: number): number {
  if (Number.isNaN(value)) return HOLE;
  float[0] = Math.max(value, 0);
  const rounded = ((bits[0] ?? 0) + 2 ** (DROPPED_BITS - 1)) >>> DROPPED_BITS;
  return Math.min(Math.max(rounded - LOWEST, ZERO), 0xffff);
}

export function unpack(code: number): number {
  if (code <= ZERO) return code === ZERO ? 0 : NaN;
  bits[0] = (code + LOWEST) << DROPPED_BITS;
  return float[0] ?? NaN;
}

/**
 * Aggregates consecutive points into fewer buckets: means weighted by their minutes, peaks and limits by their maximum.
 */
export class Buckets {
  /** Laid out like points. The columns of means hold weighted sums. */
  readonly #values: Float64Array;
  /** The minutes behind each value. 0: the value is missing. */
  readonly #minutes: Uint32Array;

  constructor(count: number) {
    this.#values = new Float64Array(count * WIDTH);
    this.#minutes = new Uint32Array(count * WIDTH);
  }

  /** Adds the point of one step in `points`. */
  add(bucket: number, points: Uint16Array, step: number): void {
    const [values, weights] = [this.#values, this.#minutes];
    const minutes = points[step * WIDTH + MINUTES] ?? 0;
    if (minutes === 0) return;
    for (let column = 0, from = step * WIDTH, to = bucket * WIDTH; column < WIDTH; column++, from++, to++) {
      const code = points[from] ?? HOLE;
      if (code === HOLE) continue;
      weights[to] = (weights[to] ?? 0) + minutes;
      const before = values[to] ?? 0;
      values[to] = column < PEAKS ? before + unpack(code) * minutes : Math.max(before, unpack(code));
    }
  }

  minutes(bucket: number, column: number): number {
    return this.#minutes[bucket * WIDTH + column] ?? 0;
  }

  /** Returns NaN for a missing value. */
  value(bucket: number, column: number): number {
    const minutes = this.minutes(bucket, column);
    return minutes === 0 ? NaN : (this.#values[bucket * WIDTH + column] ?? NaN) / (column < PEAKS ? minutes : 1);
  }

  /** Returns the value of each bucket. */
  values(column: number): number[] {
    return Array.from({ length: this.#values.length / WIDTH }, (_, bucket) => this.value(bucket, column));
  }

  toPoints(): Uint16Array {
    return new Uint16Array(this.#values.length).map((_, at) => {
      const [bucket, column] = [Math.floor(at / WIDTH), at % WIDTH];
      return column === MINUTES ? this.minutes(bucket, column) : pack(this.value(bucket, column));
    });
  }
}

/**
 * Adds up the points of several services, step by step. A service that ran for a part of a step counts with that part
 * of its mean. The sum has a limit only if each service that ran has one. The column `maxColumn` gets the maximum
 * instead of the sum.
 */
export function sumOfPoints(all: readonly Uint16Array[], steps: number, highest?: number): Uint16Array {
  const sum = new Uint16Array(steps * WIDTH);
  for (let at = 0; at < sum.length; at += WIDTH) {
    const minutesOf = (points: Uint16Array): number => points[at + MINUTES] ?? 0;
    const parts = all.filter((points) => minutesOf(points) > 0);
    const minutes = Math.max(0, ...parts.map(minutesOf));
    sum[at + MINUTES] = minutes;
    for (let column = MEANS; column < WIDTH; column++) {
      let [total, known] = [0, 0];
      for (const points of parts) {
        const code = points[at + column] ?? HOLE;
        if (code === HOLE) continue;
        if (column === highest) total = Math.max(total, unpack(code));
        else total += unpack(code) * (column < PEAKS ? minutesOf(points) / minutes : 1);
        known++;
      }
      if (known > 0 && (column < LIMITS || known === parts.length)) sum[at + column] = pack(total);
    }
  }
  return sum;
}

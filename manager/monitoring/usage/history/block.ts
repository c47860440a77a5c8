/**
 * The data structure of the resource usage history. A block holds the usage of all nodes and services over one period:
 * a single minute, an hour in steps of a minute, or a day in steps of half an hour. Each node or service has a series
 * in the block, with one point for each step. A point is `POINT_WIDTH` 16-bit numbers, of which `MINUTES_COLUMN` says
 * how many minutes of data it summarizes.
 *
 * A `UsagePlace` is a block's time range. Its `covered` has one byte for each step: the number of minutes of that step
 * for which there is data.
 */
import { MINUTE, nextTurn, type Millis } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { PointAggregator, MINUTES_COLUMN, POINT_WIDTH } from './point.js';

/** One resolution of the history. */
export interface UsageTier {
  step: Millis;
  /** The time that one block spans. */
  span: Millis;
  /** Retention counts blocks, not their age, so that a wrong clock cannot delete the history. */
  blocksMax: number;
  bytesMax: number;
}

export const FINE_TIER: UsageTier = {
  step: MINUTE,
  span: 60 * MINUTE,
  blocksMax: limits.usage_minutes_days * 24 + 1,
  bytesMax: limits.usage_minutes_bytes,
};
export const COARSE_TIER: UsageTier = {
  step: 30 * MINUTE,
  span: 24 * 60 * MINUTE,
  blocksMax: limits.usage_half_hours_days + 1,
  bytesMax: limits.usage_half_hours_bytes,
};
export const TIERS = [FINE_TIER, COARSE_TIER];

export const roundDown = (at: Millis, unit: Millis): Millis => Math.floor(at / unit) * unit;

/**
 * Returns the key of a series: the resource usage of a node or of a service, or a service's HTTP requests. A service
 * that is removed and created again has the same key.
 */
export const buildSeriesKey = (kind: 'node' | 'service' | 'requests', name: string): string => `${kind}/${name}`;
export function parseSeriesKey(key: string): { kind: string; name: string } {
  const slash = key.indexOf('/');
  return { kind: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** The part of a block that belongs to one node or service. */
export interface SeriesChunk {
  stack: string;
  points: Uint16Array;
}

const POINTS_PER_TURN = 4_000;

/** Counts the points that were worked on, and says when the event loop should get a turn. */
export class YieldBudget {
  #points = 0;

  shouldYield(points: number): boolean {
    this.#points += points;
    if (this.#points < POINTS_PER_TURN) return false;
    this.#points = 0;
    return true;
  }
}

export class UsagePointBlock implements UsagePlace {
  readonly start: Millis;
  readonly step: Millis;
  readonly covered: Buffer;
  readonly chunks = new Map<string, SeriesChunk>();

  constructor({ start, step, covered }: UsagePlace) {
    this.start = start;
    this.step = step;
    this.covered = Buffer.from(covered);
  }

  /** Returns an empty block of the tier that contains this time. */
  static createEmpty(at: Millis, { step, span }: UsageTier): UsagePointBlock {
    return new UsagePointBlock({ start: roundDown(at, span), step, covered: Buffer.alloc(span / step) });
  }

  /** Throws INVALID_FIELD unless the message is a whole block with this step and span. */
  static fromMessage(message: UsageBlock, { step, span }: Pick<UsageTier, 'step' | 'span'>): UsagePointBlock {
    const { place, points } = message;
    const { keys, stacks } = parseSeriesNames(message);
    const size = (span / step) * POINT_WIDTH;
    const hasExpectedRange = place?.step === step && place.start % span === 0 && place.covered.length === span / step;
    if (!hasExpectedRange || points.length !== keys.length * size * 2) {
      const expected = `${span / step} points for each name`;
      throw swarmError('INVALID_FIELD', { field: 'block of the resource history', value: `${place?.start}`, expected });
    }
    const block = new UsagePointBlock(place);
    const all = toUint16Array(points);
    keys.forEach((key, i) =>
      block.chunks.set(key, { stack: stacks[i] ?? '', points: all.subarray(i * size, (i + 1) * size) }),
    );
    return block;
  }

  get steps(): number {
    return this.covered.length;
  }

  toMessage(): UsageBlock {
    const { start, step, covered } = this;
    const chunks = [...this.chunks.values()];
    const all = new Uint16Array(chunks.length * this.steps * POINT_WIDTH);
    chunks.forEach(({ points }, i) => all.set(points, i * points.length));
    return {
      place: { start, step, covered },
      keys: joinLines([...this.chunks.keys()]),
      stacks: joinLines(chunks.map(({ stack }) => stack)),
      points: Buffer.from(all.buffer),
    };
  }

  /**
   * Merges in a block that has the same step, and lies inside this one. Of two points for the same time, the one that
   * summarizes more minutes stays; in a tie, this block's stays. So nothing counts twice, however often it arrives.
   */
  async merge(other: UsagePointBlock, isWanted: (key: string) => boolean = () => true): Promise<this> {
    const offset = (other.start - this.start) / this.step;
    mergeCoverage(this, other);
    await other.#forEachChunk((key, { stack, points: otherPoints }) => {
      const points = isWanted(key) && this.#ensureChunk(key, stack)?.points;
      if (!points) return;
      for (let from = 0, to = offset * POINT_WIDTH; from < otherPoints.length; from += POINT_WIDTH, to += POINT_WIDTH) {
        if ((otherPoints[from + MINUTES_COLUMN] ?? 0) <= (points[to + MINUTES_COLUMN] ?? 0)) continue;
        for (let column = 0; column < POINT_WIDTH; column++) points[to + column] = otherPoints[from + column] ?? 0;
      }
    });
    return this;
  }

  /** Returns a block for the same time, in longer steps. */
  async downsample(step: Millis): Promise<UsagePointBlock> {
    const ratio = step / this.step;
    const block = new UsagePointBlock(downsampleRange(this, step));
    await this.#forEachChunk((key, { stack, points }) => {
      const buckets = new PointAggregator(block.steps);
      for (let i = 0; i < this.steps; i++) buckets.add(Math.floor(i / ratio), points, i);
      block.chunks.set(key, { stack, points: buckets.toPoints() });
    });
    return block;
  }

  /** Visits the chunks, and lets the event loop run in between. */
  async #forEachChunk(visit: (key: string, chunk: SeriesChunk) => void): Promise<void> {
    const yieldBudget = new YieldBudget();
    for (const [key, chunk] of this.chunks) {
      visit(key, chunk);
      if (yieldBudget.shouldYield(this.steps)) await nextTurn();
    }
  }

  /** Returns undefined if the block has no room for another series. */
  #ensureChunk(key: string, stack: string): SeriesChunk | undefined {
    let chunk = this.chunks.get(key);
    if (chunk) chunk.stack = stack;
    else if (this.chunks.size < limits.usage_series_max)
      this.chunks.set(key, (chunk = { stack, points: new Uint16Array(this.steps * POINT_WIDTH) }));
    return chunk;
  }
}

export interface SeriesNames {
  keys: string[];
  /** The stack of each key. */
  stacks: string[];
}

export const parseSeriesNames = ({ keys, stacks }: UsageBlock): SeriesNames => ({
  keys: keys === '' ? [] : keys.split('\n'),
  stacks: stacks.split('\n'),
});

/** Replaces newlines first, since the name of a stack is a label, which may contain anything. */
const joinLines = (texts: readonly string[]): string =>
  texts.map((text) => (text.includes('\n') ? text.replaceAll('\n', ' ') : text)).join('\n');

/** Adds the minutes that `inner` covers to those that `range` covers. */
export function mergeCoverage(range: UsagePlace, inner: UsagePlace): void {
  const offset = (inner.start - range.start) / range.step;
  inner.covered.forEach(
    (minutes, i) => (range.covered[offset + i] = Math.max(range.covered[offset + i] ?? 0, minutes)),
  );
}

/** Returns the same time range and coverage in longer steps. */
export function downsampleRange(range: UsagePlace, step: Millis): UsagePlace {
  const ratio = step / range.step;
  const minutes = Array.from({ length: range.covered.length / ratio }, (_, i) =>
    range.covered.subarray(i * ratio, (i + 1) * ratio).reduce((sum, each) => sum + each, 0),
  );
  return { start: range.start, step, covered: Buffer.from(minutes) };
}

/** Copies the bytes, since they may begin at an odd address. */
export const toUint16Array = (bytes: Uint8Array): Uint16Array => new Uint16Array(new Uint8Array(bytes).buffer);

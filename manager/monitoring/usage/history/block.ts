/**
 * A block holds the usage of all nodes and services in a span of time: a minute, an hour of minutes, or a day of half
 * hours. Each series has one point (point.ts) for each step. A `UsagePlace` is a block's time range, and its `covered`
 * says how many minutes of each step are known.
 */
import { MINUTE, nextTurn, type Millis } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import { limits } from '../../../../lib/limits.js';
import type { UsageBlock } from '../../../../proto/gen/swarm/v1/UsageBlock.js';
import type { UsagePlace } from '../../../../proto/gen/swarm/v1/UsagePlace.js';
import { Buckets, MINUTES, WIDTH } from './point.js';

/** One resolution of the history. */
export interface Tier {
  step: Millis;
  /** The time that one block spans. */
  span: Millis;
  /** Retention counts blocks, not their age, so that a wrong clock cannot delete the history. */
  blocks: number;
  bytes: number;
}

export const FINE: Tier = {
  step: MINUTE,
  span: 60 * MINUTE,
  blocks: limits.usage_minutes_days * 24 + 1,
  bytes: limits.usage_minutes_bytes,
};
export const COARSE: Tier = {
  step: 30 * MINUTE,
  span: 24 * 60 * MINUTE,
  blocks: limits.usage_half_hours_days + 1,
  bytes: limits.usage_half_hours_bytes,
};
export const TIERS = [FINE, COARSE];

export const roundDown = (at: Millis, unit: Millis): Millis => Math.floor(at / unit) * unit;

/**
 * Returns the key of a node's or a service's series, or of that of a service's requests. A service that is removed and
 * created again has the same key.
 */
export const keyOf = (kind: 'node' | 'service' | 'requests', name: string): string => `${kind}/${name}`;
export function subjectOf(key: string): { kind: string; name: string } {
  const slash = key.indexOf('/');
  return { kind: key.slice(0, slash), name: key.slice(slash + 1) };
}

/** The part of a block that belongs to one node or service. */
export interface Chunk {
  stack: string;
  points: Uint16Array;
}

const POINTS_A_TURN = 4_000;

/** Counts the points that were worked on, and says when the event loop should get a turn. */
export class Pace {
  #points = 0;

  isDue(points: number): boolean {
    this.#points += points;
    if (this.#points < POINTS_A_TURN) return false;
    this.#points = 0;
    return true;
  }
}

export class Block implements UsagePlace {
  readonly start: Millis;
  readonly step: Millis;
  readonly covered: Buffer;
  readonly chunks = new Map<string, Chunk>();

  constructor({ start, step, covered }: UsagePlace) {
    this.start = start;
    this.step = step;
    this.covered = Buffer.from(covered);
  }

  /** Returns an empty block of the tier that contains this time. */
  static around(at: Millis, { step, span }: Tier): Block {
    return new Block({ start: roundDown(at, span), step, covered: Buffer.alloc(span / step) });
  }

  /** Throws INVALID_FIELD unless the message is a whole block with this step and span. */
  static from(message: UsageBlock, { step, span }: Pick<Tier, 'step' | 'span'>): Block {
    const { place, points } = message;
    const { keys, stacks } = namesIn(message);
    const size = (span / step) * WIDTH;
    const isInPlace = place?.step === step && place.start % span === 0 && place.covered.length === span / step;
    if (!isInPlace || points.length !== keys.length * size * 2) {
      const expected = `${span / step} points for each name`;
      throw swarmError('INVALID_FIELD', { field: 'block of the resource history', value: `${place?.start}`, expected });
    }
    const block = new Block(place);
    const all = codesOf(points);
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
    const all = new Uint16Array(chunks.length * this.steps * WIDTH);
    chunks.forEach(({ points }, i) => all.set(points, i * points.length));
    return {
      place: { start, step, covered },
      keys: asLines([...this.chunks.keys()]),
      stacks: asLines(chunks.map(({ stack }) => stack)),
      points: Buffer.from(all.buffer),
    };
  }

  /**
   * Merges in a block that has the same step, and lies inside this one. Of two points for the same time, the one with
   * more minutes stays, else the first. So nothing counts twice, however often it arrives.
   */
  async merge(other: Block, isWanted: (key: string) => boolean = () => true): Promise<this> {
    const offset = (other.start - this.start) / this.step;
    cover(this, other);
    await other.#visit((key, { stack, points: theirs }) => {
      const points = isWanted(key) && this.#chunk(key, stack)?.points;
      if (!points) return;
      for (let from = 0, to = offset * WIDTH; from < theirs.length; from += WIDTH, to += WIDTH) {
        if ((theirs[from + MINUTES] ?? 0) <= (points[to + MINUTES] ?? 0)) continue;
        for (let column = 0; column < WIDTH; column++) points[to + column] = theirs[from + column] ?? 0;
      }
    });
    return this;
  }

  /** Returns a block for the same time, in longer steps. */
  async inStepsOf(step: Millis): Promise<Block> {
    const ratio = step / this.step;
    const block = new Block(placeInStepsOf(this, step));
    await this.#visit((key, { stack, points }) => {
      const buckets = new Buckets(block.steps);
      for (let i = 0; i < this.steps; i++) buckets.add(Math.floor(i / ratio), points, i);
      block.chunks.set(key, { stack, points: buckets.toPoints() });
    });
    return block;
  }

  /** Visits the chunks, and lets the event loop run in between. */
  async #visit(visit: (key: string, chunk: Chunk) => void): Promise<void> {
    const pace = new Pace();
    for (const [key, chunk] of this.chunks) {
      visit(key, chunk);
      if (pace.isDue(this.steps)) await nextTurn();
    }
  }

  /** Returns undefined if the block has no room for another series. */
  #chunk(key: string, stack: string): Chunk | undefined {
    let chunk = this.chunks.get(key);
    if (chunk) chunk.stack = stack;
    else if (this.chunks.size < limits.usage_series_max)
      this.chunks.set(key, (chunk = { stack, points: new Uint16Array(this.steps * WIDTH) }));
    return chunk;
  }
}

export interface Names {
  keys: string[];
  /** The stack of each key. */
  stacks: string[];
}

export const namesIn = ({ keys, stacks }: UsageBlock): Names => ({
  keys: keys === '' ? [] : keys.split('\n'),
  stacks: stacks.split('\n'),
});

/** Replaces newlines first, since the name of a stack is a label, which may contain anything. */
const asLines = (texts: readonly string[]): string =>
  texts.map((text) => (text.includes('\n') ? text.replaceAll('\n', ' ') : text)).join('\n');

/** Adds the minutes that `inner` covers to those that `place` covers. */
export function cover(place: UsagePlace, inner: UsagePlace): void {
  const offset = (inner.start - place.start) / place.step;
  inner.covered.forEach(
    (minutes, i) => (place.covered[offset + i] = Math.max(place.covered[offset + i] ?? 0, minutes)),
  );
}

/** Returns the same time range and coverage in longer steps. */
export function placeInStepsOf(place: UsagePlace, step: Millis): UsagePlace {
  const ratio = step / place.step;
  const minutes = Array.from({ length: place.covered.length / ratio }, (_, i) =>
    place.covered.subarray(i * ratio, (i + 1) * ratio).reduce((sum, each) => sum + each, 0),
  );
  return { start: place.start, step, covered: Buffer.from(minutes) };
}

/** Copies the bytes, since they may begin at an odd address. */
export const codesOf = (bytes: Uint8Array): Uint16Array => new Uint16Array(new Uint8Array(bytes).buffer);

/** Makes the inputs of a target. Each depends only on the seed and its number, so that it can be made again. */
import * as fc from 'fast-check';
import { must } from '../../lib/assert.js';
import { SeededRandom, type Random } from '../../lib/random.js';

/** A parser, with its inputs and properties. */
export interface Target {
  /** Returns a well-formed input, or nearly so. */
  sample(random: Random): Buffer | Promise<Buffer>;
  /** Pieces that mean something to the parser. Mutations insert them. */
  words: readonly (string | Buffer)[];
  /** Length of the long inputs, which show quadratic work. */
  longBytes: number;
  /** Throws if a property does not hold. */
  check(input: Buffer, random: Random): void | Promise<void>;
}

const LONG_EVERY = 200;
const MUTATIONS_MAX = 4;

/** Returns an input, and the source of chance for its check. */
export async function generateInput(
  target: Target,
  seed: number,
  index: number,
): Promise<{ input: Buffer; random: Random }> {
  const random = new SeededRandom(Math.imul(seed, 0x2545f491) + index);
  let input = await target.sample(random);
  const mutations = random.int(2) * (1 + random.int(MUTATIONS_MAX));
  for (let i = 0; i < mutations; i++) input = mutated(input, target, random);
  return { input: index % LONG_EVERY === LONG_EVERY - 1 ? lengthened(input, target, random) : input, random };
}

export async function checkInput(target: Target, seed: number, index: number): Promise<void> {
  const { input, random } = await generateInput(target, seed, index);
  await target.check(input, random);
}

function mutated(input: Buffer, { words }: Target, random: Random): Buffer {
  const at = random.int(input.length + 1);
  const replace = (count: number, by: Uint8Array): Buffer =>
    Buffer.concat([input.subarray(0, at), by, input.subarray(at + count)]);
  return pick(random, [
    () => input.subarray(0, at),
    () => replace(1 + random.int(8), Buffer.alloc(0)),
    () => replace(1, random.bytes(1)),
    () => replace(1, Buffer.of((input[at] ?? 0) ^ (1 << random.int(8)))),
    () => replace(random.int(3), Buffer.from(pick(random, words))),
    () => replace(0, pickSlice(input, random.int(input.length + 1), random)),
  ])();
}

/** Repeats a word, a piece or the whole input. Half of the results are cut off after that. */
function lengthened(input: Buffer, { words, longBytes }: Target, random: Random): Buffer {
  const inside = random.int(input.length + 1);
  const [at, piece] = pick<[number, Buffer]>(random, [
    [inside, Buffer.from(pick(random, words))],
    [inside, pickSlice(input, inside, random)],
    [0, input],
  ]);
  if (piece.length === 0) return input;
  const middle = Buffer.alloc(piece.length * Math.floor(longBytes / piece.length), piece);
  return Buffer.concat([input.subarray(0, at), middle, input.subarray(random.int(2) === 0 ? at : input.length)]);
}

const pickSlice = (input: Buffer, at: number, random: Random): Buffer => input.subarray(at, at + 1 + random.int(32));

export const pick = <T>(random: Random, items: readonly T[]): T => items[random.int(items.length)] as T;

/** Returns between none and `most` results. */
export const some = <T>(random: Random, most: number, make: () => T): T[] =>
  Array.from({ length: random.int(most + 1) }, make);

export const drawn = async <T>(random: Random, arbitrary: fc.Arbitrary<T>): Promise<T> =>
  must((await fc.sample(fc.tuple(arbitrary), { seed: random.int(2 ** 31), numRuns: 1 }))[0], 'a sample')[0];

/** Splits the bytes into chunks of any size. */
export function splitRandomly(bytes: Buffer, random: Random): Buffer[] {
  const most = Math.max(pick(random, [1, 3, 20, 1_000, 65_536]), Math.ceil(bytes.length / 50_000));
  const chunks: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += chunks.at(-1)?.length ?? 0)
    chunks.push(bytes.subarray(at, at + 1 + random.int(most)));
  return chunks;
}

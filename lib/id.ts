import type { Random } from './random.js';

const ID_LENGTH = 25; // as in Docker's object ids
const SECRET_LENGTH = 25; // the secret half of a join token: more than 125 bits

/** Returns `length` random digits of base 36. */
export function generateBase36(random: Random, length: number): string {
  /** A digit of base 36 takes 5.17 bits. The 64 extra bits make the modulo bias negligible. */
  const bits = Math.ceil(length * 5.17) + 64;
  const value = BigInt(`0x${Buffer.from(random.bytes(Math.floor(bits / 8) + 1)).toString('hex')}`);
  return value.toString(36).padStart(length, '0').slice(-length);
}

/** Returns an object's id: 25 digits of base 36, like Docker's. */
export function generateId(random: Random): string {
  return generateBase36(random, ID_LENGTH);
}

/** Returns the secret part of a join token. */
export function generateTokenSecret(random: Random): string {
  return generateBase36(random, SECRET_LENGTH);
}

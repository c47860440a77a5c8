/**
 * Creates a held repository. `restic init` would first spend seconds on measuring scrypt, for a password that is random
 * and needs none. restic verifies both files whenever it opens the repository, so also before the first backup.
 */
import { randomBytes } from 'node:crypto';
import { computeFileName, createMasterKey, encryptFile } from '../key-file.js';
import type { HolderClient } from './link.js';

const REPOSITORY_VERSION = 2;
const ID_BYTES = 32;
const POLYNOMIAL_DEGREE = 53n;

/** The config comes last, so the holder discards what an interruption leaves. */
export async function writeEmptyRepository(client: HolderClient, password: string): Promise<void> {
  const { key, file } = await createMasterKey(password);
  const config = {
    version: REPOSITORY_VERSION,
    id: randomBytes(ID_BYTES).toString('hex'),
    chunker_polynomial: drawChunkerPolynomial().toString(16),
  };
  await client.send('POST', '/?create=true');
  await client.send('POST', `/keys/${computeFileName(file)}`, Buffer.from(file));
  await client.send('POST', '/config', encryptFile(key, Buffer.from(JSON.stringify(config))));
}

/** It decides where restic cuts files. With a known one, a holder could recognize files by the sizes of their parts. */
function drawChunkerPolynomial(): bigint {
  const top = 1n << POLYNOMIAL_DEGREE;
  for (;;) {
    const candidate = top | (randomBytes(8).readBigUInt64BE() % top) | 1n;
    if (isIrreducible(candidate)) return candidate;
  }
}

/** Ben-Or's test. The bits of a number are the coefficients of a polynomial over GF(2), so 2 stands for x. */
export function isIrreducible(polynomial: bigint): boolean {
  let power = 2n;
  for (let degree = 1; 2 * degree <= getDegree(polynomial); degree++) {
    power = computeRemainder(square(power), polynomial);
    if (computeGcd(polynomial, power ^ 2n) !== 1n) return false;
  }
  return true;
}

const getDegree = (polynomial: bigint): number => polynomial.toString(2).length - 1;
/** Over GF(2), squaring doubles each exponent. */
const square = (polynomial: bigint): bigint => BigInt(`0b${polynomial.toString(2).replaceAll(/./g, '0$&')}`);
const computeGcd = (a: bigint, b: bigint): bigint => (b === 0n ? a : computeGcd(b, computeRemainder(a, b)));

function computeRemainder(dividend: bigint, divisor: bigint): bigint {
  let rest = dividend;
  while (rest !== 0n && getDegree(rest) >= getDegree(divisor))
    rest ^= divisor << BigInt(getDegree(rest) - getDegree(divisor));
  return rest;
}

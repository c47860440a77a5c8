/**
 * Makes a new repository cheap to open. Each run of restic spends half a second of CPU time and 60 MB on scrypt, which
 * slows down the guessing of a password. That of a held repository is random, and cannot be guessed. So its key file is
 * written again with the least work. The format is in restic's design document, under "Keys, Encryption and MAC".
 */
import { createCipheriv, createHash, scrypt } from 'node:crypto';
import { poly1305 } from '@noble/ciphers/_poly1305.js';
import type { HolderClient } from './link.js';

interface KeyFile {
  kdf: string;
  N: number;
  r: number;
  p: number;
  salt: string;
  /** In base64: the nonce, the encrypted master key, and its MAC. */
  data: string;
}

const LEAST_WORK = { N: 2, r: 1, p: 1 };
const BLOCK_BYTES = 16;
const CIPHER_KEY_BYTES = 32;
const SCRYPT_MEMORY_MAX = 2 ** 28;
/** Some seconds. The holder sends the file, and scrypt cannot be cancelled. */
const SCRYPT_WORK_MAX = 2 ** 24;

/** The new key is stored before the old one is removed, so the repository opens after any interruption. */
export async function replaceCostlyKey(client: HolderClient, password: string): Promise<void> {
  for (const name of await client.list('keys')) {
    const cheap = await rewrapKey(await client.send('GET', `/keys/${name}`), password);
    if (!cheap) continue;
    await client.send('POST', `/keys/${createHash('sha256').update(cheap).digest('hex')}`, cheap);
    await client.send('DELETE', `/keys/${name}`);
  }
}

/** Returns undefined if the key is cheap already, or if we cannot open it, as in a format that we do not know. */
export async function rewrapKey(file: Buffer, password: string): Promise<Buffer | undefined> {
  const costly = JSON.parse(file.toString()) as KeyFile;
  if (costly.kdf !== 'scrypt' || costly.N === LEAST_WORK.N) return undefined;
  if (!(costly.N * costly.r * costly.p <= SCRYPT_WORK_MAX)) return undefined;
  const data = Buffer.from(costly.data, 'base64');
  const [nonce, sealed] = [data.subarray(0, BLOCK_BYTES), data.subarray(BLOCK_BYTES, -BLOCK_BYTES)];
  const oldKey = await deriveKey(password, costly);
  if (!computeMac(oldKey, nonce, sealed).equals(data.subarray(-BLOCK_BYTES))) return undefined;
  // Other parameters give an unrelated key, so the nonce may stay.
  const newKey = await deriveKey(password, { ...costly, ...LEAST_WORK });
  const resealed = applyCipher(newKey, nonce, applyCipher(oldKey, nonce, sealed));
  const newData = Buffer.concat([nonce, resealed, computeMac(newKey, nonce, resealed)]).toString('base64');
  return Buffer.from(JSON.stringify({ ...costly, ...LEAST_WORK, data: newData }));
}

/** Returns the key of the cipher, followed by that of the MAC. */
const deriveKey = (password: string, { N, r, p, salt }: KeyFile): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    const options = { N, r, p, maxmem: SCRYPT_MEMORY_MAX };
    scrypt(password.trim(), Buffer.from(salt, 'base64'), 2 * CIPHER_KEY_BYTES, options, (error, key) =>
      error ? reject(error) : resolve(key),
    );
  });

const applyCipher = (key: Buffer, nonce: Buffer, text: Buffer): Buffer =>
  createCipheriv('aes-256-ctr', key.subarray(0, CIPHER_KEY_BYTES), nonce).update(text);

/** Poly1305-AES, whose one-time pad is the encrypted nonce. Node.js 26.0 offers Poly1305 only together with ChaCha20. */
function computeMac(key: Buffer, nonce: Buffer, message: Buffer): Buffer {
  const pad = createCipheriv('aes-128-ecb', key.subarray(CIPHER_KEY_BYTES, -BLOCK_BYTES), null).update(nonce);
  return Buffer.from(poly1305(message, Buffer.concat([key.subarray(-BLOCK_BYTES), pad])));
}

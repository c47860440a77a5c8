/**
 * Authenticated encryption: AES-256-GCM (NIST SP 800-38D) with random nonces. Sealed data consists of the nonce (12
 * bytes), the ciphertext, and the tag (16 bytes).
 */
import { createCipheriv, createDecipheriv, randomBytes, type CipherGCM, type DecipherGCM } from 'node:crypto';
import { processInTurns, type BufferList } from './pieces.js';

export const SEAL_KEY_BYTES = 32;
const NONCE_BYTES = 12;
const TAG_BYTES = 16;
const NONCE_BATCH_SIZE = 256;
/** Bytes that sealing adds. */
export const SEAL_OVERHEAD_BYTES = NONCE_BYTES + TAG_BYTES;
const ALGORITHM = 'aes-256-gcm';

let nonces = Buffer.alloc(0);

/**
 * Returns a random nonce. Nonces are generated in batches, since each call of the random source costs about as much as
 * sealing a short text.
 */
function generateNonce(): Buffer {
  if (nonces.length === 0) nonces = randomBytes(NONCE_BATCH_SIZE * NONCE_BYTES);
  const nonce = nonces.subarray(0, NONCE_BYTES);
  nonces = nonces.subarray(NONCE_BYTES);
  return nonce;
}

/**
 * Encrypts `plain`. `context` names the purpose of the data, and is authenticated but not stored: opening the data
 * needs the same context.
 */
export function seal(key: Uint8Array, context: string, plain: Uint8Array): Uint8Array {
  const nonce = generateNonce();
  const cipher = createGcmCipher(key, context, nonce);
  return Buffer.concat([nonce, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
}

/** Returns undefined if the key or the context is wrong, or if the data has changed. */
export function openSealed(key: Uint8Array, context: string, sealed: Uint8Array): Uint8Array | undefined {
  if (sealed.length < SEAL_OVERHEAD_BYTES) return undefined;
  const decipher = createGcmDecipher(key, context, sealed);
  const plain = decipher.update(extractCiphertext(sealed));
  return isAuthentic(decipher) ? plain : undefined;
}

/**
 * Like `seal`, with the same format, for data that is too large for one turn of the event loop.
 */
export async function sealPieces(key: Uint8Array, context: string, plain: BufferList): Promise<BufferList> {
  const nonce = generateNonce();
  const cipher = createGcmCipher(key, context, nonce);
  const sealed = [nonce];
  await processInTurns(plain, (part) => sealed.push(cipher.update(part)));
  return [...sealed, cipher.final(), cipher.getAuthTag()];
}

/** Like `openSealed`, for data that is too large for one turn of the event loop. */
export async function openPieces(
  key: Uint8Array,
  context: string,
  sealed: Uint8Array,
): Promise<BufferList | undefined> {
  if (sealed.length < SEAL_OVERHEAD_BYTES) return undefined;
  const decipher = createGcmDecipher(key, context, sealed);
  const plain: Uint8Array[] = [];
  await processInTurns([extractCiphertext(sealed)], (part) => plain.push(decipher.update(part)));
  return isAuthentic(decipher) ? plain : undefined;
}

const extractCiphertext = (sealed: Uint8Array): Uint8Array => sealed.subarray(NONCE_BYTES, -TAG_BYTES);

function createGcmCipher(key: Uint8Array, context: string, nonce: Uint8Array): CipherGCM {
  return createCipheriv(ALGORITHM, key, nonce, { authTagLength: TAG_BYTES }).setAAD(Buffer.from(context));
}

function createGcmDecipher(key: Uint8Array, context: string, sealed: Uint8Array): DecipherGCM {
  return createDecipheriv(ALGORITHM, key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
    .setAAD(Buffer.from(context))
    .setAuthTag(sealed.subarray(-TAG_BYTES));
}

/** Finishes the decryption. GCM buffers no bytes, so `final` only checks the tag. */
function isAuthentic(decipher: DecipherGCM): boolean {
  try {
    decipher.final();
    return true;
  } catch {
    return false; // final throws only if the tag is wrong
  }
}

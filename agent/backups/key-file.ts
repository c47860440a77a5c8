/**
 * restic's key files. Each run of restic spends half a second of CPU time and up to 60 MB on scrypt, which slows down
 * the guessing of a password. The files that are made here ask for the least work instead. So one may be stored only
 * for a random password. The format is in restic's design document, under "Keys, Encryption and MAC".
 */
import { createCipheriv, createHash, randomBytes, scrypt } from 'node:crypto';
import { poly1305 } from '@noble/ciphers/_poly1305.js';

interface KeyFile {
  kdf: string;
  N: number;
  r: number;
  p: number;
  salt: string;
  /** The encrypted master key, in base64. */
  data: string;
}

const LEAST_WORK = { N: 2, r: 1, p: 1 };
const BLOCK_BYTES = 16;
const CIPHER_KEY_BYTES = 32;
/** The key of the cipher, followed by the two halves of that of the MAC. */
const KEY_BYTES = CIPHER_KEY_BYTES + 2 * BLOCK_BYTES;
const SALT_BYTES = 64;
/** Twice what restic chooses. */
const SCRYPT_MEMORY_MAX = 2 ** 27;
/** Some seconds. Others can write to a target, and scrypt cannot be cancelled. */
const SCRYPT_WORK_MAX = 2 ** 24;

/** restic names a file by its content. */
export const computeFileName = (content: Buffer | string): string => createHash('sha256').update(content).digest('hex');

/** Returns a new master key, and the key file that has it. */
export async function createMasterKey(password: string): Promise<{ key: Buffer; file: string }> {
  const key = randomBytes(KEY_BYTES);
  const encode = (start: number, end?: number): string => key.subarray(start, end).toString('base64');
  const mac = { k: encode(CIPHER_KEY_BYTES, -BLOCK_BYTES), r: encode(-BLOCK_BYTES) };
  const masterKey = Buffer.from(JSON.stringify({ mac, encrypt: encode(0, CIPHER_KEY_BYTES) }));
  return { key, file: await formatCheapKeyFile(masterKey, password) };
}

/** Returns a file with the same master key. Undefined if the password does not open `file`, or its format is unknown. */
export async function rewrapKey(file: string, password: string): Promise<string | undefined> {
  let masterKey: Buffer | undefined;
  try {
    masterKey = await openKeyFile(file, password);
  } catch {
    return undefined; // restic then gets the file itself, and says what is wrong with it
  }
  return masterKey && formatCheapKeyFile(masterKey, password);
}

/** Returns the nonce, the ciphertext and its MAC. */
export function encryptFile(key: Buffer, content: Buffer): Buffer {
  const nonce = randomBytes(BLOCK_BYTES);
  const sealed = applyCipher(key, nonce, content);
  return Buffer.concat([nonce, sealed, computeMac(key, nonce, sealed)]);
}

async function openKeyFile(file: string, password: string): Promise<Buffer | undefined> {
  const parsed = JSON.parse(file) as KeyFile;
  if (parsed.kdf !== 'scrypt' || !(parsed.N * parsed.r * parsed.p <= SCRYPT_WORK_MAX)) return undefined;
  const data = Buffer.from(parsed.data, 'base64');
  const [nonce, sealed] = [data.subarray(0, BLOCK_BYTES), data.subarray(BLOCK_BYTES, -BLOCK_BYTES)];
  const key = await deriveKey(password, parsed);
  return computeMac(key, nonce, sealed).equals(data.subarray(-BLOCK_BYTES))
    ? applyCipher(key, nonce, sealed)
    : undefined;
}

async function formatCheapKeyFile(masterKey: Buffer, password: string): Promise<string> {
  const parameters = { kdf: 'scrypt', ...LEAST_WORK, salt: randomBytes(SALT_BYTES).toString('base64') };
  const data = encryptFile(await deriveKey(password, parameters), masterKey).toString('base64');
  return JSON.stringify({ ...parameters, data });
}

const deriveKey = (password: string, { N, r, p, salt }: Omit<KeyFile, 'data'>): Promise<Buffer> =>
  new Promise((resolve, reject) => {
    const options = { N, r, p, maxmem: SCRYPT_MEMORY_MAX };
    scrypt(password.trim(), Buffer.from(salt, 'base64'), KEY_BYTES, options, (error, key) =>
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

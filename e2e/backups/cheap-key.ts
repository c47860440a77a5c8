/** restic spends half a second of each run on its password. A scenario with hundreds of runs needs a cheaper key. */
import { createCipheriv, createHash, scryptSync } from 'node:crypto';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resticProgram } from '../images/restic.js';
import { must } from '../lab/run.js';

interface KeyFile {
  N: number;
  r: number;
  p: number;
  salt: string;
  /** 16 bytes of nonce, the encrypted master key, and 16 bytes of MAC. */
  data: string;
}

/** Creates an ordinary repository, whose key file asks for the least work of scrypt. */
export async function initWithCheapKey(repository: string, passwordFile: string): Promise<void> {
  await must([await resticProgram(), '--no-cache', '--repo', repository, '--password-file', passwordFile, 'init']);
  const keys = join(repository, 'keys');
  const path = join(keys, readdirSync(keys)[0] ?? '');
  const costly = JSON.parse(readFileSync(path, 'utf8')) as KeyFile;
  const cheap = { ...costly, N: 2, r: 1, p: 1 };
  const derive = ({ N, r, p, salt }: KeyFile): Buffer =>
    scryptSync(readFileSync(passwordFile, 'utf8').trim(), Buffer.from(salt, 'base64'), 64, {
      N,
      r,
      p,
      maxmem: 2 ** 28,
    });
  const data = Buffer.from(costly.data, 'base64');
  const nonce = data.subarray(0, 16);
  const crypt = (key: Buffer, text: Buffer): Buffer =>
    createCipheriv('aes-256-ctr', key.subarray(0, 32), nonce).update(text);
  const key = derive(cheap);
  const sealed = crypt(key, crypt(derive(costly), data.subarray(16, -16)));
  const mac = poly1305Aes(key.subarray(32), nonce, sealed);
  const file = JSON.stringify({ ...cheap, data: Buffer.concat([nonce, sealed, mac]).toString('base64') });
  writeFileSync(join(keys, createHash('sha256').update(file).digest('hex')), file);
  rmSync(path);
}

/** Node.js offers Poly1305 only together with ChaCha20. */
function poly1305Aes(key: Buffer, nonce: Buffer, message: Buffer): Buffer {
  const number = (bytes: Buffer): bigint => BigInt(`0x${Buffer.from(bytes).reverse().toString('hex')}`);
  const r = number(key.subarray(16)) & 0x0ffffffc0ffffffc0ffffffc0fffffffn;
  let sum = 0n;
  for (let at = 0; at < message.length; at += 16)
    sum = ((sum + number(Buffer.concat([message.subarray(at, at + 16), Buffer.of(1)]))) * r) % (2n ** 130n - 5n);
  const pad = number(createCipheriv('aes-128-ecb', key.subarray(0, 16), null).update(nonce));
  return Buffer.from(((sum + pad) % 2n ** 128n).toString(16).padStart(32, '0'), 'hex').reverse();
}

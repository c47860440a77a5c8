/**
 * Recognizes the files that git-crypt or SOPS has encrypted. A deploy has no key for them, and a task would get the
 * ciphertext as its password. So such a file is refused where the stack needs its content.
 */
import { shellQuote } from '../lib/shell-quote.js';

export type EncryptionTool = 'git-crypt' | 'SOPS';

export interface EncryptedFile {
  path: string;
  tool: EncryptionTool;
}

const GIT_CRYPT_HEADER = '\0GITCRYPT\0';
/** How each value begins that SOPS has encrypted. */
export const SOPS_VALUE_PREFIX = 'ENC[AES256_GCM,data:';
/** The checksum that SOPS adds to each file, in YAML, JSON, INI or the format of env files. */
const SOPS_MAC = /^[ \t]*"?(sops_)?mac"?[ \t]*[:=][ \t]*"?ENC\[AES256_GCM,data:/m;

export function findEncryptionTool(content: string | Uint8Array): EncryptionTool | undefined {
  const data =
    typeof content === 'string'
      ? Buffer.from(content)
      : Buffer.from(content.buffer, content.byteOffset, content.length);
  if (data.toString('latin1', 0, GIT_CRYPT_HEADER.length) === GIT_CRYPT_HEADER) return 'git-crypt';
  return data.includes(SOPS_VALUE_PREFIX) && SOPS_MAC.test(data.toString('latin1')) ? 'SOPS' : undefined;
}

/** Returns undefined for a file that cannot be read, since whoever needs its content reports that. */
export function findFileEncryption(read: () => Uint8Array): EncryptionTool | undefined {
  try {
    return findEncryptionTool(read());
  } catch {
    return undefined;
  }
}

/**
 * Returns a file's text. A file of git-crypt is no text, but whether that matters is not known yet. So its header
 * stands for it, which `findEncryptionTool` recognizes.
 */
export function readTextOrHeader(
  io: { readFile: (path: string) => string; readBytes: (path: string, maxBytes: number) => Uint8Array },
  path: string,
): string {
  try {
    return io.readFile(path);
  } catch (error) {
    const readHead = () => io.readBytes(path, GIT_CRYPT_HEADER.length);
    if (findFileEncryption(readHead) === 'git-crypt') return GIT_CRYPT_HEADER;
    throw error;
  }
}

export const describeEncryptedFile = ({ path, tool }: EncryptedFile): string =>
  `${path} is encrypted by ${tool}, and a deploy does not decrypt it`;

/** Returns how to run a command with the file's plain content as its input. */
const formatDecryption = ({ path, tool }: EncryptedFile, command: string): string =>
  tool === 'SOPS'
    ? `"sops -d ${shellQuote(path)} | ${command}"`
    : `"${command} <${shellQuote(path)}" in an unlocked checkout`;

/** `storedAs` is the env file that the stored variables replace. */
export const describeEncryptedEnvFile = (file: EncryptedFile, storedAs: string): string =>
  `${describeEncryptedFile(file)}. Store its values: ${formatDecryption(file, `swarm stack env import STACK - --as ${shellQuote(storedAs)}`)}`;

export const describeEncryptedStackFile = (file: EncryptedFile): string =>
  `${describeEncryptedFile(file)}. Store its passwords with "swarm stack env set", write \${NAME} for them, and keep the file unencrypted`;

export const describeEncryptedTaskFile = (file: EncryptedFile): string =>
  `${describeEncryptedFile(file)}. Store it: ${formatDecryption(file, 'swarm stack env set STACK NAME')}, and give it to the ` +
  'service as a secret or config with "environment: NAME". If the app decrypts it, end its name in the container with ".enc"';

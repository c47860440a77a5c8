/**
 * Finds the architectures that this host runs through an emulator, such as QEMU or Rosetta. Engines do not report them.
 * The kernel has a file for each handler in binfmt_misc. The file's name is arbitrary, so only the ELF header in its
 * magic bytes counts.
 */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoreSystemCodes } from '../../lib/system-errors.js';

const BINFMT_MISC = '/proc/sys/fs/binfmt_misc';

/** OCI architecture names, by the word size, the byte order and the machine number in an ELF header. */
const ARCHITECTURES: Readonly<Record<string, string>> = {
  '32 little 3': '386',
  '32 little 40': 'arm',
  '64 little 8': 'mips64le',
  '64 little 21': 'ppc64le',
  '64 little 62': 'amd64',
  '64 little 183': 'arm64',
  '64 little 243': 'riscv64',
  '64 little 258': 'loong64',
  '64 big 8': 'mips64',
  '64 big 21': 'ppc64',
  '64 big 22': 's390x',
};

/** Returns a sorted list, which is empty if binfmt_misc is not mounted. Returns undefined if it cannot be read. */
export async function listEmulatedArchitectures(folder = BINFMT_MISC): Promise<string[] | undefined> {
  try {
    if (!isEnabled(await readOptionalFile(join(folder, 'status')))) return [];
    const names = (await readdir(folder)).filter((name) => name !== 'status' && name !== 'register');
    const handlers = await Promise.all(names.map((name) => readOptionalFile(join(folder, name))));
    return [
      ...new Set(handlers.filter(isEnabled).flatMap((handler) => parseHandlerArchitecture(handler) ?? [])),
    ].sort();
  } catch {
    return undefined;
  }
}

/** Returns "" if there is no such file. A handler may be removed at any time. */
async function readOptionalFile(path: string): Promise<string> {
  return (await readFile(path, 'utf8').catch(ignoreSystemCodes('ENOENT'))) ?? '';
}

const isEnabled = (text: string): boolean => text.startsWith('enabled\n');

function parseHandlerArchitecture(handler: string): string | undefined {
  const magic = /^offset 0\nmagic (7f454c46[0-9a-f]{32})/m.exec(handler)?.[1];
  if (magic === undefined) return undefined;
  const header = Buffer.from(magic, 'hex');
  const size = header[4] === 2 ? 64 : 32;
  const machine = header[5] === 2 ? `big ${header.readUInt16BE(18)}` : `little ${header.readUInt16LE(18)}`;
  return ARCHITECTURES[`${size} ${machine}`];
}

/** Takes the checksums of Node.js from the list that its makers have signed. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Checksums } from '../../cli/hosts/runtime/archives.js';
import { parseChecksums, type NodejsMirror } from '../../cli/hosts/runtime/mirror.js';

/** `list`: the path of a SHASUMS256.txt on the mirror. `keyring`: the absolute path of the keys that may have signed it. */
export async function signedChecksums(mirror: NodejsMirror, list: string, keyring: string): Promise<Checksums> {
  const [text, signature] = [await mirror.get(list), await mirror.get(`${list}.sig`)];
  const folder = mkdtempSync(join(tmpdir(), 'swarm-pin-'));
  try {
    writeFileSync(join(folder, 'signature'), signature);
    const args = ['--homedir', folder, '--keyring', keyring, join(folder, 'signature'), '-'];
    const { status, stderr, error } = spawnSync('gpgv', args, { input: text, encoding: 'utf8' });
    if (status !== 0)
      throw new Error(`gpgv does not accept the signature of ${list}: ${error?.message ?? stderr.trim()}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
  const checksums = parseChecksums(text.toString());
  if (Object.keys(checksums).length === 0) throw new Error(`${list} names no archive for our platforms`);
  return checksums;
}

/** Returns the source of pinned.ts with other checksums. */
export function withPins(source: string, checksums: Checksums): string {
  const rows = Object.entries(checksums).map(([name, sum]) => `  '${name}': '${sum}',\n`);
  return source.replace(/= \{[^]*\};/, () => `= {\n${rows.join('')}};`);
}

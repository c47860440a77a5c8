/** Takes the checksums of Node.js from the list that its makers have signed. */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Checksums } from '../../cli/hosts/runtime/archives.js';
import { parseChecksums, type NodejsMirror } from '../../cli/hosts/runtime/mirror.js';

/** `list`: the path of a SHASUMS256.txt on the mirror. `keyring`: the absolute path of the keys that may have signed it. */
export async function signedChecksums(mirror: NodejsMirror, list: string, keyring: string): Promise<Checksums> {
  const [text, signature] = [await mirror.get(list), await mirror.get(`${list}.sig`)];
  using folder = mkdtempDisposableSync(join(tmpdir(), 'swarm-pin-'));
  writeFileSync(join(folder.path, 'signature'), signature);
  const args = ['--homedir', folder.path, '--keyring', keyring, join(folder.path, 'signature'), '-'];
  const { status, stderr, error } = spawnSync('gpgv', args, { input: text, encoding: 'utf8' });
  if (status !== 0)
    throw new Error(`gpgv does not accept the signature of ${list}: ${error?.message ?? stderr.trim()}`);
  const checksums = parseChecksums(text.toString());
  if (Object.keys(checksums).length === 0) throw new Error(`${list} names no archive for our platforms`);
  return checksums;
}

/** Returns the source of pinned.ts with other checksums. */
export function withPins(source: string, checksums: Checksums): string {
  const rows = Object.entries(checksums).map(([name, sum]) => `  '${name}': '${sum}',\n`);
  return source.replace(/= \{[^]*\};/, () => `= {\n${rows.join('')}};`);
}

/** The files of a release: the package for npm, an archive with Node.js for each platform, and their checksums. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { archiveOf, type Files } from '../../cli/hosts/archive.js';
import { newestFor, PLATFORMS, readFrom, sha256, type NodeArchive } from '../../cli/hosts/runtime/archives.js';
import { LAUNCHERS } from '../../cli/hosts/runtime/layout.js';
import { RUNTIME_FILE } from '../../host/runtime-file.js';

export interface Contents {
  version: string;
  /** Those of the package. */
  files: Files;
  runtimes: readonly NodeArchive[];
}

/** Returns the names of the files that it has written. The same contents give the same bytes. */
export async function writeRelease(folder: string, { version, files, runtimes }: Contents): Promise<string[]> {
  const sums = new Map<string, string>();
  const write = (name: string, data: Buffer): void => {
    writeFileSync(join(folder, name), data);
    sums.set(name, sha256(data));
  };
  mkdirSync(folder, { recursive: true });
  write(`swarm-ts-${version}.tgz`, await archiveOf(files));
  for (const runtime of PLATFORMS.flatMap((platform) => newestFor(platform, runtimes) ?? [])) {
    const top = `swarm-ts-${version}-${runtime.platform}`;
    const whole = new Map([
      ...files,
      ...Object.entries(LAUNCHERS).map(([path, text]) => [path, Buffer.from(text)] as const),
      [RUNTIME_FILE, await readFrom(runtime, 'bin/node')],
      ['runtime/LICENSE', await readFrom(runtime, 'LICENSE')],
    ]);
    write(`${top}.tar.gz`, await archiveOf(whole, top));
  }
  writeFileSync(join(folder, 'SHA256SUMS'), [...sums].map(([name, sum]) => `${sum}  ${name}\n`).join(''));
  return [...sums.keys(), 'SHA256SUMS'];
}

/** The files of a release: the package for npm, an archive with Node.js for each platform, an installer, an SBOM, and checksums. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packPackage, type PackageFiles } from '../../cli/hosts/archive.js';
import {
  findNewestArchive,
  PLATFORMS,
  extractFile,
  computeSha256,
  type NodejsArchive,
} from '../../cli/hosts/runtime/archives.js';
import { LAUNCHERS } from '../../cli/hosts/runtime/layout.js';
import { RUNTIME_FILE } from '../../host/runtime-file.js';
import { installerWith } from './installer.js';
import { buildDownloadsUrl } from './notes.js';
import { buildSbom, type BundledPackage } from './sbom.js';

export interface Contents {
  version: string;
  /** Its URL. "": users must tell the installer where the files are. */
  repository: string;
  /** Those of the package. */
  files: PackageFiles;
  packages: readonly BundledPackage[];
  runtimes: readonly NodejsArchive[];
}

/** Returns the names of the files that it has written. The same contents give the same bytes. */
export async function writeRelease(folder: string, contents: Contents): Promise<string[]> {
  const { version, repository, files, packages } = contents;
  const runtimes = PLATFORMS.flatMap((platform) => findNewestArchive(platform, contents.runtimes) ?? []);
  const sums = new Map<string, string>();
  const write = (name: string, data: Buffer): void => {
    writeFileSync(join(folder, name), data);
    sums.set(name, computeSha256(data));
  };
  mkdirSync(folder, { recursive: true });
  write(`swarm-ts-${version}.tgz`, await packPackage(files));
  for (const runtime of runtimes) {
    const top = `swarm-ts-${version}-${runtime.platform}`;
    const whole = new Map([
      ...files,
      ...Object.entries(LAUNCHERS).map(([path, text]) => [path, Buffer.from(text)] as const),
      [RUNTIME_FILE, await extractFile(runtime, 'bin/node')],
      ['runtime/LICENSE', await extractFile(runtime, 'LICENSE')],
    ]);
    write(`${top}.tar.gz`, await packPackage(whole, top));
  }
  const checksums = (): string => [...sums].map(([name, sum]) => `${sum}  ${name}\n`).join('');
  const URL = repository && buildDownloadsUrl(repository, version);
  write('install.sh', Buffer.from(installerWith({ VERSION: version, URL, CHECKSUMS: checksums() })));
  write('sbom.cdx.json', Buffer.from(buildSbom(version, packages, runtimes)));
  writeFileSync(join(folder, 'SHA256SUMS'), checksums());
  return [...sums.keys(), 'SHA256SUMS'];
}

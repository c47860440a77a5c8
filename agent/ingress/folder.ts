/**
 * The folder with HAProxy's configuration files, certificates and sockets, which is a tmpfs. Only root may read the
 * files: HAProxy's master process can, its workers cannot. Containers are identified by a sequence number.
 *
 * Nothing is written before the folder is known to be a tmpfs, and files are replaced atomically.
 */
import { existsSync, statSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { systemTmpfs } from '../dependencies/tmpfs.js';
import { certificateFile, FALLBACK, masterFile, masterOf, sharedFolder, type MasterSocket } from './paths.js';

export interface FoundSocket extends MasterSocket {
  path: string;
  /** Changes when a process creates the socket again. */
  identity: string;
}

export class ProxyFolder {
  readonly #root: string;
  readonly #path: string;
  /** The content that this process has last written, by file name. */
  readonly #written = new Map<string, string>();

  constructor(proxyDir: string) {
    this.#root = proxyDir;
    this.#path = sharedFolder(proxyDir);
  }

  pathOf(file: string): string {
    return join(this.#path, file);
  }

  /** Call it before a container is created. Throws SECRETS_UNAVAILABLE. */
  async prepare(fallbackPem: () => Promise<string>): Promise<void> {
    await mkdir(this.#root, { recursive: true, mode: 0o700 });
    await systemTmpfs.ensure(this.#root, 2 * limits.routes_max * limits.proxy_pem_bytes_max);
    await mkdir(this.#path, { recursive: true });
    await chmod(this.#path, 0o711);
    this.#written.clear();
    const file = certificateFile(FALLBACK);
    if (!existsSync(this.pathOf(file))) await this.#replace(file, await fallbackPem());
  }

  async read(file: string): Promise<string | undefined> {
    return existsSync(this.pathOf(file)) ? readFile(this.pathOf(file), 'utf8') : undefined;
  }

  async write(files: Iterable<readonly [file: string, text: string]>): Promise<void> {
    for (const [file, text] of files) {
      if (this.#written.get(file) === text) continue;
      await this.#replace(file, text);
      this.#written.set(file, text);
    }
  }

  writeCertificate(name: string, pem: string): Promise<void> {
    return this.#replace(certificateFile(name), pem);
  }
  /** Removes all certificate files except those with these names, and the fallback certificate. */
  async keepCertificates(names: Iterable<string>): Promise<void> {
    const kept = new Set([FALLBACK, ...names]);
    for (const file of await this.#files())
      if (file.endsWith('.pem') && !kept.has(basename(file, '.pem'))) await rm(this.pathOf(file), { force: true });
  }

  /** Returns the sockets of the containers' masters, the newest first. */
  async sockets(): Promise<FoundSocket[]> {
    const found: FoundSocket[] = [];
    for (const file of await this.#files()) {
      const socket = masterOf(file);
      const path = this.pathOf(file);
      const facts = socket && statSync(path, { throwIfNoEntry: false }); // it may be being recreated
      if (socket && facts) found.push({ ...socket, path, identity: `${facts.ino} ${facts.mtimeMs}` });
    }
    return found.sort((a, b) => b.number - a.number);
  }
  /** Records that a container was told to stop, by renaming its socket. So the mark survives a restart of swarmd. */
  async retire(number: number): Promise<void> {
    const path = this.pathOf(masterFile({ number, isRetired: false }));
    if (existsSync(path)) await rename(path, this.pathOf(masterFile({ number, isRetired: true })));
  }
  isRetired(number: number): boolean {
    return existsSync(this.pathOf(masterFile({ number, isRetired: true })));
  }
  async removeSocket(number: number): Promise<void> {
    for (const isRetired of [false, true]) await rm(this.pathOf(masterFile({ number, isRetired })), { force: true });
  }

  async #files(): Promise<string[]> {
    return existsSync(this.#path) ? readdir(this.#path) : [];
  }
  async #replace(file: string, text: string): Promise<void> {
    const draft = this.pathOf('draft');
    await writeFile(draft, text, { mode: 0o600 });
    await rename(draft, this.pathOf(file));
  }
}

/**
 * The tmpfs folder with the configuration files, certificates and sockets of this node's reverse proxy, HAProxy. Only
 * root may read the files: HAProxy's master process can, its workers cannot. The folder is shared with the HAProxy
 * containers, of which several may run while one replaces another. Each is identified by a sequence number (`number`).
 *
 * Nothing is written before the folder is known to be a tmpfs, and files are replaced atomically.
 */
import { existsSync, statSync } from 'node:fs';
import { chmod, link, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { limits } from '../../lib/limits.js';
import { systemTmpfs } from '../dependencies/tmpfs.js';
import {
  getCertificateFile,
  FALLBACK_CERTIFICATE,
  formatMasterSocketFile,
  parseMasterSocketFile,
  getRelaySocketFile,
  getSharedFolder,
  WAITING_SOCKET,
  WORKER_SOCKET,
  type MasterSocket,
} from './paths.js';
import { SCHEMES } from './setup.js';

/** The sockets on which the newest worker listens. */
const WORKER_SOCKETS = [WORKER_SOCKET, WAITING_SOCKET, ...SCHEMES.map(getRelaySocketFile)];

export interface MasterSocketFile extends MasterSocket {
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
    this.#path = getSharedFolder(proxyDir);
  }

  getPath(file: string): string {
    return join(this.#path, file);
  }

  /**
   * Mounts the tmpfs, and writes the fallback certificate, which is served for host names without their own
   * certificate. Call it before a container is created. Throws SECRETS_UNAVAILABLE.
   */
  async prepare(createFallbackPem: () => Promise<string>): Promise<void> {
    await mkdir(this.#root, { recursive: true, mode: 0o700 });
    await systemTmpfs.ensure(this.#root, 2 * limits.routes_max * limits.proxy_pem_bytes_max);
    await mkdir(this.#path, { recursive: true });
    await chmod(this.#path, 0o711);
    this.#written.clear();
    const file = getCertificateFile(FALLBACK_CERTIFICATE);
    if (!existsSync(this.getPath(file))) await this.#writeAtomically(file, await createFallbackPem());
  }

  async read(file: string): Promise<string | undefined> {
    return existsSync(this.getPath(file)) ? readFile(this.getPath(file), 'utf8') : undefined;
  }

  async write(files: Iterable<readonly [file: string, text: string]>): Promise<void> {
    for (const [file, text] of files) {
      if (this.#written.get(file) === text) continue;
      await this.#writeAtomically(file, text);
      this.#written.set(file, text);
    }
  }

  writeCertificate(name: string, pem: string): Promise<void> {
    return this.#writeAtomically(getCertificateFile(name), pem);
  }
  /** Removes all certificate files except those with these names, and the fallback certificate. */
  async pruneCertificates(names: Iterable<string>): Promise<void> {
    const kept = new Set([FALLBACK_CERTIFICATE, ...names]);
    for (const file of await this.#listFiles())
      if (file.endsWith('.pem') && !kept.has(basename(file, '.pem'))) await rm(this.getPath(file), { force: true });
  }

  /** Returns the command sockets of the containers' HAProxy master processes, the newest first. */
  async listMasterSockets(): Promise<MasterSocketFile[]> {
    const sockets: MasterSocketFile[] = [];
    for (const file of await this.#listFiles()) {
      const socket = parseMasterSocketFile(file);
      const path = this.getPath(file);
      const stats = socket && statSync(path, { throwIfNoEntry: false }); // it may be being recreated
      if (socket && stats) sockets.push({ ...socket, path, identity: `${stats.ino} ${stats.mtimeMs}` });
    }
    return sockets.sort((a, b) => b.number - a.number);
  }
  /**
   * Records that a container is retired (was told to stop), by renaming its socket. The file name keeps this fact
   * across a restart of swarmd.
   */
  async markRetired(number: number): Promise<void> {
    const path = this.getPath(formatMasterSocketFile({ number, isRetired: false }));
    if (existsSync(path)) await rename(path, this.getPath(formatMasterSocketFile({ number, isRetired: true })));
  }
  isRetired(number: number): boolean {
    return existsSync(this.getPath(formatMasterSocketFile({ number, isRetired: true })));
  }
  async removeSocket(number: number): Promise<void> {
    for (const isRetired of [false, true])
      await rm(this.getPath(formatMasterSocketFile({ number, isRetired })), { force: true });
  }

  /**
   * Runs `start`, and puts the serving worker's sockets back if it throws. HAProxy waits only a second for that worker
   * to pass its sockets on. Then it replaces their files with its own, and exits since the ports are in use. Held
   * requests would find no waiting room, and no later container could take the ports over.
   */
  async restoreSocketsOnFailure(start: () => Promise<void>): Promise<void> {
    const sockets = WORKER_SOCKETS.map((file) => this.getPath(file))
      .filter((path) => existsSync(path))
      .map((path) => ({ path, saved: `${path}.saved` }));
    for (const { path, saved } of sockets) {
      await rm(saved, { force: true }); // left by an agent that was killed
      await link(path, saved);
    }
    try {
      await start();
    } catch (error) {
      for (const { path, saved } of sockets) await rename(saved, path);
      throw error;
    } finally {
      for (const { saved } of sockets) await rm(saved, { force: true });
    }
  }

  async #listFiles(): Promise<string[]> {
    return existsSync(this.#path) ? readdir(this.#path) : [];
  }
  async #writeAtomically(file: string, text: string): Promise<void> {
    const tempPath = this.getPath('draft');
    await writeFile(tempPath, text, { mode: 0o600 });
    await rename(tempPath, this.getPath(file));
  }
}

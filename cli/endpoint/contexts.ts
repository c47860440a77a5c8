/**
 * Contexts: named connections to swarms, like Docker's contexts, in the user's configuration folder. Each context is
 * one file with its credentials, which only the user can read. Every command may read contexts, so the code for writing
 * is loaded lazily.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { ensureFolder, toFileError } from '../../lib/files.js';
import type { EnvVariables } from '../author.js';

export interface ConnectionContext {
  description: string;
  /** The addresses of managers, in the order in which they are tried. */
  hosts: string[];
  /** The credentials as one line, in the format of `encodeCredentials`. */
  credentials?: string;
}

/** The built-in context for the daemon on this host, as in Docker. It has no file. */
export const LOCAL_CONTEXT = 'default';

const VALID_NAME = /^[a-zA-Z0-9][\w.+-]{0,62}$/;
const FILE_SUFFIX = '.json';
const CURRENT_CONTEXT_FILE = 'current-context';

export class ContextStore {
  /** Undefined for a user without a home directory, such as a service account. */
  readonly #folder: string | undefined;

  constructor({ XDG_CONFIG_HOME: config = '', HOME: home }: EnvVariables) {
    this.#folder = isAbsolute(config) ? join(config, 'swarm') : home ? join(home, '.config/swarm') : undefined;
  }

  /** Returns the names of the stored contexts, sorted. */
  listNames(): string[] {
    const folder = this.#folder && join(this.#folder, 'contexts');
    if (folder === undefined || !existsSync(folder)) return [];
    const files = readdirSync(folder).filter((file) => file.endsWith(FILE_SUFFIX));
    return files
      .map((file) => file.slice(0, -FILE_SUFFIX.length))
      .filter((name) => VALID_NAME.test(name))
      .sort();
  }

  /** Returns the name that `use` has stored. */
  getCurrentName(): string {
    const path = this.#folder && join(this.#folder, CURRENT_CONTEXT_FILE);
    return (path !== undefined && existsSync(path) && readText(path).trim()) || LOCAL_CONTEXT;
  }

  /** Throws CONTEXT_NOT_FOUND, or FILE_UNREADABLE for a damaged file. */
  get(name: string): ConnectionContext {
    const path = this.#getExistingPath(name);
    const context = parseContext(readText(path));
    if (context) return context;
    throw swarmError('FILE_UNREADABLE', { path, detail: `it is damaged. Run "swarm context rm ${name}"` });
  }

  /** Throws CONTEXT_EXISTS, INVALID_FIELD or FILE_UNWRITABLE. */
  async create(name: string, context: ConnectionContext): Promise<void> {
    const expected = 'up to 63 letters, digits and "_.+-", beginning with a letter or digit';
    if (!VALID_NAME.test(name)) throw swarmError('INVALID_FIELD', { field: 'name', value: name, expected });
    if (name === LOCAL_CONTEXT || existsSync(this.#getPath(name))) throw swarmError('CONTEXT_EXISTS', { name });
    await writeText(this.#getPath(name), JSON.stringify(context, null, 2));
  }

  async replace(name: string, context: ConnectionContext): Promise<void> {
    await writeText(this.#getExistingPath(name), JSON.stringify(context, null, 2));
  }

  async use(name: string): Promise<void> {
    if (name !== LOCAL_CONTEXT) this.get(name);
    await writeText(join(this.#requiredFolder, CURRENT_CONTEXT_FILE), name);
  }

  async remove(name: string): Promise<void> {
    const path = this.#getExistingPath(name);
    if (this.getCurrentName() === name) await this.use(LOCAL_CONTEXT);
    try {
      rmSync(path);
    } catch (error) {
      throw toFileError('FILE_UNWRITABLE', path, error);
    }
  }

  /** Returns the key that `swarm init` has saved for this swarm. Throws FILE_UNREADABLE. */
  findRecoveryKey(clusterId: string): string | undefined {
    const path = this.#folder && this.#getRecoveryKeyPath(clusterId);
    return path !== undefined && existsSync(path) ? readText(path).trim() : undefined;
  }

  /** Returns the path of its file. Throws FILE_UNWRITABLE. */
  async saveRecoveryKey(clusterId: string, key: string): Promise<string> {
    const path = this.#getRecoveryKeyPath(clusterId);
    await writeText(path, key);
    return path;
  }

  /** The id comes from another host, and must not lead out of the folder. */
  #getRecoveryKeyPath(clusterId: string): string {
    return join(this.#requiredFolder, 'recovery-keys', clusterId.replaceAll(/\W/g, '_'));
  }
  #getExistingPath(name: string): string {
    if (name === LOCAL_CONTEXT) throw swarmError('CONTEXT_BUILT_IN', { name });
    if (!this.listNames().includes(name)) throw swarmError('CONTEXT_NOT_FOUND', { name });
    return this.#getPath(name);
  }
  #getPath(name: string): string {
    return join(this.#requiredFolder, 'contexts', name + FILE_SUFFIX);
  }
  get #requiredFolder(): string {
    if (this.#folder !== undefined) return this.#folder;
    throw swarmError('FILE_UNWRITABLE', { path: '~/.config/swarm', detail: '$HOME is not set' });
  }
}

function readText(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw toFileError('FILE_UNREADABLE', path, error);
  }
}

async function writeText(path: string, text: string): Promise<void> {
  ensureFolder(dirname(path));
  await (await import('../private-file.js')).writePrivateFile(path, `${text}\n`);
}

function parseContext(text: string): ConnectionContext | undefined {
  try {
    const {
      description = '',
      hosts,
      credentials,
    } = JSON.parse(text) as Partial<Record<keyof ConnectionContext, unknown>>;
    if (!Array.isArray(hosts) || hosts.length === 0 || typeof description !== 'string') return undefined;
    return { description, hosts: hosts.map(String), ...(typeof credentials === 'string' && { credentials }) };
  } catch {
    return undefined; // the parser's message might quote the credentials
  }
}

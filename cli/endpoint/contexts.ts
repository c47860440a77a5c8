/**
 * Contexts: named connections to swarms, like Docker's contexts, in the user's configuration folder. Each context is
 * one file with its credentials, which only the user can read. Every command may read contexts, so the code for writing
 * is loaded lazily.
 */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { swarmError } from '../../lib/errors.js';
import { ensureFolder, fileError } from '../../lib/files.js';
import type { Env } from '../author.js';

export interface Context {
  description: string;
  /** The addresses of managers, in the order in which they are tried. */
  hosts: string[];
  /** The credentials as one line, in the format of `encodeCredentials`. */
  credentials?: string;
}

/** The built-in context for the daemon on this host, as in Docker. It has no file. */
export const LOCAL_CONTEXT = 'default';

const NAME = /^[a-zA-Z0-9][\w.+-]{0,62}$/;
const SUFFIX = '.json';
const CURRENT = 'current-context';

export class Contexts {
  /** Undefined for a user without a home directory, such as a service account. */
  readonly #folder: string | undefined;

  constructor({ XDG_CONFIG_HOME: config = '', HOME: home }: Env) {
    this.#folder = isAbsolute(config) ? join(config, 'swarm') : home ? join(home, '.config/swarm') : undefined;
  }

  /** Returns the names of the stored contexts, sorted. */
  names(): string[] {
    const folder = this.#folder && join(this.#folder, 'contexts');
    if (folder === undefined || !existsSync(folder)) return [];
    const files = readdirSync(folder).filter((file) => file.endsWith(SUFFIX));
    return files
      .map((file) => file.slice(0, -SUFFIX.length))
      .filter((name) => NAME.test(name))
      .sort();
  }

  /** Returns the name that `use` has stored. */
  current(): string {
    const path = this.#folder && join(this.#folder, CURRENT);
    return (path !== undefined && existsSync(path) && read(path).trim()) || LOCAL_CONTEXT;
  }

  /** Throws CONTEXT_NOT_FOUND, or FILE_UNREADABLE for a damaged file. */
  get(name: string): Context {
    const path = this.#existing(name);
    const context = parse(read(path));
    if (context) return context;
    throw swarmError('FILE_UNREADABLE', { path, detail: `it is damaged. Run "swarm context rm ${name}"` });
  }

  /** Throws CONTEXT_EXISTS, INVALID_FIELD or FILE_UNWRITABLE. */
  async create(name: string, context: Context): Promise<void> {
    const expected = 'up to 63 letters, digits and "_.+-", beginning with a letter or digit';
    if (!NAME.test(name)) throw swarmError('INVALID_FIELD', { field: 'name', value: name, expected });
    if (name === LOCAL_CONTEXT || existsSync(this.#pathOf(name))) throw swarmError('CONTEXT_EXISTS', { name });
    await write(this.#pathOf(name), JSON.stringify(context, null, 2));
  }

  async replace(name: string, context: Context): Promise<void> {
    await write(this.#existing(name), JSON.stringify(context, null, 2));
  }

  async use(name: string): Promise<void> {
    if (name !== LOCAL_CONTEXT) this.get(name);
    await write(join(this.#home, CURRENT), name);
  }

  async remove(name: string): Promise<void> {
    const path = this.#existing(name);
    if (this.current() === name) await this.use(LOCAL_CONTEXT);
    try {
      rmSync(path);
    } catch (error) {
      throw fileError('FILE_UNWRITABLE', path, error);
    }
  }

  #existing(name: string): string {
    if (name === LOCAL_CONTEXT) throw swarmError('CONTEXT_BUILT_IN', { name });
    if (!this.names().includes(name)) throw swarmError('CONTEXT_NOT_FOUND', { name });
    return this.#pathOf(name);
  }
  #pathOf(name: string): string {
    return join(this.#home, 'contexts', name + SUFFIX);
  }
  get #home(): string {
    if (this.#folder !== undefined) return this.#folder;
    throw swarmError('FILE_UNWRITABLE', { path: '~/.config/swarm', detail: '$HOME is not set' });
  }
}

function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw fileError('FILE_UNREADABLE', path, error);
  }
}

async function write(path: string, text: string): Promise<void> {
  ensureFolder(dirname(path));
  await (await import('../private-file.js')).writePrivateFile(path, `${text}\n`);
}

function parse(text: string): Context | undefined {
  try {
    const { description = '', hosts, credentials } = JSON.parse(text) as Partial<Record<keyof Context, unknown>>;
    if (!Array.isArray(hosts) || hosts.length === 0 || typeof description !== 'string') return undefined;
    return { description, hosts: hosts.map(String), ...(typeof credentials === 'string' && { credentials }) };
  } catch {
    return undefined; // the parser's message might quote the credentials
  }
}

/** Sends requests to a registry, its token service and its storage, with the TLS settings that the engine uses. */
import { readdir, readFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { Agent } from 'node:https';
import { join } from 'node:path';
import { createSecureContext, rootCertificates, type SecureContextOptions } from 'node:tls';
import { ignoreSystemCodes } from '../../../lib/system-errors.js';
import { VERSION } from '../../../lib/version.js';
import type { RegistryTrust } from './digests.js';

interface Options {
  origin: string;
  /** Accepts any certificate. */
  isInsecure: boolean;
  trust: RegistryTrust | undefined;
  signal: AbortSignal;
}

export class RegistryTransport {
  readonly #tlsAgent: Agent;
  readonly #signal: AbortSignal;

  /** Reads the certificates anew, as the engine does for each pull. Throws if one of their files cannot be used. */
  static async open({ origin, isInsecure, trust, signal }: Options): Promise<RegistryTransport> {
    const https = await import('node:https');
    // The folder is named as the registry is in the image's name, so a default port stays.
    const certificates = trust && !isInsecure ? await readCertificates(origin.replace(/^\w+:\/\//, ''), trust) : {};
    const secureContext = createSecureContext(certificates);
    const agent = new https.Agent({ keepAlive: true, secureContext, rejectUnauthorized: !isInsecure });
    return new RegistryTransport(agent, signal);
  }

  private constructor(tlsAgent: Agent, signal: AbortSignal) {
    this.#tlsAgent = tlsAgent;
    this.#signal = signal;
  }

  /** Follows no redirect. The caller must read or destroy the response. */
  async get(url: URL, headers: Record<string, string>): Promise<IncomingMessage> {
    const usesTls = url.protocol === 'https:';
    const client = await (usesTls ? import('node:https') : import('node:http'));
    const options = {
      agent: usesTls && this.#tlsAgent,
      headers: { 'User-Agent': `swarm-ts/${VERSION}`, ...headers },
      signal: this.#signal,
    };
    return new Promise((resolve, reject) => client.get(url, options, resolve).on('error', reject));
  }

  close(): void {
    this.#tlsAgent.destroy();
  }
}

/** The registry's own CAs count besides those of the system, since its storage may have a public certificate. */
async function readCertificates(registry: string, trust: RegistryTrust): Promise<SecureContextOptions> {
  const folder = join(trust.certsDir, registry);
  const names = ((await readdir(folder).catch(ignoreSystemCodes('ENOENT'))) ?? []).sort();
  const read = (name: string): Promise<string> => readFile(join(folder, name), 'utf8');
  const ca = [
    ...((await readFirstExisting(trust.systemCaFiles)) ?? rootCertificates),
    ...((await readFirstExisting(trust.extraCaFile ? [trust.extraCaFile] : [])) ?? []),
    ...(await Promise.all(names.filter((name) => name.endsWith('.crt')).map(read))),
  ];
  const clientName = names.find((name) => name.endsWith('.cert'));
  if (clientName === undefined) return { ca };
  return { ca, cert: await read(clientName), key: await read(clientName.replace(/\.cert$/, '.key')) };
}

async function readFirstExisting(paths: readonly string[]): Promise<[string] | undefined> {
  for (const path of paths) {
    const text = await readFile(path, 'utf8').catch(ignoreSystemCodes('ENOENT'));
    if (text !== undefined) return [text];
  }
  return undefined;
}

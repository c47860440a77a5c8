/** How this node reaches a repository of the built-in target: at once if it is the holder, or else through a manager. */
import { request, type IncomingMessage } from 'node:http';
import { duplexPair, type Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { getErrorMessage, hasCode, swarmError } from '../../../lib/errors.js';
import type { RepositoryGrant } from '../../../model/volume/calls/holder.js';
import type { ListedFile, StoredFileType } from '../../holder/repositories.js';
import { DIGEST_PATH, ROOM_PATH, type RepositoryRoom } from '../../holder/session.js';
import { HOLDER_STATUS } from '../output.js';

/** Makes `stream` a connection to the repository. The stream is closed if that fails, and when the grant ends. */
export type LinkToHolder = (grant: RepositoryGrant, stream: Duplex) => void;

/** Copies in both directions, until either stream is closed. */
export function spliceStreams(a: Duplex, b: Duplex): void {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const)
    from
      .on('error', () => undefined) // its client sees the closed connection
      .on('close', () => to.destroy())
      .pipe(to);
}

/** A holder must not be able to fill this node's memory. The largest answer lists the snapshots, with 100 bytes each. */
const BODY_BYTES_MAX = 8 * 2 ** 20;

async function* limitBody(body: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let bytes = 0;
  for await (const chunk of body) {
    if ((bytes += chunk.length) > BODY_BYTES_MAX) throw new Error('its answer is too long');
    yield chunk;
  }
}

/** Makes the few requests for which no restic is needed. All methods throw HOLDER_AWAY or HOLDER_FULL. */
export class HolderClient {
  readonly #link: LinkToHolder;
  readonly #grant: RepositoryGrant;
  readonly #signal: AbortSignal;

  constructor(link: LinkToHolder, grant: RepositoryGrant, signal: AbortSignal) {
    this.#link = link;
    this.#grant = grant;
    this.#signal = signal;
  }

  async list(type: StoredFileType): Promise<string[]> {
    return (JSON.parse((await this.send('GET', `/${type}/`)).toString()) as ListedFile[]).map(({ name }) => name);
  }

  async readRoom(): Promise<RepositoryRoom> {
    return JSON.parse((await this.send('GET', ROOM_PATH)).toString()) as RepositoryRoom;
  }

  async readDigest(): Promise<string> {
    return (await this.send('GET', DIGEST_PATH)).toString();
  }

  async hasRepository(): Promise<boolean> {
    return (await this.#request('HEAD', '/config')) !== undefined;
  }

  /** A snapshot that is missing is no error. */
  async deleteSnapshot(id: string): Promise<void> {
    await this.#request('DELETE', `/snapshots/${id}`);
  }

  /** Returns the body of the response. */
  async send(method: 'GET' | 'POST', path: string, body?: Buffer): Promise<Buffer> {
    const answer = await this.#request(method, path, body);
    if (answer) return answer;
    throw swarmError('HOLDER_AWAY', { node: this.#grant.holderName, detail: 'their repository is gone' });
  }

  /** Returns undefined if the file is missing. */
  async #request(method: string, path: string, body?: Buffer): Promise<Buffer | undefined> {
    const node = this.#grant.holderName;
    const [near, far] = duplexPair();
    const signal = this.#signal;
    far.on('close', () => near.destroy());
    this.#link(this.#grant, far);
    try {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        const headers = { Connection: 'keep-alive' }; // so that the holder cannot close before we have read all
        request({ method, path, headers, signal, createConnection: () => near }, resolve)
          .on('error', reject)
          .end(body);
      });
      const { statusCode, statusMessage = '' } = response;
      if (statusCode === 404) return undefined;
      if (statusCode === 507)
        throw swarmError('HOLDER_FULL', { node, detail: statusMessage.replace(HOLDER_STATUS, '') });
      if (statusCode !== 200) throw new Error(statusMessage);
      return await buffer(limitBody(response));
    } catch (cause) {
      signal.throwIfAborted();
      if (hasCode(cause, 'HOLDER_FULL')) throw cause;
      throw swarmError('HOLDER_AWAY', { node, detail: getErrorMessage(cause) }, { cause });
    } finally {
      far.destroy();
    }
  }
}

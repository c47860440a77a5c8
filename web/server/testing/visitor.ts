/** For tests: what a browser asks of the page's port, with any headers. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import * as http from 'node:http';
import * as https from 'node:https';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { SIGN_IN_PATH, SOCKET_PATH, SUBPROTOCOL, TOKEN_PREFIX, type SignInResponse } from '../../protocol/messages.js';
import { TestTab } from './tab.js';

type Headers = Record<string, string>;

export interface Reply {
  status: number;
  headers: http.IncomingHttpHeaders;
  body: string;
}

export const bearer = (token: string): Headers => ({ authorization: `Bearer ${token}` });

export class Visitor {
  readonly origin: string;
  readonly #options: https.RequestOptions;

  constructor(origin: string, options: Pick<https.RequestOptions, 'ca' | 'rejectUnauthorized'> = {}) {
    this.origin = origin;
    this.#options = options;
  }

  /** Each request has a connection of its own. */
  async ask(method: string, path: string, headers: Headers = {}): Promise<Reply> {
    const { request } = this.origin.startsWith('https:') ? https : http;
    const sent = request(this.origin, { ...this.#options, method, path, headers, agent: false }).end();
    const [response] = (await once(sent, 'response')) as [http.IncomingMessage];
    return { status: response.statusCode ?? 0, headers: response.headers, body: await text(response) };
  }

  /** Takes a link or its token. Returns the token of the sign-in. */
  async signIn(link: string, headers: Headers = {}): Promise<string> {
    const token = link.trim().replace(/.*#token=/, '');
    const { status, body } = await this.ask('POST', SIGN_IN_PATH, { ...bearer(token), ...headers });
    assert.equal(status, 200, body);
    return (JSON.parse(body) as SignInResponse).token;
  }

  /** If the server refuses, the error's message ends with the status. */
  async openTab(token: string | undefined, headers: Headers = {}): Promise<TestTab> {
    const protocols = [SUBPROTOCOL, ...(token === undefined ? [] : [TOKEN_PREFIX + token])];
    const url = this.origin.replace('http', 'ws') + SOCKET_PATH;
    const tab = new TestTab(new WebSocket(url, protocols, { ...this.#options, headers }));
    await once(tab.socket, 'open');
    return tab;
  }
}

export async function closed({ socket }: TestTab): Promise<void> {
  if (socket.readyState !== socket.CLOSED) await once(socket, 'close');
}

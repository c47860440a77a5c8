/** An HTTP GET that follows redirects and uses proxies. */
import { once } from 'node:events';
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { addAbortSignal } from 'node:stream';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Io } from '../../app.js';
import { selectProxy, type HttpProxy } from './proxy.js';

const REDIRECT_STATUSES = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 10;

/** Returns the body as a stream. `signal` closes all connections. */
export async function download(startUrl: string, env: Io['env'], signal: AbortSignal): Promise<AsyncIterable<Buffer>> {
  let url = new URL(startUrl);
  for (let count = 0; count <= REDIRECTS_MAX; count++) {
    const response = await get(url, selectProxy(url, env), signal);
    const { statusCode = 0, headers } = response;
    if (statusCode === 200) return response;
    response.destroy();
    if (!REDIRECT_STATUSES.includes(statusCode) || !headers.location)
      throw new Error(`the server answers with status ${statusCode}`);
    const next = new URL(headers.location, url);
    // Redirects must not downgrade from HTTPS, since a download may be the list of checksums for other downloads, which
    // only TLS protects.
    if (next.protocol !== 'https:' && next.protocol !== url.protocol)
      throw new Error(`the server redirects to ${next.origin}, which is not HTTPS`);
    url = next;
  }
  throw new Error(`the server redirects more than ${REDIRECTS_MAX} times`);
}

async function get(url: URL, proxy: HttpProxy | undefined, signal: AbortSignal): Promise<IncomingMessage> {
  try {
    const client = url.protocol === 'https:' ? https : http;
    const agent = new client.Agent({ proxyEnv: { http_proxy: proxy?.url.href, https_proxy: proxy?.url.href } });
    // The signal of a request does not reach a socket that waits for the proxy's tunnel.
    const connect = agent.createConnection.bind(agent);
    agent.createConnection = (options, callback) => {
      const socket = connect(options, callback);
      return socket && addAbortSignal(signal, socket).on('error', () => undefined);
    };
    // Late errors are ignored here: after the headers, the response body reports them.
    const request = client.get(url, { agent, signal }).on('error', () => undefined);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return response;
  } catch (error) {
    const viaProxy = proxy ? ` (through the proxy ${proxy.url.host} of $${proxy.variable})` : '';
    throw new Error(`${describeFailure(error)}${viaProxy}`, { cause: error });
  }
}

function describeFailure(error: unknown): string {
  // For a host with several addresses, only the errors of the single attempts have messages.
  if (error instanceof AggregateError) return describeFailure(error.errors[0]);
  const { code = '', statusCode } = error as NodeJS.ErrnoException & { statusCode?: number };
  // In Node.js 26.1, the message of a refused tunnel has the proxy's password.
  if (statusCode !== undefined) return `the proxy answers with status ${statusCode}`;
  const isUnknownCa = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(code);
  return `${getErrorMessage(error)}${isUnknownCa ? '; $NODE_EXTRA_CA_CERTS can name the file of a private CA' : ''}`;
}

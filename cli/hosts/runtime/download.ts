/** An HTTP GET that follows redirects and uses proxies. */
import { once } from 'node:events';
import { request as httpRequest, type ClientRequest, type IncomingMessage } from 'node:http';
import { request as httpsRequest, type RequestOptions } from 'node:https';
import { isIP, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { connect } from 'node:tls';
import { getErrorMessage } from '../../../lib/errors.js';
import type { Io } from '../../app.js';
import { getUrlHost, getUrlPort, selectProxy, type HttpProxy } from './proxy.js';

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
    const request = proxy ? await sendThroughProxy(proxy, url, signal) : send(url, { signal, agent: false });
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return response;
  } catch (error) {
    const viaProxy = proxy ? ` (through the proxy ${proxy.url.host} of $${proxy.variable})` : '';
    throw new Error(`${describeFailure(error)}${viaProxy}`, { cause: error });
  }
}

async function sendThroughProxy(proxy: HttpProxy, url: URL, signal: AbortSignal): Promise<ClientRequest> {
  const sendToProxy = (method: string, path: string, Host: string): ClientRequest =>
    send(proxy.url, {
      method,
      path,
      headers: { ...proxy.headers, Host },
      signal,
      agent: false,
      ...getTlsPeer(proxy.url),
    });
  if (url.protocol === 'http:') return sendToProxy('GET', url.href, url.host);

  const authority = `${url.hostname}:${getUrlPort(url)}`;
  const tunnel = sendToProxy('CONNECT', authority, authority);
  const [{ statusCode }, socket] = (await once(tunnel, 'connect')) as [IncomingMessage, Socket];
  if (statusCode !== 200) {
    socket.destroy();
    throw new Error(`the proxy answers with status ${statusCode}`);
  }
  // The socket is wrapped, since Node.js rejects a socket with unread bytes, and a nearby server may already have
  // answered the handshake.
  // @ts-expect-error: @types/node lacks the pair of Node.js streams that `from` accepts.
  const stream = Duplex.from({ readable: socket, writable: socket });
  return send(url, {
    signal,
    headers: { Host: url.host },
    createConnection: () => connect({ socket: stream, ...getTlsPeer(url) }),
  });
}

/** The host whose certificate TLS expects. SNI cannot carry an IP address. */
const getTlsPeer = (url: URL) => ({ host: getUrlHost(url), servername: isIP(getUrlHost(url)) ? '' : url.hostname });

function send(url: URL, options: RequestOptions): ClientRequest {
  const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, options);
  // Late errors are ignored here: after the headers, the response body reports them.
  return request.on('error', () => undefined).end();
}

function describeFailure(error: unknown): string {
  // For a host with several addresses, only the errors of the single attempts have messages.
  if (error instanceof AggregateError) return describeFailure(error.errors[0]);
  const { code = '' } = error as NodeJS.ErrnoException;
  const isUnknownCa = /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(code);
  return `${getErrorMessage(error)}${isUnknownCa ? '; $NODE_EXTRA_CA_CERTS can name the file of a private CA' : ''}`;
}

/** Serves this node's metrics over HTTP, without authentication. They contain ids, numbers and names. */
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { serializeRequests, limitPipelining } from '../../engine/http/pipelining.js';
import type { Cancel, Clock, Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Log } from '../../lib/log.js';
import { METRICS_CONTENT_TYPE } from '../../lib/metrics.js';
import { getConnectionLimit } from '../../lib/open-files.js';
import { formatAddr, type HostPort } from '../../proto/rpc/address.js';
import { ConnectionLimiter } from '../../proto/rpc/connections.js';

const LISTEN_RETRY_DELAY: Millis = 5_000;

export interface MetricsServerOptions {
  at: HostPort;
  render: () => Promise<string>;
  /** Called after each attempt to listen, with its error or "". */
  onOutcome: (err: string) => void;
  clock: Clock;
  log: Log;
}

export class MetricsServer {
  readonly #options: MetricsServerOptions;
  readonly #server = createServer(
    limitPipelining(limits.pipelined_requests_max),
    serializeRequests((request, response) => this.#handleRequest(request, response)),
  );
  /**
   * Limits the number of connections. All of them stay under the limit for unauthenticated clients (`pending`), and
   * none is ever `admitted`: anyone may connect, and could keep a connection open by not reading the response.
   */
  readonly #connections = new ConnectionLimiter(this.#server, { pending: getConnectionLimit('metrics'), admitted: 0 });
  #cancel: Cancel = () => undefined;
  #lastError = '';
  /** The scrape in progress. Concurrent requests share it, so that many cost no more than one. */
  #scrape: Promise<string> | undefined;

  /** Listens as soon as the address is free. The node works without metrics. */
  constructor(options: MetricsServerOptions) {
    this.#options = options;
    const { at, onOutcome, clock, log } = options;
    // Also called after each server error. Such an error may concern a single connection, so the server may still be
    // listening.
    const listen = (): void => void (this.#server.listening || this.#server.listen(at.port, at.host));
    this.#server.on('listening', () => {
      log.info({ addr: formatAddr(at) }, 'metrics are served');
      onOutcome('');
    });
    this.#server.on('error', ({ message }) => {
      if (message !== this.#lastError) log.warn({ addr: formatAddr(at), reason: message }, 'metrics are not served');
      this.#lastError = message;
      if (!this.#server.listening) onOutcome(message);
      this.#cancel = clock.after(LISTEN_RETRY_DELAY, listen);
    });
    listen();
  }

  async close(): Promise<void> {
    this.#cancel();
    if (!this.#server.listening) return;
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#connections.destroyAll();
    await closed;
  }

  #handleRequest({ method = '', url = '' }: IncomingMessage, response: ServerResponse): void {
    const isMetricsPath = url.split('?')[0] === '/metrics';
    if (!isMetricsPath) return void response.writeHead(404).end('see /metrics\n');
    if (method !== 'GET' && method !== 'HEAD') return void response.writeHead(405, { Allow: 'GET, HEAD' }).end();
    this.#scrape ??= this.#options.render().finally(() => (this.#scrape = undefined));
    this.#scrape.then(
      (text) => response.writeHead(200, { 'Content-Type': METRICS_CONTENT_TYPE }).end(text),
      (error: unknown) => {
        this.#options.log.warn({ reason: getErrorMessage(error) }, 'metrics cannot be read');
        response.writeHead(500).end('see the log of swarmd\n');
      },
    );
  }
}

/**
 * Receives the request logs of this node's reverse proxy (HAProxy) on a Unix socket, and passes the lines on to be
 * stored. It listens only while at least one HTTP route has request logging turned on.
 *
 * Logging never delays a request: HAProxy's workers put their reports (one message for each request) into a ring
 * buffer, and drop what does not fit.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { chmod, rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { nextTurn, type Millis } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import type { Log } from '../../lib/log.js';
import { FIRST_STAMP, incrementLogStamp, toLogStamp, type LogStamp } from '../../lib/log-stamp.js';
import type { ProxyFolder } from './folder.js';
import { REQUESTS_SOCKET } from './paths.js';
import type { ProxyEvents } from './proxy.js';
import type { ProxyRecords } from './records.js';
import { parseRequestReport, REPORT_BYTES_MAX, type LoggedRequest } from './request-line.js';

/** A report that is older than the last one by more than this means that the clock was set back. */
const OUT_OF_ORDER_MAX: Millis = 5_000;

export interface RequestLogOptions {
  /**
   * The proxy's configuration, as the managers have sent it. `logsRequests` is true if any route has request logging
   * on.
   */
  records: Pick<ProxyRecords, 'version' | 'services' | 'logsRequests'>;
  /** The folder on the host that has the proxy's files and sockets. */
  folder: Pick<ProxyFolder, 'getPath'>;
  onRequests: ProxyEvents['onRequests'];
  signal: AbortSignal;
  log: Log;
}

export class RequestLogListener {
  readonly #options: RequestLogOptions;
  readonly #connections = new Set<Socket>();
  #server: Server | undefined;
  /**
   * Whether any route logs requests, cached for one version of the proxy's configuration. Version -1 means not read
   * yet.
   */
  #loggingState = { version: -1, isOn: false };
  #problem = '';
  #lastTimestamp = FIRST_STAMP;

  constructor(options: RequestLogOptions) {
    this.#options = options;
    options.signal.addEventListener('abort', () => this.#close());
  }

  /** Why requests cannot be logged, or "" if there is no problem. */
  get problem(): string {
    return this.#problem;
  }

  /**
   * Starts or stops listening, depending on whether a route logs and the folder exists. Never rejects. Calls must not
   * overlap.
   */
  async reconcile(): Promise<void> {
    const { records, folder, signal } = this.#options;
    if (this.#loggingState.version !== records.version)
      this.#loggingState = { version: records.version, isOn: records.logsRequests };
    this.#problem = '';
    if (!this.#loggingState.isOn) return this.#close();
    const path = folder.getPath(REQUESTS_SOCKET);
    if ((this.#server && existsSync(path)) || !existsSync(dirname(path))) return;
    this.#close();
    try {
      await rm(path, { force: true });
      this.#server = createServer((socket) => void this.#readReports(socket)).listen(path);
      await once(this.#server, 'listening');
      await chmod(path, 0o666); // for the workers; the host's users cannot enter the folder
    } catch (error) {
      this.#problem = `requests cannot be logged: ${getErrorMessage(error)}`;
    }
    if (this.#problem !== '' || signal.aborted) this.#close();
  }

  async #readReports(socket: Socket): Promise<void> {
    this.#connections.add(socket);
    let partialLine = '';
    try {
      for await (const chunk of socket.setEncoding('latin1')) {
        const reports = `${partialLine}${String(chunk)}`.split('\n');
        partialLine = reports.pop()?.slice(0, REPORT_BYTES_MAX) ?? '';
        this.#publish(reports.flatMap((report) => parseRequestReport(report) ?? []));
        await nextTurn(); // so that a flood does not block other work
      }
    } catch (error) {
      this.#options.log.debug({ err: getErrorMessage(error) }, 'a request log of the proxy has ended');
    } finally {
      this.#connections.delete(socket);
    }
  }

  #publish(requests: readonly LoggedRequest[]): void {
    const { records, onRequests } = this.#options;
    for (const [serviceId, serviceRequests] of Map.groupBy(requests, (request) => request.serviceId)) {
      const service = records.services.get(serviceId);
      if (!service) continue;
      const lines = serviceRequests.map(({ at, text }) => ({
        timestamp: this.#assignTimestamp(at),
        data: Buffer.from(text),
      }));
      onRequests({ service_id: serviceId, service_name: service.name, stack: service.stack }, lines);
    }
  }

  /**
   * Returns `at` as a log timestamp, raised if necessary so that it is later than the previous one. HAProxy's threads
   * report in any order, but clients that read the log resume after the last timestamp that they have seen.
   */
  #assignTimestamp(at: Millis): LogStamp {
    const stamp = toLogStamp(at);
    const isClockSetBack = toLogStamp(at + OUT_OF_ORDER_MAX) < this.#lastTimestamp;
    return (this.#lastTimestamp =
      stamp > this.#lastTimestamp || isClockSetBack ? stamp : incrementLogStamp(this.#lastTimestamp));
  }

  #close(): void {
    this.#server?.close();
    this.#server = undefined;
    for (const socket of this.#connections) socket.destroy();
  }
}

/**
 * `swarmd --ui`: serves the web UI to a team on a port of this host, backed by the host's own manager. While the host
 * runs no manager, requests get an error that says why. If the port or the certificate fails, the node runs without the
 * web UI, and keeps retrying. Fields and error codes call the web UI `page`.
 */
import { once } from 'node:events';
import { hostname } from 'node:os';
import { getDockerSocketPath } from '../../engine/address.js';
import { EngineClient } from '../../engine/client.js';
import type { Cancel, Millis } from '../../lib/clock.js';
import { getErrorMessage, swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { Mutex } from '../../lib/mutex.js';
import type { Manager } from '../../manager/manager.js';
import type { WebUiSettings } from '../../model/access/web-ui-flags.js';
import { isWildcardHost } from '../../model/node/served-at.js';
import { formatAddr } from '../../proto/rpc/address.js';
import { StaticFiles } from '../../web/server/http/files.js';
import { WebUiListener } from '../../web/server/http/listener.js';
import { createProxyExposure } from '../../web/server/http/guards.js';
import { WebUiServer } from '../../web/server/http/web-ui-server.js';
import type { SwarmdOptions } from '../daemon/options.js';
import { createFileRefresher, createSwarmCaRefresher, type CertificateRefresher } from './certificate.js';

/** How soon a renewed certificate or a new address of the host is used. */
const REFRESH_INTERVAL: Millis = 5_000;

export interface SharedWebUiOptions extends Pick<SwarmdOptions, 'socketPath' | 'version' | 'clock' | 'random' | 'log'> {
  settings: WebUiSettings;
  /** Returns the current DNS names and IP addresses of this host, the most reliable first. */
  names: () => readonly string[];
  createNoManagerError: () => SwarmError;
  /** Called after each attempt to listen, with its error or "". */
  onOutcome: (err: string) => void;
}

export class SharedWebUi {
  readonly #options: SharedWebUiOptions;
  readonly #files: StaticFiles;
  readonly #listener: WebUiListener;
  /** Undefined if a proxy in front terminates TLS. */
  readonly #refreshCertificate: CertificateRefresher | undefined;
  #serving: { manager: Manager; page: WebUiServer } | undefined;
  #names: readonly string[] = [];
  readonly #refreshing = new Mutex();
  #cancelRefresh: Cancel | undefined;
  #lastError = '';
  #isClosed = false;

  /** The server starts listening after the first call of `setManager`. */
  static async create(options: SharedWebUiOptions): Promise<SharedWebUi> {
    return new SharedWebUi(options, await StaticFiles.load());
  }

  private constructor(options: SharedWebUiOptions, files: StaticFiles) {
    const { settings, log } = options;
    const { tls } = settings;
    this.#options = options;
    this.#files = files;
    const names = (): readonly string[] => this.#names;
    /**
     * Where TLS ends: at a proxy in front, or here. In the latter case, `tls.by` says whether the certificate comes
     * from the user's 'files' or from the CA of the 'swarm'.
     */
    const tlsTermination =
      tls.by === 'proxy' ? createProxyExposure(tls.subnets, names) : ({ kind: 'tls', names } as const);
    this.#listener = new WebUiListener({ exposure: tlsTermination, getServer: () => this.#requireServer(), log });
    this.#listener.server.on('error', ({ message }) =>
      log.debug({ reason: message }, "the web UI's port has an error"),
    );
    if (tls.by === 'files') this.#refreshCertificate = createFileRefresher(tls);
    if (tls.by === 'swarm')
      this.#refreshCertificate = createSwarmCaRefresher(() => this.#serving?.manager.pageCertificates, options);
  }

  /** Must be called when this host's manager has started, or begins to stop. */
  setManager(manager: Manager | undefined): void {
    this.#serving?.page.close();
    this.#serving = manager && !this.#isClosed ? { manager, page: this.#createServer(manager) } : undefined;
    this.#queueRefresh();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.setManager(undefined);
    await this.#refreshing.settled();
    await this.#listener.close();
  }

  #createServer({ api: cluster, signIns }: Manager): WebUiServer {
    const { socketPath, version, clock, random, log } = this.#options;
    const docker = new EngineClient(`unix://${getDockerSocketPath(socketPath)}`, { keepAlive: false });
    const backend = { cluster, docker, clock, random, log };
    return new WebUiServer({ backend, signIns, files: this.#files, host: hostname(), version });
  }

  #requireServer(): WebUiServer {
    if (this.#serving) return this.#serving.page;
    throw swarmError('PAGE_UNAVAILABLE', { why: explainUnavailable(this.#options.createNoManagerError()) });
  }

  /** One refresh runs at a time, so that an older certificate cannot replace a newer one. */
  #queueRefresh(): void {
    void this.#refreshing.run(async () => {
      this.#cancelRefresh?.();
      if (this.#isClosed) return;
      this.#cancelRefresh = this.#options.clock.after(REFRESH_INTERVAL, () => this.#queueRefresh());
      await this.#refresh().catch((error: unknown) => this.#reportFailure(getErrorMessage(error)));
    });
  }

  /** Updates the host's DNS names and certificate, and starts listening if necessary. */
  async #refresh(): Promise<void> {
    const { settings, names, log } = this.#options;
    const { host, port } = settings.at;
    const candidates = [hostname(), 'localhost', '127.0.0.1', ...(isWildcardHost(host) ? [] : [host]), ...names()];
    this.#names = [...new Set(candidates.map((name) => name.toLowerCase()))].slice(0, limits.api_hosts_max);
    await this.#refreshCertificate?.(this.#names, (pair) => this.#listener.setCertificate(pair));
    const { server } = this.#listener;
    if (!server.listening) {
      await once(server.listen(port, host), 'listening');
      log.info({ addr: formatAddr(settings.at) }, 'the web UI is served');
    }
    this.#lastError = '';
    this.#options.onOutcome('');
  }

  #reportFailure(reason: string): void {
    const message = this.#listener.server.listening
      ? 'the web UI keeps its old certificate'
      : 'the web UI is not served';
    if (reason !== this.#lastError) this.#options.log.warn({ reason }, message);
    this.#lastError = reason;
    this.#options.onOutcome(`${message}: ${reason}`);
  }
}

/** The caller is not authenticated, so this reveals no details of the host. */
function explainUnavailable({ code }: SwarmError): string {
  if (code === 'SWARM_LOCKED') return 'its manager is locked. Run "swarm unlock" on it, or use another manager';
  if (code === 'NOT_A_MANAGER') return 'it is not a manager. Use one that is';
  if (code === 'NO_MANAGER') return 'it is not in a swarm';
  return 'its manager does not run. "swarm info" on it says why';
}

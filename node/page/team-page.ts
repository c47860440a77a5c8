/**
 * `swarmd --ui`: serves the web UI to a team on a port of this host, backed by the host's own manager. Without a
 * manager, the port responds with the reason. If the port or the certificate fails, the node runs without the web UI,
 * and keeps retrying.
 */
import { once } from 'node:events';
import { hostname } from 'node:os';
import { dockerSocketOf } from '../../engine/address.js';
import { EngineClient } from '../../engine/client.js';
import type { Cancel, Millis } from '../../lib/clock.js';
import { messageOf, swarmError, type SwarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { Mutex } from '../../lib/mutex.js';
import type { Manager } from '../../manager/manager.js';
import type { PageSettings } from '../../model/access/page-flags.js';
import { isEveryAddress } from '../../model/node/served-at.js';
import { formatAddr } from '../../proto/rpc/address.js';
import { Files } from '../../web/server/http/files.js';
import { Front } from '../../web/server/http/front.js';
import { proxiedEntrance } from '../../web/server/http/guards.js';
import { PageServer } from '../../web/server/http/page-server.js';
import type { DaemonOptions } from '../daemon/options.js';
import { certificateFiles, swarmCertificate, type Renewal } from './certificate.js';

/** How soon a renewed certificate or a new address of the host is used. */
const LOOK_EVERY: Millis = 5_000;

export interface TeamPageOptions extends Pick<DaemonOptions, 'socketPath' | 'version' | 'clock' | 'random' | 'log'> {
  settings: PageSettings;
  /** Returns the current names and addresses of this host, the most reliable first. */
  names: () => readonly string[];
  whyNoManager: () => SwarmError;
  /** Called after each attempt to listen, with its error or "". */
  onOutcome?: (err: string) => void;
}

export class TeamPage {
  readonly #options: TeamPageOptions;
  readonly #files: Files;
  readonly #front: Front;
  /** Undefined if a proxy in front terminates TLS. */
  readonly #renew: Renewal | undefined;
  #serving: { manager: Manager; page: PageServer } | undefined;
  #names: readonly string[] = [];
  readonly #looking = new Mutex();
  #cancelLook: Cancel | undefined;
  #complaint = '';
  #isClosed = false;

  /** The server starts listening after the first call of `setManager`. */
  static async create(options: TeamPageOptions): Promise<TeamPage> {
    return new TeamPage(options, await Files.load());
  }

  private constructor(options: TeamPageOptions, files: Files) {
    const { settings, log } = options;
    const { tls } = settings;
    this.#options = options;
    this.#files = files;
    const names = (): readonly string[] => this.#names;
    const entrance = tls.by === 'proxy' ? proxiedEntrance(tls.subnets, names) : ({ kind: 'tls', names } as const);
    this.#front = new Front({ entrance, page: () => this.#page(), log });
    this.#front.server.on('error', ({ message }) => log.debug({ reason: message }, "the web UI's port has an error"));
    if (tls.by === 'files') this.#renew = certificateFiles(tls);
    if (tls.by === 'swarm') this.#renew = swarmCertificate(() => this.#serving?.manager.pageCertificates, options);
  }

  /** Must be called when this host's manager has started, or begins to stop. */
  follow(manager: Manager | undefined): void {
    this.#serving?.page.close();
    this.#serving = manager && !this.#isClosed ? { manager, page: this.#pageOf(manager) } : undefined;
    this.#lookSoon();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.follow(undefined);
    await this.#looking.settled();
    await this.#front.close();
  }

  #pageOf({ api: cluster, signIns }: Manager): PageServer {
    const { socketPath, version, clock, random, log } = this.#options;
    const docker = new EngineClient(`unix://${dockerSocketOf(socketPath)}`, { keepAlive: false });
    const backend = { cluster, docker, clock, random, log };
    return new PageServer({ backend, signIns, files: this.#files, host: hostname(), version });
  }

  #page(): PageServer {
    if (this.#serving) return this.#serving.page;
    throw swarmError('PAGE_UNAVAILABLE', { why: whyNoPage(this.#options.whyNoManager()) });
  }

  /** One refresh runs at a time, so that an older certificate cannot replace a newer one. */
  #lookSoon(): void {
    void this.#looking.run(async () => {
      this.#cancelLook?.();
      if (this.#isClosed) return;
      this.#cancelLook = this.#options.clock.after(LOOK_EVERY, () => this.#lookSoon());
      await this.#look().catch((error: unknown) => this.#complain(messageOf(error)));
    });
  }

  /** Updates the host's names and certificate, and starts listening if necessary. */
  async #look(): Promise<void> {
    const { settings, names, log } = this.#options;
    const { host, port } = settings.at;
    const all = [hostname(), 'localhost', '127.0.0.1', ...(isEveryAddress(host) ? [] : [host]), ...names()];
    this.#names = [...new Set(all.map((name) => name.toLowerCase()))].slice(0, limits.api_hosts_max);
    await this.#renew?.(this.#names, (pair) => this.#front.present(pair));
    const { server } = this.#front;
    if (!server.listening) {
      await once(server.listen(port, host), 'listening');
      log.info({ addr: formatAddr(settings.at) }, 'the web UI is served');
    }
    this.#complaint = '';
    this.#options.onOutcome?.('');
  }

  #complain(reason: string): void {
    const message = this.#front.server.listening ? 'the web UI keeps its old certificate' : 'the web UI is not served';
    if (reason !== this.#complaint) this.#options.log.warn({ reason }, message);
    this.#complaint = reason;
    this.#options.onOutcome?.(`${message}: ${reason}`);
  }
}

/** The caller is not authenticated, so this reveals no details of the host. */
function whyNoPage({ code }: SwarmError): string {
  if (code === 'SWARM_LOCKED') return 'its manager is locked. Run "swarm unlock" on it, or use another manager';
  if (code === 'NOT_A_MANAGER') return 'it is not a manager. Use one that is';
  if (code === 'NO_MANAGER') return 'it is not in a swarm';
  return 'its manager does not run. "swarm info" on it says why';
}

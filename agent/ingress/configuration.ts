/**
 * Applies the managers' records (routes, their tasks and certificates) to the running HAProxy workers, by commands
 * where possible and otherwise by a reload. Its methods must be called one at a time.
 *
 * It keeps the configuration files equal to what the serving worker has, so that a restart of HAProxy changes nothing.
 * It never calls the engine, and never leaves files that HAProxy has rejected.
 */
import { existsSync } from 'node:fs';
import type { Clock, Millis } from '../../lib/clock.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { CertificateInstaller } from './certificates.js';
import { needsBackends } from './fit.js';
import type { ProxyFolder } from './folder.js';
import { SETTINGS_FILE } from './paths.js';
import { plan } from './plan.js';
import type { ProxyRecords } from './records.js';
import { settingsFile, type SettingsFile } from './settings-file.js';
import { setupFiles, type Certificates } from './setup-files.js';
import type { Plan, Setup } from './setup.js';
import type { Worker } from './worker.js';
import type { Workers } from './workers.js';

/** The cause of a failed reload may be temporary, such as a lack of memory. */
const AFTER_REFUSAL: Millis = 30_000;

interface Wanted {
  /** The version of the records from which this configuration was computed. */
  version: number;
  certificates: Certificates;
  setup: Plan;
  settings: SettingsFile;
}

export class Configuration {
  readonly #records: ProxyRecords;
  readonly #folder: ProxyFolder;
  readonly #workers: Workers;
  readonly #clock: Clock;
  readonly #installer: CertificateInstaller;
  #wanted: Wanted | undefined;
  /** The setup (backends, servers and routes) that the files contain. */
  #written: Setup | undefined;
  #reloadedAt: Millis = -Infinity;
  /** Why the last reload has failed, and for which configuration. */
  #refusal: { reason: string; subject: string } | undefined;
  #mayTryCertificates = true;

  constructor(records: ProxyRecords, folder: ProxyFolder, workers: Workers, clock: Clock) {
    this.#records = records;
    this.#folder = folder;
    this.#workers = workers;
    this.#clock = clock;
    this.#installer = new CertificateInstaller(records, folder, clock);
  }

  get problems(): string[] {
    return [...(this.#refusal ? [this.#refusal.reason] : []), ...this.#installer.problems];
  }

  /**
   * Applies the changes that need no reload. Returns whether more may be pending. Throws if the serving worker fails.
   */
  async apply(): Promise<boolean> {
    const { serving } = this.#workers;
    if (!serving) return false;
    const changed = await this.#installer.install(serving.certificates);
    if (changed > 0) this.#wanted = undefined;
    const certificates = await serving.certificates.present();
    const { setup } = this.#plan(certificates);
    await this.#workers.each(async (worker) => (worker === serving ? undefined : worker.giveWay(setup)));
    try {
      await serving.follow(setup);
    } finally {
      await this.#write(serving.setup, setup, certificates);
    }
    if (!this.#needsReload(serving)) this.#refusal = undefined;
    return changed > 0;
  }

  /** When a reload is due, by the monotonic clock. Undefined if no reload is needed. */
  get reloadAt(): Millis | undefined {
    const { serving } = this.#workers;
    if (!serving || !this.#needsReload(serving)) return undefined;
    return this.#reloadedAt + (this.#refusal?.subject === this.#subject() ? AFTER_REFUSAL : limits.proxy_reload_gap_ms);
  }

  async reload(signal: AbortSignal): Promise<void> {
    try {
      await this.load(async () => this.#workers.master?.reload(signal));
      this.#refusal = undefined;
    } catch (error) {
      if (!hasCode(error, 'PROXY_REFUSED')) throw error;
      this.#refusal = { reason: messageOf(error), subject: this.#subject() };
    } finally {
      this.#reloadedAt = this.#clock.monotonic();
    }
  }

  /**
   * Writes the whole desired configuration, and calls `start`, which starts a worker. Restores the files if `start`
   * throws.
   */
  async load(start: () => Promise<void>): Promise<void> {
    const { serving } = this.#workers;
    const certificates = (await serving?.certificates.present()) ?? (await this.#untriedCertificates());
    const { setup, settings } = this.#plan(certificates);
    const before = await this.#folder.read(SETTINGS_FILE);
    this.#written = undefined;
    await this.#write(setup, setup, certificates);
    await this.#folder.write([[SETTINGS_FILE, settings.text]]);
    try {
      await start();
      this.#mayTryCertificates = true;
    } catch (error) {
      if (before !== undefined) await this.#folder.write([[SETTINGS_FILE, before]]);
      if (serving) await this.#write(serving.setup, setup, certificates);
      else this.#mayTryCertificates = false;
      throw error;
    }
  }

  /**
   * After a failed start, the next worker starts without certificates. It then gets them by commands, which reveal the
   * invalid ones.
   */
  async #untriedCertificates(): Promise<Certificates> {
    return this.#mayTryCertificates ? this.#installer.writeUntried() : new Map();
  }

  #plan(certificates: Certificates): Wanted {
    const { version, source, proxy } = this.#records;
    if (this.#wanted?.version === version && this.#wanted.certificates === certificates) return this.#wanted;
    const hasIpv6 = existsSync('/proc/net/if_inet6');
    const { logsRequests } = this.#records;
    const settings = settingsFile({ source, trustedNetworks: proxy?.trusted_networks ?? [], hasIpv6, logsRequests });
    return (this.#wanted = { version, certificates, setup: plan(this.#records, certificates), settings });
  }

  #needsReload({ digest, setup }: Worker): boolean {
    const wanted = this.#wanted;
    return wanted !== undefined && (digest !== wanted.settings.digest || needsBackends(setup, wanted.setup));
  }
  /** Identifies the parts of the desired configuration that need a reload: the settings, and the set of backends. */
  #subject(): string {
    return [this.#wanted?.settings.digest, ...(this.#wanted?.setup.backends.keys() ?? [])].join();
  }

  async #write(setup: Setup, { rules }: Plan, certificates: Certificates): Promise<void> {
    if (this.#written === setup) return;
    await this.#folder.write(setupFiles({ ...setup, rules }, certificates));
    await this.#folder.keepCertificates(certificates.values());
    this.#written = setup;
  }
}

/**
 * Puts the records in force in the workers that run. Its methods must be called one at a time.
 *
 * Writes: commands to all workers; the files, which say what the serving worker has, so that a restart changes nothing.
 * Never: calls the engine, or leaves files that HAProxy has refused.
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

/** A refusal may have a cause that passes, such as too little memory. */
const AFTER_REFUSAL: Millis = 30_000;

interface Wanted {
  /** Of the records. */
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
  /** The setup that the files have. */
  #written: Setup | undefined;
  #reloadedAt: Millis = -Infinity;
  /** Why the last reload has failed, and what it was for. */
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

  /** Makes the changes that need no reload. Returns whether more are due. Throws if the serving worker fails. */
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

  /** When a reload is due, by the monotonic clock. Undefined: none is needed. */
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

  /** Writes all that is wanted, for a worker that `start` starts. Restores the files if that throws. */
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

  /** After a failed start, the next one has none. It gets them by the socket, which shows the bad ones. */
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
  /** Stands for all that only a reload can bring. */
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

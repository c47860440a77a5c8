/**
 * Keeps this node's reverse proxy (HAProxy) in line with the records that the managers send: routes, their tasks and
 * certificates. Changes to the "setup" (backends, servers and routes) are made by runtime commands where possible.
 * Changes to the "settings" (the rest of the configuration) need a reload. A reload starts a new HAProxy worker
 * process, which becomes the "serving" worker: the one that accepts new connections.
 *
 * The configuration files are kept equal to what the serving worker has, so that a restart of HAProxy changes nothing.
 * This class never calls the engine, and never leaves files that HAProxy has rejected. Call its methods one at a time.
 */
import { existsSync } from 'node:fs';
import type { Clock, Millis } from '../../lib/clock.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import { CertificateInstaller } from './certificate-installer.js';
import { needsNewBackends } from './fit.js';
import type { ProxyFolder } from './folder.js';
import { SETTINGS_FILE } from './paths.js';
import { computeProxyPlan } from './plan.js';
import type { ProxyRecords } from './records.js';
import { buildSettingsFile, type SettingsFile } from './settings-file.js';
import { buildSetupFiles, type CertificateNames } from './setup-files.js';
import type { ProxyPlan, WorkerSetup } from './setup.js';
import type { HaproxyWorker } from './worker.js';
import type { WorkerRegistry } from './worker-registry.js';

/** The cause of a failed reload may be temporary, such as a lack of memory. */
const RETRY_AFTER_REJECTION: Millis = 30_000;

interface DesiredConfig {
  /** The version of the records from which this configuration was computed. */
  version: number;
  certificates: CertificateNames;
  setup: ProxyPlan;
  settings: SettingsFile;
}

export class ProxyConfigApplier {
  readonly #records: ProxyRecords;
  readonly #folder: ProxyFolder;
  readonly #workers: WorkerRegistry;
  readonly #clock: Clock;
  readonly #installer: CertificateInstaller;
  #desired: DesiredConfig | undefined;
  /** The setup (backends, servers and routes) that the files contain. */
  #writtenSetup: WorkerSetup | undefined;
  #reloadedAt: Millis = -Infinity;
  /** Why the last reload has failed, and for which configuration. */
  #reloadFailure: { reason: string; reloadKey: string } | undefined;
  /** Whether the next start may load certificates that no running worker has validated. */
  #mayUseUnverifiedCertificates = true;

  constructor(records: ProxyRecords, folder: ProxyFolder, workers: WorkerRegistry, clock: Clock) {
    this.#records = records;
    this.#folder = folder;
    this.#workers = workers;
    this.#clock = clock;
    this.#installer = new CertificateInstaller(records, folder, clock);
  }

  get problems(): string[] {
    return [...(this.#reloadFailure ? [this.#reloadFailure.reason] : []), ...this.#installer.problems];
  }

  /**
   * Applies the changes that need no reload. Older workers are told to pass their requests to the serving worker.
   * Throws if the serving worker fails.
   */
  async apply(): Promise<{ mayHaveMore: boolean }> {
    const { serving } = this.#workers;
    if (!serving) return { mayHaveMore: false };
    const changedCount = await this.#installer.installBatch(serving.certificates);
    if (changedCount > 0) this.#desired = undefined;
    const certificates = await serving.certificates.getInstalled();
    const { setup } = this.#computeDesired(certificates);
    await this.#workers.forEach(async (worker) => (worker === serving ? undefined : worker.handOver(setup)));
    try {
      await serving.applySetup(setup);
    } finally {
      await this.#writeFiles(serving.setup, setup, certificates);
    }
    if (!this.#needsReload(serving)) this.#reloadFailure = undefined;
    return { mayHaveMore: changedCount > 0 };
  }

  /** When a reload is due, by the monotonic clock. Undefined if no reload is needed. */
  get reloadAt(): Millis | undefined {
    const { serving } = this.#workers;
    if (!serving || !this.#needsReload(serving)) return undefined;
    return (
      this.#reloadedAt +
      (this.#reloadFailure?.reloadKey === this.#computeReloadKey() ? RETRY_AFTER_REJECTION : limits.proxy_reload_gap_ms)
    );
  }

  async reload(signal: AbortSignal): Promise<void> {
    try {
      await this.writeFilesAndStart(async () => this.#workers.master?.reload(signal));
      this.#reloadFailure = undefined;
    } catch (error) {
      if (!hasCode(error, 'PROXY_REFUSED')) throw error;
      this.#reloadFailure = { reason: getErrorMessage(error), reloadKey: this.#computeReloadKey() };
    } finally {
      this.#reloadedAt = this.#clock.monotonic();
    }
  }

  /**
   * Writes the whole desired configuration, and calls `start`, which starts a worker. Restores the files if `start`
   * throws.
   */
  async writeFilesAndStart(start: () => Promise<void>): Promise<void> {
    const { serving } = this.#workers;
    const certificates = (await serving?.certificates.getInstalled()) ?? (await this.#writeUnverifiedCertificates());
    const { setup, settings } = this.#computeDesired(certificates);
    const previousSettings = await this.#folder.read(SETTINGS_FILE);
    this.#writtenSetup = undefined;
    await this.#writeFiles(setup, setup, certificates);
    await this.#folder.write([[SETTINGS_FILE, settings.text]]);
    try {
      await (serving ? this.#folder.restoreSocketsOnFailure(start) : start());
      this.#mayUseUnverifiedCertificates = true;
    } catch (error) {
      if (previousSettings !== undefined) await this.#folder.write([[SETTINGS_FILE, previousSettings]]);
      if (serving) await this.#writeFiles(serving.setup, setup, certificates);
      else this.#mayUseUnverifiedCertificates = false;
      throw error;
    }
  }

  /**
   * Writes the certificate files when HAProxy starts anew, so that no running worker can validate them first. If the
   * previous such start has failed, writes no certificates. The new worker then gets them by runtime commands, and its
   * answers show which ones are invalid.
   */
  async #writeUnverifiedCertificates(): Promise<CertificateNames> {
    return this.#mayUseUnverifiedCertificates ? this.#installer.writeUnverified() : new Map();
  }

  #computeDesired(certificates: CertificateNames): DesiredConfig {
    const { version, source, proxy } = this.#records;
    if (this.#desired?.version === version && this.#desired.certificates === certificates) return this.#desired;
    const hasIpv6 = existsSync('/proc/net/if_inet6');
    const { logsRequests } = this.#records;
    const settings = buildSettingsFile({
      source,
      trustedNetworks: proxy?.trusted_networks ?? [],
      hasIpv6,
      logsRequests,
    });
    return (this.#desired = { version, certificates, setup: computeProxyPlan(this.#records, certificates), settings });
  }

  #needsReload({ digest, setup }: HaproxyWorker): boolean {
    const desired = this.#desired;
    return desired !== undefined && (digest !== desired.settings.digest || needsNewBackends(setup, desired.setup));
  }
  /** Identifies the parts of the desired configuration that need a reload: the settings, and the set of backends. */
  #computeReloadKey(): string {
    return [this.#desired?.settings.digest, ...(this.#desired?.setup.backends.keys() ?? [])].join();
  }

  /**
   * Writes the files of `setup`. A worker cannot report its backends' rules and options, so those come from the
   * desired configuration.
   */
  async #writeFiles(setup: WorkerSetup, { rules }: ProxyPlan, certificates: CertificateNames): Promise<void> {
    if (this.#writtenSetup === setup) return;
    await this.#folder.write(buildSetupFiles({ ...setup, rules }, certificates));
    await this.#folder.pruneCertificates(certificates.values());
    this.#writtenSetup = setup;
  }
}

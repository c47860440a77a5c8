/**
 * Installs the TLS certificates that the managers have sent (`records`) in the HAProxy worker process that accepts new
 * connections. HAProxy validates them: a certificate is listed in the configuration files only after a worker has
 * accepted it, so an invalid certificate cannot make a reload fail.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { ProxyFolder } from './folder.js';
import type { ProxyRecords } from './records.js';
import type { CertificateNames } from './setup-files.js';
import type { WorkerCertificates } from './worker-certificates.js';

/** Updates of HAProxy's backend servers must wait while a batch of certificates is installed, so batches are small. */
const BATCH_SIZE = 25;
/**
 * A certificate that HAProxy has rejected is tried again after this time. The cause may be temporary, such as a worker
 * that has just exited.
 */
const RETRY_AFTER_REJECTION: Millis = 60_000;

export class CertificateInstaller {
  readonly #records: ProxyRecords;
  readonly #folder: ProxyFolder;
  /** Why and when HAProxy has rejected a certificate, by the name under which the certificate is stored. */
  readonly #rejections = new Map<string, { reason: string; at: Millis }>();
  readonly #clock: Clock;

  constructor(records: ProxyRecords, folder: ProxyFolder, clock: Clock) {
    this.#clock = clock;
    this.#records = records;
    this.#folder = folder;
  }

  get problems(): string[] {
    if (this.#rejections.size === 0) return [];
    return [...this.#records.certificates].flatMap(([host, { name }]) => {
      const reason = this.#rejections.get(name)?.reason;
      return reason === undefined ? [] : `the proxy refuses the certificate of ${host}: ${reason}`;
    });
  }

  /** Applies one batch of the pending additions and removals. Returns their number. */
  async installBatch(worker: WorkerCertificates): Promise<number> {
    const installed = await worker.getInstalled();
    const obsolete = [...installed.keys()].filter((host) => !this.#records.certificates.has(host)).slice(0, BATCH_SIZE);
    const now = this.#clock.monotonic();
    const pending = this.#listUsable(now - RETRY_AFTER_REJECTION)
      .filter(({ host, name }) => installed.get(host) !== name)
      .slice(0, BATCH_SIZE);
    for (const { host, name, pem } of pending) {
      await this.#folder.writeCertificate(name, pem);
      const reason = await worker.install(host, name, pem);
      if (reason === undefined) this.#rejections.delete(name);
      else this.#rejections.set(name, { reason, at: now });
    }
    for (const host of obsolete) await worker.remove(host);
    return pending.length + obsolete.length;
  }

  /**
   * Writes all certificates that were never rejected to files. It is used when HAProxy starts, and no worker runs yet
   * that could validate them.
   */
  async writeUnverified(): Promise<CertificateNames> {
    const usable = this.#listUsable(-Infinity);
    for (const { name, pem } of usable) await this.#folder.writeCertificate(name, pem);
    return new Map(usable.map(({ host, name }) => [host, name]));
  }

  /**
   * Returns the certificates that may be installed. Omits those that are malformed (they have no `pem`), and those that
   * HAProxy has rejected after the time `retryCutoff`.
   */
  #listUsable(retryCutoff: Millis): { host: string; name: string; pem: string }[] {
    return [...this.#records.certificates].flatMap(([host, { name, pem }]) =>
      pem === undefined || (this.#rejections.get(name)?.at ?? retryCutoff) > retryCutoff ? [] : { host, name, pem },
    );
  }
}

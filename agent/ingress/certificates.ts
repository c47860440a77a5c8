/**
 * Installs the certificates that the managers have sent in the serving HAProxy worker. HAProxy validates them: a
 * certificate is listed in the configuration files only after a worker has accepted it, so an invalid certificate
 * cannot make a reload fail.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { ProxyFolder } from './folder.js';
import type { ProxyRecords } from './records.js';
import type { Certificates } from './setup-files.js';
import type { WorkerCertificates } from './worker-certificates.js';

/** Updates of servers wait behind a batch of certificates, so batches are small. */
const AT_A_TIME = 25;
/** The cause of a rejection may be temporary, such as a worker that has just exited. */
const AFTER_REFUSAL: Millis = 60_000;

export class CertificateInstaller {
  readonly #records: ProxyRecords;
  readonly #folder: ProxyFolder;
  /** Why and when HAProxy has rejected a certificate, by the certificate's name. */
  readonly #refused = new Map<string, { reason: string; at: Millis }>();
  readonly #clock: Clock;

  constructor(records: ProxyRecords, folder: ProxyFolder, clock: Clock) {
    this.#clock = clock;
    this.#records = records;
    this.#folder = folder;
  }

  get problems(): string[] {
    if (this.#refused.size === 0) return [];
    return [...this.#records.certificates].flatMap(([host, { name }]) => {
      const reason = this.#refused.get(name)?.reason;
      return reason === undefined ? [] : `the proxy refuses the certificate of ${host}: ${reason}`;
    });
  }

  /** Applies one batch of the pending additions and removals. Returns their number. */
  async install(worker: WorkerCertificates): Promise<number> {
    const present = await worker.present();
    const gone = [...present.keys()].filter((host) => !this.#records.certificates.has(host)).slice(0, AT_A_TIME);
    const now = this.#clock.monotonic();
    const due = this.#usable(now - AFTER_REFUSAL)
      .filter(({ host, name }) => present.get(host) !== name)
      .slice(0, AT_A_TIME);
    for (const { host, name, pem } of due) {
      await this.#folder.writeCertificate(name, pem);
      const reason = await worker.install(host, name, pem);
      if (reason === undefined) this.#refused.delete(name);
      else this.#refused.set(name, { reason, at: now });
    }
    for (const host of gone) await worker.remove(host);
    return due.length + gone.length;
  }

  /**
   * Writes all certificates that were never rejected to files. For a start at which no worker runs that could validate
   * them.
   */
  async writeUntried(): Promise<Certificates> {
    const usable = this.#usable(-Infinity);
    for (const { name, pem } of usable) await this.#folder.writeCertificate(name, pem);
    return new Map(usable.map(({ host, name }) => [host, name]));
  }

  /** Omits the certificates that are malformed, or were rejected after `rejectedBefore`. */
  #usable(since: Millis): { host: string; name: string; pem: string }[] {
    return [...this.#records.certificates].flatMap(([host, { name, pem }]) =>
      pem === undefined || (this.#refused.get(name)?.at ?? since) > since ? [] : { host, name, pem },
    );
  }
}

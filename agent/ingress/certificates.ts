/**
 * Brings the certificates of the records into the serving worker. HAProxy is their judge: a certificate is listed in the
 * files only when a worker has taken it, so a bad one cannot make a reload fail.
 */
import type { Clock, Millis } from '../../lib/clock.js';
import type { ProxyFolder } from './folder.js';
import type { ProxyRecords } from './records.js';
import type { Certificates } from './setup-files.js';
import type { WorkerCertificates } from './worker-certificates.js';

/** Changes of tasks wait for this many at most. */
const AT_A_TIME = 25;
/** A refusal may have a cause that passes, such as a worker that has just ended. */
const AFTER_REFUSAL: Millis = 60_000;

export class CertificateInstaller {
  readonly #records: ProxyRecords;
  readonly #folder: ProxyFolder;
  /** HAProxy's reasons, by the names of certificates. */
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

  /** Makes some of the due changes, and returns how many. */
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

  /** Writes all that are not known to be bad, for a start without a worker that could try them. */
  async writeUntried(): Promise<Certificates> {
    const usable = this.#usable(-Infinity);
    for (const { name, pem } of usable) await this.#folder.writeCertificate(name, pem);
    return new Map(usable.map(({ host, name }) => [host, name]));
  }

  /** Leaves out those that were refused after this time. */
  #usable(since: Millis): { host: string; name: string; pem: string }[] {
    return [...this.#records.certificates].flatMap(([host, { name, pem }]) =>
      pem === undefined || (this.#refused.get(name)?.at ?? since) > since ? [] : { host, name, pem },
    );
  }
}

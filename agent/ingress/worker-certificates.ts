/**
 * Installs and removes the TLS certificates of one HAProxy worker process, through HAProxy's runtime commands. A new
 * certificate is added before the old one is removed, so a host name is never without a certificate. A certificate's
 * `name` determines its file path, by which HAProxy identifies it.
 */
import { parseCertificateList } from './command-output.js';
import { CERTIFICATES_FILE, getCertificateFile, toContainerPath } from './paths.js';
import { formatCertificateLine, type CertificateNames } from './setup-files.js';
import type { SendCommand } from './socket.js';

const CRT_LIST = toContainerPath(CERTIFICATES_FILE);
const getCertificatePath = (name: string): string => toContainerPath(getCertificateFile(name));

export class WorkerCertificates {
  readonly #send: SendCommand;
  /**
   * The cached name of each host's certificate. Undefined if the names must be read from the worker: at first, and
   * after an interrupted change.
   */
  #installed: Map<string, string> | undefined;

  constructor(send: SendCommand) {
    this.#send = send;
  }

  async getInstalled(): Promise<CertificateNames> {
    return (this.#installed ??= await this.#readInstalled());
  }

  /** Returns why HAProxy has rejected the certificate, or undefined on success. */
  install(host: string, name: string, pem: string): Promise<string | undefined> {
    return this.#applyChange(async (installed) => {
      const path = getCertificatePath(name);
      await this.#send(`new ssl cert ${path}`);
      const steps = [
        [`set ssl cert ${path} <<\n${pem}`, /^Transaction (created|updated)/],
        [`commit ssl cert ${path}`, /Success!/],
        [`add ssl crt-list ${CRT_LIST} <<\n${formatCertificateLine(host, name)}\n`, /Success!/],
      ] as const;
      for (const [command, success] of steps) {
        const response = await this.#send(command);
        if (success.test(response)) continue;
        await this.#send(`abort ssl cert ${path}`);
        await this.#send(`del ssl cert ${path}`);
        return response.replaceAll(path, 'it').replace(/\s+/g, ' ').trim();
      }
      await this.#delete(installed.get(host));
      installed.set(host, name);
      return undefined;
    });
  }

  remove(host: string): Promise<void> {
    return this.#applyChange(async (installed) => {
      await this.#delete(installed.get(host));
      installed.delete(host);
    });
  }

  async #applyChange<Result>(change: (installed: Map<string, string>) => Promise<Result>): Promise<Result> {
    const installed = this.#installed ?? (await this.#readInstalled());
    this.#installed = undefined;
    const result = await change(installed);
    this.#installed = installed;
    return result;
  }

  /**
   * Asks the worker for its certificates. If the daemon (swarmd) exited in the middle of a change, this also aborts the
   * open transaction and deletes a host name's older certificate.
   */
  async #readInstalled(): Promise<Map<string, string>> {
    const [, openTransaction] = /^\*(\S+)/m.exec(await this.#send('show ssl cert')) ?? [];
    if (openTransaction !== undefined) await this.#send(`abort ssl cert ${openTransaction}`);
    const installed = new Map<string, string>();
    for (const [host, name] of parseCertificateList(await this.#send(`show ssl crt-list ${CRT_LIST}`))) {
      await this.#delete(installed.get(host));
      installed.set(host, name);
    }
    return installed;
  }

  async #delete(name: string | undefined): Promise<void> {
    if (name === undefined) return;
    await this.#send(`del ssl crt-list ${CRT_LIST} ${getCertificatePath(name)}`);
    await this.#send(`del ssl cert ${getCertificatePath(name)}`);
  }
}

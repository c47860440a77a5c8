/**
 * Installs and removes the certificates of one HAProxy worker. A new certificate is added before the old one is
 * removed, so a host is never without a certificate.
 */
import { readCertificates } from './answers.js';
import { CERTIFICATES_FILE, certificateFile, inside } from './paths.js';
import { certificateLine, type Certificates } from './setup-files.js';
import type { Ask } from './socket.js';

const LIST = inside(CERTIFICATES_FILE);
const pathOf = (name: string): string => inside(certificateFile(name));

export class WorkerCertificates {
  readonly #ask: Ask;
  /**
   * The cached name of each host's certificate. Undefined if the names must be read from the worker: at first, and
   * after an interrupted change.
   */
  #present: Map<string, string> | undefined;

  constructor(ask: Ask) {
    this.#ask = ask;
  }

  async present(): Promise<Certificates> {
    return (this.#present ??= await this.#read());
  }

  /** Returns why HAProxy has rejected the certificate, or undefined on success. */
  install(host: string, name: string, pem: string): Promise<string | undefined> {
    return this.#change(async (present) => {
      const path = pathOf(name);
      await this.#ask(`new ssl cert ${path}`);
      const steps = [
        [`set ssl cert ${path} <<\n${pem}`, /^Transaction (created|updated)/],
        [`commit ssl cert ${path}`, /Success!/],
        [`add ssl crt-list ${LIST} <<\n${certificateLine(host, name)}\n`, /Success!/],
      ] as const;
      for (const [command, success] of steps) {
        const answer = await this.#ask(command);
        if (success.test(answer)) continue;
        await this.#ask(`abort ssl cert ${path}`);
        await this.#ask(`del ssl cert ${path}`);
        return answer.replaceAll(path, 'it').replace(/\s+/g, ' ').trim();
      }
      await this.#delete(present.get(host));
      present.set(host, name);
      return undefined;
    });
  }

  remove(host: string): Promise<void> {
    return this.#change(async (present) => {
      await this.#delete(present.get(host));
      present.delete(host);
    });
  }

  async #change<Result>(change: (present: Map<string, string>) => Promise<Result>): Promise<Result> {
    const present = this.#present ?? (await this.#read());
    this.#present = undefined;
    const result = await change(present);
    this.#present = present;
    return result;
  }

  /** Also cleans up after a swarmd that exited in the middle of a change. */
  async #read(): Promise<Map<string, string>> {
    const [, begun] = /^\*(\S+)/m.exec(await this.#ask('show ssl cert')) ?? [];
    if (begun !== undefined) await this.#ask(`abort ssl cert ${begun}`);
    const present = new Map<string, string>();
    for (const [host, name] of readCertificates(await this.#ask(`show ssl crt-list ${LIST}`))) {
      await this.#delete(present.get(host));
      present.set(host, name);
    }
    return present;
  }

  async #delete(name: string | undefined): Promise<void> {
    if (name === undefined) return;
    await this.#ask(`del ssl crt-list ${LIST} ${pathOf(name)}`);
    await this.#ask(`del ssl cert ${pathOf(name)}`);
  }
}

/** The certificates of one worker. A new one is added before the old one is removed, so a host is never without. */
import { readCertificates } from './answers.js';
import { CERTIFICATES_FILE, certificateFile, inside } from './paths.js';
import { certificateLine, type Certificates } from './setup-files.js';
import type { Ask } from './socket.js';

const LIST = inside(CERTIFICATES_FILE);
const pathOf = (name: string): string => inside(certificateFile(name));

export class WorkerCertificates {
  readonly #ask: Ask;
  /** Undefined: they must be read, at first and after a change that broke off. */
  #held: Map<string, string> | undefined;

  constructor(ask: Ask) {
    this.#ask = ask;
  }

  async held(): Promise<Certificates> {
    return (this.#held ??= await this.#read());
  }

  /** Returns why HAProxy refuses the certificate. Undefined: the host has it now. */
  install(host: string, name: string, pem: string): Promise<string | undefined> {
    return this.#change(async (held) => {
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
      await this.#delete(held.get(host));
      held.set(host, name);
      return undefined;
    });
  }

  remove(host: string): Promise<void> {
    return this.#change(async (held) => {
      await this.#delete(held.get(host));
      held.delete(host);
    });
  }

  async #change<Result>(change: (held: Map<string, string>) => Promise<Result>): Promise<Result> {
    const held = this.#held ?? (await this.#read());
    this.#held = undefined;
    const result = await change(held);
    this.#held = held;
    return result;
  }

  /** Also finishes what a swarmd has left that ended in the middle of a change. */
  async #read(): Promise<Map<string, string>> {
    const [, begun] = /^\*(\S+)/m.exec(await this.#ask('show ssl cert')) ?? [];
    if (begun !== undefined) await this.#ask(`abort ssl cert ${begun}`);
    const held = new Map<string, string>();
    for (const [host, name] of readCertificates(await this.#ask(`show ssl crt-list ${LIST}`))) {
      await this.#delete(held.get(host));
      held.set(host, name);
    }
    return held;
  }

  async #delete(name: string | undefined): Promise<void> {
    if (name === undefined) return;
    await this.#ask(`del ssl crt-list ${LIST} ${pathOf(name)}`);
    await this.#ask(`del ssl cert ${pathOf(name)}`);
  }
}

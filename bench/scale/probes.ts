/** The benchmark's side of probe.ts. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Lab } from '../../e2e/lab/lab.js';
import { hostDir } from '../../e2e/lab/state.js';
import type { Millis } from '../../lib/clock.js';
import { get } from './get.js';
import type { Memory } from './memory.js';
import type { Reading } from './probe.js';

const ANSWER_WITHIN: Millis = 20_000;

export class Probes {
  readonly #lab: Lab;
  readonly #profiles: string | undefined;

  /** `profiles`: the folder for CPU profiles, if they are wanted. */
  constructor(lab: Lab, profiles: string | undefined) {
    this.#lab = lab;
    this.#profiles = profiles;
  }

  /** The flag of Node.js that loads the probe. */
  get flag(): string {
    return `--import=${import.meta.resolve('./probe.js')}${this.#profiles === undefined ? '' : '?profile'}`;
  }

  async begin(hosts: readonly string[]): Promise<void> {
    await Promise.allSettled(hosts.map((host) => this.#ask(host, '/begin')));
  }

  /** Returns the readings by host. A process that does not answer has none. `step` names the files of the profiles. */
  async end(hosts: readonly string[], step: string): Promise<Map<string, Reading>> {
    const answers = await Promise.allSettled(hosts.map((host) => this.#ask(host, '/end')));
    const readings = new Map<string, Reading>();
    for (const [index, host] of hosts.entries()) {
      const answer = answers[index];
      if (answer?.status !== 'fulfilled') continue;
      const { profile, ...reading } = JSON.parse(answer.value.toString()) as Reading;
      if (this.#profiles !== undefined)
        writeFileSync(join(this.#profiles, `${step}-${host}.cpuprofile`), JSON.stringify(profile));
      readings.set(host, reading);
    }
    return readings;
  }

  async memory(host: string): Promise<Memory> {
    return JSON.parse(String(await this.#ask(host, '/memory'))) as Memory;
  }

  #ask(host: string, path: string): Promise<Buffer> {
    return get(join(hostDir(this.#lab.name, host), 'probe.sock'), path, AbortSignal.timeout(ANSWER_WITHIN));
  }
}

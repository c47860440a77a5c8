/** A visitor on a host of a lab who finds a site by DNS (visitor-main.ts). It ends with the host. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Lab } from '../lab/lab.js';
import { until } from '../lab/run.js';
import { hostDir } from '../lab/state.js';
import type { Visit } from './visitor-main.js';

const MAIN = fileURLToPath(import.meta.resolve('./visitor-main.js'));
const IN_A_ROW = 30;

export class Visitor {
  readonly #file: string;
  readonly #timeoutMs: number;

  private constructor(file: string, timeoutMs: number) {
    this.#file = file;
    this.#timeoutMs = timeoutMs;
  }

  /** Resolves when it is served. `server`: the name server. */
  static async start(lab: Lab, host: string, options: { name: string; server: string; timeoutMs: number }) {
    const visitor = new Visitor(join(hostDir(lab.name, host), 'visits'), options.timeoutMs);
    writeFileSync(visitor.#file, '');
    const args = [options.name, options.server, String(options.timeoutMs), '/run/lab/visits'];
    await lab.startProgram(host, 'visitor', [process.execPath, MAIN, ...args]);
    await visitor.served(0);
    return visitor;
  }

  /** Returns the requests that have ended, and began at this time or later. The earliest is first. */
  since(time: number): Visit[] {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    const visits = lines.map((line) => JSON.parse(line) as Visit);
    return visits.filter(({ at }) => at >= time).sort((a, b) => a.at - b.at);
  }

  /** Waits for a row of requests without a failure, all with addresses that were looked up after this time. */
  async served(time: number): Promise<void> {
    const isServed = (): boolean => {
      // A request that hangs has no line yet.
      const ended = this.since(time).filter(({ at }) => at < Date.now() - this.#timeoutMs);
      const last = ended.slice(-IN_A_ROW);
      return last.length === IN_A_ROW && last.every(({ resolvedAt, failure }) => resolvedAt >= time && failure === '');
    };
    await until('the visitor is served', isServed, { everyMs: 250 });
  }
}

/** The filters of tc in memory, for tests. Reads the lines of agent/network/mtu-errors.ts. */
import type { ProgramResult } from '../network/launcher.js';

export class FakeFilters {
  /** For each device, those to which its filters redirect. */
  readonly targets = new Map<string, string[]>();
  readonly #devices: ReadonlyMap<string, unknown>;

  constructor(devices: ReadonlyMap<string, unknown>) {
    this.#devices = devices;
  }

  run(input: string): ProgramResult {
    let [stdout, stderr] = ['', ''];
    for (const line of input.trim().split('\n')) {
      const [, verb, , device = '', ...rest] = line.split(' ');
      const [target = ''] = verb === 'add' ? rest.slice(-1) : [device];
      const targets = this.targets.get(device) ?? [];
      if (!this.#devices.has(device) || !this.#devices.has(target)) stderr += 'Cannot find device\n';
      else if (verb === 'add') this.targets.set(device, [...targets, target]);
      else if (verb === 'delete') this.targets.delete(device);
      else if (verb === 'show')
        stdout += targets.map((name) => `mirred (Egress Redirect to device ${name})\n`).join('');
    }
    return { code: stderr === '' ? 0 : 1, stdout, stderr };
  }
}

/** Samples that look like those of real work: each service has its own level and its own slow wave. */
import { createHash } from 'node:crypto';
import type { NodeUsageSample } from '../../agent/usage/measured.js';
import type { Millis } from '../../lib/clock.js';
import { sumUsage, type Use } from '../../model/usage/use.js';
import type { Task } from '../../proto/types.js';

const GIB = 2 ** 30;
export const MACHINE = { cpus: 16, memoryBytes: 64 * GIB };
const WAVE: Millis = 12 * 60_000;
/** What a host uses without tasks. */
const SYSTEM: Use = { cpu: 0.2, memory: 1.5 * GIB };

/** A number from 0 to 1 that is always the same for a name. */
const traitOf = (name: string): number => createHash('sha256').update(name).digest().readUInt32BE() / 2 ** 32;

export function measure(hostname: string, running: Iterable<Task>, at: Millis): NodeUsageSample {
  const tasks = [...running].map((task) => ({ task, use: useOf(task, at), totals: {} }));
  const use = sumUsage([SYSTEM, ...tasks.map((each) => each.use)]);
  const disk = { used: Math.round((60 + 200 * traitOf(hostname)) * GIB), total: 500 * GIB, fillers: [] };
  const load = use.cpu ?? 0;
  return { host: { use, load, memory_total: MACHINE.memoryBytes, engine_disk: disk, state_disk: disk }, tasks };
}

function useOf({ service_name, spec }: Task, at: Millis): Use {
  const trait = traitOf(service_name);
  const wave = Math.sin(2 * Math.PI * (at / WAVE + trait));
  const level = (0.3 + 0.6 * trait) * (1 + 0.3 * wave) * (0.85 + 0.3 * Math.random());
  const reserved = spec.resources?.reservations;
  return {
    cpu: (level * (reserved?.nano_cpus || 1e8)) / 1e9,
    memory: Math.round((0.5 + 0.3 * trait + 0.03 * wave) * (reserved?.memory_bytes || GIB / 2)),
    received: level * 4e5,
    sent: level * 9e5,
    read: level * 2e4,
    written: level * 6e4,
  };
}

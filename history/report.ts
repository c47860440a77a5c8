/** The output of `npm run history`. */
import { formatCount } from '../lib/format.js';
import { shellQuote } from '../lib/shell-quote.js';
import type { JobOptions } from './job.js';
import { listUnknown, type SeedResult } from './seed.js';

const indent = (text: string): string => text.replaceAll(/^/gm, '  ');

/** Renders what a seed has broken, how it got there, and the command that replays it. */
export function renderFailure(result: SeedResult, options: Pick<JobOptions, 'isReal' | 'only' | 'wanted'>): string {
  const { seed, steps, findings, events } = result;
  const { isReal, only, wanted } = options;
  const shown = findings.filter(({ known }) => known === undefined || known === wanted);
  const flags = [isReal ? '--real' : [], only ? `--only ${shellQuote(only.join())}` : [], `--seed ${seed}`].flat();
  return [
    `Seed ${seed} ${listUnknown(result).length > 0 ? 'fails' : `meets ${wanted}`}:`,
    ...shown.map(({ rule, message }) => indent(`${rule}: ${message}`)),
    ...events.map(indent),
    ...(steps.length > 0 ? [indent(`npm run history -- ${flags.join(' ')} --steps ${steps.join()} --trace`)] : []),
  ].join('\n');
}

export class Summary {
  seeds = 0;
  readonly failed: number[] = [];
  readonly #counts = new Map<string, number>();
  /** The seeds that have met each known failure. */
  readonly #known = new Map<string, number[]>();

  add(result: SeedResult): void {
    this.seeds++;
    if (listUnknown(result).length > 0) this.failed.push(result.seed);
    for (const [name, count] of Object.entries(result.counts))
      this.#counts.set(name, (this.#counts.get(name) ?? 0) + count);
    for (const name of new Set(result.findings.flatMap(({ known }) => known ?? [])))
      this.#known.set(name, [...(this.#known.get(name) ?? []), result.seed]);
  }

  hasMet(knownFailure: string): boolean {
    return this.#known.has(knownFailure);
  }
  renderTotals(): string {
    const counts = [...this.#counts].map(([name, count]) => `${count.toLocaleString('en-US')} ${name}`);
    const which = this.failed.length > 0 ? ` (${this.failed.join(', ')})` : '';
    return `${formatCount(this.seeds, 'seed')}, ${this.failed.length} failed${which}; ${counts.join(', ')}`;
  }
  renderKnownFailures(): string[] {
    return [...this.#known]
      .sort(([a], [b]) => a.localeCompare(b, 'en'))
      .map(
        ([name, seeds]) => `  known: ${name} in ${formatCount(seeds.length, 'seed')}, first in ${Math.min(...seeds)}`,
      );
  }
}

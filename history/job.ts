/** One seed of a search: it is played, judged, and shrunk if it fails. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { WithBackend } from './backend.js';
import { encodeHistory } from './history.js';
import type { PlanOptions } from './plan.js';
import { listUnknown, runSeed, type SeedResult } from './seed.js';
import { shrink } from './shrink.js';

export interface JobOptions extends PlanOptions {
  readonly isReal: boolean;
  /** How many shorter plans are tried for a seed that fails. */
  readonly shrinkAttempts: number;
  /** The name of a known failure that counts as unknown. */
  readonly wanted?: string | undefined;
  /** Prints each command with its output. `logs`: and what simulated daemons log. */
  readonly trace?: 'commands' | 'logs' | undefined;
  /** The folder that gets SEED.json for each history. */
  readonly saveTo?: string | undefined;
}

export interface JobResult {
  readonly result: SeedResult;
  /** Set if the seed fails. */
  readonly shrunk: SeedResult | undefined;
}

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function loadBackend({ isReal, trace }: JobOptions): Promise<WithBackend> {
  if (isReal) return (await import('../e2e/history/backend.js')).withRealBackend;
  return (await import('../sim/cluster/history/backend.js')).createSimulatedBackend(
    trace === 'logs' ? print : undefined,
  );
}

export async function runJob(seed: number, options: JobOptions): Promise<JobResult> {
  const { only, steps, saveTo, wanted, shrinkAttempts } = options;
  const backend = await loadBackend(options);
  const result = await runSeed(backend, seed, {
    only,
    steps,
    trace: options.trace && print,
    onHistory: (history) => {
      if (saveTo === undefined) return;
      mkdirSync(saveTo, { recursive: true });
      writeFileSync(join(saveTo, `${seed}.json`), encodeHistory(history));
    },
  });
  const finding =
    result.findings.find(({ known }) => wanted !== undefined && known === wanted) ?? listUnknown(result)[0];
  const replay = (kept: readonly number[]): Promise<SeedResult> => runSeed(backend, seed, { only, steps: kept });
  return { result, shrunk: finding && (await shrink(result, finding, replay, shrinkAttempts)) };
}

import { fork } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { parseArgs } from 'node:util';
import { getErrorMessage } from '../lib/errors.js';
import { TARGET_NAMES } from './fuzz/targets.js';

/*
 * Fuzzes our own parsers, all at the same time: `npm run fuzz -- [TARGET...] [--minutes N] [--seed N]`.
 */

const SEED_LIMIT = 2 ** 31;
const MINUTES_MAX = 24 * 60;

function readArguments(): { names: string[]; seed: number; minutes: number } {
  const options = { minutes: { type: 'string', default: '1' }, seed: { type: 'string' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const all = [...TARGET_NAMES];
  const unknown = positionals.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new Error(`there is no target "${unknown}": use one of ${all.join(', ')}`);
  const [seed, minutes] = [Number(values.seed ?? randomInt(SEED_LIMIT)), Number(values.minutes)];
  if (!Number.isInteger(seed)) throw new Error('--seed must be a whole number');
  if (!(minutes > 0 && minutes <= MINUTES_MAX))
    throw new Error(`--minutes must be above 0, and at most ${MINUTES_MAX}`);
  return { names: positionals.length > 0 ? positionals : all, seed, minutes };
}

async function passes(name: string, seed: number, minutes: number): Promise<boolean> {
  const child = fork(new URL('fuzz/supervisor.js', import.meta.url), [name, String(seed), String(minutes)]);
  const [status, signal] = (await once(child, 'exit')) as [number | null, string | null];
  if (signal !== null) console.error(`${name}: FAILED with seed ${seed}: its process was ended by ${signal}`);
  return status === 0;
}

try {
  const { names, seed, minutes } = readArguments();
  console.log(`fuzzing ${names.join(', ')} for ${minutes} min with seed ${seed}`);
  const results = await Promise.all(names.map((name) => passes(name, seed, minutes)));
  if (results.includes(false)) process.exitCode = 1;
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}

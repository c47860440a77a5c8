/** Compares two tables of record.ts, pair by pair. The exit code is 1 if the second has more failed requests in any. */
import { readFileSync } from 'node:fs';
import { must } from '../../../lib/assert.js';

/** Returns the outcome of each pair of a service and a release. Its last cell is the number of failed requests. */
function readTable(path: string | undefined): Map<string, string[]> {
  const [, ...rows] = readFileSync(must(path, 'two files: BEFORE AFTER'), 'utf8').trim().split('\n');
  return new Map(rows.map((row) => row.split('\t')).map((cells) => [cells.slice(0, 2).join(': '), cells.slice(2)]));
}

const [before, after] = [readTable(process.argv[2]), readTable(process.argv[3])];
let worse = 0;
for (const [pair, old] of before) {
  const now = must(after.get(pair), `the row "${pair}"`);
  const isWorse = Number(now.at(-1)) > Number(old.at(-1));
  if (isWorse) worse++;
  if (old.join() === now.join()) continue;
  process.stdout.write(`${isWorse ? 'WORSE ' : ''}${pair}: ${old.join(' ')} -> ${now.join(' ')}\n`);
}
process.stdout.write(`${worse} of ${before.size} pairs fail more requests\n`);
if (worse > 0) process.exitCode = 1;

/**
 * `npm run round -- --minutes N [WORD...]` runs the stalest scenarios that the round lacks, and records those that pass.
 * `--begin` begins a round, and `--check` fails unless it is whole.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { CHECKOUT } from '../e2e/lab/programs.js';
import { e2e } from './e2e.js';
import { runScript } from './release/script.js';
import { chooseFitting, RECORD_FILE, RoundRecord } from './round-record.js';
import { committedTimes } from './test-record.js';

const record = new RoundRecord(CHECKOUT);

function check(): void {
  const due = record.listDue();
  for (const { name, reason } of due) console.log(`${name} ${reason}`);
  if (due.length > 0) throw new Error(`the round lacks ${due.length} scenarios. Run "npm run round -- --minutes N"`);
}

async function runStalest(minutes: number, words: readonly string[]): Promise<void> {
  const onPass = record.createRecorder();
  const due = record.listDue().filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)));
  const chosen = chooseFitting(due, committedTimes(CHECKOUT), { seconds: 60 * minutes, cores: availableParallelism() });
  console.log(`${due.length} scenarios are due, and ${chosen.length} of them fit into ${minutes} minutes`);
  if (chosen.length === 0) return;
  const { failed } = await e2e({ words: chosen, onPass });
  console.log(`${RECORD_FILE} has the passes. The round lacks ${record.listDue().length} scenarios`);
  if (failed > 0) process.exitCode = 1;
}

await runScript(async () => {
  const flag = { type: 'boolean' } as const;
  const options = { begin: flag, check: flag, minutes: { type: 'string' } } as const;
  const { values, positionals } = parseArgs({ allowPositionals: true, options });
  if (values.begin) return record.beginRound();
  if (values.check) return check();
  if (!(Number(values.minutes) > 0)) throw new Error('give --minutes with a number, --begin or --check');
  await runStalest(Number(values.minutes), positionals);
});

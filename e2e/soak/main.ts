/** `npm run soak`: see README.md. */
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { encodeHistory } from '../../history/history.js';
import { MINUTE } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { SystemRandom } from '../../lib/random.js';
import { countOf } from '../lab/flags.js';
import { judgeLevels } from './levels.js';
import type { Measurements } from './sampler.js';
import { runSoak } from './soak.js';
import { judgeFindings, renderVerdict, type Verdict } from './verdict.js';

/** A shorter run has too few samples for its daemons. */
const MINUTES_MIN = 10;
const USAGE = `Usage: npm run soak -- [--minutes ${MINUTES_MIN} or more] [--seed N] [--keep]`;

interface Options {
  minutes: number;
  seed: number;
  keep: boolean;
}

/** Undefined: the user asks for help. */
function parseOptions(): Options | undefined {
  const { values } = parseArgs({
    options: {
      minutes: { type: 'string', default: '120' },
      seed: { type: 'string', default: String(1 + new SystemRandom().int(1e6)) },
      keep: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return undefined;
  const minutes = countOf(values, 'minutes');
  if (minutes < MINUTES_MIN) throw new Error(`--minutes takes ${MINUTES_MIN} or more`);
  return { minutes, seed: countOf(values, 'seed'), keep: values.keep };
}

/** The output of commands, which is indented, goes only to the file. The times are in UTC, as in the daemons' logs. */
function traceLine(file: string, line: string): void {
  const stamped = `${new Date().toISOString().slice(11, 19)} ${line}`;
  appendFileSync(file, `${stamped}\n`);
  if (!line.startsWith(' ')) console.log(stamped);
}

/** Returns whether the soak has passed. */
async function main({ minutes, seed, keep }: Options): Promise<boolean> {
  const folder = mkdtempSync(join(tmpdir(), `swarm-soak-${seed}-`));
  const trace = (line: string): void => traceLine(join(folder, 'commands.log'), line);
  const measurements: Measurements = { samples: [], errors: [] };
  const verdicts: Verdict[] = [];
  trace(`seed ${seed}, for ${minutes} minutes; the output of the commands is in ${folder}`);
  try {
    const history = await runSoak({ seed, length: minutes * MINUTE, logFolder: folder, trace, measurements });
    writeFileSync(join(folder, 'history.json'), encodeHistory(history));
    verdicts.push(judgeFindings(history));
  } catch (error) {
    verdicts.push({ claim: 'The soak runs to its end', facts: [], objections: [getErrorMessage(error)] });
  }
  writeFileSync(join(folder, 'measurements.json'), JSON.stringify(measurements));
  verdicts.push(judgeLevels(measurements));

  const hasPassed = verdicts.every(({ objections }) => objections.length === 0);
  console.log(`\n${verdicts.map(renderVerdict).join('\n')}\n`);
  console.log(`${hasPassed ? 'Passed' : 'Failed'}: --minutes ${minutes} --seed ${seed}`);
  if (hasPassed && !keep) rmSync(folder, { recursive: true });
  else console.log(`All that was recorded is in ${folder}`);
  return hasPassed;
}

try {
  const options = parseOptions();
  if (options) process.exitCode = (await main(options)) ? 0 : 1;
  else console.log(USAGE);
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 1;
}
// After an early end, steps and waits are still under way.
process.exit();

/** `npm run soak`: see README.md. */
import { copyFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { MINUTE } from '../../lib/clock.js';
import { getErrorMessage } from '../../lib/errors.js';
import { SystemRandom } from '../../lib/random.js';
import { countOf } from '../lab/flags.js';
import { Lab } from '../lab/lab.js';
import { stopSignal } from '../lab/signals.js';
import { hostDir } from '../lab/state.js';
import { METHODS, type Method } from './app.js';
import { judgeBackups, judgeOrders, judgeRounds, judgeStatus } from './judges.js';
import { judgeLevels } from './levels.js';
import { NODES, planOf } from './plan.js';
import { nothingSeen, timeOfDay, type Seen, type Verdict } from './seen.js';
import { HOSTS, Shop } from './shop.js';
import { Soak } from './soak.js';

/** A shorter run has too few samples for its daemons. */
const MINUTES_MIN = 10;
const USAGE = `Usage: npm run soak -- [--minutes ${MINUTES_MIN} or more] [--seed N] [--method ${METHODS.join('|')}] [--keep]`;

interface Options {
  minutes: number;
  seed: number;
  method: Method;
  keep: boolean;
}

/** Undefined: the user asks for help. */
function parseOptions(): Options | undefined {
  const { values } = parseArgs({
    options: {
      minutes: { type: 'string', default: '120' },
      seed: { type: 'string', default: String(1 + new SystemRandom().int(1e6)) },
      method: { type: 'string', default: 'postgres' },
      keep: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  if (values.help) return undefined;
  const [minutes, method] = [countOf(values, 'minutes'), METHODS.find((each) => each === values.method)];
  if (minutes < MINUTES_MIN) throw new Error(`--minutes takes ${MINUTES_MIN} or more`);
  if (!method) throw new Error(`--method takes ${METHODS.join(' or ')}`);
  return { minutes, seed: countOf(values, 'seed'), method, keep: values.keep };
}

const tell = (line: string): void => console.log(`${timeOfDay(Date.now())} ${line}`);

function saveEvidence(lab: Lab, seen: Seen, folder: string): void {
  writeFileSync(join(folder, 'seen.json'), JSON.stringify(seen));
  for (const host of NODES) {
    for (const name of ['swarmd.log', 'engine.log']) {
      const log = join(hostDir(lab.name, host), name);
      if (existsSync(log)) copyFileSync(log, join(folder, `${host}-${name}`));
    }
  }
  console.log(`The logs and all that was seen are in ${folder}`);
}

function report({ claim, facts, objections }: Verdict): string {
  const lines = [...facts, ...objections.map((objection) => `WRONG: ${objection}`)];
  return [`${objections.length === 0 ? 'ok    ' : 'FAILED'} ${claim}`, ...lines].join('\n         ');
}

/** Returns whether the soak has passed. */
async function main({ minutes, seed, method, keep }: Options): Promise<boolean> {
  const [plan, seen] = [planOf(seed, minutes * MINUTE), nothingSeen()];
  const stopped = stopSignal().then((signal) => `ended by ${signal}`);
  const lab = await Lab.up({ name: `soak-${process.pid}`, hosts: HOSTS.length, owned: true, progress: tell });
  const folder = mkdtempSync(join(tmpdir(), `swarm-soak-${seed}-`));
  const soak = async (): Promise<undefined> => {
    tell(`seed ${seed}: ${plan.longLived.join(' and ')} are hit last`);
    const shop = await Shop.open(lab, plan.longLived, method, join(folder, 'commands.log'));
    tell(`the shop is open for ${minutes} minutes; its commands are in ${folder}`);
    await new Soak(shop, plan, seen, tell).run();
  };
  const early = await Promise.race([stopped, soak().catch(getErrorMessage)]);
  const verdicts = [judgeOrders, judgeBackups, judgeStatus, judgeRounds, judgeLevels].map((judge) => judge(seen));
  const hasPassed = early === undefined && verdicts.every(({ objections }) => objections.length === 0);
  try {
    console.log(`\n${verdicts.map(report).join('\n')}\n`);
    if (early !== undefined) console.log(`It did not run to its end: ${early}`);
    const rounds = `${seen.played.length} of ${plan.rounds.length + 1} rounds`;
    console.log(
      `${hasPassed ? 'Passed' : 'Failed'}: --minutes ${minutes} --seed ${seed} --method ${method}, ${rounds}`,
    );
    if (hasPassed && !keep) rmSync(folder, { recursive: true });
    else saveEvidence(lab, seen, folder);
  } finally {
    tell('removing the lab');
    await lab.down();
  }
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
// After an early end, rounds and waits are still under way.
process.exit();

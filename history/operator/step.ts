/** One turn of the operator: a command, and a look at the sites. */
import { SECOND, sleep } from '../../lib/clock.js';
import { Dice } from '../../sim/dice.js';
import type { CommandStep } from '../plan.js';
import { MAIN_STACK } from '../project/stack-file.js';
import { upgradeApp } from './app-upgrades.js';
import { COMMANDS, FOLLOW_UPS, hasStack, type CommandKind } from './commands.js';
import { formatService } from './expectations.js';
import { upgrade } from './hosts.js';
import type { Operator } from './operator.js';

/**
 * Draws one of the commands that apply, by their weights. Each gets a random time, and the earliest wins. So a step
 * keeps its command when the shrinker makes another one inapplicable.
 */
function drawCommand(operator: Operator, dice: Dice): Pick<CommandKind, 'run'> | undefined {
  const candidates = [
    ...Object.entries(COMMANDS).map(([name, kind]) => ({ ...kind, weight: operator.plan.weights[name] ?? 0 })),
    ...Object.values(FOLLOW_UPS),
  ];
  return candidates
    .map(({ weight = 1, ...kind }) => ({ ...kind, time: -Math.log((dice.int(1e6) + 0.5) / 1e6) / weight }))
    .filter(({ time, applies = hasStack }) => time < Infinity && applies(operator))
    .sort((a, b) => a.time - b.time)[0];
}

async function findAnonymousVolumes(operator: Operator): Promise<void> {
  const owner = operator.project.services.find(({ storage }) => storage?.type === 'anonymous volume');
  const run = owner && (await operator.backend.listRuns()).findLast(({ service }) => service === formatService(owner));
  operator.anonymousVolumes =
    run?.mounts.map(({ source }) => source).filter((name) => /^[\da-f]{64}$/.test(name)) ?? [];
}

export async function takeStep(operator: Operator, { seed, upgrades, upgradesApp }: CommandStep): Promise<void> {
  const { clock } = operator.backend;
  const dice = new Dice(seed);
  const [patience, pause] = [dice.pick([0, 15, 15, 15]) * SECOND, dice.pick([1, 3, 3, 6]) * SECOND];
  const [wasServing, undoings] = [operator.clients.isServing(MAIN_STACK, 0), operator.undoings.size];
  await findAnonymousVolumes(operator);
  if (upgrades) await upgrade(operator, upgrades);
  else if (upgradesApp) await upgradeApp(operator, dice);
  else await drawCommand(operator, dice)?.run(operator, dice);
  // Nobody waits for a site that was down before, or that they have just stopped.
  if (wasServing && operator.hasSwarm && operator.undoings.size <= undoings) await operator.waitUntilServing(patience);
  await sleep(clock, pause);
}

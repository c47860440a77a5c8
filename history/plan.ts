/** What a seed does, as data. It is the same for both back ends. */
import { SECOND, type Millis } from '../lib/clock.js';
import { Dice } from '../sim/dice.js';
import { FAULT_TYPES, type Fault, type Topology } from './backend.js';
import { COMMANDS } from './operator/commands.js';
import type { OperatorPlan } from './operator/operator.js';
import { EDITS, type EditName } from './project/edits.js';
import { drawBackupMethod, drawNamingTraits, drawProject } from './project/project.js';

/**
 * The operator draws a command when its turn has come, since that depends on what earlier commands have done. Each step
 * has its own seed, so that it stays the same when the shrinker removes other steps.
 */
export interface CommandStep {
  readonly number: number;
  readonly seed: number;
}

/** It begins after `delay`, while the operator goes on with the next step. */
export interface FaultStep {
  readonly number: number;
  readonly fault: Fault;
  readonly delay: Millis;
  readonly duration: Millis;
}

export type Step = CommandStep | FaultStep;

export interface Plan extends OperatorPlan {
  readonly seed: number;
  readonly steps: readonly Step[];
}

export interface PlanOptions {
  /** Draws only these commands and types of faults, and the commands that undo them. Default: any. */
  readonly only?: readonly string[] | undefined;
  /** Keeps only the steps with these numbers. Default: all. */
  readonly steps?: readonly number[] | undefined;
}

const COMMAND_STEPS = 8;
/** Tests rely on the plans of lower seeds. */
const FIRST_FREEZING_SEED = 10_000;
/** Some faults end before a node counts as down, and some after. */
const DURATIONS = [2, 10, 25, 50, 50].map((seconds) => seconds * SECOND);

/** Returns the names that `only` accepts. */
export const listVocabulary = (): string[] => [...Object.keys(COMMANDS), ...FAULT_TYPES];

function drawTopology(dice: Dice): Topology {
  const managers = dice.chance(200) ? 3 : 1;
  const length = managers === 1 ? dice.pick([2, 2, 3]) : dice.pick([3, 3, 4]);
  return { managers, hosts: Array.from({ length }, (_, index) => `h${index + 1}`) };
}

/** Returns about `share` thousandths of the items, and at least one. */
function drawSubset<Item>(dice: Dice, items: readonly Item[], share: number): Item[] {
  const subset = items.filter(() => dice.chance(share));
  return subset.length > 0 ? subset : [dice.pick(items)];
}

export function drawFault(
  dice: Dice,
  types: readonly Fault['type'][],
  hosts: readonly string[],
): Omit<FaultStep, 'number'> {
  const fault = { type: dice.pick(types), host: dice.pick(hosts), choice: dice.int(1000) };
  return { fault, delay: dice.pick([0, 300, 1_500, 4_000, 8_000]), duration: dice.pick(DURATIONS) };
}

/**
 * Each seed uses only some of the commands, edits and faults (swarm testing, Groce et al., 2012). A sequence of a few
 * particular commands is then far more likely than with one distribution for all seeds.
 */
export function drawPlan(seed: number, { only, steps: kept }: PlanOptions = {}): Plan {
  const dice = new Dice(seed);
  const topology = drawTopology(dice);
  const project = drawProject(dice, topology);
  const weights = Object.entries(COMMANDS).map(([name, { share, weight = 1 }]) => {
    const isDrawn = dice.chance(share);
    return [name, (only?.includes(name) ?? isDrawn) ? weight : 0] as const;
  });
  const edits = (Object.keys(EDITS) as EditName[]).filter((name) => dice.chance(EDITS[name].share));
  const drawnTypes = dice.chance(667) ? drawSubset(dice, FAULT_TYPES, 350) : [];
  const faultTypes = only ? FAULT_TYPES.filter((type) => only.includes(type)) : drawnTypes;

  const steps: (Omit<CommandStep, 'number'> | Omit<FaultStep, 'number'>)[] = [];
  for (let count = 0; count < COMMAND_STEPS; count++) steps.push({ seed: dice.int(2 ** 31) });
  for (let count = faultTypes.length > 0 ? dice.between(1, 4) : 0; count > 0; count--) {
    const step = drawFault(dice, faultTypes, topology.hosts);
    steps.splice(dice.int(steps.length + 1), 0, step);
  }
  const numbered = steps.map((step, index) => ({ ...step, number: index + 1 }));
  // The traits have their own dice, so that they change no other draw of a seed.
  const traitDice = new Dice(~seed >>> 0);
  const named = drawNamingTraits(traitDice, project, edits.includes('renameService'));
  return {
    seed,
    topology,
    project: seed < FIRST_FREEZING_SEED ? named : drawBackupMethod(traitDice, named),
    edits,
    weights: Object.fromEntries(weights),
    steps: numbered.filter(({ number }) => kept?.includes(number) ?? true),
  };
}

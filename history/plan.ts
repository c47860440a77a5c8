/** What a seed does, as data. It is the same for both back ends. */
import { MINUTE, SECOND, type Millis } from '../lib/clock.js';
import { Dice } from '../sim/dice.js';
import { APP_VERSIONS, FAULT_TYPES, type Fault, type Topology } from './backend.js';
import { COMMANDS } from './operator/commands.js';
import type { MistakePlan } from './operator/mistake.js';
import { HOME, type OperatorPlan } from './operator/operator.js';
import { EDITS, type EditName } from './project/edits.js';
import { canBeUpgraded, drawNamingTraits, drawProject, STORE_MEMBERS, type Project } from './project/project.js';
import { TRAITS, type TraitName } from './project/traits.js';

/**
 * The operator draws a command when its turn has come, since that depends on what earlier commands have done. Each step
 * has its own seed, so that it stays the same when the shrinker removes other steps.
 */
export interface CommandStep {
  readonly number: number;
  readonly seed: number;
  /** Instead of a drawn command, these hosts get this release. */
  readonly upgrades?: readonly string[];
  /** Instead of a drawn command, a site gets the next version of its image. */
  readonly upgradesApp?: boolean;
}

/** It begins after `delay`, while the operator goes on with the next step. */
export interface FaultStep {
  readonly number: number;
  readonly fault: Fault;
  readonly delay: Millis;
  /** Infinity: the host never returns. */
  readonly duration: Millis;
  /** If one of these hosts has the data of a site by then, or a stateless site, the fault strikes there. */
  readonly targets?: readonly string[];
}

export type Step = CommandStep | FaultStep;

export interface Plan extends OperatorPlan {
  readonly seed: number;
  readonly steps: readonly Step[];
  readonly mistake?: MistakePlan | undefined;
}

export interface PlanOptions {
  /** Draws only these commands and types of faults, and the commands that undo them. Default: any. */
  readonly only?: readonly string[] | undefined;
  /** Keeps only the steps with these numbers. Default: all. */
  readonly steps?: readonly number[] | undefined;
}

const COMMAND_STEPS = 8;
/** Beyond all seeds that are searched. */
const [MISTAKE_STREAM, TRAIT_STREAM, APP_UPGRADE_STREAM] = [2 ** 28, 2 ** 29, 2 ** 30];
/** Some faults end before a node counts as down, and some after. */
const DURATIONS = [2, 10, 25, 50, 50].map((seconds) => seconds * SECOND);
/** A volume with `x-on-loss: empty` waits for a minute, and one with `restore` for three. */
const [SHORT_OUTAGE, LONG_OUTAGE] = [1.5 * MINUTE, 4.5 * MINUTE];
const OUTAGE_TYPES: readonly Fault['type'][] = [
  ...FAULT_TYPES.filter((type) => type !== 'kill-container'),
  ...Array.from({ length: 10 }, (_, index) => (index < 7 ? 'power-loss' : 'cut')),
];
/** After the loss of a host, these could leave the swarm without a quorum for ever. */
const MANAGER_COMMANDS = ['node promote', 'leave'];

/** The commands without which a trait would have little effect. */
const TRAIT_WEIGHTS: Partial<Record<TraitName, Plan['weights']>> = {
  replicas: { 'service scale': 2 },
  push: { 'stack deploy': 5 },
  'stateless site': { 'stack deploy': 3, 'node update': 2 },
};

type UnnumberedStep = Omit<CommandStep, 'number'> | Omit<FaultStep, 'number'>;

/** Returns the names that `only` accepts. */
export const listVocabulary = (): string[] => [
  ...Object.keys(COMMANDS),
  ...FAULT_TYPES,
  ...Object.keys(TRAITS),
  'outage',
  'lost-host',
  'full-disk',
  'upgrade',
  'app upgrade',
  'mistake',
];

function drawTopology(dice: Dice): Topology {
  const managers = dice.chance(500) ? 3 : 1;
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

/** Returns the hosts without which the swarm can run the project again. */
function listDispensableHosts({ hosts, managers }: Topology, { services }: Project): string[] {
  if (services.some(({ program }) => program === 'store') && hosts.length <= STORE_MEMBERS) return [];
  // A file with a standby needs three managers.
  const candidates = hosts.slice(services.some(({ hasStandby }) => hasStandby) ? managers : 0);
  return candidates.filter((host) => host !== HOME && !services.some((service) => service.host === host));
}

/** Returns a fault that lasts for minutes, or for ever. Nothing happens while the only manager is away. */
function drawOutage(
  dice: Dice,
  topology: Topology,
  project: Project,
  isPermanent: boolean,
): Omit<FaultStep, 'number'> | undefined {
  const { hosts, managers } = topology;
  const targets = isPermanent ? listDispensableHosts(topology, project) : hosts.slice(managers === 1 ? 1 : 0);
  if (targets.length === 0) return undefined;
  const step = drawFault(dice, isPermanent ? ['power-loss'] : OUTAGE_TYPES, targets);
  const isLong = dice.chance(project.restoresOnLoss ? 900 : 300);
  const duration = isPermanent ? Infinity : isLong ? LONG_OUTAGE : SHORT_OUTAGE;
  return { ...step, duration, ...(dice.chance(project.backup === 'default' ? 600 : 800) && { targets }) };
}

function mayLoseManager({ hosts, managers }: Topology, outage: Omit<FaultStep, 'number'> | undefined): boolean {
  if (outage?.duration !== Infinity) return false;
  return (outage.targets ?? [outage.fault.host]).some((host) => hosts.indexOf(host) < managers);
}

/** Returns two steps, so that the hosts have different releases for a while. The managers come first. */
function drawUpgrades(dice: Dice, { hosts }: Topology): Omit<CommandStep, 'number'>[] {
  const count = dice.between(1, hosts.length - 1);
  return [hosts.slice(0, count), hosts.slice(count)].map((upgrades) => ({ seed: dice.int(2 ** 31), upgrades }));
}

/** Traits have a random source of their own, so that they change no other draw. */
function withTraits(
  seed: number,
  drawn: Project,
  { isOutdated }: Topology,
  only: PlanOptions['only'],
): [Project, TraitName[]] {
  const dice = new Dice(seed + TRAIT_STREAM);
  const names: TraitName[] = [];
  let project = drawn;
  for (const name of Object.keys(TRAITS) as TraitName[]) {
    const isThrown = dice.chance(TRAITS[name].share);
    // The previous release guards the caches and logs of a stateless site as data.
    const isPossible = !isOutdated || name !== 'stateless site';
    const changed = isPossible && (only?.includes(name) ?? isThrown) ? TRAITS[name].add(project, dice) : undefined;
    if (changed) names.push(name);
    project = changed ?? project;
  }
  return [project, names];
}

/** So do these. An image that updates itself always gets some, and so does a stateless site. */
function withAppUpgrades(
  seed: number,
  steps: readonly UnnumberedStep[],
  only: PlanOptions['only'],
  isNeeded: boolean,
): UnnumberedStep[] {
  const dice = new Dice(seed + APP_UPGRADE_STREAM);
  const isThrown = dice.chance(300);
  const all = [...steps];
  for (
    let count = isNeeded || (only?.includes('app upgrade') ?? isThrown) ? dice.between(1, APP_VERSIONS - 1) : 0;
    count > 0;
    count--
  )
    all.splice(dice.between(0, all.length - 1), 0, { seed: dice.int(2 ** 31), upgradesApp: true });
  return all;
}

/** So does the mistake. Most are noticed within an hour, since time costs the simulator as much as commands do. */
function drawMistake(seed: number, only: PlanOptions['only']): MistakePlan | undefined {
  const dice = new Dice(seed + MISTAKE_STREAM);
  const isThrown = dice.chance(150);
  const after = dice.between(20, 35) * MINUTE;
  const noticedAfter = dice.pick([5, 35, 35, 35, 50, 50, 175, 260]) * MINUTE;
  return (only?.includes('mistake') ?? isThrown) ? { after, noticedAfter } : undefined;
}

/**
 * Each seed uses only some of the commands, edits and faults (swarm testing, Groce et al., 2012). A sequence of a few
 * particular commands is then far more likely than with one distribution for all seeds.
 */
export function drawPlan(seed: number, { only, steps: kept }: PlanOptions = {}): Plan {
  const dice = new Dice(seed);
  const isDrawn = (name: string, share: number): boolean => {
    // It is thrown in any case, so that `only` changes no other draw.
    const isThrown = dice.chance(share);
    return only?.includes(name) ?? isThrown;
  };
  const topology = { ...drawTopology(dice), isOutdated: isDrawn('upgrade', 150) };
  const edits = (Object.keys(EDITS) as EditName[]).filter((name) => dice.chance(EDITS[name].share));
  const plain = drawNamingTraits(dice, drawProject(dice, topology), edits.includes('renameService'));
  const [project, traits] = withTraits(seed, plain, topology, only);
  const commands = Object.entries(COMMANDS).filter(([name, { share }]) => isDrawn(name, share));

  // An automatic restore needs a long fault, so most projects that ask for one get that.
  // So does the loss of a holder, or of the data that it backs up, and the failover of a stateless site.
  const hasHolders = project.backup === 'default';
  const hasFaults = dice.chance(project.restoresOnLoss || hasHolders ? 850 : 600);
  const isStateless = traits.includes('stateless site');
  const outageShare = hasFaults ? (project.restoresOnLoss ? 900 : isStateless ? 600 : 200) : 0;
  const [isLost, isAway] = [
    isDrawn('lost-host', hasFaults && hasHolders ? 600 : outageShare / 4),
    isDrawn('outage', outageShare),
  ];
  const outage = isLost || isAway ? drawOutage(dice, topology, project, isLost) : undefined;
  const drawnTypes = hasFaults ? drawSubset(dice, FAULT_TYPES, 350) : [];
  const faultTypes = only ? FAULT_TYPES.filter((type) => only.includes(type)) : drawnTypes;

  const steps: UnnumberedStep[] = Array.from({ length: COMMAND_STEPS }, () => ({ seed: dice.int(2 ** 31) }));
  const insert = (step: UnnumberedStep, first = 0, last = steps.length): number => {
    const index = dice.between(first, last);
    steps.splice(index, 0, step);
    return index;
  };
  let position = 0;
  for (const step of topology.isOutdated ? drawUpgrades(dice, topology) : [])
    position = insert(step, position + 1, position + 3);
  if (outage) insert(outage, 2);
  const faultCount = faultTypes.length === 0 ? 0 : outage ? dice.between(0, 2) : dice.between(1, 4);
  for (let count = 0; count < faultCount; count++) insert(drawFault(dice, faultTypes, topology.hosts));

  if (hasHolders && isDrawn('full-disk', 300)) {
    const step = drawFault(dice, ['full-disk'], topology.hosts);
    // An app that needs the whole disk gets it, even if a host is lost a moment later.
    const choice = outage?.duration === Infinity ? 0 : step.fault.choice % 3;
    insert({ ...step, fault: { ...step.fault, choice }, duration: SHORT_OUTAGE }, 2);
  }

  const weights = commands
    .filter(([name]) => outage?.duration !== Infinity || !MANAGER_COMMANDS.includes(name))
    // Only the managers' state says whose an anonymous volume is.
    .filter(([name]) => !traits.includes('anonymous volume') || name !== 'leave')
    .map(([name, { weight = 1 }]) => [name, weight] as const);
  const mayUpgradeApp = project.services.some(canBeUpgraded);
  const needsUpgrades = isStateless || traits.includes('auto update');
  const numbered = (mayUpgradeApp ? withAppUpgrades(seed, steps, only, needsUpgrades) : steps).map((step, index) => ({
    ...step,
    number: index + 1,
  }));
  return {
    seed,
    topology,
    project,
    edits: traits.includes('replicas') ? [...new Set([...edits, 'changeReplicas' as const])] : edits,
    mayLoseManager: mayLoseManager(topology, outage),
    weights: Object.fromEntries([...weights, ...traits.flatMap((name) => Object.entries(TRAIT_WEIGHTS[name] ?? {}))]),
    mistake: hasHolders ? drawMistake(seed, only) : undefined,
    steps: numbered.filter(({ number }) => kept?.includes(number) ?? true),
  };
}

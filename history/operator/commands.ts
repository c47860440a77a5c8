/** The commands that the operator draws. Any of them may be refused. exclusions.ts lists the others. */
import { SECOND, sleep, type Millis } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import { isRefused } from '../check/facts.js';
import { AUTOMATIC_ROLLBACK, ROLLBACK_TIME } from '../check/recovery.js';
import { getOutput, type CommandRecord, type Effect } from '../history.js';
import { applyEdit, EDITS, repairRelease } from '../project/edits.js';
import { canShareData, hasSetPolicy, type Service } from '../project/project.js';
import { findFolder, getImage, listSites, listVolumeNames } from '../project/stack-file.js';
import { MAIN_STACK, SECOND_STACK, VARIABLE } from '../project/stack-file.js';
import { applyRemedy, readRemedies } from './advice.js';
import { describeContainers, expectEffects, formatService, isInOrder } from './expectations.js';
import { listMoveEffects, listReleaseEffects, listRollbackEffects, listVariableEffects } from './expectations.js';
import { backUpManagers, init, isHomeNode, join, leave, removeNode, restoreManagers } from './hosts.js';
import { COMMIT_FLAGS, HOME, type Operator } from './operator.js';
import { drawPush, push } from './pushes.js';
import { expectMove, rollBackCrashes } from './stateless.js';

export interface CommandKind {
  /** In how many of a thousand seeds it is drawn. */
  readonly share: number;
  /** Relative to the other commands of such a seed. Default: 1. */
  readonly weight?: number;
  /** Default: the main stack has been deployed to this swarm. */
  readonly applies?: (operator: Operator) => boolean;
  readonly run: (operator: Operator, dice: Dice) => Promise<unknown>;
}

const FIRST_SET_TIME: Millis = 90 * SECOND;

export const EXTRA_SERVICE = 'extra';

export const hasStack = ({ hasSwarm, stacks }: Operator): boolean => hasSwarm && stacks.has(MAIN_STACK);
const hasNodes = ({ hasSwarm, nodes }: Operator): boolean => hasSwarm && nodes.length > 1;
const hasVolumes = (operator: Operator): boolean => hasStack(operator) && listVolumes(operator).length > 0;
const hasBackups = (operator: Operator): boolean =>
  hasVolumes(operator) && !['none', 'off'].includes(operator.project.backup);
const hasSets = (operator: Operator): boolean => hasStack(operator) && hasSetPolicy(operator.project);
const hasRun = ({ commands }: Operator, pattern: RegExp): boolean =>
  commands.some(({ args }) => pattern.test(args.join(' ')));

const flag = (dice: Dice, share: number, text: string): string => (dice.chance(share) ? text : '');
const drawAnswer = (dice: Dice): { answer: 'y' | 'n' } => ({ answer: dice.chance(700) ? 'y' : 'n' });
const listVolumes = ({ project, anonymousVolumes }: Operator): string[] => [
  ...project.services.flatMap((service) => listVolumeNames(service, MAIN_STACK)),
  ...anonymousVolumes,
];
const pickVolume = (operator: Operator, dice: Dice): string => dice.pick(listVolumes(operator));
const pickService = ({ project }: Operator, dice: Dice): Service => dice.pick(project.services);

/** `effects`: set if the command is harmless in a swarm that is in order. */
const runExpecting = (operator: Operator, line: string, effects: readonly Effect[] | undefined) =>
  operator.run(line, expectEffects(operator, effects));

/** Runs a command after which the stack is no longer what its file says. */
function changeStack(operator: Operator, dice: Dice, line: string, effects?: Effect[]): Promise<CommandRecord> {
  const options = { ...drawAnswer(dice), ...expectEffects(operator, effects) };
  operator.isFileDeployed = false;
  return operator.runWithConsent(line, dice.chance(500), options);
}

async function runWithUndo(operator: Operator, line: string, undoing: string, effects?: Effect[]): Promise<void> {
  if ((await runExpecting(operator, line, effects)).outcome !== 'failed') operator.undoings.add(undoing);
}

async function deploy(operator: Operator, dice: Dice): Promise<void> {
  const [before, wasInOrder, start] = [operator.project, isInOrder(operator), operator.backend.clock.now()];
  const risks = new Set<string>();
  const repair = dice.chance(800) && repairRelease(operator.project);
  if (repair) operator.edit(repair);
  const isFirst = !operator.stacks.has(MAIN_STACK);
  let names = dice.shuffled(operator.plan.edits);
  for (let count = isFirst ? dice.pick([0, 0, 1]) : dice.pick([1, 2, 2]); count > 0; count--) {
    const { project, versions: earlier } = operator;
    const [name, edit] = applyEdit([...names, 'releaseOne'], { dice, project, earlier }) ?? [];
    if (edit) operator.edit(edit);
    if (name) risks.add(EDITS[name].risk);
    names = names.filter((each) => each !== name);
  }
  const { services } = operator.project;
  const canConvert = services.some(({ storage }) => storage?.type === 'existing project folder');
  const pushing = drawPush(operator, dice);
  const flags = pushing
    ? COMMIT_FLAGS
    : [
        flag(dice, 600, '--prune'),
        flag(dice, 600, '--rollback-on-failure'),
        flag(dice, 100, '--detach'),
        flag(dice, canConvert ? 400 : 0, '--convert-folders'),
      ];
  risks.delete('none');
  if (flags.includes('--prune')) risks.delete('orphan');
  // No rollback undoes a conversion, so it is refused together with --rollback-on-failure.
  const isHarmless =
    wasInOrder && risks.size === 0 && !flags.includes('--detach') && !flags.includes('--convert-folders');
  const expects = isHarmless ? listReleaseEffects(before, operator.project) : undefined;
  const options = { accepts: dice.chance(700), expects };
  const record = await (pushing
    ? push(operator, { ...options, ...pushing })
    : operator.deploy(MAIN_STACK, flags.join(' '), options));
  if (!record) return;
  if (isHarmless) operator.harmlessDeploy = { record, before };
  if (record.outcome === 'failed' && AUTOMATIC_ROLLBACK.test(getOutput(record)))
    await operator.waitUntilSteady(ROLLBACK_TIME);
  await rollBackCrashes(operator, dice, start);
}

/** A second service on the data of the first, as to look into it. */
function createService(operator: Operator, dice: Dice): Promise<unknown> {
  const service = dice.pick(operator.project.services.filter(({ program }) => program === 'postgres'));
  const { storage, target, host } = service;
  const [volume] = listVolumeNames(service, MAIN_STACK);
  const source =
    volume === undefined ? `bind,source=${storage && findFolder(storage)?.path}` : `volume,source=${volume}`;
  const flags = [
    `--detach --no-resolve-image --name ${EXTRA_SERVICE} --mount type=${source},target=${target}`,
    `--env POSTGRES_PASSWORD=secret --env PGDATA=${target}`,
    host === undefined ? '' : `--constraint node.hostname==${host}`,
  ];
  const line = `service create ${flags.join(' ')} ${getImage(service, operator.backend.images)}`;
  return runWithUndo(operator, line, `service rm ${EXTRA_SERVICE}`);
}

/** The replicas must share the data. If they cannot, the swarm must keep the others from serving, or refuse. */
async function scaleWithData(operator: Operator, dice: Dice, service: Service): Promise<void> {
  const [name, replicas] = [formatService(service), dice.pick([1, 2, 3].filter((count) => count !== service.replicas))];
  const undoing = `service scale ${name}=${service.replicas}`;
  if (canShareData(service))
    return runWithUndo(
      operator,
      `service scale ${name}=${replicas}`,
      undoing,
      describeContainers(service, { count: replicas }),
    );
  if (dice.chance(600)) return runWithUndo(operator, `service scale --detach ${name}=${replicas}`, undoing);
  const { project } = operator;
  const services = project.services.map((each) => (each === service ? { ...each, replicas } : each));
  operator.edit({ project: { ...project, services }, description: `${service.name}: replicas: ${replicas}` });
  if ((await operator.deploy(MAIN_STACK, '--prune --detach')).outcome !== 'failed') operator.undoings.add(undoing);
  operator.edit({ project, description: `${service.name}: replicas: ${service.replicas} again` });
}

/** Of the other services, only one without data gets more replicas, or one that the swarm knows to be a database. */
async function scale(operator: Operator, dice: Dice): Promise<void> {
  // With `x-shared: false`, the file has asked for copies of an app's files.
  const withData = operator.project.services.find(
    ({ mayScale, program, isShared }) => mayScale && (program !== 'app' || isShared !== false),
  );
  if (withData && dice.chance(800)) return scaleWithData(operator, dice, withData);
  const service = dice.pick(
    operator.project.services.filter(({ program }) => program !== 'store' && program !== 'job'),
  );
  const isGuarded = service.program === 'postgres' && !service.hasCustomImage && service.host !== undefined;
  const replicas = dice.pick((service.storage ?? service.sharesWith) && !isGuarded ? [0] : [0, 2, 3]);
  const name = formatService(service);
  const line = `service scale ${isGuarded ? '--detach' : ''} ${name}=${replicas}`;
  const effects = isGuarded ? undefined : describeContainers(service, { count: replicas });
  await runWithUndo(operator, line, `service scale ${name}=${service.replicas}`, effects);
}

function changeVariable(operator: Operator, dice: Dice): Promise<unknown> {
  if (hasRun(operator, /^stack env /) && dice.chance(300))
    return operator.run(`stack env rm ${MAIN_STACK} ${VARIABLE}`);
  const value = `hello${operator.commands.length}`;
  const intent = expectEffects(operator, listVariableEffects(operator, value));
  const assignment = `${VARIABLE}=${value}`;
  if (dice.chance(700))
    return operator.run(`stack env set ${flag(dice, 300, '--plain')} ${MAIN_STACK} ${assignment}`, intent);
  const files = { 'stored.env': `${assignment}\n` };
  return operator.run(`stack env import --as .env --replace ${MAIN_STACK} stored.env`, { ...intent, files });
}

/** What people do first who rely on an automatic restore. */
async function backUpAll(operator: Operator): Promise<void> {
  const volumes = listVolumes(operator).map((volume) => `volume backup ${volume}`);
  for (const line of hasSets(operator) ? [`stack backup ${MAIN_STACK}`] : volumes)
    await runExpecting(operator, line, []);
}

/** Most seeds would otherwise end before the first default set begins. */
async function waitForDefaultSet(operator: Operator): Promise<void> {
  await sleep(operator.backend.clock, FIRST_SET_TIME);
  await operator.run('volume ls');
}

async function drain(operator: Operator, dice: Dice): Promise<void> {
  const host = dice.pick(operator.nodes);
  const flags = dice.pick(['', '--wait', '--wait', '--move-volumes', '--move-volumes --wait', '--deadline 0s']);
  const change = dice.chance(900) ? `drain ${flags}` : 'pause';
  operator.undoings.add(`node update --availability active ${host}`);
  const record = await operator.run(`node update --availability ${change} ${host}`);
  if (change !== 'pause' && !isRefused(record)) await expectMove(operator, host, record.start);
}

async function undo(operator: Operator, dice: Dice): Promise<void> {
  const line = dice.pick([...operator.undoings]);
  // If the removed stack was deployed again meanwhile, this undoes that deploy.
  if (line.startsWith('stack rollback ')) operator.isFileDeployed = false;
  if ((await operator.run(line)).outcome === 'ok') operator.undoings.delete(line);
}

/** Without a backup, every restore would be refused. So the first such step makes one. */
function backUpOrRestore(
  backup: RegExp,
  lines: (operator: Operator, dice: Dice) => [string, string],
): CommandKind['run'] {
  return (operator, dice) => {
    const [backUp, restore] = lines(operator, dice);
    return hasRun(operator, backup) ? changeStack(operator, dice, restore) : runExpecting(operator, backUp, []);
  };
}

const STACK_COMMANDS: Record<string, CommandKind> = {
  'stack deploy': { share: 850, weight: 3, applies: ({ hasSwarm }) => hasSwarm, run: deploy },
  'second stack': {
    share: 200,
    run: (operator, dice) => operator.deploy(SECOND_STACK, '--prune --detach', { usesLinks: dice.chance(400) }),
  },
  'stack rollback': {
    share: 400,
    weight: 2,
    run: (operator, dice) =>
      dice.chance(100)
        ? changeStack(operator, dice, `stack rollback --detach ${MAIN_STACK}`)
        : changeStack(operator, dice, `stack rollback ${MAIN_STACK}`, listRollbackEffects(operator)),
  },
  'stack env': {
    share: 800,
    applies: (operator) => hasStack(operator) && operator.project.hasVariable === true,
    run: changeVariable,
  },
  'stack rm': {
    share: 200,
    run: async (operator, dice) => {
      const [stack, flags] = [operator.pickStack(dice), flag(dice, 100, '--volumes')];
      const { outcome } = await changeStack(operator, dice, `stack rm ${flags} ${stack}`);
      if (outcome === 'ok' && flags === '' && stack === MAIN_STACK) operator.undoings.add(`stack rollback ${stack}`);
    },
  },
  'stack stop': {
    share: 100,
    run: (operator) => {
      const effects = operator.project.services.flatMap((service) => describeContainers(service, { count: 0 }));
      return runWithUndo(operator, `stack stop ${MAIN_STACK}`, `stack start ${MAIN_STACK}`, effects);
    },
  },
  'stack backup': { share: 350, applies: hasSets, run: backUpAll },
  'stack restore': {
    share: 300,
    weight: 2,
    applies: hasSets,
    run: backUpOrRestore(/^stack backup /, (_operator, dice) => [
      `stack backup ${MAIN_STACK}`,
      `stack restore ${dice.pick(['', '--yes', '--yes', '--test'])} ${MAIN_STACK}`,
    ]),
  },
  'stack cancel': {
    share: 50,
    applies: hasSets,
    run: async (operator) => {
      await operator.run(`stack backup --detach ${MAIN_STACK}`);
      await operator.run(`stack cancel ${MAIN_STACK}`);
    },
  },
  'route maintenance': {
    share: 30,
    run: (operator, dice) => {
      const { name } = dice.pick(listSites(operator.project, MAIN_STACK));
      return runWithUndo(operator, `route maintenance on ${name}`, `route maintenance off ${name}`);
    },
  },
};

const SERVICE_COMMANDS: Record<string, CommandKind> = {
  'service update': {
    share: 300,
    run: (operator, dice) => {
      const [service, flags] = [pickService(operator, dice), flag(dice, 200, '--detach')];
      const effects = flags === '' ? describeContainers(service, { areNew: true }) : undefined;
      return runExpecting(operator, `service update --force ${flags} ${formatService(service)}`, effects);
    },
  },
  'service rollback': {
    share: 150,
    run: (operator, dice) =>
      changeStack(operator, dice, `service rollback ${formatService(pickService(operator, dice))}`),
  },
  'service scale': { share: 100, run: scale },
  'service stop': {
    share: 100,
    run: (operator, dice) => {
      const service = pickService(operator, dice);
      const [name, effects] = [formatService(service), describeContainers(service, { count: 0 })];
      return runWithUndo(operator, `service stop ${name}`, `service start ${name}`, effects);
    },
  },
  'service create': {
    share: 200,
    applies: (operator) =>
      hasStack(operator) &&
      operator.project.services.some(
        ({ program, storage, dataFolder }) =>
          program === 'postgres' && !dataFolder && /^(fixed )?volume$|^(host|shared) folder$/.test(storage?.type ?? ''),
      ),
    run: createService,
  },
  'service rm': {
    share: 50,
    run: (operator, dice) => changeStack(operator, dice, `service rm ${formatService(pickService(operator, dice))}`),
  },
  'service rebalance': { share: 100, run: (operator) => operator.run('service rebalance') },
};

const VOLUME_COMMANDS: Record<string, CommandKind> = {
  'volume move': {
    share: 500,
    weight: 2,
    applies: hasVolumes,
    run: (operator, dice) => {
      const [volume, to] = [pickVolume(operator, dice), dice.chance(300) ? dice.pick(operator.nodes) : undefined];
      return runExpecting(operator, `volume move ${volume} ${to ?? ''}`, listMoveEffects(operator, volume, to));
    },
  },
  'volume cancel': {
    share: 50,
    applies: hasVolumes,
    run: async (operator, dice) => {
      const volume = pickVolume(operator, dice);
      await operator.run(`volume move --detach ${volume}`);
      await operator.run(`volume cancel ${volume}`);
    },
  },
  'volume backup': {
    share: 200,
    applies: hasBackups,
    run: (operator, dice) => runExpecting(operator, `volume backup ${pickVolume(operator, dice)}`, []),
  },
  'volume restore': {
    share: 300,
    weight: 2,
    applies: hasBackups,
    run: backUpOrRestore(/^(volume|stack) backup /, (operator, dice) => {
      const volume = pickVolume(operator, dice);
      return [`volume backup ${volume}`, `volume restore ${dice.pick(['', '', '--yes', '--test'])} ${volume}`];
    }),
  },
  'volume use': {
    share: 150,
    applies: hasVolumes,
    run: (operator, dice) => {
      const [volume, host] = [pickVolume(operator, dice), dice.pick(operator.nodes)];
      const choice = dice.pick([`${volume} ${host}`, `${volume} ${host}`, `--empty ${volume}`, `--standby ${volume}`]);
      return operator.run(`volume use ${choice}`, drawAnswer(dice));
    },
  },
  'volume rm': {
    share: 150,
    applies: hasVolumes,
    run: (operator, dice) => {
      const [volume, host] = [pickVolume(operator, dice), dice.pick(operator.nodes)];
      return operator.run(
        `volume rm ${dice.pick([`--stale ${volume}`, `${host}:${volume}`, `--force ${host}:${volume}`])}`,
      );
    },
  },
};

const NODE_COMMANDS: Record<string, CommandKind> = {
  'node update': { share: 350, applies: hasNodes, run: drain },
  'node reboot': {
    share: 200,
    applies: (operator) => hasNodes(operator) && operator.backend.canReboot,
    run: (operator, dice) =>
      operator.run(`node reboot --yes ${dice.pick(operator.nodes.filter((host) => host !== HOME))}`),
  },
  'node promote': {
    share: 70,
    applies: hasNodes,
    run: async (operator, dice) => {
      const rows = (await operator.listNodes()).filter(({ host, isReady }) => host !== HOME && isReady);
      const row = rows.length > 0 ? dice.pick(rows) : undefined;
      if (row) await operator.run(`node ${row.isManager ? 'demote' : 'promote'} ${row.id}`);
    },
  },
  'node restore': {
    share: 200,
    applies: hasVolumes,
    run: (operator, dice) => operator.run(`node restore ${dice.pick(operator.nodes)}`, drawAnswer(dice)),
  },
  'node rm': {
    share: 100,
    applies: ({ hasSwarm }) => hasSwarm,
    run: async (operator, dice) => {
      const rows = await operator.listNodes();
      const others = rows.filter((row) => !isHomeNode(row));
      if (others.length > 0) await removeNode(operator, dice.pick(others), rows, flag(dice, 600, '--force'));
    },
  },
  leave: {
    share: 250,
    applies: ({ hasSwarm }) => hasSwarm,
    run: (operator, dice) => leave(operator, dice.chance(500) ? HOME : dice.pick(operator.nodes)),
  },
  backup: { share: 100, applies: ({ hasSwarm }) => hasSwarm, run: backUpManagers },
  status: {
    share: 400,
    run: async (operator, dice) => {
      const remedies = await readRemedies(operator);
      if (remedies.length > 0) await applyRemedy(operator, dice.pick(remedies.slice(0, dice.pick([1, 1, 9]))));
    },
  },
};

/** By the names that `--only` takes. */
export const COMMANDS: Readonly<Record<string, CommandKind>> = {
  ...STACK_COMMANDS,
  ...SERVICE_COMMANDS,
  ...VOLUME_COMMANDS,
  ...NODE_COMMANDS,
};

/** Every seed has these, since they end what its other commands have begun. */
export const FOLLOW_UPS: Readonly<Record<string, Omit<CommandKind, 'share'>>> = {
  undo: { weight: 6, applies: ({ hasSwarm, undoings }) => hasSwarm && undoings.size > 0, run: undo },
  'first deploy': {
    weight: 9,
    applies: (operator) => operator.hasSwarm && !hasStack(operator),
    run: deploy,
  },
  'first backup': {
    weight: 12,
    applies: (operator) =>
      hasBackups(operator) &&
      operator.project.restoresOnLoss !== undefined &&
      !hasRun(operator, /^(volume|stack) backup /),
    run: backUpAll,
  },
  'first default set': {
    weight: 24,
    applies: (operator) =>
      hasStack(operator) && operator.project.backup === 'default' && !hasRun(operator, /^volume ls/),
    run: waitForDefaultSet,
  },
  init: { applies: ({ hasSwarm }) => !hasSwarm, run: init },
  restore: { applies: ({ hasSwarm, managersBackup }) => !hasSwarm && !!managersBackup, run: restoreManagers },
  join: {
    weight: 4,
    applies: ({ hasSwarm, outsiders }) => hasSwarm && outsiders.length > 0,
    run: (operator, dice) => join(operator, dice.pick(operator.outsiders)),
  },
};

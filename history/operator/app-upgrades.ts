/** The operator gives a site the next version of its image. Afterwards, they may take the way back, or try to roll back. */
import { SECOND, sleep, type Millis } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import { APP_VERSIONS, getAppVersion } from '../backend.js';
import { OFFER_TIME } from '../check/versions.js';
import { getOutput, type CommandRecord } from '../history.js';
import { repairRelease } from '../project/edits.js';
import { canBeUpgraded, hasSetPolicy, listStorage, type Service } from '../project/project.js';
import { findFolder, getImage, MAIN_STACK } from '../project/stack-file.js';
import { applyRemedy, isUpgradeRestore, readRemedies } from './advice.js';
import { hasStack } from './commands.js';
import { describeContainers, formatService, isInOrder, listReleaseEffects } from './expectations.js';
import type { Operator } from './operator.js';
import { drawPush, push } from './pushes.js';
import { rollBackCrashes } from './stateless.js';

/** The check of `x-auto-update` is due every minute, and a backup may come first. */
const AUTO_UPDATE_TIME: Millis = 150 * SECOND;

/** No set has the folders of hosts, so an upgrade may ask about them. A copy gets them read-only, or not at all. */
const isInSets = (service: Service): boolean => listStorage(service).every((storage) => !findFolder(storage));

export async function upgradeApp(operator: Operator, dice: Dice): Promise<void> {
  const [before, wasInOrder, start] = [operator.project, isInOrder(operator), operator.backend.clock.now()];
  const sites = before.services.filter((each) => canBeUpgraded(each) && (each.version ?? 1) < APP_VERSIONS);
  if (!hasStack(operator) || sites.length === 0) return;
  const site = sites.find(({ updatesItself }) => updatesItself) ?? dice.pick(sites);
  const defect = dice.chance(600) ? dice.pick(['exit', 'exit', 'exit-later'] as const) : undefined;
  const failsOnce = !defect && site.id === 'notes' && dice.chance(400);
  const { updatesItself = false } = site;
  // An image that updates itself changes nothing in the file.
  const release = site.release + Number(!updatesItself);
  const next = {
    ...site,
    version: (site.version ?? 1) + 1,
    release,
    defect,
    failsOnce,
    isDefectInImage: updatesItself,
  };
  const services = (repairRelease(before)?.project ?? before).services.map((each) =>
    each.id === site.id ? next : each,
  );
  const flaw = defect ? `, with the defect ${defect}` : failsOnce ? ', whose first start fails' : '';
  const description = `${site.name}: version ${next.version} of its image${flaw}`;
  operator.edit({ project: { ...before, services }, description });
  const skip = dice.chance(100) ? '--no-backup' : '';
  const rehearses = skip === '' && hasSetPolicy(before) && dice.chance(500) && !updatesItself;
  // No set has a volume with its own `x-backup`, so its upgrade rightly meets a question. Without any
  // backups, only that of a site without storage meets none. A stateless site never meets one.
  const isCovered = before.backup !== 'volumes' && before.services.every(isInSets);
  const needsNoSet =
    before.backup === 'off' ? listStorage(site).length === 0 : site.stateless !== undefined && !rehearses;
  const isHarmless = wasInOrder && flaw === '' && (needsNoSet || (before.backup !== 'off' && isCovered));
  const expects = isHarmless ? listReleaseEffects(before, operator.project) : undefined;
  const flags = `--prune ${rehearses ? '--rehearse' : skip} ${dice.chance(400) ? '--rollback-on-failure' : ''}`;
  const bringImage = async (): Promise<boolean> => {
    if (updatesItself && dice.chance(750)) return waitForImage(operator, next, isHarmless);
    if (!updatesItself && dice.chance(300)) return (await updateImage(operator, next, skip)).outcome === 'ok';
    const [options, pushing] = [{ accepts: dice.chance(700), expects }, drawPush(operator, dice)];
    const record = await (pushing
      ? push(operator, { ...options, ...pushing })
      : operator.deploy(MAIN_STACK, flags, options));
    return record?.outcome === 'ok';
  };
  const hasSucceeded = await bringImage();
  await rollBackCrashes(operator, dice, start);
  if (failsOnce && dice.chance(500)) {
    await sleep(operator.backend.clock, OFFER_TIME + 30 * SECOND);
    return void (await operator.run('status'));
  }
  if (dice.chance(400)) return tryEarlierImage(operator, dice, site);
  if (hasSucceeded || !dice.chance(800)) return;
  await sleep(operator.backend.clock, dice.pick([0, 10, 40]) * SECOND);
  const wayBack = (await readRemedies(operator)).find(isUpgradeRestore);
  if (wayBack !== undefined) await applyRemedy(operator, wayBack);
}

/** Returns whether the managers have given the service a version that works. */
async function waitForImage(operator: Operator, service: Service, isHarmless: boolean): Promise<boolean> {
  const { backend } = operator;
  const [name, requestedAt] = [formatService(service), backend.clock.now()];
  const hasStarted = async (): Promise<boolean> =>
    (await backend.listRuns()).some(
      (run) => run.service === name && run.start >= requestedAt && getAppVersion(run) === service.version,
    );
  while (backend.clock.now() < requestedAt + AUTO_UPDATE_TIME && !(await hasStarted()))
    await sleep(backend.clock, SECOND);
  // Each replica is watched for a while.
  await sleep(backend.clock, 20 * SECOND * service.replicas);
  const effects = describeContainers(service, { env: { VERSION: String(service.version) } });
  await operator.run(`service ps ${name}`, { expects: isHarmless ? effects : undefined, requestedAt });
  operator.isFileDeployed = isHarmless && (await hasStarted());
  return !service.defect && (await hasStarted());
}

/** If the swarm asks, the operator mostly restores the set that it offers. They accept only a rollback. */
async function tryEarlierImage(operator: Operator, dice: Dice, earlier: Service): Promise<void> {
  const upgraded = operator.project;
  const line = dice.pick([`stack rollback ${MAIN_STACK}`, `service rollback ${formatService(earlier)}`, '']);
  const isRevert = line === '';
  if (isRevert) {
    const services = upgraded.services.map((each) => (each.id === earlier.id ? earlier : each));
    operator.edit({ project: { ...upgraded, services }, description: `${earlier.name}: its upgrade is reverted` });
  }
  operator.isFileDeployed = false;
  const record = await (isRevert
    ? operator.deploy(MAIN_STACK, '--prune')
    : operator.runWithConsent(line, dice.chance(300)));
  if (isRevert && record.outcome !== 'ok')
    operator.edit({ project: upgraded, description: `${earlier.name}: its upgrade is back` });
  const [, offer] = /"swarm (stack restore --set [^"]+)".*--accept earlier-image/.exec(getOutput(record)) ?? [];
  if (offer !== undefined && dice.chance(800)) await applyRemedy(operator, offer);
}

function updateImage(operator: Operator, service: Service, flags: string): Promise<CommandRecord> {
  const { release, defect, failsOnce } = service;
  const variables = [
    `--env-add RELEASE=${release}`,
    defect ? `--env-add DEFECT=${defect}` : '--env-rm DEFECT',
    failsOnce ? '--env-add EXITS_AFTER_CONVERSION=1' : '--env-rm EXITS_AFTER_CONVERSION',
  ].join(' ');
  const image = `--no-resolve-image --image ${getImage(service, operator.backend.images)}`;
  return operator.runWithConsent(`service update ${image} ${variables} ${flags} ${formatService(service)}`, true);
}

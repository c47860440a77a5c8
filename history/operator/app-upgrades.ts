/** The operator gives a site the next version of its image. Afterwards, they may take the way back, or try to roll back. */
import { SECOND, sleep } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import { APP_VERSIONS } from '../backend.js';
import { getOutput, type CommandRecord } from '../history.js';
import { repairRelease } from '../project/edits.js';
import { listStorage, type Service } from '../project/project.js';
import { findFolder, getImage, MAIN_STACK } from '../project/stack-file.js';
import { applyRemedy, isUpgradeRestore, readRemedies } from './advice.js';
import { hasStack } from './commands.js';
import { formatService, isInOrder, listReleaseEffects } from './expectations.js';
import type { Operator } from './operator.js';

export const canBeUpgraded = ({ id, savesAtStop }: Service): boolean =>
  id === 'blog' || (id === 'notes' && !savesAtStop);

/** No set has the folders of hosts, so an upgrade may ask about them. A copy gets them read-only, or not at all. */
const isInSets = (service: Service): boolean => listStorage(service).every((storage) => !findFolder(storage));

export async function upgradeApp(operator: Operator, dice: Dice): Promise<void> {
  const [before, wasInOrder] = [operator.project, isInOrder(operator)];
  const sites = before.services.filter((each) => canBeUpgraded(each) && (each.version ?? 1) < APP_VERSIONS);
  if (!hasStack(operator) || sites.length === 0) return;
  const site = dice.pick(sites);
  const defect = dice.chance(600) ? dice.pick(['exit', 'exit', 'exit-later'] as const) : undefined;
  const next = { ...site, version: (site.version ?? 1) + 1, release: site.release + 1, defect };
  const services = (repairRelease(before)?.project ?? before).services.map((each) =>
    each.id === site.id ? next : each,
  );
  const description = `${site.name}: version ${next.version} of its image${defect ? `, with the defect ${defect}` : ''}`;
  operator.edit({ project: { ...before, services }, description });
  const skip = dice.chance(100) ? '--no-backup' : '';
  const rehearses = skip === '' && before.backup === 'stack' && dice.chance(500);
  const isHarmless = wasInOrder && !defect && (before.backup !== 'stack' || before.services.every(isInSets));
  const expects = isHarmless ? listReleaseEffects(before, operator.project) : undefined;
  const flags = `--prune ${rehearses ? '--rehearse' : skip} ${dice.chance(400) ? '--rollback-on-failure' : ''}`;
  const { outcome } = await (dice.chance(300)
    ? updateImage(operator, next, skip)
    : operator.deploy(MAIN_STACK, flags, { accepts: dice.chance(700), expects }));
  if (dice.chance(400)) return tryEarlierImage(operator, dice, site);
  if (outcome === 'ok' || !dice.chance(800)) return;
  await sleep(operator.backend.clock, dice.pick([0, 10, 40]) * SECOND);
  const wayBack = (await readRemedies(operator)).find(isUpgradeRestore);
  if (wayBack !== undefined) await applyRemedy(operator, wayBack);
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
  const { release, defect } = service;
  const variables = `--env-add RELEASE=${release} ${defect ? `--env-add DEFECT=${defect}` : '--env-rm DEFECT'}`;
  const image = `--no-resolve-image --image ${getImage(service, operator.backend.images)}`;
  return operator.runWithConsent(`service update ${image} ${variables} ${flags} ${formatService(service)}`, true);
}

/** The operator expects a site without data to leave a drained node, and to come back from a broken release. */
import { SECOND, sleep, type Millis } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import type { ContainerRun } from '../backend.js';
import { findData, getLife, isStateless, RESTART_TIME } from '../check/facts.js';
import { ROLLBACK_TIME } from '../check/recovery.js';
import { crashes, isSound } from '../check/stateless.js';
import { MAIN_STACK } from '../project/stack-file.js';
import { formatService, hasBrokenRelease } from './expectations.js';
import type { Operator } from './operator.js';

/** Call it after a drain. A defect may rightly keep the site in its place, and so may a database that the drain stops. */
export async function expectMove(operator: Operator, host: string, requestedAt: Millis): Promise<void> {
  const { backend, nodes, undoings } = operator;
  const listRuns = async (): Promise<ContainerRun[]> =>
    (await backend.listRuns()).filter((run) => run.host === host && getLife(run).end > requestedAt);
  const runs = await listRuns();
  const site = runs.find((run) => isStateless(run) && run.service.startsWith(`${MAIN_STACK}_`));
  const hasSpareNode = nodes.some((other) => !undoings.has(`node update --availability active ${other}`));
  if (!site || !hasSpareNode || hasBrokenRelease(await backend.listRuns())) return;
  if (runs.some((run) => run.env['NEEDED_BY'] === site.env['SITE'] && findData(run))) return;
  const { service } = site;
  const isThere = async (): Promise<boolean> =>
    (await listRuns()).some((run) => run.service === service && run.end === undefined);
  const deadline = backend.clock.now() + RESTART_TIME;
  while (backend.clock.now() < deadline && (await isThere())) await sleep(backend.clock, SECOND);
  await operator.run(`service ps ${service}`, {
    expects: [{ type: 'containers', service, avoids: host }],
    requestedAt,
  });
}

/** If a release since that time has made the site crash, the operator waits for its rollback, or mostly asks for one. */
export async function rollBackCrashes(operator: Operator, dice: Dice, since: Millis): Promise<void> {
  const { backend, commands } = operator;
  const site = operator.project.services.find(({ stateless }) => stateless);
  if (!site) return;
  const name = formatService(site);
  const listRuns = async (): Promise<ContainerRun[]> =>
    (await backend.listRuns()).filter(({ service }) => service === name);
  const isBack = async (): Promise<boolean> =>
    (await listRuns()).filter((run) => run.end === undefined && isSound(run)).length >= site.replicas;
  if (!(await listRuns()).some((run) => run.start >= since && crashes(run))) return;
  const isAutomatic =
    site.update?.['failure_action'] === 'rollback' ||
    commands.some(({ start, args }) => start >= since && args.includes('--rollback-on-failure'));
  if (!isAutomatic && dice.chance(200)) return;
  operator.isFileDeployed = false;
  if (!isAutomatic) await operator.run(dice.pick([`service rollback ${name}`, `stack rollback ${MAIN_STACK}`]));
  const deadline = backend.clock.now() + ROLLBACK_TIME;
  while (backend.clock.now() < deadline && !(await isBack())) await sleep(backend.clock, SECOND);
  await operator.waitUntilSteady(deadline - backend.clock.now());
}

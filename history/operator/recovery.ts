/** After the faults, the operator takes back what they have done on purpose. For all else, they follow `status`. */
import { MINUTE, SECOND, sleep, type Millis } from '../../lib/clock.js';
import { isUnfinished } from '../check/facts.js';
import { getOutput } from '../history.js';
import type { Monitor } from '../monitor.js';
import { repairRelease } from '../project/edits.js';
import { MAIN_STACK, SECOND_STACK } from '../project/stack-file.js';
import { applyRemedy, readRemedies } from './advice.js';
import { EXTRA_SERVICE } from './commands.js';
import { hasBrokenRelease } from './expectations.js';
import { init, join, removeNode } from './hosts.js';
import { HOME, type NodeRow, type Operator } from './operator.js';
import { isFollowing, push } from './pushes.js';

/** The longest that the swarm waits by itself is ten minutes, for a deploy without progress. */
const TIMEOUT: Millis = 12 * MINUTE;
const NODE_TIMEOUT: Millis = 90 * SECOND;
const WORK_TIMEOUT: Millis = MINUTE;

/** Returns whether the sites serve again. */
export async function recover(operator: Operator, monitor: Pick<Monitor, 'sample'>): Promise<boolean> {
  const { clock } = operator.backend;
  await restoreNodes(operator);
  const repair = repairRelease(operator.project);
  if (repair) operator.edit(repair);
  await undoChanges(operator);
  // A site that the operator has removed or broken needs its file again, and `status` cannot know that. Otherwise a
  // deploy could hide that advice is missing.
  let mayDeploy = !operator.isFileDeployed;
  const applied = new Set<string>();
  const deadline = clock.now() + TIMEOUT;
  const isRecovered = async (wait: Millis): Promise<boolean> => {
    // With held requests, a release that keeps crashing may look steady for a while.
    if (!(await operator.waitUntilSteady(wait))) return false;
    if ((await waitForWork(operator, monitor)) && !(await operator.waitUntilSteady(wait))) return false;
    if (mayDeploy && (repair || hasBrokenRelease(await operator.backend.listRuns()))) return false;
    // A store serves without a member that waits for the data of a host which has joined again.
    const remedies = operator.absences.length > 0 ? await readRemedies(operator) : [];
    return !remedies.some((line) => line.startsWith('volume use ') && !applied.has(line));
  };
  for (let wait = 10 * SECOND; !(await isRecovered(wait)); wait = Math.min(1.5 * wait, 2 * MINUTE)) {
    const remedy = (await readRemedies(operator)).find((line) => !applied.has(line));
    if (clock.now() > deadline) return false;
    if (remedy !== undefined) {
      applied.add(remedy);
      await applyRemedy(operator, remedy);
    } else if (mayDeploy || isDetachedDeployUndone(operator)) {
      mayDeploy = false;
      if (isFollowing(operator)) await push(operator, { accepts: true });
      // Only a deploy by hand resolves a tag again, or can go without the backup before an upgrade.
      if (!isFollowing(operator) || !operator.isFileDeployed)
        await operator.deploy(MAIN_STACK, '--prune', { accepts: true });
      await startStack(operator);
    }
  }
  return true;
}

/** A deploy with --detach ends before its result. Only `status` then tells that the stack is not as its file says. */
function isDetachedDeployUndone({ commands }: Operator): boolean {
  const deploy = commands.findLast(({ args }) => args[1] === 'deploy' && args.includes(MAIN_STACK));
  const status = commands.findLast(({ args }) => args[0] === 'status');
  const rollback = new RegExp(`the managers rolled it back \\(revision \\d+ of stack ${MAIN_STACK}\\)`);
  return deploy?.args.includes('--detach') === true && status !== undefined && rollback.test(getOutput(status));
}

/**
 * The managers go on with a command that has not finished, and its announced outage may be yet to come. Returns whether
 * the operator has waited for that.
 */
async function waitForWork(
  { backend: { clock }, commands }: Operator,
  monitor: Pick<Monitor, 'sample'>,
): Promise<boolean> {
  const isBusy = async (): Promise<boolean> => (await monitor.sample())?.isBusy ?? false;
  if (!commands.some(isUnfinished) || !(await isBusy())) return false;
  const deadline = clock.now() + WORK_TIMEOUT;
  do await sleep(clock, 5 * SECOND);
  while (clock.now() < deadline && (await isBusy()));
  return true;
}

/** A node that has left may be listed as ready for a while. */
const countReady = (rows: readonly NodeRow[], host: string): number =>
  rows.filter((row) => row.host === host && row.isReady).length;

async function waitForNodes(operator: Operator): Promise<NodeRow[]> {
  const { clock } = operator.backend;
  for (const deadline = clock.now() + NODE_TIMEOUT; ; await sleep(clock, 3 * SECOND)) {
    const rows = await operator.listNodes();
    const isSettled =
      operator.nodes.every((host) => countReady(rows, host) === 1) &&
      [...operator.lostHosts].every((host) => countReady(rows, host) === 0);
    if (isSettled || clock.now() > deadline) return rows;
  }
}

/** Makes each host one active node again, and removes those that are lost. */
async function restoreNodes(operator: Operator): Promise<void> {
  if (!operator.hasSwarm) {
    await operator.run('leave --force'); // after an `init` or a `restore` that a fault has interrupted
    await init(operator);
  }
  const before = await waitForNodes(operator);
  // A `leave` or a `node rm` that has failed may have taken effect.
  for (const host of operator.nodes)
    if (host !== HOME && countReady(before, host) === 0) operator.markAbsent(host, operator.backend.clock.now());
  const { outsiders } = operator;
  for (const host of outsiders) await join(operator, host);
  const rows = outsiders.length > 0 ? await waitForNodes(operator) : before;
  for (const row of rows) {
    if (row.isReady && !row.isActive) await operator.run(`node update --availability active ${row.id}`);
    const isGone = operator.lostHosts.has(row.host) || (!row.isReady && countReady(rows, row.host) > 0);
    if (isGone && row.isManager) await operator.run(`node demote ${row.id}`);
    if (isGone) await removeNode(operator, row, rows, '--force');
  }
  if (!operator.project.services.some(({ hasStandby }) => hasStandby)) return;
  // A file with a standby is refused without them.
  const managers = operator.topology.hosts.slice(0, operator.topology.managers);
  for (const { id, host, isReady, isManager } of rows)
    if (isReady && !isManager && managers.includes(host)) await operator.run(`node promote ${id}`);
}

const hasTyped = ({ commands }: Operator, word: string): boolean => commands.some(({ args }) => args.includes(word));

/** A rollback or a restore may bring back a stop that the operator has undone, and a deploy starts nothing. */
async function startStack(operator: Operator): Promise<void> {
  if (hasTyped(operator, 'stop')) await operator.run(`stack start --detach ${MAIN_STACK}`);
}

async function undoChanges(operator: Operator): Promise<void> {
  // It may have waited for a node, and would stop the services just when the sites are judged.
  const backup = operator.commands.findLast(({ args }) => args[0] === 'stack' && args[1] === 'backup');
  if (backup && isUnfinished(backup)) await operator.run(`stack cancel ${MAIN_STACK}`);
  if (hasTyped(operator, EXTRA_SERVICE)) await operator.run(`service rm ${EXTRA_SERVICE}`);
  if (hasTyped(operator, SECOND_STACK)) await operator.run(`stack rm ${SECOND_STACK}`);
  operator.clients.leaveStack(SECOND_STACK);
  const undoings = [...operator.undoings];
  operator.undoings.clear();
  await startStack(operator);
  for (const { name } of hasTyped(operator, 'maintenance') ? operator.clients.sites : [])
    await operator.run(`route maintenance off ${name}`);
  for (const line of undoings.filter((each) => each.startsWith('service scale '))) await operator.run(line);
}

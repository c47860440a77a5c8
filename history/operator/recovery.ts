/** After the faults, the operator takes back what they have done on purpose. For all else, they follow `status`. */
import { MINUTE, SECOND, sleep, type Millis } from '../../lib/clock.js';
import { repairRelease } from '../project/edits.js';
import { MAIN_STACK, SECOND_STACK } from '../project/stack-file.js';
import { applyRemedy, readRemedies } from './advice.js';
import { EXTRA_SERVICE } from './commands.js';
import { init, join, removeNode } from './hosts.js';
import { HOME, type NodeRow, type Operator } from './operator.js';

/** The longest that the swarm waits by itself is ten minutes, for a deploy without progress. */
const TIMEOUT: Millis = 12 * MINUTE;
const NODE_TIMEOUT: Millis = 90 * SECOND;

export async function recover(operator: Operator): Promise<void> {
  const { clock } = operator.backend;
  await restoreNodes(operator);
  await restoreStack(operator);
  const applied = new Set<string>();
  const deadline = clock.now() + TIMEOUT;
  for (let wait = 15 * SECOND; !(await isSteady(operator, wait)); wait = Math.min(1.5 * wait, 2 * MINUTE)) {
    const remedy = (await readRemedies(operator)).find((line) => !applied.has(line));
    if (clock.now() > deadline) return;
    if (remedy === undefined) continue;
    applied.add(remedy);
    await applyRemedy(operator, remedy);
    await restoreStack(operator);
  }
}

/** A broken release may serve for three seconds at a time. */
async function isSteady(operator: Operator, timeout: Millis): Promise<boolean> {
  if (!(await operator.waitUntilServing(timeout))) return false;
  const [{ clock }, { calls }] = [operator.backend, operator.clients];
  const since = clock.now();
  await sleep(clock, 6 * SECOND);
  return (
    !calls.some(({ start, outcome }) => start > since && outcome !== 'ok') && operator.waitUntilServing(3 * SECOND)
  );
}

/** Makes each host one active node again. */
async function restoreNodes(operator: Operator): Promise<void> {
  const { clock } = operator.backend;
  const isReady = (rows: NodeRow[], host: string): boolean => rows.some((row) => row.host === host && row.isReady);
  const waitForNodes = async (): Promise<NodeRow[]> => {
    for (const deadline = clock.now() + NODE_TIMEOUT; ; await sleep(clock, 3 * SECOND)) {
      const rows = await operator.listNodes();
      if (operator.nodes.every((host) => isReady(rows, host)) || clock.now() > deadline) return rows;
    }
  };
  if (!operator.hasSwarm) {
    await operator.run('leave --force'); // after an `init` or a `restore` that a fault has interrupted
    await init(operator);
  }
  const before = await waitForNodes();
  for (const host of operator.topology.hosts.filter((each) => each !== HOME)) {
    if (isReady(before, host)) operator.markPresent(host);
    else {
      operator.markAbsent(host, clock.now());
      await join(operator, host);
    }
  }
  const rows = await waitForNodes();
  for (const row of rows) {
    if (row.isReady && !row.isActive) await operator.run(`node update --availability active ${row.id}`);
    if (!row.isReady && isReady(rows, row.host)) await removeNode(operator, row, rows, '--force');
  }
}

async function restoreStack(operator: Operator): Promise<void> {
  const typed = (word: string): boolean => operator.commands.some(({ args }) => args.includes(word));
  // After a restore of the managers, the swarm may again have what the operator has undone since.
  const isRestored = operator.commands.some(({ args }) => args[0] === 'restore');
  const repair = repairRelease(operator.project);
  if (repair) operator.edit(repair);
  if (typed(EXTRA_SERVICE)) await operator.run(`service rm ${EXTRA_SERVICE}`);
  if (typed(SECOND_STACK)) await operator.run(`stack rm ${SECOND_STACK}`);
  operator.clients.leaveStack(SECOND_STACK);
  const undoings = [...operator.undoings];
  operator.undoings.clear();
  if (isRestored || undoings.some((line) => line.includes(' start ')))
    await operator.run(`stack start --detach ${MAIN_STACK}`);
  for (const { name } of typed('maintenance') ? operator.clients.sites : [])
    await operator.run(`route maintenance off ${name}`);
  if (operator.isFileDeployed && !undoings.some((line) => line.includes(' scale '))) return;
  if (typed('init')) await operator.backend.addBackupTarget().catch(() => undefined); // it may exist
  await operator.deploy(MAIN_STACK, '--prune', { accepts: true });
}

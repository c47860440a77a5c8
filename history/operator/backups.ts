/** The last part of the recovery: the operator makes sure that backups work again. */
import { MINUTE, SECOND, sleep, type Millis } from '../../lib/clock.js';
import {
  hasGivenUpData,
  isObsoleteBackup,
  isReportedSuspect,
  listOverdueVolumes,
  SCHEDULE_TIME,
} from '../check/backups.js';
import { RESTART_TIME } from '../check/facts.js';
import { findVolumePolicy, hasBackupSets } from '../check/policies.js';
import { listUnsavedVolumes, SET_TIME } from '../check/saved-data.js';
import type { Monitor } from '../monitor.js';
import { MAIN_STACK } from '../project/stack-file.js';
import { applyRemedy, readRemedies } from './advice.js';
import type { Operator } from './operator.js';

/** No attempt begins later. */
const TIMEOUT: Millis = 2 * MINUTE;
/** For work that is still going on, such as an update or a scheduled backup. */
const RETRY_DELAY: Millis = 12 * SECOND;

export async function resumeBackups(operator: Operator, monitor: Monitor): Promise<void> {
  const { commands } = operator;
  await waitForDefaultBackups(operator, monitor);
  const volumes = (await monitor.sample())?.risks.map(({ volume }) => volume) ?? [];
  const lines = hasBackupSets(commands, MAIN_STACK)
    ? [`stack backup ${MAIN_STACK}`]
    : volumes.filter((name) => findVolumePolicy(commands, name)?.hasOwnBackup).map((name) => `volume backup ${name}`);
  if (lines.length === 0) return;
  const outcomes = [];
  for (const line of lines) outcomes.push(await backUp(operator, line));
  if (outcomes.every(Boolean)) await waitForScheduledBackups(operator, monitor);
  await operator.waitUntilSteady(RESTART_TIME);
}

/** A requested set would hide that the schedule has never begun. */
async function waitForDefaultBackups({ backend, commands, clients }: Operator, monitor: Monitor): Promise<void> {
  const { clock } = backend;
  for (const since = clock.now(); ; await sleep(clock, RETRY_DELAY)) {
    const [report, runs] = [await monitor.sample(), await backend.listRuns()];
    if (clock.now() > since + SET_TIME + RETRY_DELAY) return;
    if (report && listUnsavedVolumes({ commands, calls: clients.calls, runs }, report, since).length === 0) return;
  }
}

/** An update may have dropped a volume that `status` still lists, since an old task uses it. */
async function inspectServices(operator: Operator): Promise<void> {
  const { outcome, lines } = await operator.run('service ls --format {{.Name}}');
  if (outcome === 'ok') await operator.run(`service inspect ${lines.map(({ text }) => text).join(' ')}`);
}

async function waitForScheduledBackups(operator: Operator, monitor: Monitor): Promise<void> {
  const { clock } = operator.backend;
  for (const since = clock.now(); ; await sleep(clock, 5 * SECOND)) {
    const isLate = clock.now() >= since + SCHEDULE_TIME;
    const report = await monitor.sample();
    if (report && listOverdueVolumes(operator.commands, report, since).length === 0) return;
    if (isLate) return inspectServices(operator);
  }
}

/** After a failure, the operator follows `status`, and tries again. Returns false if the backup is still missing. */
async function backUp(operator: Operator, line: string): Promise<boolean> {
  // With `x-on-loss: empty`, the file has decided already, so nobody must have to.
  const isDecided = (remedy: string): boolean =>
    remedy.split(' ').some((word) => findVolumePolicy(operator.commands, word)?.onLoss === 'empty');
  const applied = new Set<string>();
  const { clock } = operator.backend;
  const deadline = clock.now() + TIMEOUT;
  for (let flag = ''; ;) {
    const record = await operator.run(`${line} ${flag}`);
    if (record.outcome === 'ok') return true;
    if (line.startsWith('volume ')) await inspectServices(operator);
    if (isObsoleteBackup(operator.commands, record)) return true;
    if (record.start >= deadline) return false;
    // The operator accepts a smaller backup only if they have made the data smaller themselves.
    if (flag === '' && isReportedSuspect(record) && hasGivenUpData(operator.commands)) {
      flag = '--accept';
      continue;
    }
    const remedy = (await readRemedies(operator)).find((each) => !applied.has(each) && !isDecided(each));
    if (remedy !== undefined) {
      applied.add(remedy);
      await applyRemedy(operator, remedy);
    }
    await sleep(clock, RETRY_DELAY);
  }
}

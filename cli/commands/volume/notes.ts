/** Notes about the data of services, which list commands print on stderr. */
import { getTaskReason } from '../../../model/reasons.js';
import { isJob } from '../../../model/service/mode.js';
import { formatTaskName } from '../../../model/task/name.js';
import { formatDoubt } from '../../../model/volume/doubts.js';
import type { App } from '../../app.js';
import { compareNaturally } from '../../../lib/human.js';
import type { ServiceRow } from '../../render/service.js';
import { joinLines } from '../../render/escape.js';
import { listBackupProblemLines } from '../../render/volume-records.js';
import { buildListRequest, listTasks, type ListOptions } from '../shared.js';
import { fetchVolumeDoubts, listVolumes } from './records.js';

/**
 * Reports tasks that wait for their volume, volumes whose data is in doubt (for example because it is missing), and
 * failed backups. Prints nothing for scripts, which pass --format or --quiet.
 */
export async function printVolumeNotes(
  app: App,
  rows: readonly ServiceRow[],
  { format, quiet }: ListOptions,
): Promise<void> {
  if (format !== undefined || quiet) return;
  const names = new Set(rows.map(({ service }) => service.spec.name));
  const volumes = await listVolumes(app);
  if (volumes.length === 0) return;
  /**
   * The volumes of the listed services. `volume.services` are the services that must run on the volume's node.
   * `volume.spread_services` were tied to that node while they had one task, but now run several tasks at a time.
   */
  const usedVolumes = volumes.filter((volume) =>
    [...volume.services, ...volume.spread_services].some((name) => names.has(name)),
  );
  const waiting = await describeTasksAwaitingData(app, rows);
  const doubts = (await fetchVolumeDoubts(app, usedVolumes, volumes)).filter(
    ({ text }) => !waiting.some((line) => line.includes(text)),
  );
  app.io.err(
    joinLines([...waiting, ...doubts.map(formatDoubt), ...listBackupProblemLines(usedVolumes, app.io.clock.now())]),
  );
}

/**
 * Returns the status error of each task that waits for its volume, or is held back ('volume_held') for a move, backup
 * or restore. The error names the commands that end the wait.
 */
async function describeTasksAwaitingData(app: App, rows: readonly ServiceRow[]): Promise<string[]> {
  const incomplete = rows.filter(({ service, running, desired }) => running < desired || isJob(service.spec));
  if (incomplete.length === 0) return [];
  const filter = { service: incomplete.map(({ service }) => service.id), 'desired-state': ['ready', 'running'] };
  return (await listTasks(app, buildListRequest({}, filter)))
    .filter(({ status }) => getTaskReason(status) === 'awaits_volume' || getTaskReason(status) === 'volume_held')
    .map((task) => `${formatTaskName(task)}: ${task.status.err}`)
    .sort(compareNaturally);
}

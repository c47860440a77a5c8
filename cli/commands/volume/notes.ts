/** Notes about the data of services, which list commands print on stderr. */
import { taskReason } from '../../../model/reasons.js';
import { isJob } from '../../../model/service/mode.js';
import { taskName } from '../../../model/task/name.js';
import { doubtLine } from '../../../model/volume/doubts.js';
import { volumeFacts } from '../../../model/warnings/volume-facts.js';
import { unchosenWarnings } from '../../../model/warnings/volumes.js';
import type { App } from '../../app.js';
import { contextOf } from '../../cluster-client.js';
import { naturalOrder } from '../../../lib/human.js';
import type { ServiceRow } from '../../render/service.js';
import { asLines } from '../../render/visible.js';
import { backupLines } from '../../render/volume-records.js';
import { listRequest, listTasks, type ListOptions } from '../shared.js';
import { doubtsAbout, listVolumes } from './records.js';

/**
 * Reports tasks that wait for their volume, doubts about the data in volumes, and failed backups. Prints nothing for
 * scripts, which pass --format or --quiet.
 */
export async function noteVolumes(
  app: App,
  rows: readonly ServiceRow[],
  { format, quiet }: ListOptions,
): Promise<void> {
  if (format !== undefined || quiet) return;
  const names = new Set(rows.map(({ service }) => service.spec.name));
  const volumes = await listVolumes(app);
  if (volumes.length === 0) return;
  const own = volumes.filter((volume) =>
    [...volume.services, ...volume.spread_services].some((name) => names.has(name)),
  );
  const waiting = await waitingLines(app, rows);
  const doubts = (await doubtsAbout(app, own, volumes)).filter(
    ({ text }) => !waiting.some((line) => line.includes(text)),
  );
  app.io.err(asLines([...waiting, ...doubts.map(doubtLine), ...backupLines(own, app.io.clock.now())]));
}

/** Returns the status error of each waiting task, which names the commands that end the wait. */
async function waitingLines(app: App, rows: readonly ServiceRow[]): Promise<string[]> {
  const short = rows.filter(({ service, running, desired }) => running < desired || isJob(service.spec));
  if (short.length === 0) return [];
  const filter = { service: short.map(({ service }) => service.id), 'desired-state': ['ready', 'running'] };
  return (await listTasks(app, listRequest({}, filter)))
    .filter(({ status }) => taskReason(status) === 'awaits_volume' || taskReason(status) === 'volume_held')
    .map((task) => `${taskName(task)}: ${task.status.err}`)
    .sort(naturalOrder);
}

/**
 * If nobody has set the swarm's --on-loss policy, warns about the services that would start without their data after
 * the loss of a node.
 */
export async function warnOfUnchosen(app: App): Promise<void> {
  const facts = await volumeFacts(contextOf(app));
  if (facts?.cluster.spec.on_loss !== 'inherit' || facts.volumes.length === 0) return;
  const { services } = await app.cluster.listServices({});
  const specs = services.map(({ service }) => service.spec);
  app.io.err(asLines(unchosenWarnings(specs, facts).map((text) => `Warning: ${text}`)));
}

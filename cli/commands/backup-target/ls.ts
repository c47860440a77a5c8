/**
 * `swarm backup-target ls`: lists the backup targets, which are the places that store backups. `managers_schedule` says
 * when the managers' own state is backed up to a target.
 */
import type { BackupTarget } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { compareNaturally } from '../../../lib/human.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { getListFormat, type AddCommand, type ListOptions } from '../shared.js';

const columns: ListColumn<BackupTarget>[] = [
  { key: 'ID', header: 'ID', value: ({ id }) => id, extra: true },
  { key: 'Name', header: 'NAME', value: ({ spec }) => spec.name },
  { key: 'Address', header: 'ADDRESS', value: ({ spec }) => spec.address },
  { key: 'ManagersSchedule', header: 'MANAGERS SCHEDULE', value: ({ spec }) => spec.managers_schedule },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .action(
      app.action<ListOptions>(async (_, options) => {
        app.io.out(toRawOutput(renderList(await listTargets(app), columns, getListFormat(options))));
      }),
    );
};

export async function listTargets({ cluster }: App): Promise<BackupTarget[]> {
  const { targets } = await cluster.listBackupTargets({});
  return targets.sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
}

import type { BackupTarget } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { naturalOrder } from '../../../lib/human.js';
import { renderList, type Column } from '../../render/list.js';
import { exact } from '../../render/visible.js';
import { listFormat, type AddCommand, type ListOptions } from '../shared.js';

const columns: Column<BackupTarget>[] = [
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
        app.io.out(exact(renderList(await listTargets(app), columns, listFormat(options))));
      }),
    );
};

export async function listTargets({ cluster }: App): Promise<BackupTarget[]> {
  const { targets } = await cluster.listBackupTargets({});
  return targets.sort((a, b) => naturalOrder(a.spec.name, b.spec.name));
}

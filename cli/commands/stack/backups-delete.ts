/** `stack backups --delete`: lists what would be deleted, asks for confirmation, and then deletes exactly that. */
import { swarmError } from '../../../lib/errors.js';
import { formatCount } from '../../../lib/format.js';
import { limits } from '../../../lib/limits.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import type { DeleteStackBackupsRequest } from '../../../proto/gen/swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponse } from '../../../proto/gen/swarm/v1/DeleteStackBackupsResponse.js';
import type { App } from '../../app.js';
import { joinLines } from '../../render/escape.js';
import { RESTIC_CALL_OPTIONS } from '../backup-target/options.js';
import { confirm } from '../shared.js';

export async function deleteBackups(
  app: App,
  request: Omit<DeleteStackBackupsRequest, 'confirmed'>,
  { yes, dryRun }: { yes?: boolean; dryRun?: boolean },
): Promise<void> {
  const { cluster, io } = app;
  const { stack, cluster_id } = request;
  const { repositories, kept } = await cluster.deleteStackBackups(request, {
    ...RESTIC_CALL_OPTIONS,
    isIdempotent: true,
  });
  io.out(joinLines(repositories.map(describeRepository)));
  io.err(joinLines(kept));
  const subject = `the stack ${stack}${cluster_id && ` of the cluster ${cluster_id}`}`;
  if (repositories.length === 0) io.err(joinLines([`There are no backups of ${subject} to delete.`]));
  else if (cluster_id !== '') app.warn(['if that cluster still runs the stack, these are its current backups']);
  if (repositories.length === 0 || dryRun) return;
  if (!yes && !(await confirm(app, `Delete these backups of ${subject}? This cannot be undone.`)))
    throw swarmError('DELETION_UNCONFIRMED', {});
  const deleted = await cluster.deleteStackBackups(
    { ...request, confirmed: repositories.map(({ address }) => address) },
    {
      timeoutMs: limits.backup_timeout_default_ms,
      notice: 'Deleting the backups. After an interruption, run the command again.',
      checkCommand: `swarm stack backups --delete --dry-run ${shellQuote(stack)}`,
    },
  );
  io.err(joinLines(deleted.kept.filter((line) => !kept.includes(line))));
  io.out(joinLines(deleted.repositories.map(({ address }) => `Deleted the backups in ${address}`)));
}

function describeRepository(repository: DeleteStackBackupsResponse['repositories'][number]): string {
  const { address, volume, snapshots, wal_parts } = repository;
  const backups =
    snapshots === 0 ? 'the remaining data' : formatCount(snapshots, volume === '' ? 'backup set' : 'backup');
  return `- ${backups}${wal_parts > 0 ? ' and the WAL archive' : ''}${volume && ` of the volume ${volume}`} in ${address}`;
}

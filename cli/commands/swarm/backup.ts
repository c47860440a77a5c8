/**
 * `swarm manager backup`: writes the managers' state to a file, from which `swarm manager restore` can rebuild the
 * swarm. The file is `sealed` if it is encrypted with the swarm's unlock key. It has no data of volumes: a stack file's
 * key `x-backup` configures backups of that data.
 */
import { resolve } from 'node:path';
import { swarmError } from '../../../lib/errors.js';
import { decodeBackup } from '../../../proto/backup-file.js';
import { fetchBackup } from '../../backup-files.js';
import { addResultFormat } from '../../flags/scripting.js';
import { writePrivateFile } from '../../private-file.js';
import { describeBackup, describeSecrecy } from '../../render/backup.js';
import type { AddCommand } from '../shared.js';
import { isDeployedStack, mentionStackCommand } from './stack-hint.js';

export const addCommand: AddCommand = (command, app) => {
  addResultFormat(command, app)
    .argument(
      '<file>',
      "file to write, or '-' for standard output. An existing file is replaced when the new one is complete",
    )
    .addHelpText(
      'after',
      '\nThe file contains the key of the root CA, and all secrets: keep it secret. Run this on any manager while a majority of the managers answers.\n' +
        '\nThe data of volumes is not in it. For that, see "swarm stack backup".\n' +
        '\nExamples:\n  swarm manager backup /backups/swarm-monday\n  swarm manager backup - | ssh vault "umask 077; cat > swarm-monday"',
    )
    .action(
      app.action(async ([file = '']) => {
        const { io } = app;
        if (file === '-' && app.result.isJsonRequested)
          throw swarmError('USAGE', { why: '--format json needs standard output: name a file for the backup' });
        if (await isDeployedStack(app, file)) mentionStackCommand(app, 'backup', file);
        const bytes = await fetchBackup(app.local);
        const backup = decodeBackup(bytes, file); // verifies that the backup is complete
        if (file === '-') {
          io.out(bytes);
          io.err(describeBackup(backup, 'Backup written to standard output'));
        } else {
          await writePrivateFile(resolve(io.cwd, file), bytes, '"swarm manager backup -" writes to standard output');
          app.result.add({ file, bytes: bytes.length, sealed: backup.header.sealed });
          io.out(describeBackup(backup, `Backup written to ${file}`));
        }
        io.err(`${describeSecrecy(backup)}\n`);
      }),
    );
};

/**
 * `swarm manager restore`: rebuilds a swarm from a file of `swarm manager backup`, or from the copy that a worker
 * keeps, with this host as its only manager. The `header` of a sealed backup can be read without its key.
 */
import { resolve } from 'node:path';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { isValidStackName } from '../../../model/stack/name.js';
import { decodeBackup } from '../../../proto/backup-file.js';
import type { RestoreResponse } from '../../../proto/gen/swarm/v1/RestoreResponse.js';
import { fetchBackup, readBackup, sendBackup } from '../../backup-files.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createAliasOption, createYesOption } from '../../flags/scripting.js';
import { describeBackup, describeFormerManagersOfBackup, formatSealLine } from '../../render/backup.js';
import type { AddCommand } from '../shared.js';
import {
  addAddressOptions,
  addDaemonOptions,
  addDataPathPortOption,
  toAddressFields,
  parseDataPathPort,
  startDaemonIfNeeded,
  type AddressFlags,
  type DaemonFlags,
} from './options.js';
import { obtainBackupKey } from './recovery-key.js';
import { mentionStackCommand } from './stack-hint.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options extends DaemonFlags, AddressFlags {
  dataPathPort?: string;
  verify?: boolean;
  checkKey?: boolean;
}

/** What a user gets who names a stack. The managers are not asked for it, since it may be lost, and they with it. */
const STACK_MISTAKE_ERRORS = ['FILE_UNREADABLE', 'BACKUP_FOREIGN', 'ALREADY_IN_SWARM'] as const;

/** Stands for the file in messages. */
const WORKER_COPY = "this worker's backup of the manager";

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[file]', 'a file from "swarm manager backup" (default: the backup that this worker keeps)')
    .option('--verify', 'Only check the backup, and show what is in it')
    .addOption(createAliasOption('--dry-run', 'verify'))
    .option('--check-key', 'With --verify: ask for the key of a sealed backup, and check that it opens the backup');
  addDaemonOptions(addDataPathPortOption(addAddressOptions(command)))
    .addOption(
      createYesOption('Do not ask before preparing the host, or replacing data that a task may still write to'),
    )
    .addHelpText(
      'after',
      '\nIf the only manager is lost, run this without a file on a worker. That worker becomes the manager, and restores the data of the lost host.\n' +
        'With a file, this host must be a worker of that swarm, a manager whose files are damaged, or in no swarm. First stop swarmd on all old managers.\n' +
        'A sealed backup needs its key, unless "swarm init" has saved that on this machine: type the key when asked, or pass it on standard input.\n' +
        '\nExamples:\n  swarm -H ssh://root@10.0.0.2 manager restore\n  swarm manager restore --verify /backups/swarm-monday\n  swarm manager restore --advertise-addr 10.0.0.1 /backups/swarm-monday',
    );
  command.action(
    app.action<Options>(([file = ''], options) =>
      restore(file, options).catch((error: unknown) => {
        const mayMeanStack = isValidStackName(file) && STACK_MISTAKE_ERRORS.some((code) => hasCode(error, code));
        if (mayMeanStack) mentionStackCommand(app, 'restore', file);
        throw error;
      }),
    ),
  );

  async function restore(path: string, options: Options): Promise<ExitCode> {
    const { io } = app;
    if (options.checkKey && !options.verify) throw swarmError('FLAG_ALONE', { flag: '--check-key', other: '--verify' });
    const file = path || WORKER_COPY;
    const bytes = await (path ? readBackup(resolve(io.cwd, path)) : fetchBackup(app.local, { worker_copy: true }));
    const backup = decodeBackup(bytes, file); // validates the file before a daemon starts
    if (options.verify) {
      const checksKey = backup.header.sealed && options.checkKey === true;
      if (checksKey) await obtainBackupKey(app, backup, file);
      io.out(
        describeBackup(backup, `${path || capitalize(file)} is a complete backup`, formatSealLine(backup, checksKey)),
      );
      return exitCodes.done;
    }
    if (!path) io.err(`${capitalize(file)} is from ${backup.header.created}. It has no later change.\n`);
    const request = {
      file,
      unlock_key: backup.header.sealed ? await obtainBackupKey(app, backup, file) : '',
      ...toAddressFields(options),
      data_path_port: parseDataPathPort(options.dataPathPort),
    };
    if (path) await startDaemonIfNeeded(app, 'manager restore', options);
    const response = await sendBackup(app.local, request, bytes);
    const isKnownToNodes = backup.header.workerCopy !== undefined && response.same_node;
    const nextSteps = isKnownToNodes ? formatSuccession(response) : formatNextSteps(response);
    io.out(`${describeBackup(backup, `Swarm restored from ${file}`)}\n${nextSteps}`);
    for (const warning of response.warnings) printWarning(io, createWarning('manager_restore_report', warning));
    if (response.set_aside)
      io.err(
        `The damaged state that was on this host is in ${response.set_aside}, with its keys: delete the folder when you no longer need it.\n`,
      );
    if (response.lost_manager_id === '') return exitCodes.done;
    return (await import('./lost-manager.js')).restoreLostManagerData(app, response.lost_manager_id);
  }
};

const formatSuccession = ({ advertise_addr, former_managers }: RestoreResponse): string =>
  `This node is the swarm's only manager now, at ${advertise_addr}.\n` +
  'Workers that keep a backup of the manager connect to it by themselves. On any other, run the command that ' +
  '"swarm join-token worker" prints here.\n' +
  'Each worker sets its earlier backup aside, since that may be newer than this one. Its log names the file.\n' +
  former_managers.map((name) => `If ${name} returns, it becomes a worker.\n`).join('');

/**
 * Tells the user how the other nodes rejoin. `known_addrs` are the managers' addresses at the time of the backup, which
 * the nodes keep trying.
 */
function formatNextSteps({
  node_id,
  advertise_addr,
  same_node,
  former_managers,
  known_addrs,
}: RestoreResponse): string {
  const nodeText = same_node
    ? `This host runs containers of node ${node_id} and is that node again`
    : `This host is a new node (${node_id})`;
  const isAddressKnown = known_addrs.includes(advertise_addr);
  const workerAdvice = isAddressKnown
    ? 'The nodes know that address and reconnect by themselves. If one does not, the managers have changed since the ' +
      'backup: run on it the command that "swarm join-token worker" prints here.\n'
    : `The nodes only know the managers at ${known_addrs.join(', ')}. On each node, run the command that ` +
      '"swarm join-token worker" prints here.\n';
  return `${nodeText}, the swarm's only manager, at ${advertise_addr}.\n${workerAdvice}${describeFormerManagersOfBackup(former_managers, known_addrs.length)}`;
}

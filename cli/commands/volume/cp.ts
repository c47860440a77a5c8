/**
 * `swarm volume cp`: copies a local volume from one node to another, or between a node and a tar archive on this
 * machine.
 */
import { setDefaultHighWaterMark } from 'node:stream';
import { getErrorMessage, swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { VolumeCopy, type VolumeCopySide } from '../../containers/volume-copy.js';
import { ARCHIVE_FILE_NAME } from '../../containers/volume.js';
import { exitCodes } from '../../exit-codes.js';
import type { AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options {
  live?: boolean;
  replace?: boolean;
  quiet?: boolean;
}

export const addVolumeCp: AddCommand = (command, app) => {
  command
    .argument('<source>', 'NODE:VOLUME, a .tar or .tar.gz file, or - for an archive on stdin')
    .argument('<destination>', 'NODE:VOLUME, NODE: for the same name, a file, or - for stdout')
    .option(
      '--live',
      'Copy even while containers use the source. The copy of a database may be damaged, even if it starts',
    )
    .option('--replace', 'If the volume exists on the destination, replace its data')
    .option('-q, --quiet', 'Suppress progress output');
  command.addHelpText(
    'after',
    `
Files keep their owners, permissions, times and extended attributes. The destination stays as it was until the copy
is complete.

To move the volume of a service, use "swarm volume move": it copies while the task runs, and stops it only for a
moment. The same by hand, with the service stopped for the whole copy:
  swarm service stop shop_db
  swarm volume cp host-1:shop_db host-2:
  swarm service update --constraint-rm node.hostname==host-1 --constraint-add node.hostname==host-2 shop_db
  swarm service start shop_db

Save a volume, and restore it while the service is stopped:
  swarm volume cp host-1:shop_db ./shop_db.tar.gz
  swarm volume cp --replace ./shop_db.tar.gz host-1:shop_db`,
  );
  command.action(
    app.action<Options>(async ([source = '', destination = ''], { live = false, replace = false, quiet = false }) => {
      setDefaultHighWaterMark(false, limits.stream_buffer_bytes);
      const endpoints = [parseEndpoint(source), parseEndpoint(destination)] as const;
      const terminal = await app.io.terminal();
      validateEndpoints(endpoints, terminal.size() !== undefined);
      const interrupt = new AbortController();
      const { signal } = interrupt;
      const copy = new VolumeCopy(app, endpoints, { live, replace, quiet, signal, ...terminal });
      const removeListener = app.io.onStop(() => interrupt.abort());
      try {
        const warnings = await copy.run();
        const [from, to] = endpoints;
        /** If the destination is only "NODE:", the volume keeps its name, which the message then appends. */
        const impliedVolumeName = 'node' in to && to.name === '' && 'node' in from ? from.name : '';
        if (!quiet) app.io.err(`Copied ${copy.size} to ${destination}${impliedVolumeName}\n`);
        for (const warning of warnings) printWarning(app.io, createWarning('copy_report', warning));
        return exitCodes.done;
      } catch (error) {
        if (signal.aborted) {
          app.io.err(`Stopped. ${copy.describeDestinationAfter(error)}\n`);
          return exitCodes.interrupted;
        }
        if (!copy.hasBegun) throw error;
        throw swarmError(
          'COPY_FAILED',
          { why: getErrorMessage(error), left: copy.describeDestinationAfter(error) },
          { cause: error },
        );
      } finally {
        removeListener();
      }
    }),
  );
};

function validateEndpoints([from, to]: readonly [VolumeCopySide, VolumeCopySide], isTerminal: boolean): void {
  const throwUsageError = (why: string): never => {
    throw swarmError('USAGE', { why });
  };
  if ('node' in to) return;
  if (!('node' in from)) throwUsageError('one side must be a volume of a node, such as host-1:shop_db');
  if (to.path !== '-') return ARCHIVE_FILE_NAME.test(to.path) ? undefined : throwUsageError(INVALID_NAME_MESSAGE);
  if (isTerminal) throwUsageError('cannot write an archive to a terminal: name a file, or redirect the output');
}
const INVALID_NAME_MESSAGE = 'the name of a file must end with .tar or .tar.gz, and that of a node with ":"';

/**
 * Parses NODE:VOLUME or a local path. As in `swarm cp`, an operand that begins with "/" or "." is always a local path.
 */
function parseEndpoint(text: string): VolumeCopySide {
  const colon = text.indexOf(':');
  return colon < 1 || /^[./]/.test(text) ? { path: text } : { node: text.slice(0, colon), name: text.slice(colon + 1) };
}

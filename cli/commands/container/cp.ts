/** `swarm cp`: copies files between this host and a task's container on any node, like `docker cp`. */
import { setDefaultHighWaterMark } from 'node:stream';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { CopyProgress } from '../../containers/copy-progress.js';
import { copyToContainer, uploadArchive } from '../../containers/copy-in.js';
import { copyFromContainer, downloadArchive } from '../../containers/copy-out.js';
import { NodeEngineClient } from '../../containers/engine.js';
import type { ContainerPath } from '../../containers/paths.js';
import { findContainer } from '../../containers/find-containers.js';
import { exitCodes } from '../../exit-codes.js';
import { formatDockerBytes } from '../../../lib/human.js';
import type { AddCommand } from '../shared.js';

interface Options {
  followLink?: boolean;
  quiet?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<source>', 'TASK:PATH, a path on this host, or - for a tar archive on stdin')
    .argument('<destination>', 'TASK:PATH, a path on this host, or - to write a tar archive to stdout')
    .option('-L, --follow-link', 'Always follow symbolic links in the source')
    .option('-q, --quiet', 'Suppress progress output during copy')
    .addHelpText(
      'after',
      '\nThis works for tasks on every node. FOLDER/. copies only what is in the folder.\n\nExamples:\n  swarm cp db.1:/var/lib/dump.sql .\n  swarm cp ./site/. web.1:/usr/share/nginx/html',
    )
    .action(
      app.direct<Options>(async ([source = '', destination = ''], { followLink: follow = false, quiet = false }) => {
        setDefaultHighWaterMark(false, limits.stream_buffer_bytes);
        const [from, to] = [parseCopyOperand(source), parseCopyOperand(destination)];
        const engine = new NodeEngineClient(app);
        const resolveTaskPath = async ({ task, path }: TaskPath): Promise<ContainerPath> => ({
          engine,
          location: await findContainer(app, engine, task),
          path,
        });
        const progress = new CopyProgress(app.io, { quiet });
        const reportSuccess = (bytes: number): void => {
          progress.end();
          if (!quiet) app.io.err(`Successfully copied ${formatDockerBytes(bytes)} to ${destination}\n`);
        };
        if ('task' in from === 'task' in to)
          throw swarmError('USAGE', { why: 'one side must be a path in a task, such as web.1:/etc/hosts' });
        const terminal = await app.io.terminal();
        const interrupt = new AbortController();
        const { signal } = interrupt;
        const copy = async (): Promise<void> => {
          if ('task' in from) {
            if (to.path === '-') return downloadArchive(await resolveTaskPath(from), terminal.output, signal);
            return reportSuccess(
              await copyFromContainer(await resolveTaskPath(from), to.path, {
                follow,
                clock: app.io.clock,
                signal,
                progress,
              }),
            );
          }
          if (!('task' in to)) return;
          if (from.path === '-')
            return reportSuccess(await uploadArchive(await resolveTaskPath(to), terminal.input, { signal, progress }));
          reportSuccess(await copyToContainer(from.path, await resolveTaskPath(to), { follow, signal, progress }));
        };
        const removeListener = app.io.onStop(() => interrupt.abort());
        try {
          await copy();
          return exitCodes.done;
        } catch (error) {
          if (!signal.aborted) throw error;
          return exitCodes.interrupted;
        } finally {
          progress.end();
          removeListener();
        }
      }),
    );
};

interface TaskPath {
  task: string;
  path: string;
}

/** Parses TASK:PATH or a local path. As in Docker, an operand that begins with "/" or "." is always a local path. */
function parseCopyOperand(text: string): TaskPath | { path: string } {
  const colon = text.indexOf(':');
  return colon < 1 || /^[./]/.test(text)
    ? { path: text }
    : { task: text.slice(0, colon), path: text.slice(colon + 1) || '/' };
}

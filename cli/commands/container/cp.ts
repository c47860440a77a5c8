import { setDefaultHighWaterMark } from 'node:stream';
import { swarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import { Copied } from '../../containers/copied.js';
import { copyIn, upload } from '../../containers/copy-in.js';
import { copyOut, download } from '../../containers/copy-out.js';
import { NodeEngine } from '../../containers/engine.js';
import type { Inside } from '../../containers/paths.js';
import { findPlace } from '../../containers/place.js';
import { exitCodes } from '../../exit-codes.js';
import { bytesSize } from '../../../lib/human.js';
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
        const [from, to] = [spotOf(source), spotOf(destination)];
        const engine = new NodeEngine(app);
        const inside = async ({ task, path }: Inner): Promise<Inside> => ({
          engine,
          place: await findPlace(app, engine, task),
          path,
        });
        const copied = new Copied(app.io, { quiet });
        const tell = (bytes: number): void => {
          copied.end();
          if (!quiet) app.io.err(`Successfully copied ${bytesSize(bytes)} to ${destination}\n`);
        };
        if ('task' in from === 'task' in to)
          throw swarmError('USAGE', { why: 'one side must be a path in a task, such as web.1:/etc/hosts' });
        const terminal = await app.io.terminal();
        const interrupt = new AbortController();
        const { signal } = interrupt;
        const copy = async (): Promise<void> => {
          if ('task' in from) {
            if (to.path === '-') return download(await inside(from), terminal.output, signal);
            return tell(await copyOut(await inside(from), to.path, { follow, clock: app.io.clock, signal, copied }));
          }
          if (!('task' in to)) return;
          if (from.path === '-') return tell(await upload(await inside(to), terminal.input, { signal, copied }));
          tell(await copyIn(from.path, await inside(to), { follow, signal, copied }));
        };
        const forget = app.io.onStop(() => interrupt.abort());
        try {
          await copy();
          return exitCodes.done;
        } catch (error) {
          if (!signal.aborted) throw error;
          return exitCodes.interrupted;
        } finally {
          copied.end();
          forget();
        }
      }),
    );
};

interface Inner {
  task: string;
  path: string;
}

/** Parses TASK:PATH or a local path. As in Docker, an operand that begins with "/" or "." is always a local path. */
function spotOf(text: string): Inner | { path: string } {
  const at = text.indexOf(':');
  return at < 1 || /^[./]/.test(text) ? { path: text } : { task: text.slice(0, at), path: text.slice(at + 1) || '/' };
}

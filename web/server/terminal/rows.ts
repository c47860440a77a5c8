/** Handles the call `terminal`, which opens a shell in a task and connects it to a browser tab. */
import * as v from 'valibot';
import type { TerminalCalls } from '../../protocol/terminal.js';
import { name, type Rows } from '../row.js';
import { join } from './join.js';
import { openShell } from './shell.js';

const count = (most: number) => v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(most));
const size = v.object({ rows: count(2_000), columns: count(2_000) });

export const terminalRows: Rows<TerminalCalls> = {
  terminal: {
    role: 'admin',
    request: v.object({ task: name, size }),
    input: v.variant('is', [
      v.object({ is: v.literal('keys'), data: v.pipe(v.string(), v.nonEmpty(), v.base64()) }),
      v.object({ is: v.literal('confirmation'), bytes: count(Number.MAX_SAFE_INTEGER) }),
      v.object({ is: v.literal('size'), size }),
    ]),
    async serve(request, context, channel) {
      const shell = await openShell(context, request.task, request.size);
      await join(shell, request.size, channel, context.clock);
      context.call.signal.throwIfAborted();
      channel.write({ is: 'exit', code: await shell.exitCode() });
    },
  },
};

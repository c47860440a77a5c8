/**
 * Handles the web UI's call `terminal`, which opens a shell in a task and connects it to a browser tab. The tab sends
 * typed `keys`, its terminal's `size`, and a `confirmation` of the output that it has received, for flow control.
 */
import * as v from 'valibot';
import type { TerminalCalls } from '../../protocol/terminal.js';
import { nameSchema, type CallHandlerMap } from '../call-handler.js';
import { bridgeShell } from './bridge.js';
import { openShell } from './shell.js';

const createCountSchema = (max: number) => v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(max));
const sizeSchema = v.object({ rows: createCountSchema(2_000), columns: createCountSchema(2_000) });

export const terminalHandlers: CallHandlerMap<TerminalCalls> = {
  terminal: {
    role: 'admin',
    request: v.object({ task: nameSchema, size: sizeSchema }),
    input: v.variant('is', [
      v.object({ is: v.literal('keys'), data: v.pipe(v.string(), v.nonEmpty(), v.base64()) }),
      v.object({ is: v.literal('confirmation'), bytes: createCountSchema(Number.MAX_SAFE_INTEGER) }),
      v.object({ is: v.literal('size'), size: sizeSchema }),
    ]),
    async serve(request, context, channel) {
      const shell = await openShell(context, request.task, request.size);
      await bridgeShell(shell, request.size, channel, context.clock);
      context.call.signal.throwIfAborted();
      channel.write({ is: 'exit', code: await shell.exitCode() });
    },
  },
};

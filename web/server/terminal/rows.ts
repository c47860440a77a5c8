/** Joins a shell and a tab. Neither can make the server keep more than a few chunks for the other. */
import * as v from 'valibot';
import { swarmError } from '../../../lib/errors.js';
import {
  UNCONFIRMED_BYTES_MAX,
  type Size,
  type TerminalCalls,
  type TerminalInput,
  type TerminalItem,
} from '../../protocol/terminal.js';
import { name, type Channel, type Rows } from '../row.js';
import { openShell, type Shell } from './shell.js';

const count = (most: number) => v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(most));
const size = v.object({ rows: count(2_000), columns: count(2_000) });

export const terminalRows: Rows<TerminalCalls> = {
  terminal: {
    role: 'operate',
    request: v.object({ task: name, size }),
    input: v.variant('is', [
      v.object({ is: v.literal('keys'), data: v.string() }),
      v.object({ is: v.literal('confirmation'), bytes: count(Number.MAX_SAFE_INTEGER) }),
      v.object({ is: v.literal('size'), size }),
    ]),
    async serve(request, context, channel) {
      const shell = await openShell(context, request.task, request.size);
      await join(shell, request.size, channel);
      context.call.signal.throwIfAborted();
      channel.write({ is: 'exit', code: await shell.exitCode() });
    },
  },
};

/** Resolves when the shell's stream has closed. */
export async function join(
  shell: Pick<Shell, 'stream' | 'resize'>,
  first: Size,
  channel: Channel<TerminalItem, TerminalInput>,
): Promise<void> {
  const { stream } = shell;
  const resize = resizer(shell);
  const unconfirmed = { output: 0, keys: 0 };
  let isTabBehind = false;
  const regulate = (): void =>
    void (isTabBehind || unconfirmed.output >= UNCONFIRMED_BYTES_MAX ? stream.pause() : stream.resume());

  const type = (keys: Buffer): void => {
    unconfirmed.keys += keys.length;
    if (unconfirmed.keys > UNCONFIRMED_BYTES_MAX)
      throw swarmError('LIMIT_REACHED', { what: 'the unconfirmed input of a terminal', limit: UNCONFIRMED_BYTES_MAX });
    if (keys.length === 0) return;
    stream.write(keys, () => {
      unconfirmed.keys -= keys.length;
      channel.write({ is: 'confirmation', bytes: keys.length });
    });
  };
  channel.onInput((input) => {
    if (input.is === 'keys') type(Buffer.from(input.data, 'base64'));
    else if (input.is === 'size') resize(input.size);
    else {
      unconfirmed.output = Math.max(0, unconfirmed.output - input.bytes);
      regulate();
    }
  });
  stream.on('data', (chunk: Buffer) => {
    unconfirmed.output += chunk.length;
    if (!channel.write({ is: 'output', data: chunk.toString('base64') })) {
      isTabBehind = true;
      channel.onDrain(() => {
        isTabBehind = false;
        regulate();
      });
    }
    regulate();
  });

  channel.write({ is: 'open' });
  resize(first); // older engines ignore the size at the start
  regulate();
  if (!stream.closed) await new Promise((resolve) => stream.on('close', resolve));
}

/** Makes one request at a time, for the latest size. */
function resizer(shell: Pick<Shell, 'resize'>): (size: Size) => void {
  let wanted: Size | undefined;
  let isBusy = false;
  const next = (): void => {
    isBusy = wanted !== undefined;
    if (wanted) shell.resize(wanted).then(next, next); // it fails only for a shell that is ending
    wanted = undefined;
  };
  return (latest) => {
    wanted = latest;
    if (!isBusy) next();
  };
}

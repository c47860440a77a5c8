/** Configures the xterm.js terminal emulator for the web UI, and connects it to a shell in a task. */
import '@xterm/xterm/css/xterm.css';
import { Terminal, type ITheme } from '@xterm/xterm';
import type { Cancel } from '../../../lib/clock.js';
import type { ShellSize } from '../../protocol/terminal.js';
import { openCall } from '../link/connection.js';
import { resolveThemeColour } from '../style/theme.js';
import { decodeBinaryString, TerminalInputSender } from './input-sender.js';
import type { ShellTab } from './shells.js';

/** The key that moves the focus out of the terminal. Tab and Escape cannot do that, since the shell needs them. */
export const LEAVE_KEY = 'Ctrl+F6';
export const isLeaveKey = ({ key, ctrlKey }: KeyboardEvent): boolean => ctrlKey && key === 'F6';

/** The OSC escape sequences with which a program would show a hyperlink (8) or access the clipboard (52). */
const IGNORED_OSC_CODES = [8, 52];

export function createTerminal(): Terminal {
  const terminal = new Terminal({
    fontFamily: getComputedStyle(document.body).getPropertyValue('--font-code'),
    fontSize: 13,
    lineHeight: 1.2,
    scrollback: 5_000,
    minimumContrastRatio: 4.5,
    theme: buildTerminalTheme(),
  });
  for (const command of IGNORED_OSC_CODES) terminal.parser.registerOscHandler(command, () => true);
  // Returning false leaves the key to the browser: the leave key, and Ctrl-C while text is selected.
  terminal.attachCustomKeyEventHandler(
    (event) => !isLeaveKey(event) && !(event.ctrlKey && event.key === 'c' && terminal.hasSelection()),
  );
  return terminal;
}

/**
 * Maps the terminal's colours to the web UI's CSS colour variables. A reactive effect that calls this runs again when
 * the web UI's theme changes.
 */
export function buildTerminalTheme(): ITheme {
  const colourVariables: Partial<Record<keyof ITheme, string>> = {
    background: 'surface',
    foreground: 'text',
    cursor: 'accent',
    cursorAccent: 'surface',
    selectionBackground: 'line-strong',
    red: 'bad',
    brightRed: 'bad-fill',
    green: 'good',
    brightGreen: 'good-fill',
    yellow: 'warn',
    brightYellow: 'warn-fill',
    blue: 'busy',
    brightBlue: 'busy-fill',
    magenta: 'series-3',
    brightMagenta: 'series-5',
    cyan: 'series-2',
    brightCyan: 'series-2',
  };
  return Object.fromEntries(
    Object.entries(colourVariables).map(([name, colourVariable]) => [name, resolveThemeColour(colourVariable)]),
  );
}

/**
 * Starts the shell of a terminal tab, and returns a function that ends it. For flow control, each side acknowledges the
 * bytes that it has processed with a `confirmation` message.
 */
export function connectToShell(terminal: Terminal, { taskId, state }: ShellTab): Cancel {
  const getSize = (): ShellSize => ({ rows: terminal.rows, columns: terminal.cols });
  const input = new TerminalInputSender((data) => call.send({ is: 'keys', data }));
  const call = openCall(
    'terminal',
    { task: taskId, size: getSize() },
    {
      onItem(item) {
        switch (item.is) {
          case 'open':
            state.value = { is: 'open' };
            call.send({ is: 'size', size: getSize() });
            return input.open();
          case 'output': {
            const bytes = decodeBinaryString(atob(item.data));
            return terminal.write(bytes, () => call.send({ is: 'confirmation', bytes: bytes.length }));
          }
          case 'confirmation':
            return input.acknowledge(item.bytes);
          case 'exit':
            state.value = { is: 'exited', code: item.code };
        }
      },
      onEnd(failure) {
        if (failure) state.value = { is: 'failed', why: failure.message };
        terminal.options.disableStdin = true;
        terminal.write('\x1b[?25l'); // hides the cursor
      },
    },
  );
  terminal.onData((text) => input.add(new TextEncoder().encode(text)));
  terminal.onBinary((binary) => input.add(decodeBinaryString(binary)));
  terminal.onResize(() => call.send({ is: 'size', size: getSize() }));
  return () => call.cancel();
}

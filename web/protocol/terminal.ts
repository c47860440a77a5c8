/**
 * The messages between the web UI's terminal and its server, for a shell in a task's container. Bytes are sent in
 * base64, so a multi-byte character may be split between two messages.
 */
import type { CallSignature } from './messages.js';

export interface ShellSize {
  rows: number;
  columns: number;
}

/**
 * Flow control: each side stops sending when this many bytes are not yet acknowledged by a `confirmation` message. The
 * WebSocket's own backpressure cannot do this, since a browser reads the socket at any speed, and the tab's other calls
 * must not be blocked.
 */
export const UNCONFIRMED_BYTES_MAX = 128 * 1024;

export type TerminalItem =
  /** The shell accepts input from now on. */
  | { is: 'open' }
  | { is: 'output'; data: string }
  | { is: 'confirmation'; bytes: number }
  | { is: 'exit'; code: number };

/** A message from the browser to the server. `TerminalItem` is a message in the other direction. */
export type TerminalInput =
  | { is: 'keys'; data: string }
  | { is: 'confirmation'; bytes: number }
  | { is: 'size'; size: ShellSize };

export interface TerminalCalls {
  /** `task` is a task id. The shell is terminated when the call ends. */
  terminal: CallSignature<{ task: string; size: ShellSize }, TerminalItem, TerminalInput>;
}

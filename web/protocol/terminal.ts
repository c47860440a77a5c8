/** A shell in a task. Bytes travel in base64, so a character may be split between two messages. */
import type { Call } from './messages.js';

export interface Size {
  rows: number;
  columns: number;
}

/**
 * Each side stops sending when the other has not confirmed this many bytes. A WebSocket cannot do that: a browser reads
 * it at any speed, and the other calls of the tab must not wait.
 */
export const UNCONFIRMED_BYTES_MAX = 128 * 1024;

export type TerminalItem =
  /** The shell takes input from now on. */
  | { is: 'open' }
  | { is: 'output'; data: string }
  | { is: 'confirmation'; bytes: number }
  | { is: 'exit'; code: number };

export type TerminalInput =
  | { is: 'keys'; data: string }
  | { is: 'confirmation'; bytes: number }
  | { is: 'size'; size: Size };

export interface TerminalCalls {
  /** `task`: an id. The shell ends with the call. */
  terminal: Call<{ task: string; size: Size }, TerminalItem, TerminalInput>;
}

import type { Readable, Writable } from 'node:stream';

/** The exit code of a shell for a program that does not exist. */
export const NO_SUCH_PROGRAM = 127;

/** For sh: sets `$sudo` to the words before a command that make it root's, if the user needs no password for that. */
export const TRY_SUDO = `{ sudo -n true 2>/dev/null && sudo='sudo -n -H'; }`;

/** A script that runs on a host. Its output must be read, and has nothing that the login printed. */
export interface Script {
  stdin: Writable;
  stdout: Readable;
  stderr: Readable;
  /** Resolves to the exit code. Rejects with SSH_BROKEN. */
  ended: Promise<number>;
  /** Closes the script's input and output. As usual with ssh, it gets no signal. */
  abandon(): void;
}

/** Types and constants for shell scripts that the CLI runs on a host, usually over ssh. */
import type { Readable, Writable } from 'node:stream';

/** The exit code of a shell for a program that does not exist. */
export const NO_SUCH_PROGRAM = 127;

/**
 * A shell snippet that sets `$sudo` to a command prefix for running as root, if the user needs no password for that.
 */
export const TRY_SUDO = `{ sudo -n true 2>/dev/null && sudo='sudo -n -H'; }`;

/**
 * A script that is running on a host. The caller must read its output, which contains nothing that the ssh login
 * printed, such as a banner.
 */
export interface RemoteScript {
  stdin: Writable;
  stdout: Readable;
  stderr: Readable;
  /** Resolves to the exit code. Rejects with SSH_BROKEN. */
  exitCode: Promise<number>;
  /** Closes the script's input and output. As usual with ssh, the script gets no signal. */
  abandon(): void;
}

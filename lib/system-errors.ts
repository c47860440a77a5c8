/** Distinguishes failed system calls, which may be temporary, from bugs in this program, which must crash it. */

/** Returns the result of `call`, or that of `onFailure` if a system call has failed. Rethrows all other errors. */
export function trySystemCall<Result, Fallback>(
  call: () => Result,
  onFailure: (error: Error) => Fallback,
): Result | Fallback {
  try {
    return call();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return onFailure(error);
    throw error;
  }
}

/** Returns an error handler that ignores system errors with these codes, such as ENOENT, and rethrows all others. */
export function ignoreSystemCodes(...codes: string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  };
}

/** Whether the process or the host could not open another file. LevelDB's errors contain only the system's text. */
export function isOutOfFiles(error: unknown): boolean {
  for (let current = error; current instanceof Error; current = current.cause) {
    if ('code' in current && (current.code === 'EMFILE' || current.code === 'ENFILE')) return true;
    if (/Too many open files/i.test(current.message)) return true;
  }
  return false;
}

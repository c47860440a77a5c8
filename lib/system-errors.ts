/** Distinguishes failed system calls, which may be temporary, from bugs in this program, which must crash it. */

/** Returns the result of `call`, or that of `onFailure` if a system call has failed. Rethrows all other errors. */
export function trySystemCall<Result, Fallback>(
  call: () => Result,
  otherwise: (error: Error) => Fallback,
): Result | Fallback {
  try {
    return call();
  } catch (error) {
    if (error instanceof Error && 'syscall' in error) return otherwise(error);
    throw error;
  }
}

/** Whether the process or the host could not open another file. LevelDB's errors contain only the system's text. */
export function isOutOfFiles(error: unknown): boolean {
  for (let at = error; at instanceof Error; at = at.cause) {
    if ('code' in at && (at.code === 'EMFILE' || at.code === 'ENFILE')) return true;
    if (/Too many open files/i.test(at.message)) return true;
  }
  return false;
}

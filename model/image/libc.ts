/** The C library of a PostgreSQL image, which determines how the database sorts text. */

export type Libc = 'musl' | 'glibc';

/** A shell command that prints the C library of its container. */
export const PRINT_LIBC_COMMAND = '[ -e /etc/alpine-release ] && echo musl || echo glibc';

const DISPLAY_NAMES: Record<Libc, string> = { musl: 'musl (Alpine)', glibc: 'glibc (Debian)' };

export const isLibc = (text: unknown): text is Libc => text === 'musl' || text === 'glibc';

/** Returns a warning, or "" if the libraries are the same, or either is unknown. */
export const formatLibcWarning = (from: string | undefined, to: string | undefined): string =>
  isLibc(from) && isLibc(to) && from !== to
    ? `PostgreSQL wrote the data with ${DISPLAY_NAMES[from]}, and this image has ${DISPLAY_NAMES[to]}, which sorts text differently. ` +
      'So queries may miss rows, and unique indexes may admit duplicates. Run REINDEX DATABASE in each database before clients use it'
    : '';

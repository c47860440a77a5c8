/** With COMPACTS_LOG, each number adds an entry to a log, which is truncated when it is full. */
export const [LOG_ENTRY_BYTES, LOG_ENTRIES_MAX] = [64 * 1024, 170];

/** The app ends with this code if a later version has converted its data. */
export const EXIT_NEWER_DATA = 78;
/** With EXITS_AFTER_CONVERSION, it ends with this code when it has converted its data. Its next start works. */
export const EXIT_CONVERTED = 75;

/** What the app answers, as JSON. */
export interface Answer {
  /** The full id of the container that has the data. */
  container?: string | undefined;
  numbers?: number[];
  /** What is wrong with the data, or "". */
  damage?: string;
  /** Of a stateless site: the version in its code's files, and that of its image. */
  version?: number;
  imageVersion?: number;
}

/** A place for the numbers of a site. */
export interface NumberStore {
  /** Writes what is only in memory. */
  save?(): void;
  /** Resolves only when the number is durable, except with SAVES_AT_STOP. */
  add(number: number): Promise<Answer>;
  read(): Promise<Answer>;
  check(): Promise<Answer>;
}

/** An engine mounts /etc/hostname from the container's folder. The host name itself can be set in a stack file. */
export const findContainerId = (mountinfo: string): string | undefined =>
  /\/([0-9a-f]{64})\/hostname \/etc\/hostname /.exec(mountinfo)?.[1];

/** The volumes of a host. They outlive its engine's containers, and its node. */
import type { Millis } from '../../../lib/clock.js';
import type { EvictableRepository } from '../../../model/volume/calls/holder.js';
import type { VolumeFinding } from '../../../model/volume/calls/survey.js';
import type { CopySuccessor } from '../../../proto/types.js';
import type { DataFolder, Spool } from '../postgres/files.js';
import type { Folders } from './folders.js';

/** A set of writes to the volumes of one name. Each write has its own bit. */
export type Writes = bigint;

export interface Content {
  writes: Writes;
  /** When the last of them was made. A move and a restore keep that time. */
  modified: Millis;
  /** `writes` are its rows. */
  database?: DataFolder | undefined;
  /** The size of a log beside them, which its program truncates now and then. */
  logBytes?: number | undefined;
  /** The version of the app that has converted it. Default: 1. */
  schema?: number | undefined;
  /** The version of the image that has filled the whole volume with its files. Those are no writes. */
  code?: number | undefined;
  /** The folder of the volume that has all this. Default: its top. */
  folder?: string | undefined;
  /** The data in its other folders, by their names. */
  otherFolders?: Readonly<Record<string, Content>> | undefined;
}

export function contentOf(content: Content): Content {
  const { writes, modified, database, logBytes, schema, code, folder, otherFolders } = content;
  return { writes, modified, database, logBytes, schema, code, folder, otherFolders };
}
export const measureLogs = ({ logBytes = 0, otherFolders = {} }: Content): number =>
  Object.values(otherFolders).reduce((sum, each) => sum + measureLogs(each), logBytes);
const isEmpty = ({ writes, database, schema, otherFolders }: Content): boolean =>
  writes === 0n && !database && !schema && !otherFolders;

/** Makes the content stand for another folder of its volume, for a server that keeps its data there. */
export function selectFolder(content: Content, folder: string): void {
  const present = content.folder ?? '';
  if (folder === present) return;
  const { [folder]: selected = { writes: 0n, modified: 0 }, ...others } = content.otherFolders ?? {};
  const otherFolders = { ...others, [present]: { ...contentOf(content), otherFolders: undefined } };
  const { modified, code } = content;
  Object.assign(content, contentOf({ ...selected, modified, code, folder, otherFolders }));
}

export interface Copy extends Content {
  /** The name under which its writes were made. That in the engine is another one if it was set aside. */
  readonly of: string;
  /** "": it has none. */
  mark: string;
  notice?: CopySuccessor | undefined;
  /** It has got a project's files, and the node has not yet noticed a write. */
  isPristine?: boolean;
  spool?: Spool;
  /** Those of the mount for which the engine has created it. */
  labels?: Readonly<Record<string, string>> | undefined;
}

/** The data of a staging volume. */
export interface Staged extends Content {
  isBackup: boolean;
}

export const ROOMY_DISK_BYTES = 2 ** 40;

export class Disk {
  /** By their names in the engine. */
  readonly volumes = new Map<string, Copy>();
  /** Undefined: its node cannot see the host's files, and its engine accepts any bind mount. */
  folders: Folders | undefined;
  /** Names of the volumes that were created with options. */
  readonly driverVolumes = new Set<string>();
  /** The stack that has created each of those that is a tmpfs, or "". */
  readonly tmpfsCreators = new Map<string, string>();
  /** How many anonymous volumes its engines have created. */
  anonymousCount = 0;
  /** The passwords of the repositories that it holds, by their ids. The vault has their backups. */
  readonly repositories = new Map<string, string>();
  /** The ids of those that it has evicted, until the managers know it. */
  readonly evicted = new Set<string>();
  /** Those that outlast a daemon. */
  evictionPermits: EvictableRepository[] = [];
  size = ROOMY_DISK_BYTES;
  /** What all data takes, apart from the repositories. */
  otherBytes = 0;
  #asides = 0;

  /** Returns the volume. An engine creates one that is missing. */
  mount(name: string): Copy {
    return this.volumes.getOrInsertComputed(name, () => ({ of: name, mark: '', writes: 0n, modified: 0 }));
  }
  remove(name: string): void {
    for (const index of [this.volumes, this.driverVolumes, this.tmpfsCreators]) index.delete(name);
  }
  /** Returns the writes of all copies of the name, also of those that were set aside. */
  writesOf(name: string): Writes {
    return [...this.volumes.values()].reduce((all, { of, writes }) => (of === name ? all | writes : all), 0n);
  }
  /** As the call `volume-mark`. Returns undefined if there is no such volume. */
  mark(
    name: string,
    mark: string,
    replaces?: string,
    notice?: CopySuccessor,
  ): Pick<VolumeFinding, 'mark' | 'notice'> | undefined {
    const copy = this.volumes.get(name);
    if (copy && copy.mark === (replaces ?? copy.mark)) Object.assign(copy, { mark, notice });
    return copy && readMark(copy);
  }
  /** As `SeededVolumeManager.isWritten`: the first write that it finds marks the volume. */
  isWritten(name: string): boolean {
    const copy = this.volumes.get(name);
    if (copy?.isPristine && copy.writes !== 0n) {
      copy.isPristine = false;
      this.mark(name, `written-${copy.writes.toString(2).length}`, '');
    }
    return copy !== undefined && !copy.isPristine;
  }
  /** Puts the content in the place of the volume's. Returns the name of a new volume with the old one, or "". */
  adopt(name: string, content: Content): string {
    const copy = this.mount(name);
    const aside = isEmpty(copy) ? '' : `${name}.old-${++this.#asides}`;
    if (aside !== '') this.volumes.set(aside, { ...copy, mark: '', notice: undefined, isPristine: false });
    Object.assign(copy, contentOf(content), { isPristine: false, notice: undefined });
    return aside;
  }
}

const readMark = ({ mark, notice }: Copy): Pick<VolumeFinding, 'mark' | 'notice'> => ({
  mark,
  ...(notice && { notice }),
});

export const findingOf = (copy: Copy): VolumeFinding => ({
  shared: false,
  empty: isEmpty(copy),
  modified: copy.modified,
  ...readMark(copy),
});

/** What runs in the containers of PostgreSQL's image, as their commands tell. */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { RECEIVER_SCRIPT } from '../../../manager/data/backups/postgres/scripts.js';
import { STANDBY_SCRIPT } from '../../../manager/data/standby/postgres/scripts.js';
import { openDirectory } from '../host/directories.js';
import type { Content, Copy } from '../host/disk.js';
import { listMounts, type ContainerMount, type DiskEngine } from '../host/engine.js';
import type { Host } from '../host/host.js';
import { CUSTOM_POSTGRES_IMAGE, PGDATA, POSTGRES_IMAGE, type DataFolder } from './files.js';

export type Container = DiskEngine['containers'][number];

interface Running {
  readonly host: Host;
  readonly container: Container;
  readonly volume: string;
  readonly copy: Content & Pick<Copy, 'spool'>;
  readonly startedAt: Millis;
}
export interface Primary extends Running {
  readonly role: 'primary';
  /** Commits whose clients have no answer yet. */
  waiting: { end: number; confirm: () => void }[];
}
/** A replication connection, as `pg_stat_replication` shows it. It outlasts a cut until a timeout. */
export interface Session {
  readonly primary: Primary;
  readonly name: string;
  readonly flushed: number;
  readonly heardAt: Millis;
}
export interface Standby extends Running {
  readonly role: 'standby';
  readonly id: string;
  readonly service: string;
  isPromoted?: boolean;
  cloning?: { primary: Primary; until: Millis } | undefined;
  session?: Session | undefined;
}
export interface Receiver extends Running {
  readonly role: 'receiver';
  readonly name: string;
  /** The name of the primary's container. */
  readonly source: string;
  readonly chain: string;
  readonly from: string;
  session?: Session | undefined;
}
export type Program = Primary | Standby | Receiver;

/** A container of the image may also run another command, such as a client. */
export const runsPostgres = ({ state, config }: Container): boolean =>
  state === 'running' &&
  [POSTGRES_IMAGE, CUSTOM_POSTGRES_IMAGE].includes(config.Image) &&
  (config.Entrypoint !== undefined || !config.Cmd?.length);

export const getDataPath = ({ config }: Container): string =>
  config.Env?.find((entry) => entry.startsWith('PGDATA='))?.slice('PGDATA='.length) ?? PGDATA;

export const getDataMount = ({ config }: Container): ContainerMount =>
  must(listMounts(config)[0], 'the mount of a database');

/** Throws for a script that the model does not know. */
export function programOf(host: Host, container: Container, startedAt: Millis): Program {
  const [, , script, , name = '', source = '', , folder = '', from = ''] = container.config.Entrypoint ?? [];
  const mount = getDataMount(container);
  const copy = openDirectory(host, mount, script === RECEIVER_SCRIPT ? mount.target : getDataPath(container));
  const running = { host, container, volume: mount.source, startedAt, copy };
  if (script === undefined) return { ...running, role: 'primary', waiting: [] };
  if (script === STANDBY_SCRIPT)
    return { ...running, role: 'standby', id: name, service: source.replace(/^tasks\./, '') };
  if (script === RECEIVER_SCRIPT)
    return { ...running, role: 'receiver', name, source, chain: posix.basename(folder), from };
  throw new Error(`the model of PostgreSQL does not know this container's script: ${script}`);
}

export const isRunning = ({ container }: Program): boolean => container.state === 'running';
export const dataOf = ({ copy }: Primary): DataFolder => must(copy.database, 'the data of a server');

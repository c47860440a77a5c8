/** What runs in the containers of PostgreSQL's image, as their commands tell. */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import type { Millis } from '../../../lib/clock.js';
import { RECEIVER_SCRIPT } from '../../../manager/data/backups/postgres/scripts.js';
import { STANDBY_SCRIPT } from '../../../manager/data/standby/postgres/scripts.js';
import type { Copy } from '../host/disk.js';
import { volumesOf, type DiskEngine } from '../host/engine.js';
import type { Host } from '../host/host.js';
import type { DataFolder } from './files.js';

export type Container = DiskEngine['containers'][number];

interface Running {
  readonly host: Host;
  readonly container: Container;
  readonly volume: string;
  readonly copy: Copy;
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

/** Throws for a script that the model does not know. */
export function programOf(host: Host, container: Container, startedAt: Millis): Program {
  const volume = must(volumesOf(container)[0], 'the volume of a database');
  const running = { host, container, volume, startedAt, copy: host.disk.mount(volume) };
  const [, , script, , name = '', source = '', , folder = '', from = ''] = container.config.Entrypoint ?? [];
  if (script === undefined) return { ...running, role: 'primary', waiting: [] };
  if (script === STANDBY_SCRIPT)
    return { ...running, role: 'standby', id: name, service: source.replace(/^tasks\./, '') };
  if (script === RECEIVER_SCRIPT)
    return { ...running, role: 'receiver', name, source, chain: posix.basename(folder), from };
  throw new Error(`the model of PostgreSQL does not know this container's script: ${script}`);
}

export const isRunning = ({ container }: Program): boolean => container.state === 'running';
export const dataOf = ({ copy }: Primary): DataFolder => must(copy.database, 'the data of a server');

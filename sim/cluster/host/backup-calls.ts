/** The calls that store and restore backups. Files take no time, but a database does. */
import { posix } from 'node:path';
import { must } from '../../../lib/assert.js';
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { BASE_BACKUP_SCRIPT } from '../../../manager/data/backups/postgres/scripts.js';
import { isWithin } from '../../../model/host-paths/binds.js';
import type { RestoreLoader } from '../../../model/volume/calls/backup.js';
import type { NodeCallRequest } from '../../../model/volume/calls/calls.js';
import type { Archive } from '../postgres/archive.js';
import { PGDATA } from '../postgres/files.js';
import { recover } from '../postgres/recovery.js';
import { programIn } from '../postgres/scripts.js';
import type { Servers } from '../postgres/servers.js';
import { contentOf } from './disk.js';
import { readSource } from './folder-calls.js';
import type { Freezer } from './freezer.js';
import { checkAtRest, type CallContext, type Handlers } from './handlers.js';
import type { Holders } from './holders.js';
import type { Host } from './host.js';
import { BYTES, type Payload, type Vault } from './vault.js';

/** The command `dump` of simulated stacks. */
export const DUMP = 'pg_dump';
const STORE_MS = [300, 2_000, 10_000];
const RESTORE_MS = [1_000, 8_000, 40_000];
const CUE = Buffer.from('.');

interface Parts {
  clock: Clock;
  vault: Vault;
  archive: Archive;
  servers: Servers;
  freezer: Freezer;
  holders: Holders;
}

export const backupCalls = ({ clock, vault, archive, servers, freezer, holders }: Parts) =>
  ({
    'target-check': () => ({ warnings: [] }),
    'target-list': () => ({ repositories: vault.repositories() }),
    'backup-close-pool': () => ({}),
    'backup-clock': () => ({ time: formatRfc3339(clock.now()) }),
    'backup-store': async (request, host, context) => {
      const began = clock.now();
      const payload = await read({ servers, freezer }, request, host, context);
      holders.open(request.repository, host, { create: request.create, addedBytes: BYTES });
      const snapshot = vault.store(request, payload, began);
      const { bytes } = vault.get(snapshot).backup;
      return { snapshot, bytes, addedBytes: bytes, warnings: [] };
    },
    'backup-confirm': (request, host) => {
      holders.open(request.repository, host);
      return { backup: vault.confirm(request), warnings: [] };
    },
    'backup-list': ({ repository, withSuspect = false }, host) => {
      holders.open(repository, host);
      return { backups: vault.list(repository).filter(({ suspect }) => withSuspect || !suspect) };
    },
    'backup-measure-logs': ({ snapshot }) => ({ bytes: vault.get(snapshot).backup.bytes - BYTES }),
    'backup-check': () => ({ damage: '' }),
    'backup-read': async ({ repository, snapshot }, host, { download }) => {
      holders.open(repository, host);
      await download?.(must(vault.get(snapshot).upload, 'the archive of a set'));
      return {};
    },
    'backup-extract': () => Promise.reject(new Error('simulated backups have no single files')),
    'backup-restore': async ({ repository, backup, staging, replay, loader }, host, { work }) => {
      const { daemon } = host;
      holders.open(repository, host);
      const content = must(vault.get(backup.snapshot).content, 'the backup of a volume');
      if (backup.kind === 'files') {
        daemon?.staged.set(staging, { ...content, isBackup: true });
        return { bytes: vault.get(backup.snapshot).backup.bytes };
      }
      await work(...RESTORE_MS);
      const base = must(content.database, 'the backup of a database');
      const { head, replayed } = recover(base, archive.fetch(replay?.parts ?? []), replay?.at ?? '');
      const data =
        backup.kind === 'dump'
          ? servers.created(content.writes)
          : servers.promoted({ ...base, head, setting: '', slots: {} });
      daemon?.staged.set(staging, {
        ...servers.contentOf(data),
        folder: loader && findDataFolder(loader),
        isBackup: true,
      });
      return { bytes: BYTES, ...(replay && { replayed }) };
    },
  }) satisfies Partial<Handlers>;

/** A real loader puts the database where the service's present PGDATA points, which need not be the volume's top. */
function findDataFolder({ task }: RestoreLoader): string | undefined {
  const { env, mounts } = task.spec.container_spec;
  const path = env.findLast((entry) => entry.startsWith('PGDATA='))?.slice('PGDATA='.length) ?? PGDATA;
  const mount = mounts.find(({ target }) => isWithin(path, target));
  return mount && [mount.volume_options?.subpath, posix.relative(mount.target, path)].filter(Boolean).join('/');
}

async function read(
  { servers, freezer }: Pick<Parts, 'servers' | 'freezer'>,
  { source, onCue }: NodeCallRequest<'backup-store'>,
  host: Host,
  context: CallContext,
): Promise<Payload> {
  if (source.kind === 'set' || source.kind === 'upload') return { upload: await uploadOf(context) };
  if (source.kind === 'files') {
    if (onCue) await context.download?.(CUE).then(() => uploadOf(context));
    if (source.atRest) checkAtRest(host, source.volume);
    const present = readSource(host, { name: source.volume, mark: source.mark ?? '', folder: source.folder });
    const content = source.frozenCopy ? freezer.read(host, source.volume, source.frozenCopy) : present;
    if (onCue) await context.download?.(CUE);
    return { content };
  }
  if (!source.command.includes(source.kind === 'dump' ? DUMP : BASE_BACKUP_SCRIPT))
    throw new Error(`the model of PostgreSQL does not know this backup: ${source.command.join(' ')}`);
  const first = contentOf(programIn(servers, host, source.containerId).copy);
  await context.work(...STORE_MS);
  const last = contentOf(programIn(servers, host, source.containerId).copy);
  // A dump has the rows of its start. A base backup has the WAL up to its end.
  return { content: source.kind === 'dump' ? first : last };
}

async function uploadOf({ upload, work }: CallContext): Promise<Buffer> {
  const pieces = [];
  for await (const piece of upload ?? []) pieces.push(piece);
  await work(20, 500);
  return Buffer.concat(pieces);
}

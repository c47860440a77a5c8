/** The nodes' side of model/volume/calls/, on the simulated disks. All that the managers do with it is real. */
import { must } from '../../../lib/assert.js';
import { rfc3339, sleep } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import type { CallNode, CallOptions } from '../../../manager/access/tunnels/node-calls.js';
import { UNKNOWN } from '../../../model/host-paths/calls.js';
import type { CallName, RequestOf, ResultOf } from '../../../model/volume/calls/calls.js';
import { isSameCopy } from '../../../model/volume/marks.js';
import type { Cluster } from '../cluster.js';
import type { Surroundings } from '../surroundings.js';
import { findingOf, type Content, type Copy, type Staged } from './disk.js';
import type { Host } from './host.js';
import type { Machine } from './machine.js';
import type { Process } from './process.js';
import { BYTES, Vault } from './vault.js';

/** Learns what calls have done to the data. */
export interface DiskObserver {
  noteRestored(host: Host, name: string): void;
  noteRemoved(host: Host, name: string, copy: Copy): void;
}

type Handlers = {
  [Name in CallName]: (
    request: RequestOf<Name>,
    host: Host,
    options: CallOptions,
  ) => ResultOf<Name> | Promise<ResultOf<Name>>;
};

/** For a request to arrive, and again for its answer. */
const DELAYS = [2, 2, 5, 20, 50, 500];

export class NodeCalls {
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #handlers: Handlers;

  constructor(cluster: Cluster, around: Surroundings, observer: DiskObserver) {
    this.#cluster = cluster;
    this.#around = around;
    const vault = new Vault(around.clock);
    this.#handlers = {
      ...volumeCalls(around, observer),
      ...transferCalls,
      ...backupCalls(vault),
      'backup-clock': () => ({ time: rfc3339(around.clock.now()) }),
      'backup-read': ({ repository }) => {
        throw swarmError('REPOSITORY_MISSING', { address: repository.volumeId }); // the vault has no backup sets
      },
      ...logCalls,
      ...previewCalls,
      'standby-promote': () => ({ refused: true }), // no host has a clone: sim/standby/ has its own
      'image-clean': () => ({}),
      'host-paths': ({ paths }) => ({ found: paths.map(() => UNKNOWN) }),
      ...routeCalls,
    };
  }

  /** Returns the calls of one manager. One that breaks may have done its work. */
  from(manager: Machine, { clock }: Process): CallNode {
    const { dice, trace } = this.#around;
    return async (node, name, request, options) => {
      await sleep(clock, dice.pick(DELAYS), options.signal);
      const host = this.#cluster.members.find(({ id }) => id === node);
      const daemon = host?.daemon;
      const isReached = (): boolean =>
        host?.daemon === daemon && host !== undefined && !this.#cluster.network.isCut(host.ip, manager.ip);
      if (!host || !daemon?.inbox.session || !isReached())
        throw swarmError('NODE_AWAY', { node, why: 'it does not answer' });
      if (!host.engine.isUp) throw swarmError('ENGINE_UNREACHABLE', { addr: node, detail: 'connection refused' });
      if (name !== 'volume-survey') trace(`call: ${name} on ${node} ${JSON.stringify(request).slice(0, 100)}`);
      const result = await this.#handlers[name](request, host, options);
      await sleep(clock, dice.pick(DELAYS), options.signal);
      if (!isReached()) throw swarmError('NODE_CALL_BROKEN', { node, detail: 'the answer ended early' });
      return result;
    };
  }
}

/** Simulated tasks write no lines. */
const logCalls = { 'logs-search': () => ({}), 'logs-purge': () => ({}) };

/** These only feed the warnings of plans. */
const previewCalls = {
  'project-volumes': () => ({ volumes: [] }),
  'project-merge-preview': () => ({ conflicts: [] }),
  'anonymous-volumes': () => ({ volumes: [] }),
  'image-volumes': () => ({ images: [] }),
  'compose-projects': () => ({ projects: [], existing: [] }),
};

/** Simulated nodes have no visitors. */
const routeCalls = { 'route-answers': () => ({ counts: [] }) };

const volumeCalls = ({ clock }: Surroundings, observer: DiskObserver) =>
  ({
    'volume-survey': ({ names, unread = [], marked = false }, { disk }) => ({
      now: clock.now(),
      found: [...disk.volumes].flatMap(([name, copy]): ResultOf<'volume-survey'>['found'] => {
        const isAsked = names?.includes(name) ?? true;
        if (copy.mark === '' && (isAsked || marked)) disk.isWritten(name);
        if (!isAsked && !(marked && copy.mark !== '')) return [];
        return [[name, { ...findingOf(copy), ...((!isAsked || unread.includes(name)) && { modified: 0 }) }]];
      }),
    }),
    'volume-mark': ({ name, mark, replaces }, { disk }) => {
      const marked = disk.mark(name, mark, replaces);
      if (!marked) throw swarmError('NOT_FOUND', { kind: 'volume', ref: name });
      return marked;
    },
    'volume-remove': ({ name }, host) => {
      const { disk, engine } = host;
      if (engine.usersOf(name).some(({ state }) => state !== 'exited')) throw inUse(name);
      for (const { id } of engine.usersOf(name)) engine.destroy(id);
      const copy = disk.volumes.get(name);
      disk.volumes.delete(name);
      if (copy) observer.noteRemoved(host, name, copy);
      return {};
    },
    'staging-adopt': ({ volume, staging, mark }, host) => {
      const staged = stagedOn(host, { volume, staging });
      host.daemon?.staged.delete(staging);
      checkAtRest(host, volume);
      const setAside = host.disk.adopt(volume, staged);
      if (staged.isBackup) observer.noteRestored(host, volume);
      return { setAside, ...(mark !== undefined && host.disk.mark(volume, mark)) };
    },
    'staging-discard': ({ volume }, { daemon }) => {
      for (const name of daemon?.staged.keys() ?? []) if (name.startsWith(`${volume}.`)) daemon?.staged.delete(name);
      return {};
    },
  }) satisfies Partial<Handlers>;

/** Each pass carries the whole content. */
const transferCalls = {
  'transfer-open': ({ staging }, { daemon }) => {
    daemon?.staged.set(staging, { writes: 0n, modified: 0, isBackup: false });
    return { root: { uid: 0, gid: 0 }, freeBytes: 1_000 * BYTES };
  },
  'transfer-scan': ({ volume, last, mark }, host) => {
    sourceOn(host, volume, mark);
    if (last) checkAtRest(host, volume);
    return { bytes: 1, files: 1, others: 0 };
  },
  'transfer-send': async ({ volume }, host, { download }) => {
    const digest = encoded(sourceOn(host, volume));
    await download?.(Buffer.from(digest));
    return { digest, labels: {} };
  },
  'transfer-receive': async (names, host, { upload = [] }) => {
    const staged = stagedOn(host, names);
    for await (const piece of upload) Object.assign(staged, decoded(Buffer.from(piece).toString()));
    return { digest: encoded(staged) };
  },
  'transfer-close': () => ({}),
  'image-layers': () => ({ present: 0, image: '' }),
  'image-remove-partial': () => ({}),
  'image-prepare': ({ image }, { engine }) => {
    if (!engine.images.has(image)) throw swarmError('IMAGE_NOT_FOUND', { image, detail: 'manifest unknown' });
    return {};
  },
} satisfies Partial<Handlers>;

const backupCalls = (vault: Vault) =>
  ({
    'target-check': () => ({ warnings: [] }),
    'target-list': () => ({ repositories: vault.repositories() }),
    'backup-store': (request, host) => {
      const source = must(request.source.kind === 'files' ? request.source : undefined, 'a backup of files');
      if (source.atRest) checkAtRest(host, source.volume);
      const snapshot = vault.store(request, sourceOn(host, source.volume, source.mark));
      return { snapshot, bytes: BYTES, addedBytes: BYTES, warnings: [] };
    },
    'backup-confirm': ({ snapshot }) => ({ backup: vault.confirm(snapshot), warnings: [] }),
    'backup-list': ({ repository }) => ({ backups: vault.list(repository) }),
    'backup-check': () => ({ damage: '' }),
    'archive-command': () => ({ code: 127, output: 'there is no database' }),
    'archive-ship': () => ({ next: '' }),
    'archive-list': () => ({ parts: [] }),
    'archive-fingerprint': () => ({ fingerprint: '' }),
    'archive-forget': () => ({}),
    'backup-restore': ({ backup, staging }, { daemon }) => {
      const { writes, modified } = vault.get(backup.snapshot);
      daemon?.staged.set(staging, { writes, modified, isBackup: true });
      return { bytes: BYTES };
    },
  }) satisfies Partial<Handlers>;

const encoded = ({ writes, modified }: Content): string => `${writes} ${modified}`;
function decoded(text: string): Content {
  const [writes = '', modified = ''] = text.split(' ');
  return { writes: BigInt(writes), modified: Number(modified) };
}

function sourceOn({ disk }: Host, name: string, mark?: string): Copy {
  const copy = disk.volumes.get(name);
  if (!copy || !isSameCopy(copy, mark)) throw swarmError('VOLUME_MISSING', { name });
  return copy;
}
function stagedOn({ daemon }: Host, { volume, staging }: { volume: string; staging: string }): Staged {
  const staged = daemon?.staged.get(staging);
  if (!staged) throw swarmError('STAGING_GONE', { name: volume });
  return staged;
}
function checkAtRest({ engine }: Host, name: string): void {
  if (engine.runsOn(name)) throw inUse(name);
}
const inUse = (name: string): Error => swarmError('IN_USE', { kind: 'volume', name, users: 'containers' });

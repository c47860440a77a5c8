import { formatRfc3339, sleep, type Clock } from '../../../../lib/clock.js';
import { swarmError } from '../../../../lib/errors.js';
import type { ResticRepository, StoredBackup } from '../../../../model/volume/calls/backup.js';
import type { NodeCallName, NodeCallRequest, NodeCallResult } from '../../../../model/volume/calls/calls.js';
import type { CallNode } from '../../../access/tunnels/node-calls.js';
import type { BackupStatus } from '../../../../proto/types.js';
import { FakeFreezer } from './fake-freezer.js';
import { listExpiredBackups } from './keep.js';

type Snapshot = StoredBackup & { data: string; counts: boolean; archive?: Buffer };
type Handlers = { [Name in NodeCallName]?: (request: NodeCallRequest<Name>, node: string) => NodeCallResult<Name> };

/** For tests: nodes whose volumes each hold one text, and a target in memory. Each call takes a second. */
export class FakeNodes {
  /** What restic reports as added by each pass. */
  addedBytes = 0;
  /** By "NODE:VOLUME". */
  readonly data = new Map<string, string>();
  /** By "CLUSTER/VOLUME", or for a held one by "NODE:ID". */
  readonly repositories = new Map<string, Snapshot[]>();
  /** Those that a user has deleted. The index still has them. */
  readonly deleted = new Set<string>();
  readonly calls: { name: NodeCallName; node: string; request: object }[] = [];
  /** Runs at the beginning of each call. It may throw, or return the time that the call takes. */
  before: (name: NodeCallName, request: object) => number | undefined = () => undefined;
  /** The calls that a test answers itself. */
  more: Handlers = {};
  damage = '';
  targetDisk: BackupStatus['target_disk'] = 'remote';
  /** The bytes that the held repositories of each node may take. Each character of the data is one. */
  readonly limits = new Map<string, number>();
  /** What a dump prints. */
  dump = 'rows '.repeat(100);
  readonly freezer: FakeFreezer;
  /** Holders call a smaller repository negligible. */
  negligibleBytes = 0;
  readonly #permits = new Map<string, { id: string }[]>();
  readonly #evicted = new Set<string>();
  readonly #clock: Clock;
  #snapshots = 0;
  #upload = Buffer.alloc(0);

  constructor(clock: Clock) {
    this.#clock = clock;
    this.freezer = new FakeFreezer(clock, this.data);
  }

  readonly call: CallNode = async (node, name, request, options) => {
    const { signal, upload = [], download } = options;
    if ('onCue' in request) await download?.(Buffer.of(1));
    const pieces: Uint8Array[] = [];
    if (name !== 'freeze-copy') for await (const piece of upload) pieces.push(piece);
    if (pieces.length > 0) this.#upload = Buffer.concat(pieces);
    if (name === 'backup-read') {
      const { repository, snapshot } = request as NodeCallRequest<'backup-read'>;
      await download?.(this.#open(repository).find((each) => each.snapshot === snapshot)!.archive!);
    }
    if (name !== 'volume-survey' && name !== 'anonymous-volumes') {
      this.calls.push({ name, node, request });
      await sleep(this.#clock, this.before(name, request) ?? 1000, signal);
    }
    if (name === 'freeze-copy') return this.freezer.copy(request as NodeCallRequest<'freeze-copy'>, node, options);
    return (this.more[name] ?? this.#handlers[name]!)(request, node);
  };

  requests<Name extends NodeCallName>(name: Name): NodeCallRequest<Name>[] {
    return this.calls.filter((call) => call.name === name).map(({ request }) => request as NodeCallRequest<Name>);
  }
  /** Returns the data of the backups that count. */
  good(repository = 'c/data'): string[] {
    return (this.repositories.get(repository) ?? [])
      .filter(({ counts, suspect }) => counts && !suspect)
      .map(({ data }) => data);
  }
  /** Makes all calls of this name fail from now on. */
  fail(failing: NodeCallName, detail = 'the target is down'): void {
    this.before = (name) => {
      if (name === failing) throw swarmError('UNREACHABLE', { addr: 'vault', detail });
    };
  }
  heal(): void {
    this.before = () => undefined;
  }

  /** The node removes all repositories that the leader has let it evict. */
  evict(node: string): void {
    for (const { id } of this.#permits.get(node) ?? [])
      if (this.repositories.delete(`${node}:${id}`)) this.#evicted.add(`${node}:${id}`);
  }

  #measure(node: string): NodeCallResult<'holder-measure'> {
    const repositories = [...this.repositories]
      .filter(([key]) => key.startsWith(`${node}:`))
      .map(([key, snapshots]) => ({
        id: key.slice(node.length + 1),
        bytes: snapshots.map(({ data }) => data).join('').length,
      }))
      .map((each) => ({ ...each, isNegligible: each.bytes < this.negligibleBytes }));
    const [limitBytes, repositoryBytes] = [
      this.limits.get(node) ?? 1e6,
      repositories.reduce((sum, { bytes }) => sum + bytes, 0),
    ];
    const budget = {
      roomBytes: Math.max(0, limitBytes - repositoryBytes),
      excessBytes: Math.max(0, repositoryBytes - limitBytes),
    };
    const evicted = [...this.#evicted].flatMap((key) => (key.startsWith(`${node}:`) ? key.slice(node.length + 1) : []));
    return { repositories, evicted, budget };
  }

  #open({ clusterId, volumeId, held }: ResticRepository, create = false): Snapshot[] {
    const key = held ? `${held.nodeId}:${held.id}` : `${clusterId}/${volumeId}`;
    if (create && !this.repositories.has(key)) this.repositories.set(key, []);
    const snapshots = this.repositories.get(key);
    if (!snapshots) throw swarmError('REPOSITORY_MISSING', { address: key });
    return snapshots;
  }

  readonly #handlers: Handlers = {
    'volume-survey': ({ names = [] }, node) => ({
      now: this.#clock.now(),
      found: names
        .filter((name) => this.data.has(`${node}:${name}`))
        .map((name) => [name, { shared: false, empty: false, modified: 0 }]),
    }),
    'anonymous-volumes': () => ({ volumes: [] }),
    'freeze-measure': () => ({ bytes: 0 }),
    'freeze-refresh': (request, node) => this.freezer.refresh(request, node),
    'freeze-clean': (request, node) => this.freezer.clean(request, node),
    'holder-measure': ({ evictable = [] }, node) => {
      this.#permits.set(node, evictable);
      return this.#measure(node);
    },
    'holder-remove': ({ id }, node) => {
      for (const index of [this.repositories, this.#evicted]) index.delete(`${node}:${id}`);
      return {};
    },
    'backup-prune': ({ repository, forget }) => {
      const snapshots = this.#open(repository);
      snapshots.splice(0, Infinity, ...snapshots.filter(({ snapshot }) => !forget.includes(snapshot)));
      return {};
    },
    'task-listens': () => ({ isSilent: false }),
    'image-prepare': () => ({}),
    // A host folder has its text under the name of its record.
    'folder-check': () => ({ file: '' }),
    'folder-stage': () => ({}),
    'folder-adopt': ({ volume, staging, path, keepsExisting }, node) => {
      const old = this.data.get(`${node}:${volume}`);
      if (old !== undefined && keepsExisting) return { setAside: '' };
      this.data.set(`${node}:${volume}`, this.data.get(`${node}:${staging}`)!);
      if (old !== undefined) this.data.set(`${node}:${path}.old`, old);
      return { setAside: old === undefined ? '' : `${path}.old` };
    },
    'target-check': () => ({ warnings: [] }),
    'target-list': () => ({
      repositories: [...this.repositories.keys(), ...this.deleted]
        .filter((key) => key.includes('/'))
        .map((key) => {
          const [clusterId = '', volumeId = ''] = key.split('/');
          return { clusterId, volumeId };
        }),
    }),
    'backup-store': ({ repository, create, source, generation, set }, node) => {
      const data =
        source.kind === 'files'
          ? source.frozenCopy
            ? this.freezer.read(source.frozenCopy)
            : this.data.get(`${node}:${source.volume}`)!
          : source.kind === 'dump'
            ? this.dump
            : source.kind;
      const { held } = repository;
      if (held && data.length > this.#measure(held.nodeId).budget.roomBytes)
        throw swarmError('HOLDER_FULL', { node: held.nodeId, detail: 'its share is used up' });
      const snapshot = (++this.#snapshots).toString(16).padStart(8, 'a').padEnd(64, '0');
      const facts = { time: formatRfc3339(this.#clock.now()), kind: source.kind, bytes: data.length, node, generation };
      const base = source.kind === 'base' && 'chain' in source.base && { base: { ...source.base, ended: facts.time } };
      this.#open(repository, create).push({
        snapshot,
        ...facts,
        ...base,
        ...(set && { set, archive: this.#upload }),
        data,
        counts: false,
      });
      return { snapshot, bytes: data.length, addedBytes: this.addedBytes, warnings: [] };
    },
    'backup-confirm': (request) => {
      const { repository, snapshot, suspect } = request;
      const snapshots = this.#open(repository);
      const backup = snapshots.find((each) => each.snapshot === snapshot)!;
      backup.counts = true;
      if (suspect) backup.suspect = true;
      const alike = snapshots.filter((each) => each.counts && each.suspect === backup.suspect);
      // So that tests can count the backups in a user's target, these expire only by a `keep` with nothing but `last`.
      const { last: _, ...periods } = request.keep;
      if (repository.held || Object.values(periods).every((count) => count === 0))
        for (const old of listExpiredBackups(alike, request)) snapshots.splice(snapshots.indexOf(old), 1);
      return { backup, warnings: [], disk: this.targetDisk };
    },
    'backup-list': ({ repository, withSuspect }) => ({
      backups: this.#open(repository).filter(({ counts, suspect }) => counts && (!suspect || withSuspect)),
    }),
    // In these volumes, each "#" is a byte of a log.
    'backup-measure-logs': ({ repository, snapshot }) => ({
      bytes: this.#open(repository)
        .find((each) => each.snapshot === snapshot)!
        .data.replace(/[^#]/g, '').length,
    }),
    'backup-summary': ({ repository: { clusterId, volumeId } }) => {
      const all = this.repositories.get(`${clusterId}/${volumeId}`) ?? [];
      return { snapshots: all.length, stacks: [...new Set(all.flatMap(({ set }) => set?.stack ?? []))] };
    },
    'backup-delete': ({ repository }) => {
      this.#open(repository).length = 0;
      return {};
    },
    'backup-read': () => ({}),
    'volume-remove': ({ name }, node) => ({ wasThere: this.data.delete(`${node}:${name}`) }),
    'backup-check': () => ({ damage: this.damage }),
    'backup-restore': ({ repository, backup, staging }, node) => {
      const { data } = this.#open(repository).find(({ snapshot }) => snapshot === backup.snapshot)!;
      this.data.set(`${node}:${staging}`, data);
      return { bytes: data.length };
    },
    'staging-create': ({ staging }, node) => this.data.set(`${node}:${staging}`, ''),
    'staging-adopt': ({ volume, staging }, node) => {
      const old = this.data.get(`${node}:${volume}`);
      const setAside = old === undefined ? '' : `${volume}.old-${this.requests('staging-adopt').length}`;
      if (old !== undefined) this.data.set(`${node}:${setAside}`, old);
      this.data.set(`${node}:${volume}`, this.data.get(`${node}:${staging}`)!);
      this.data.delete(`${node}:${staging}`);
      return { setAside };
    },
    'staging-discard': ({ volume }, node) => {
      for (const key of this.data.keys()) if (key.startsWith(`${node}:${volume}.incoming-`)) this.data.delete(key);
      return {};
    },
  };
}

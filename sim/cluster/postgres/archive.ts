/** The WAL archive in the target, and the calls that fill it, with the steps of agent/backups/ship.ts. */
import { formatRfc3339, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { getLastFingerprint, computePartExtent } from '../../../model/volume/archive.js';
import type { ArchivePart } from '../../../model/volume/calls/archive.js';
import type { ResticRepository } from '../../../model/volume/calls/backup.js';
import type { NodeCallRequest, NodeCallResult } from '../../../model/volume/calls/calls.js';
import { formatFingerprint, parseFingerprint, type WalFingerprint } from '../../../model/volume/wal.js';
import type { Handlers } from '../host/handlers.js';
import type { Host } from '../host/host.js';
import type { ChainFolder } from './files.js';
import { fingerprintOf, hasFingerprint, parseSegment, segmentName, type Segments } from './wal.js';

type Shipment = NodeCallRequest<'archive-ship'>;

export class Archive {
  readonly counts = { parts: 0 };
  readonly #clock: Clock;
  /** By their snapshots, oldest first. */
  readonly #parts = new Map<string, { volumeId: string; part: ArchivePart; segments: Segments }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly calls = {
    'archive-ship': (request, host) => this.#ship(request, host),
    'archive-list': ({ repository }) => ({ parts: this.#list(repository) }),
    'archive-fingerprint': ({ spool, chain }, { disk }) => {
      const folder = disk.volumes.get(spool)?.spool?.[chain];
      const head = folder && [...folder.segments.values()].at(-1);
      return { fingerprint: head ? formatFingerprint(fingerprintOf(head, folder.timeline)) : '' };
    },
    'archive-forget': ({ snapshots }) => {
      for (const snapshot of snapshots) this.#parts.delete(snapshot);
      return {};
    },
  } satisfies Partial<Handlers>;

  /** Later parts overwrite the files of earlier parts. */
  fetch(snapshots: readonly string[]): Segments {
    return new Map(
      snapshots.flatMap((ref) => {
        const stored = this.#parts.get(ref);
        if (!stored) throw swarmError('NOT_FOUND', { kind: 'snapshot', ref });
        return [...stored.segments];
      }),
    );
  }

  #list({ volumeId }: ResticRepository): ArchivePart[] {
    return [...this.#parts.values()].flatMap((stored) => (stored.volumeId === volumeId ? stored.part : []));
  }
  #ship(request: Shipment, { disk, engine }: Host): NodeCallResult<'archive-ship'> {
    const { spool: name, chain, until, position = '', segmentsMax = Infinity } = request;
    const copy = disk.volumes.get(name);
    if (!copy) return { next: '' };
    const { [chain]: present, ...others } = copy.spool ?? {};
    for (const [id, folder] of Object.entries(others)) this.#store(request, id, folder);
    copy.spool = present ? { [chain]: present } : {};
    if (chain === '' && engine.usersOf(name).length === 0) disk.volumes.delete(name);
    if (!present) return { next: '' };
    const folder = until === '' ? present : { ...present, received: { until, position } };
    if (!this.#store(request, chain, folder)) return { next: '', lacksArchived: true };
    const segments = new Map([...folder.segments].slice(folder.segments.size > segmentsMax ? -1 : 0));
    copy.spool = { [chain]: { ...folder, segments } };
    return { next: segmentName(folder.timeline, Math.max(folder.from, ...segments.keys())) };
  }
  /** Returns false if the folder does not continue what the target has. */
  #store({ repository, fingerprint = '' }: Shipment, chain: string, folder: ChainFolder): boolean {
    const { segments, timeline, received } = folder;
    const names = [...segments.keys()].map((segment) => segmentName(timeline, segment));
    const [first, last] = [names[0], names.at(-1)];
    if (first === undefined || last === undefined) return true;
    const stored = this.#list(repository).filter((part) => part.chain === chain);
    const [end, claimed] = [getLastFingerprint(stored), fingerprint].map(parseFingerprint);
    if (end && end.segment >= first && !contains(folder, end)) return false;
    const reach = { first, ...received, fingerprint: claimed && contains(folder, claimed) ? fingerprint : '' };
    const snapshot = `part${++this.counts.parts}`;
    const part = {
      snapshot,
      time: formatRfc3339(this.#clock.now()),
      chain,
      first,
      last,
      ...computePartExtent(reach, stored),
    };
    this.#parts.set(snapshot, { volumeId: repository.volumeId, part, segments });
    return true;
  }
}

function contains({ segments, timeline }: ChainFolder, fingerprint: WalFingerprint): boolean {
  const file = parseSegment(fingerprint.segment);
  const head = segments.get(file.segment);
  return head !== undefined && file.timeline === timeline && hasFingerprint(head, fingerprint);
}

/** All PostgreSQL servers of a world, with streaming replication and synchronous commit. */
import { must } from '../../../lib/assert.js';
import { limits } from '../../../lib/limits.js';
import { parseRule } from '../../../manager/data/standby/postgres/statements.js';
import { STANDBY_ROLE } from '../../../model/volume/standby.js';
import type { Cluster } from '../cluster.js';
import type { Content, Writes } from '../host/disk.js';
import type { Host } from '../host/host.js';
import type { Surroundings } from '../surroundings.js';
import type { DataFolder } from './files.js';
import { dataOf, isRunning, programOf, runsPostgres } from './programs.js';
import type { Container, Primary, Program, Receiver, Session, Standby } from './programs.js';
import { hasRecord, parseSegment, SEGMENT_BYTES, segmentOf, type WalRecord } from './wal.js';

/** `max_slot_wal_keep_size`. */
export const SLOT_SEGMENTS_MAX = 16;
const CHECKPOINT_BYTES = 120;
const CLONE_MS = [500, 500, 3_000, 15_000];

export const slotOf = (standbyId: string): string => `${STANDBY_ROLE}_${standbyId}`;

export class Servers {
  /** `standbys ahead`: these have acknowledged WAL of another history. */
  readonly counts = { clones: 0, 'standbys ahead': 0 };
  /** Commits that wait for a standby can take all connections. A low limit makes that happen soon. */
  maxConnections = 20;
  readonly #cluster: Cluster;
  readonly #around: Surroundings;
  readonly #programs = new Map<Container, Program>();
  #ids = 0;

  constructor(cluster: Cluster, around: Surroundings) {
    this.#cluster = cluster;
    this.#around = around;
  }

  running<Role extends Program['role']>(role: Role): (Program & { role: Role })[] {
    return [...this.#programs.values()].filter(
      (program): program is Program & { role: Role } => program.role === role && isRunning(program),
    );
  }
  hasFreeConnection({ waiting }: Primary): boolean {
    return waiting.length < this.maxConnections;
  }
  /** Undefined: the container does not run. */
  find(host: Host, containerId: string): Program | undefined {
    this.step();
    return [...this.#programs.values()].find((each) => each.host === host && each.container.id === containerId);
  }
  sessionsOf(primary: Primary, role: 'standby' | 'receiver'): Session[] {
    return [...this.#programs.values()].flatMap((each) =>
      each.role === role && each.session?.primary === primary ? each.session : [],
    );
  }

  /** Notices new containers, streams the WAL, and answers the commits that need wait no longer. */
  step(): void {
    for (const [container, program] of this.#programs) if (!isRunning(program)) this.#programs.delete(container);
    for (const host of this.#cluster.hosts)
      for (const container of host.engine.containers) if (runsPostgres(container)) this.#start(host, container);
    for (const standby of this.running('standby')) standby.session = this.#unanswered(standby) ?? this.#follow(standby);
    for (const each of this.running('receiver')) each.session = this.#unanswered(each) ?? this.#receive(each);
    for (const primary of this.running('primary')) this.#answer(primary);
  }

  /** Calls `confirm` when the client gets its answer, which may be never. */
  commit(primary: Primary, row: Writes, bytes: number, confirm: () => void): void {
    const { head: previous, oldest, slots } = dataOf(primary);
    const head = this.#record(previous, bytes, row);
    const last = segmentOf(head.end);
    const needed = Math.min(last - 1, ...Object.values(slots).filter((segment) => segment >= oldest));
    this.change(primary, { head, oldest: Math.max(oldest, needed, last - SLOT_SEGMENTS_MAX) });
    primary.waiting.push({ end: head.end, confirm });
    this.#answer(primary);
  }
  checkpoint(primary: Primary): void {
    this.change(primary, { head: this.#record(dataOf(primary).head, CHECKPOINT_BYTES) });
  }
  change({ copy }: Program, change: Partial<DataFolder>): void {
    Object.assign(copy, this.contentOf({ ...must(copy.database, 'a data folder'), ...change }));
  }

  contentOf(database: DataFolder): Content {
    return { database, writes: database.head.rows, modified: this.#around.clock.now() };
  }
  /** As initdb, followed by the load of these rows. */
  created(rows: Writes): DataFolder {
    const head = this.#record(undefined, CHECKPOINT_BYTES, rows);
    const system = String(7_000_000 + head.id);
    return { system, timeline: 1, head, oldest: 1, setting: '', slots: {}, clone: '', isStandby: false };
  }
  /** Returns the data after the end of a recovery. */
  promoted(data: DataFolder): DataFolder {
    const head = this.#record(data.head, CHECKPOINT_BYTES);
    return { ...data, head, timeline: data.timeline + 1, oldest: segmentOf(head.end), isStandby: false };
  }

  #record(previous: WalRecord | undefined, bytes: number, row = 0n): WalRecord {
    const { end = SEGMENT_BYTES, rows = 0n } = previous ?? {};
    const time = this.#around.clock.now();
    return { id: ++this.#ids, previous, end: end + bytes, time, isCommit: row !== 0n, rows: rows | row };
  }
  #start(host: Host, container: Container): void {
    if (this.#programs.has(container)) return;
    const program = programOf(host, container, this.#around.clock.now());
    this.#programs.set(container, program);
    this.#around.trace(`postgres: a ${program.role} starts on ${host.id}:${program.volume}`);
    if (program.role !== 'primary') return;
    program.copy.database ??= this.created(0n);
    if (!dataOf(program).isStandby) this.checkpoint(program);
  }
  /** A primary compares only names and positions. */
  #answer(primary: Primary): void {
    const rule = parseRule(dataOf(primary).setting);
    const named = this.sessionsOf(primary, 'standby').find(({ name }) => name === rule?.clone);
    const flushed = rule ? (named?.flushed ?? 0) : Infinity;
    while (primary.waiting[0] && primary.waiting[0].end <= flushed) primary.waiting.shift()?.confirm();
  }

  #reaches({ host }: Program, primary: Primary): boolean {
    return host === primary.host || !this.#cluster.network.isCut(host.ip, primary.host.ip);
  }
  /** Returns a session over a cut link that has not timed out yet. */
  #unanswered(program: Standby | Receiver): Session | undefined {
    const { session } = program;
    if (!session || this.#reaches(program, session.primary)) return undefined;
    return this.#around.clock.now() - session.heardAt < limits.standby_silence_ms ? session : undefined;
  }

  /** The name of the service may lead to any of its containers, also to a former primary. */
  #follow(standby: Standby): Session | undefined {
    const slot = slotOf(standby.id);
    const candidates = this.running('primary').filter(
      (each) =>
        each.container.config.name.startsWith(`${standby.service}.`) &&
        this.#reaches(standby, each) &&
        (dataOf(each).slots[slot] ?? -1) >= dataOf(each).oldest,
    );
    const primary = candidates.find((each) => each === standby.session?.primary) ?? candidates[0];
    const own = standby.copy.database;
    // After a promotion, its folder has been renamed, and the script only sleeps.
    if (standby.isPromoted) return undefined;
    if (!own) return void this.#clone(standby, primary);
    if (!primary || !own.isStandby) return undefined;
    const { system, timeline, head, oldest, slots } = dataOf(primary);
    // It asks for the WAL from the start of its last segment.
    const wanted = segmentOf(own.head.end);
    if (system !== own.system || timeline !== own.timeline || wanted < oldest || wanted > segmentOf(head.end))
      return undefined;
    const session = { primary, name: own.clone, heardAt: this.#around.clock.now() };
    if (!hasRecord(head, own.head)) {
      // Once the primary has passed it, it finds a broken link between two records, and disconnects.
      if (head.end > own.head.end) return undefined;
      if (standby.session?.primary !== primary) this.counts['standbys ahead']++;
      return { ...session, flushed: own.head.end };
    }
    if (head !== own.head) this.change(standby, { head });
    if (slots[slot] !== segmentOf(head.end)) this.change(primary, { slots: { ...slots, [slot]: segmentOf(head.end) } });
    return { ...session, flushed: head.end };
  }
  #clone(standby: Standby, primary: Primary | undefined): void {
    const { clock, dice, trace } = this.#around;
    const { host, container, copy, id } = standby;
    if (!primary || primary !== (standby.cloning?.primary ?? primary)) return host.engine.exit(container.id, 1);
    standby.cloning ??= { primary, until: clock.now() + dice.pick(CLONE_MS) };
    if (clock.now() < standby.cloning.until) return;
    const clone = `${id}_${++this.#ids}`;
    Object.assign(copy, this.contentOf({ ...dataOf(primary), setting: '', slots: {}, clone, isStandby: true }));
    this.counts.clones++;
    trace(`postgres: ${host.id} has cloned ${primary.host.id}`);
  }

  /** pg_receivewal writes its last segment again, and checks nothing of the segments before. */
  #receive(receiver: Receiver): Session | undefined {
    const { copy, chain, name, source } = receiver;
    const { timeline, segment: from } = parseSegment(receiver.from);
    const empty = { timeline, from, segments: new Map<number, WalRecord>(), received: { until: '', position: '' } };
    const folder = copy.spool?.[chain] ?? empty;
    copy.spool = { ...copy.spool, [chain]: folder };
    const primary = this.running('primary').find(({ container }) => container.config.name === source);
    if (!primary || !this.#reaches(receiver, primary)) return undefined;
    const { head, oldest } = dataOf(primary);
    const [wanted, last] = [Math.max(folder.from, ...folder.segments.keys()), segmentOf(head.end)];
    if (wanted < oldest || wanted > last || folder.timeline !== dataOf(primary).timeline) return undefined;
    const segments = new Map(folder.segments);
    for (let segment = wanted; segment <= last; segment++) segments.set(segment, head);
    copy.spool = { ...copy.spool, [chain]: { ...folder, segments } };
    return { primary, name, flushed: head.end, heardAt: this.#around.clock.now() };
  }
}

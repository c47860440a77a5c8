/** Every acknowledged number is read later, unless the operator has accepted its loss. */
import type { Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import type { CallRecord, History, Site } from '../history.js';
import { listConsents, type Consent } from './consents.js';
import { describeRun, findData, formatTime, getLife, hasFault, isAbsent } from './facts.js';
import { findUnrecognizableSharing } from './servers.js';
import type { Violation } from './violation.js';

const toBit = ({ request }: CallRecord): bigint => (request.type === 'add' ? 1n << BigInt(request.number) : 0n);

export function checkDurability(history: History, site: Site): Violation[] {
  // From then on, two servers may destroy the data.
  const until = findUnrecognizableSharing(history, site);
  const calls = history.calls.filter((call) => call.site === site.name && call.outcome === 'ok' && call.end < until);
  const damaged = calls.find(({ damage }) => damage);
  const violations = new SiteLedger(history, site, calls).check();
  if (!damaged) return violations;
  return [
    ...violations,
    { rule: 'damaged database', site, at: damaged.end, message: `${site.name}: ${damaged.damage}` },
  ];
}

class SiteLedger {
  readonly #history: History;
  readonly #site: Site;
  readonly #calls: readonly CallRecord[];
  readonly #runs: ReadonlyMap<string | undefined, ContainerRun>;
  readonly #consents: readonly Consent[];
  /** For each consent that has taken effect: servers from before this time have the data that it gave up. */
  readonly #switches = new Map<Consent, Millis>();

  /** `calls`: those of the site that have succeeded. */
  constructor(history: History, site: Site, calls: readonly CallRecord[]) {
    this.#history = history;
    this.#site = site;
    this.#calls = calls;
    this.#runs = new Map(history.runs.map((run) => [run.id, run]));
    this.#consents = listConsents(history, site);
  }

  /** Reports each pair of a server that has confirmed numbers and a server that lacks them, once. */
  check(): Violation[] {
    const violations = new Map<string, Violation>();
    const writes = this.#calls.filter(({ request }) => request.type === 'add').sort((a, b) => a.end - b.end);
    let owed: { write: CallRecord; bit: bigint }[] = [];
    let mask = 0n;
    for (const read of this.#calls) {
      if (read.numbers === undefined) continue;
      for (let write = writes[0]; write && write.end < read.start; write = writes[0]) {
        owed.push({ write, bit: toBit(write) });
        mask |= toBit(write);
        writes.shift();
      }
      const missing = mask & ~read.numbers;
      const absent = missing === 0n ? [] : owed.filter(({ bit }) => (bit & missing) !== 0n).map(({ write }) => write);
      const settled = absent.filter((write) => !this.#isStaleRead(read, write));
      const lost = settled.filter((write) => !this.#isAccepted(read, write) && !this.#isUnknowable(read, write));
      for (const write of settled) mask &= ~toBit(write);
      if (settled.length > 0) owed = owed.filter(({ bit }) => (bit & mask) !== 0n);
      this.#expireConsents(read);
      const key = `${lost[0]?.server} ${read.server}`;
      if (lost[0] && !violations.has(key)) violations.set(key, this.#report(read, lost[0], lost.length));
    }
    return [...violations.values()];
  }

  /** For a clustered store, the call stands for its server. */
  #getServerStart(call: CallRecord): Millis {
    return this.#runs.get(call.server)?.start ?? call.start;
  }

  /** A server that has been replaced answers until it can be stopped. Its old answers lose nothing. */
  #isStaleRead(read: CallRecord, write: CallRecord): boolean {
    const [reader, writer] = [this.#runs.get(read.server), this.#runs.get(write.server)];
    if (!reader || !writer || reader.start >= writer.start) return false;
    // A start-first update to another directory has two servers for a while. The newer one's answers count.
    if (findData(reader)?.directory !== findData(writer)?.directory && read.start < getLife(writer).end) return true;
    const since = { start: writer.start, end: read.end };
    const isReplaced = [...this.#switches.values()].some((time) => reader.start < time && time <= writer.start);
    return isReplaced || hasFault(this.#history, reader.host, since) || isAbsent(this.#history, reader.host, since);
  }

  #isAccepted(read: CallRecord, write: CallRecord): boolean {
    const [reader, writer] = [this.#runs.get(read.server), this.#runs.get(write.server)];
    return this.#consents.some((consent) => {
      if (consent.start > read.end || (!this.#switches.has(consent) && !consent.allows(reader))) return false;
      const time = this.#switches.get(consent) ?? Math.max(consent.start, this.#getServerStart(read));
      if (this.#getServerStart(write) >= time) return false;
      const isOutOfReach = !writer || hasFault(this.#history, writer.host, consent, ['cut', 'power-loss']);
      if (write.start > Math.max(time, consent.end) && !consent.isExplicit && !isOutOfReach) return false;
      this.#switches.set(consent, time);
      return true;
    });
  }

  /** A consent counts only for the first server after its command, whether that has lost anything or not. */
  #expireConsents(read: CallRecord): void {
    const reader = this.#runs.get(read.server);
    if (!reader) return;
    for (const consent of this.#consents)
      if (!this.#switches.has(consent) && reader.start > (consent.isUnfinished ? consent.end : consent.start))
        if (!consent.isUnfinished || consent.allows(reader)) this.#switches.set(consent, reader.start);
  }

  /** A new swarm cannot know of data on a host that has not joined it, unless its own hosts have a copy of that data. */
  #isUnknowable(read: CallRecord, write: CallRecord): boolean {
    const { commands, runs } = this.#history;
    const [reader, writer] = [this.#runs.get(read.server), this.#runs.get(write.server)];
    const founding = commands.findLast(({ args, start }) => /^(init|restore)$/.test(args[0] ?? '') && start < read.end);
    if (!founding || write.end > founding.end) return false;
    if (!reader || !writer) return true;
    const directory = findData(reader)?.directory;
    const hasCopy = runs.some((run) => run.start < founding.start && findData(run)?.directory === directory);
    return !hasCopy && isAbsent(this.#history, writer.host, { start: founding.end, end: reader.start });
  }

  #report(read: CallRecord, write: CallRecord, count: number): Violation {
    const [reader, writer] = [this.#runs.get(read.server), this.#runs.get(write.server)];
    const first = `the first at ${formatTime(this.#history, write.end)}${writer ? ` by ${describeRun(writer)}` : ''}`;
    const message = `${reader ? describeRun(reader) : this.#site.name} lacks ${count} confirmed numbers, ${first}`;
    return { rule: 'lost numbers', site: this.#site, at: read.end, message, reader, writer, read, write };
  }
}

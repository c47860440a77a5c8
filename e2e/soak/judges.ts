/** Judges the shop by what was seen. levels.ts judges the use of memory and disks. */
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import { formatCount, formatWait } from '../../lib/format.js';
import { describeRound } from './plan.js';
import { timeOfDay, type Audit, type Look, type Problem, type Seen, type Verdict, type Visit } from './seen.js';

/** Compares the orders that a database has with those that were confirmed before it was asked. */
export function audit(of: Audit['of'], at: Millis, before: readonly Visit[], stored: readonly string[]): Audit {
  const has = new Set(stored);
  const confirmed = before.filter(({ version }) => version !== '').map(({ order }) => order);
  return { of, at, confirmed: confirmed.length, missing: confirmed.filter((order) => !has.has(order)) };
}

function judgeAudits(claim: string, audits: readonly Audit[], noun: string): Verdict {
  const confirmed = audits.at(-1)?.confirmed ?? 0;
  const objections = audits
    .filter(({ missing }) => missing.length > 0)
    .map(({ at, missing }) => `${timeOfDay(at)}: ${missing.length} missing, such as ${missing.slice(0, 3).join(', ')}`);
  if (confirmed === 0) objections.push('no confirmed order was checked');
  return {
    claim,
    facts: [`${formatCount(audits.length, noun)}, the last with ${formatCount(confirmed, 'order')}`],
    objections,
  };
}

export function judgeOrders({ audits, visits }: Seen): Verdict {
  const verdict = judgeAudits(
    'No confirmed order is lost',
    audits.filter(({ of }) => of === 'database'),
    'check',
  );
  const failed = visits.filter(({ version }) => version === '').length;
  return {
    ...verdict,
    facts: [`${formatCount(visits.length, 'request')}, of which ${failed} failed`, ...verdict.facts],
  };
}

export const judgeBackups = ({ audits }: Seen): Verdict =>
  judgeAudits(
    'A restored backup has all orders from before it',
    audits.filter(({ of }) => of === 'backup'),
    'restore',
  );

export interface Outage {
  from: Millis;
  to: Millis;
  /** Whether most requests failed. A dead host alone fails only those that are sent to it. */
  isTotal: boolean;
}

/** Failures that are further apart belong to different outages. The visitor tries each address every two seconds. */
const GAP: Millis = 10 * SECOND;

/** Returns the times in which requests kept failing for a minute or more. */
export function outagesOf(visits: readonly Visit[]): Outage[] {
  const failures = visits.flatMap(({ at, version }) => (version === '' ? at : [])).sort((a, b) => a - b);
  const spans: { from: Millis; to: Millis; failed: number }[] = [];
  for (const at of failures) {
    const last = spans.at(-1);
    if (last && at - last.to <= GAP) Object.assign(last, { to: at, failed: last.failed + 1 });
    else spans.push({ from: at, to: at, failed: 1 });
  }
  return spans
    .filter(({ from, to }) => to - from >= MINUTE)
    .map(({ from, to, failed }) => {
      const all = visits.filter(({ at }) => at >= from && at <= to).length;
      return { from, to, isTotal: failed > all / 2 };
    });
}

const ABOUT_NODES = ['node_down', 'manager_unreachable', 'proxy_failed', 'proxy_outdated'];
const ABOUT_SERVICES = ['no_task', 'awaits_data', 'crash_loop', 'most_requests_fail', 'some_requests_fail'];

/** A failed backup or an earlier deploy makes `swarm status` exit with 1 too, but says nothing about an outage. */
function explains({ rule, service }: Problem, { isTotal }: Outage): boolean {
  if (ABOUT_NODES.includes(rule)) return !isTotal;
  return ABOUT_SERVICES.includes(rule) && ['shop_web', 'shop_db'].includes(service);
}

export function judgeStatus({ visits, looks }: Seen): Verdict {
  const outages = outagesOf(visits);
  const objections: string[] = [];
  const delays: Millis[] = [];
  for (const outage of outages) {
    const { from, to } = outage;
    const name = `the outage from ${timeOfDay(from)} to ${timeOfDay(to)}`;
    const tells = ({ problems }: Look): boolean => problems.some((problem) => explains(problem, outage));
    const during = looks.filter((look) => look.to >= from && look.from <= to);
    const silent = during.find((look) => look.from >= from + MINUTE && look.to <= to && !tells(look));
    const first = during.find(tells);
    if (silent) objections.push(`at ${timeOfDay(silent.from)}, it did not name ${name}`);
    else if (!first) objections.push(`no answer has named ${name}`);
    if (first) delays.push(first.to - from);
  }
  if (outages.length === 0) objections.push('there was no such outage');
  const total = outages.filter(({ isTotal }) => isTotal).length;
  const facts = [`${formatCount(outages.length, 'outage')} of a minute or more, ${total} of them for most requests`];
  if (delays.length > 0) facts.push(`the slowest was first seen there after ${formatWait(Math.max(...delays))}`);
  return { claim: 'When requests fail for a minute, "swarm status" says so', facts, objections };
}

export function judgeRounds({ played }: Seen): Verdict {
  const objections = played.flatMap(({ round, complaints, recovery }, index) =>
    [...complaints, ...(recovery === undefined ? ['the shop did not come back'] : [])].map(
      (complaint) => `round ${index + 1} (${describeRound(round)}): ${complaint}`,
    ),
  );
  const [faults, works] = [played.filter(({ round }) => round.fault), played.flatMap(({ round }) => round.work ?? [])];
  const broken = works.filter((work) => work.kind === 'release' && work.defect !== 'none').length;
  const count = (kind: string): string => formatCount(works.filter((work) => work.kind === kind).length, kind);
  const slowest = Math.max(0, ...faults.map(({ recovery = 0 }) => recovery));
  return {
    claim: 'Commands do what they say, and the shop comes back by itself',
    facts: [
      `${count('release')} (${broken} broken), ${count('backup')}, ${count('flood')}, ${count('switchover')}`,
      `${formatCount(faults.length, 'fault')}; all was well at most ${formatWait(slowest)} after the end of each`,
    ],
    objections,
  };
}

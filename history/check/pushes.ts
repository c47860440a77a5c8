/** Every push gets an answer, and none is silently dropped. */
import { MINUTE, type Millis } from '../../lib/clock.js';
import type { FollowReport, History, PushRecord } from '../history.js';
import { AFTERMATH, changesSwarm } from './facts.js';
import type { Violation } from './violation.js';

/** The operator has the branch polled every ten seconds. */
const NOTICE_TIME: Millis = MINUTE;
/** The delay before the last retry is a minute. */
const START_TIME: Millis = 3 * MINUTE;
/** These waits end only when a person acts, or a host returns. */
const LASTING_WAITS = ['paused', 'consent', 'host'];

/** Whether the swarm could poll, and had the same state, from `from` until `to`. */
const isCalm = ({ faults, commands }: History, from: Millis, to: Millis): boolean =>
  !faults.some(({ start, end, isPermanent }) => start <= to && (isPermanent ? start : end) + AFTERMATH >= from) &&
  !commands.some((command) => changesSwarm(command) && command.start <= to && command.end + AFTERMATH >= from);

export function checkPushes(history: History): Violation[] {
  const { pushes = [], followReports = [] } = history;
  return pushes.flatMap((push, index) => {
    const next = pushes[index + 1]?.at ?? Infinity;
    const reports = followReports.filter(({ at, pause }) => at >= push.at && pause !== 'removal');
    const asHead = reports.filter(({ end }) => end < next);
    const fault =
      findUnshown(history, push) ??
      findUnnoticed(history, push, asHead) ??
      findStalled(history, push, asHead) ??
      findUnreported(history, push, asHead) ??
      findUntrue(history, push, reports, next);
    return fault
      ? { rule: 'silent push', at: fault.at, message: `commit ${push.commit.slice(0, 7)} ${fault.what}` }
      : [];
  });
}

type Fault = { at: Millis; what: string } | undefined;

const findVerdict = ({ commits }: FollowReport, { commit }: PushRecord) => commits.find(({ id }) => id === commit);

/** Returns the first report after which all have matched for `time`, in a calm swarm. */
function findLasting(
  history: History,
  reports: readonly FollowReport[],
  time: Millis,
  matches: (report: FollowReport) => boolean,
): FollowReport | undefined {
  let since: Millis | undefined;
  return reports.find((report) => {
    since = matches(report) ? (since ?? report.at) : undefined;
    return since !== undefined && report.at - since >= time && isCalm(history, report.at - time, report.at);
  });
}

/** Without any report, no other rule here could fail. */
function findUnshown(history: History, push: PushRecord): Fault {
  const deploy = history.commands.find(({ commit }) => commit?.id === push.commit);
  if (!deploy || history.followReports?.length) return undefined;
  const status = history.reports.find(({ at }) => at > deploy.start + NOTICE_TIME);
  const isMissed = status && isCalm(history, deploy.start, status.at);
  return isMissed ? { at: status.at, what: 'was deployed, and "stack follow" has never answered' } : undefined;
}

function findUnnoticed(history: History, push: PushRecord, reports: readonly FollowReport[]): Fault {
  const report = findLasting(history, reports, NOTICE_TIME, ({ commits }) => commits[0]?.id !== push.commit);
  return report && { at: report.at, what: 'is not the head that "stack follow" shows' };
}

/** A commit may wait for a build, a rollout or work on data, which `status` shows. Otherwise its deploy must be running. */
function findStalled(history: History, push: PushRecord, reports: readonly FollowReport[]): Fault {
  const report = findLasting(history, reports, START_TIME, (each) => {
    const { outcome, waitsFor = '', revision } = findVerdict(each, push) ?? {};
    const isRunning = history.commands.some(
      ({ commit, start, end }) => commit?.id === push.commit && start <= each.at && each.at <= end,
    );
    if (outcome === 'deploying') return !revision && !isRunning;
    return outcome === 'waiting' && ![...LASTING_WAITS, 'release', 'operation', 'earlier_build'].includes(waitsFor);
  });
  return report && { at: report.at, what: 'waits for nothing, and its deploy does not begin' };
}

/** A user who has paused the deploys knows of the last failure. */
function findUnreported(history: History, push: PushRecord, reports: readonly FollowReport[]): Fault {
  const report = findLasting(history, reports, NOTICE_TIME / 2, (each) => {
    const { outcome, waitsFor = '' } = findVerdict(each, push) ?? {};
    const needsPerson = (outcome === 'failed' && !each.pause) || LASTING_WAITS.includes(waitsFor);
    const status = history.reports.findLast(({ at }) => at <= each.at);
    return needsPerson && status !== undefined && !status.problems.some(({ rule }) => rule.startsWith('commit_'));
  });
  return report && { at: report.at, what: 'has failed or waits, and "status" has no problem about it' };
}

/** A commit is live only after its deploy, and one that was superseded before its deploy gets none. */
function findUntrue(history: History, push: PushRecord, reports: readonly FollowReport[], nextPush: Millis): Fault {
  const deploys = history.commands.filter(({ commit }) => commit?.id === push.commit);
  for (const report of reports) {
    const { outcome = '', revision } = findVerdict(report, push) ?? {};
    const { at, end } = report;
    if (outcome.startsWith('live') && !deploys.some(({ start }) => start <= end))
      return { at, what: 'is called live, and the leader has not deployed it' };
    if (outcome === 'superseded' && !revision && end < nextPush)
      return { at, what: 'is called superseded, and the branch has no newer commit' };
  }
  return undefined;
}
